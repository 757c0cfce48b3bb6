package io.vicinal.cluster.cut;

import io.vicinal.cluster.entry.EntryHeader;
import io.vicinal.cluster.entry.EntryType;
import io.vicinal.cluster.log.Applied;
import io.vicinal.cluster.log.ForwardingLog;
import io.vicinal.cluster.log.ReplicatedLog;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A log whose leader can hold new writes back for a moment. Holds are in memory only: they make it
 * likely that a shard stays where it is, and nothing relies on that.
 *
 * <p>Thread safe. The monitor guards the fields, and is never held while the log is called.
 */
public final class HeldLog extends ForwardingLog {
  /** Entries that a cut waits for, or that do not change the position of a shard. */
  private static final Set<EntryType> NEVER_HELD =
      Set.of(EntryType.KEEP_SNAPSHOT, EntryType.FORGET_SNAPSHOT);

  private final Set<UUID> holds = new HashSet<>();
  private final Queue<Write> waiting = new ArrayDeque<>();
  private final Set<CompletableFuture<Applied>> underway = ConcurrentHashMap.newKeySet();
  private boolean draining;

  private record Write(ByteBuffer entry, CompletableFuture<Applied> result) {}

  /** A log that nobody holds yet. */
  public HeldLog(ReplicatedLog log) {
    super(log);
  }

  @Override
  public CompletableFuture<Applied> submit(ByteBuffer entry) {
    Write write = new Write(entry, new CompletableFuture<>());
    synchronized (this) {
      // Also behind those that have waited: entries keep their order.
      if ((draining || !holds.isEmpty()) && !NEVER_HELD.contains(EntryHeader.of(entry).type())) {
        waiting.add(write);
        return write.result();
      }
      underway.add(write.result());
    }
    pass(write);
    return write.result();
  }

  /**
   * Holds writes until {@link #release}; completes when those under way have ended, well or not.
   */
  synchronized CompletableFuture<Void> hold(UUID cut) {
    holds.add(cut);
    return CompletableFuture.allOf(underway.toArray(CompletableFuture[]::new))
        .exceptionally(toldToTheWriter -> null);
  }

  /** Ends a hold, if there still is one. Writes go on after the last. */
  void release(UUID cut) {
    synchronized (this) {
      if (!holds.remove(cut) || draining) {
        return;
      }
      draining = true;
    }
    for (Write write = next(); write != null; write = next()) {
      pass(write);
    }
  }

  private synchronized @Nullable Write next() {
    Write write = holds.isEmpty() ? waiting.poll() : null;
    if (write == null) {
      draining = false;
    } else {
      underway.add(write.result());
    }
    return write;
  }

  private void pass(Write write) {
    // Composed, so that what the log throws reaches the writer, too.
    CompletableFuture<?> unused =
        CompletableFuture.completedFuture(write.entry())
            .thenCompose(super::submit)
            .whenComplete(
                (applied, failure) -> {
                  underway.remove(write.result());
                  if (failure == null) {
                    write.result().complete(applied);
                  } else {
                    write.result().completeExceptionally(FutureValue.cause(failure));
                  }
                });
  }
}
