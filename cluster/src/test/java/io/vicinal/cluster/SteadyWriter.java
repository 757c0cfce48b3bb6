package io.vicinal.cluster;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Overwrites one record of the collection "points" through each of some nodes, until it is closed.
 */
public final class SteadyWriter implements AutoCloseable {
  public static final VectorRecord RECORD = Points.point(1_000_000);

  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<CompletableFuture<Void>> writers;

  public SteadyWriter(List<ShardedDatabase> nodes) {
    this.writers =
        nodes.stream()
            .map(node -> CompletableFuture.runAsync(() -> write(node), TestCluster.THREADS))
            .toList();
  }

  private void write(ShardedDatabase node) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(50))
        .forever()
        .ignoreExceptionsMatching(SteadyWriter::isRetryable)
        .until(() -> {
          if (closed.get()) {
            return true;
          }
          node.collection("points").upsert(List.of(RECORD));
          acknowledged.incrementAndGet();
          return false;
        });
  }

  private static boolean isRetryable(Throwable failure) {
    return failure instanceof VicinalException known
        && Set.of(ErrorCode.UNAVAILABLE, ErrorCode.UNKNOWN_OUTCOME).contains(known.code());
  }

  /** Returns after a further write has been acknowledged. */
  public void awaitProgress() {
    long before = acknowledged.get();
    await().atMost(TestCluster.PATIENCE).until(() -> acknowledged.get() > before);
  }

  @Override
  public void close() {
    closed.set(true);
    writers.forEach(CompletableFuture::join);
  }
}
