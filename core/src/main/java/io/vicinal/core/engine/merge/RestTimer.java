package io.vicinal.core.engine.merge;

import java.time.Duration;

/** Tells when the segments of a shard have stopped changing. For one thread at a time. */
public final class RestTimer {
  /** A load seals its segments more often than this. */
  static final Duration REST = Duration.ofSeconds(30);

  private long seenVersion = -1;
  private long seenAt;
  private boolean hasFired;

  /**
   * Returns true once for a manifest, when it has been the newest for long enough.
   *
   * @param now nanoseconds, as of {@link System#nanoTime}
   */
  public boolean fires(long manifestVersion, long now) {
    if (manifestVersion != seenVersion) {
      seenVersion = manifestVersion;
      seenAt = now;
      hasFired = false;
    }
    boolean isDue = !hasFired && now - seenAt >= REST.toNanos();
    hasFired |= isDue;
    return isDue;
  }
}
