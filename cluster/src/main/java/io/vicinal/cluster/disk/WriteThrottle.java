package io.vicinal.cluster.disk;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Slows the writers of the shards whose uploads lag, so that their records take at least {@link
 * #HORIZON} to fill the room that is left on the node's disk. A slow store thus sets the pace of
 * the writers before the disk refuses them, and a disk with much room slows nobody.
 *
 * <p>Like a quota of Kafka, it delays the acknowledgement of a write, and not the write itself. All
 * shards of a node share one rate. Thread safe.
 */
public final class WriteThrottle {
  static final Duration HORIZON = Duration.ofMinutes(5);

  /** Writers may be so far ahead of the rate without a pause. */
  static final Duration BURST = Duration.ofSeconds(1);

  /** Well below what a client or a peer waits for an answer. */
  static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final LongSupplier room;
  private final LongSupplier clock;

  // Guarded by this object's monitor.
  private long paidUntil;
  private long pausedNanos;

  /**
   * A throttle that has paused nobody.
   *
   * @param room the bytes that the disk takes before it refuses new records
   * @param clock in nanoseconds
   */
  WriteThrottle(LongSupplier room, LongSupplier clock) {
    this.room = room;
    this.clock = clock;
    this.paidUntil = clock.getAsLong();
  }

  /** Completes after a write of so many bytes and its pause. A failure is passed on at once. */
  public <T> CompletableFuture<T> delay(CompletableFuture<T> write, long bytes, Executor executor) {
    return write.thenCompose(
        result -> {
          long nanos = charge(bytes).toNanos();
          return nanos == 0
              ? write
              : new CompletableFuture<T>()
                  .completeOnTimeout(result, nanos, TimeUnit.NANOSECONDS)
                  .thenApplyAsync(Function.identity(), executor);
        });
  }

  /** Counts a write, and returns its pause. */
  Duration charge(long bytes) {
    long left = room.getAsLong();
    if (left <= 0) {
      // Such a disk takes only deletes, which make room.
      return Duration.ZERO;
    }
    long mostDebt = BURST.plus(LONGEST_PAUSE).toNanos();
    double cost = (double) bytes / left * HORIZON.toNanos();
    synchronized (this) {
      long now = clock.getAsLong();
      long debt = (long) Math.min(mostDebt, Math.max(0, paidUntil - now) + cost);
      long pause = Math.max(0, debt - BURST.toNanos());
      paidUntil = now + debt;
      pausedNanos += pause;
      return Duration.ofNanos(pause);
    }
  }

  /** The sum of all pauses. */
  public synchronized Duration paused() {
    return Duration.ofNanos(pausedNanos);
  }
}
