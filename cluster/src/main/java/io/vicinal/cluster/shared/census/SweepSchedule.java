package io.vicinal.cluster.shared.census;

import java.time.Duration;

/**
 * Says when the next sweep is due. Replicas give up a retired segment within seconds, whereas a
 * snapshot keeps it for days, so the pause doubles while leftovers stay. Thread safe.
 */
public final class SweepSchedule {
  /** The pause without leftovers, after which a sweep finds late uploads and lost objects. */
  public static final Duration LONGEST = Duration.ofMinutes(10);

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST_IN_PURGE = Duration.ofSeconds(4);

  private long sweptAt;
  private long pause;

  /** A schedule whose first sweep is due at a time in nanoseconds. */
  public SweepSchedule(long now) {
    this.sweptAt = now;
  }

  public synchronized boolean isDue(long now) {
    return now - sweptAt >= pause;
  }

  /** Makes a sweep due, because there is new garbage. */
  public synchronized void restart() {
    pause = 0;
  }

  public synchronized void swept(long now, boolean hasLeftovers, boolean isPurging) {
    long longest = (isPurging ? LONGEST_IN_PURGE : LONGEST).toNanos();
    sweptAt = now;
    pause =
        hasLeftovers
            ? Math.min(longest, Math.max(SHORTEST.toNanos(), 2 * pause))
            : LONGEST.toNanos();
  }
}
