package io.vicinal.kafka.consumer;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Bounds the work between two polls, so that the consumer stays in its group while a long document
 * is embedded. The time starts at the first check, so every turn completes at least one step.
 */
public final class Turn {
  private final LongSupplier nanoTime;
  private final long length;
  private OptionalLong start = OptionalLong.empty();

  /** Creates a turn whose time has not started yet. */
  public Turn(LongSupplier nanoTime, Duration length) {
    this.nanoTime = nanoTime;
    this.length = length.toNanos();
  }

  /** For a consumer that will not poll again. */
  public Turn unlimited() {
    return new Turn(nanoTime, Duration.ofNanos(Long.MAX_VALUE));
  }

  /** The time of a monotonic clock, in nanoseconds. */
  public long now() {
    return nanoTime.getAsLong();
  }

  /** To be asked before each step. */
  public boolean hasTime() {
    if (start.isEmpty()) {
      start = OptionalLong.of(now());
    }
    return now() - start.getAsLong() < length;
  }
}
