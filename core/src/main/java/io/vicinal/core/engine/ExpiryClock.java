package io.vicinal.core.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the time for deletions, which cannot be undone. It follows a forward jump of the wall clock
 * only after the jump has lasted, and advances by elapsed time until then. It is never ahead of the
 * wall clock. Thread safe.
 *
 * <p>The first reading is believed, for want of another to compare it with.
 */
public final class ExpiryClock implements InstantSource {
  private static final Logger logger = LoggerFactory.getLogger(ExpiryClock.class);

  /** Three times the 1024 s between the rarest polls of NTP, and a little more. */
  public static final Duration GRACE_PERIOD = Duration.ofHours(1);

  /** The two clocks are not read at once, and may drift apart. */
  private static final Duration TOLERANCE = Duration.ofMinutes(1);

  private final TimeSource source;
  private Reading believed;
  private @Nullable Reading doubted;

  private record Reading(Instant time, long nanos) {
    static Reading of(TimeSource source) {
      return new Reading(source.instant(), source.nanoTime());
    }

    /** What a later one says if nobody has set the clock. */
    Instant expectedAt(Reading later) {
      return time.plusNanos(later.nanos - nanos);
    }
  }

  public ExpiryClock(TimeSource source) {
    this.source = source;
    this.believed = Reading.of(source);
  }

  @Override
  public synchronized Instant instant() {
    Reading now = Reading.of(source);
    if (doubted != null && now.nanos() - doubted.nanos() >= GRACE_PERIOD.toNanos()) {
      // Not the present reading, which may be that of another jump.
      believed = doubted;
      doubted = null;
    }
    Instant expected = believed.expectedAt(now);
    if (now.time().isBefore(expected.plus(TOLERANCE))) {
      believed = now;
      doubted = null;
      return now.time();
    }
    if (doubted == null) {
      doubted = now;
      logger.warn(
          "the clock jumped from {} to {}; snapshots and records expire by it after {}",
          expected,
          now.time(),
          GRACE_PERIOD);
    }
    return expected;
  }
}
