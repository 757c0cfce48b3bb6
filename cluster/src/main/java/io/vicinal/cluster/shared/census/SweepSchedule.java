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

  /** Notes a sweep, and lengthens the pause before the next one. */
  public synchronized void swept(long now, Remains remains) {
    long doubled = Math.max(SHORTEST.toNanos(), 2 * pause);
    sweptAt = now;
    pause =
        switch (remains) {
          case NONE -> LONGEST.toNanos();
          case GARBAGE -> Math.min(LONGEST.toNanos(), doubled);
          case PURGED_DATA -> Math.min(LONGEST_IN_PURGE.toNanos(), doubled);
        };
  }

  /** Says what a sweep could not delete yet. */
  public enum Remains {
    NONE,
    GARBAGE,
    /** A purge waits for some of the garbage. */
    PURGED_DATA
  }
}
