package io.vicinal.cluster.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the writers of the shards whose uploads lag to the rate at which the room that is left on
 * the node's disk would last for {@link #HORIZON}. A slow store thus sets the pace of the writers
 * before the disk refuses them, and a disk with much room slows nobody.
 *
 * <p>Like a quota of Kafka, it delays the acknowledgement of a write. Many writers at once would
 * outrun any bounded delay, so it refuses a write whose turn is too far away. All shards of a node
 * share one rate. Thread safe.
 */
public final class WriteThrottle {
  static final Duration HORIZON = Duration.ofMinutes(5);

  /** Writers may be so far ahead of the rate without a pause. */
  static final Duration BURST = Duration.ofSeconds(1);

  /** Well below what a client or a peer waits for an answer. */
  static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /** How far ahead writers count at most, so that a disk with new room soon takes writes. */
  static final Duration GREATEST_DEBT = Duration.ofSeconds(30);

  /** What may happen to a write that comes too early. */
  public enum Treatment {
    /** It goes on at once, since it makes room. */
    EXEMPT,
    /** It is only paused, since a refusal would waste the earlier pieces of its staged batch. */
    PAUSED,
    /** It is paused, or refused if its turn is too far away. */
    REFUSABLE
  }

  private final LongSupplier room;
  private final long mostPausedBytes;
  private final LongSupplier clock;

  // Guarded by this object's monitor.
  private long paidUntil;
  private long pausedBytes;
  private long pausedNanos;

  /**
   * A throttle that has paused nobody.
   *
   * @param room the bytes that the disk takes before it refuses new records
   * @param mostPausedBytes how much of the {@link WriteBudget} paused writes may keep from others
   * @param clock in nanoseconds
   */
  public WriteThrottle(LongSupplier room, long mostPausedBytes, LongSupplier clock) {
    this.room = room;
    this.mostPausedBytes = mostPausedBytes;
    this.clock = clock;
    this.paidUntil = clock.getAsLong();
  }

  /**
   * Starts a write, and completes when both the write and its pause have ended.
   *
   * @param treatment is asked only of a write that would have to wait
   * @throws VicinalException {@link ErrorCode#OVERLOADED} instead of starting the write
   */
  public <T> CompletableFuture<T> during(
      String shard,
      long bytes,
      Supplier<Treatment> treatment,
      Supplier<CompletableFuture<T>> write,
      Executor resumer) {
    long cost = cost(bytes);
    Treatment chosen = isPaused(cost) ? treatment.get() : Treatment.PAUSED;
    long pause = chosen == Treatment.EXEMPT ? 0 : charge(shard, bytes, cost, chosen);
    if (pause == 0) {
      return write.get();
    }
    CompletableFuture<Boolean> over =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, pause, TimeUnit.NANOSECONDS)
            .whenComplete((any, none) -> resume(bytes));
    return write.get().thenCombineAsync(over, (result, any) -> result, resumer);
  }

  /** The nanoseconds of the rate that a write takes. A disk without room refuses by itself. */
  long cost(long bytes) {
    long left = room.getAsLong();
    double share = left <= 0 ? 0 : (double) bytes / left;
    return (long) Math.min((double) GREATEST_DEBT.toNanos(), share * HORIZON.toNanos());
  }

  private synchronized boolean isPaused(long cost) {
    return Math.max(0, paidUntil - clock.getAsLong()) + cost > BURST.toNanos();
  }

  /** Counts a write, and returns the nanoseconds of its pause. {@link #resume} ends a pause. */
  synchronized long charge(String shard, long bytes, long cost, Treatment treatment) {
    long now = clock.getAsLong();
    long debt = Math.max(0, paidUntil - now);
    long pause = Math.min(LONGEST_PAUSE.toNanos(), Math.max(0, debt + cost - BURST.toNanos()));
    boolean isTooEarly =
        debt > BURST.plus(LONGEST_PAUSE).toNanos()
            || (pause > 0 && pausedBytes > 0 && pausedBytes + bytes > mostPausedBytes);
    if (isTooEarly && treatment == Treatment.REFUSABLE) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          ("Cannot write to %s so fast: its uploads to the store of shared segments lag, and its"
                  + " leader's disk has little room; try again later, and check the store")
              .formatted(shard));
    }
    paidUntil = now + Math.min(GREATEST_DEBT.toNanos(), debt + cost);
    pausedBytes += pause > 0 ? bytes : 0;
    pausedNanos += pause;
    return pause;
  }

  synchronized void resume(long bytes) {
    pausedBytes -= bytes;
  }

  /** The sum of all pauses. */
  public synchronized Duration paused() {
    return Duration.ofNanos(pausedNanos);
  }
}
