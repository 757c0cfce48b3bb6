package io.vicinal.core.engine.merge;

import java.time.Duration;

/**
 * Tells when a shard is at rest: its segments have not changed for a while, and it has taken few
 * rows. For one thread at a time.
 */
public final class RestTimer {
  static final Duration REST = Duration.ofSeconds(30);

  /** A shard that takes more rows in that time is still being loaded. */
  static final int FEW_ROWS = 3000;

  private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

  private long seenVersion = -1;
  private long seenRows;
  private long pause;
  private long dueAt;
  private long quietAt;

  /**
   * Returns true when a rest begins, and ever more rarely while it lasts, because a merge may have
   * failed or lacked room.
   *
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  public boolean fires(long manifestVersion, long growingRows, long now) {
    if (manifestVersion != seenVersion) {
      seenVersion = manifestVersion;
      seenRows = growingRows;
      pause = REST.toNanos();
      dueAt = now + pause;
      quietAt = dueAt;
    } else if (growingRows - seenRows > FEW_ROWS) {
      seenRows = growingRows;
      quietAt = now + REST.toNanos();
    }
    if (now - dueAt < 0 || now - quietAt < 0) {
      return false;
    }
    pause = Math.min(2 * pause, LONGEST_PAUSE.toNanos());
    dueAt = now + pause;
    return true;
  }
}
