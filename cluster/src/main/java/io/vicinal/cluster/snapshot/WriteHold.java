package io.vicinal.cluster.snapshot;

import io.vicinal.cluster.raft.Applied;
import io.vicinal.core.engine.FutureValue;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets the leader of a shard hold new writes back for a moment. Holds are in memory only: they make
 * it likely that the shard stays where it is, and nothing relies on that.
 *
 * <p>Thread safe. The monitor guards the fields, and is never held while a write is started.
 */
final class WriteHold {
  /** How often each attempt has asked for its hold, less the leases that have ended. */
  private final Map<UUID, Integer> holds = new HashMap<>();

  private final Queue<Write> waiting = new ArrayDeque<>();
  private final Set<Write> underway = ConcurrentHashMap.newKeySet();

  private record Write(
      Supplier<CompletableFuture<Applied>> starting, CompletableFuture<Applied> result) {}

  /** Starts a write now, or after the last hold. */
  CompletableFuture<Applied> admit(Supplier<CompletableFuture<Applied>> starting) {
    Write write = new Write(starting, new CompletableFuture<>());
    synchronized (this) {
      if (!holds.isEmpty()) {
        waiting.add(write);
        return write.result();
      }
      underway.add(write);
    }
    start(write);
    return write.result();
  }

  /**
   * Holds writes until {@link #release}; completes when those under way have ended, well or not.
   */
  synchronized CompletableFuture<Void> hold(UUID attempt) {
    holds.merge(attempt, 1, Integer::sum);
    return CompletableFuture.allOf(
            underway.stream().map(Write::result).toArray(CompletableFuture[]::new))
        .exceptionally(toldToTheWriter -> null);
  }

  /** Ends a hold, if there still is one. */
  void release(UUID attempt) {
    takeReleased(attempt).forEach(this::start);
  }

  /** Ends the lease of one call of {@link #hold}; the hold ends with the last. */
  void endLease(UUID attempt) {
    takeExpired(attempt).forEach(this::start);
  }

  private synchronized List<Write> takeExpired(UUID attempt) {
    Integer left = holds.computeIfPresent(attempt, (same, leases) -> leases - 1);
    return left != null && left == 0 ? takeReleased(attempt) : List.of();
  }

  private synchronized List<Write> takeReleased(UUID attempt) {
    holds.remove(attempt);
    if (!holds.isEmpty()) {
      return List.of();
    }
    List<Write> released = List.copyOf(waiting);
    waiting.clear();
    released.forEach(write -> underway.add(write));
    return released;
  }

  private void start(Write write) {
    // Composed, so that what it throws reaches the writer, and not who ends a hold.
    CompletableFuture<?> unused =
        CompletableFuture.completedFuture(write.starting())
            .thenCompose(Supplier::get)
            .whenComplete((applied, failure) -> {
              underway.remove(write);
              if (failure == null) {
                write.result().complete(applied);
              } else {
                write.result().completeExceptionally(FutureValue.cause(failure));
              }
            });
  }
}
