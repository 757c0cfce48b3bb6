package io.vicinal.core.engine;

import java.time.Duration;
import java.time.Instant;

/** A clock that stands still until a test moves it. Thread safe. */
public final class SettableClock implements TimeSource {
  private Instant now = Instant.parse("2026-02-03T04:05:06.789Z");
  private long nanos;

  @Override
  public synchronized Instant instant() {
    return now;
  }

  @Override
  public synchronized long nanoTime() {
    return nanos;
  }

  /** Sets the time of day ahead, or back, while no time passes. */
  public synchronized void jump(Duration distance) {
    now = now.plus(distance);
  }

  /** Lets time pass. */
  public synchronized void advance(Duration time) {
    nanos += time.toNanos();
    now = now.plus(time);
  }
}
