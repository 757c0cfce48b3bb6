package io.vicinal.flink.functions;

import static org.apache.flink.table.api.config.ExecutionConfigOptions.TABLE_EXEC_ASYNC_SCALAR_TIMEOUT;

import io.vicinal.api.VicinalException;
import io.vicinal.client.Retries;
import io.vicinal.flink.connection.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;
import org.apache.flink.util.concurrent.FutureUtils;
import org.jspecify.annotations.Nullable;

/**
 * Embeds texts on a thread of its own. Those that queue up during one request to an endpoint share
 * the next, so no text waits for a batch to fill. Flink bounds their number.
 *
 * <p>While an endpoint is away, texts wait. Flink's timeout would end that without a reason, and it
 * covers Flink's own retries of a failed call. So a text that has waited for two thirds of it fails
 * with the endpoint's error, and from then on every text fails at once.
 */
final class EmbedQueue {
  private record Waiting(EmbedCall call, String text, CompletableFuture<ArrayData> vector) {}

  private final Embedders embedders;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new ExecutorThreadFactory("vicinal-embed"));

  private final Duration timeout;

  /** The error of the last request, while that is being retried. */
  private volatile @Nullable VicinalException outage;

  private volatile @Nullable VicinalException givenUp;

  /** For calls that Flink fails after that timeout. */
  EmbedQueue(Embedders embedders, Duration timeout) {
    this.embedders = embedders;
    this.timeout = timeout;
  }

  void add(EmbedCall call, String text, CompletableFuture<ArrayData> vector) {
    VicinalException error = givenUp;
    if (error != null) {
      vector.completeExceptionally(error);
      return;
    }
    watch(vector);
    Waiting added = new Waiting(call, text, vector);
    waiting.add(added);
    FutureUtils.forward(FutureUtils.supplyAsync(() -> embed(added), thread), vector);
  }

  /** The timer of a copy is cancelled with the vector's completion, and fails only the copy. */
  private void watch(CompletableFuture<ArrayData> vector) {
    Duration patience = timeout.multipliedBy(2).dividedBy(3);
    CompletableFuture<ArrayData> unused =
        vector
            .copy()
            .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((result, error) -> {
              if (error instanceof TimeoutException) {
                giveUpInOutage(vector, patience);
              }
            });
  }

  /** A model that is only slow keeps the rest of the time. */
  private void giveUpInOutage(CompletableFuture<ArrayData> vector, Duration waited) {
    VicinalException cause = outage;
    if (cause != null) {
      VicinalException error =
          new VicinalException(
              cause.code(),
              "%s. A text has waited for %s; to wait longer, raise '%s'"
                  .formatted(cause.getMessage(), waited, TABLE_EXEC_ASYNC_SCALAR_TIMEOUT.key()),
              cause);
      givenUp = error;
      vector.completeExceptionally(error);
    }
  }

  /** A failure is that of this text alone. The others of its batch still get their turns. */
  private ArrayData embed(Waiting next) throws InterruptedException {
    if (!waiting.remove(next)) {
      // It went with an earlier text.
      return next.vector().join();
    }
    int room = embedders.batchSize(next.call()) - 1;
    List<Waiting> others =
        waiting.stream().filter(each -> each.call().equals(next.call())).limit(room).toList();
    List<String> texts =
        Stream.concat(Stream.of(next), others.stream()).map(Waiting::text).toList();
    List<float[]> vectors = retry(embedders.attempt(next.call(), texts));
    for (int i = 0; i < others.size(); i++) {
      waiting.remove(others.get(i));
      others.get(i).vector().complete(new GenericArrayData(vectors.get(i + 1)));
    }
    return new GenericArrayData(vectors.get(0));
  }

  private List<float[]> retry(Supplier<List<float[]>> attempt) throws InterruptedException {
    try {
      return new Retries(timeout, System::nanoTime)
          .loggedAs(EmbedQueue.class)
          .run(() -> {
            try {
              return attempt.get();
            } catch (VicinalException e) {
              outage = e;
              throw e;
            }
          });
    } finally {
      outage = null;
    }
  }

  /** Texts that still wait get no vector. */
  void close() throws InterruptedException {
    thread.shutdownNow();
    thread.awaitTermination(Patience.OF_JOINS.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }
}
