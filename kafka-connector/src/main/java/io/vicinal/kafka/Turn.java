package io.vicinal.kafka;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Bounds the work between two polls, so that the consumer stays in its group while a long document
 * is embedded. It begins with the first question, so every turn gets at least one step done.
 */
final class Turn {
  private final LongSupplier nanoTime;
  private final long length;
  private OptionalLong start = OptionalLong.empty();

  Turn(LongSupplier nanoTime, Duration length) {
    this.nanoTime = nanoTime;
    this.length = length.toNanos();
  }

  /** For a consumer that will not poll again. */
  Turn unlimited() {
    return new Turn(nanoTime, Duration.ofNanos(Long.MAX_VALUE));
  }

  /** The time of a monotonic clock, in nanoseconds. */
  long now() {
    return nanoTime.getAsLong();
  }

  /** To be asked before each step. */
  boolean hasTime() {
    if (start.isEmpty()) {
      start = OptionalLong.of(now());
    }
    return now() - start.getAsLong() < length;
  }
}
