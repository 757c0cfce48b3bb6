package io.vicinal.formats.convert;

import io.vicinal.formats.options.FormatOptions;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts counts since 1970 to times, and guesses their unit. A count in the wrong unit still
 * makes a time, in the year 58141 or in January 1970; the unit that would make it recent is the
 * likely one.
 */
public final class TimeCounts {
  /** From the first day of PostgreSQL's calendar until "never" in any time zone. */
  private static final Span SANE = new Span(-4713, 10_001);

  /** Narrower than a factor of 1,000, so that a count is recent in one unit at most. */
  private static final Span RECENT = new Span(1980, 2100);

  /** Debezium's infinities lie within hours of the ends of int64. */
  private static final BigDecimal INFINITE = new BigDecimal("9.223372e18");

  private static final BigDecimal END_OF_INT64 = BigDecimal.valueOf(Long.MIN_VALUE).abs();

  /** A birthday in January 1970 starts at a quarter of an hour in every time zone. */
  private static final int QUARTER_HOUR_SECONDS = 900;

  private static final int LARGEST_EXPONENT = 30;
  private static final int NANO_DIGITS = 9;
  private static final int MICRO_DIGITS = 6;
  private static final int MILLI_DIGITS = 3;

  private record Span(Instant from, Instant until) {
    Span(int fromYear, int untilYear) {
      this(start(fromYear), start(untilYear));
    }

    private static Instant start(int year) {
      return LocalDate.of(year, 1, 1).atStartOfDay(ZoneOffset.UTC).toInstant();
    }

    boolean has(@Nullable Instant instant) {
      return instant != null && !instant.isBefore(from) && instant.isBefore(until);
    }
  }

  private TimeCounts() {}

  /** Null if no instant is that far away. */
  static @Nullable Instant instant(BigDecimal count, ChronoUnit unit) {
    // Rounding takes time that grows with the exponent.
    if (Math.abs((long) count.precision() - count.scale()) > LARGEST_EXPONENT) {
      return null;
    }
    BigDecimal seconds =
        count.multiply(BigDecimal.valueOf(unit.getDuration().toNanos(), NANO_DIGITS));
    BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
    try {
      long nanos = seconds.subtract(whole).movePointRight(NANO_DIGITS).longValue();
      return Instant.ofEpochSecond(whole.longValueExact(), nanos);
    } catch (ArithmeticException | DateTimeException tooFar) {
      return null;
    }
  }

  static boolean isSane(@Nullable Instant instant) {
    return SANE.has(instant);
  }

  /** Returns whether a time lies in the range by which units are guessed. */
  public static boolean isRecent(Instant instant) {
    return RECENT.has(instant);
  }

  /** Whether it may be what a recent count in too fine a unit makes. */
  static boolean isNearEpoch(Instant instant) {
    long second = instant.getEpochSecond();
    return second >= 0
        && second <= RECENT.until().getEpochSecond() / 1_000
        && (second % QUARTER_HOUR_SECONDS != 0 || instant.getNano() != 0);
  }

  static boolean isInfinite(BigDecimal count) {
    return count.abs().compareTo(INFINITE) >= 0 && count.abs().compareTo(END_OF_INT64) <= 0;
  }

  /** Of an instant that a schema has made of milliseconds or microseconds. */
  static boolean isInfinite(Instant instant) {
    return !isSane(instant)
        && IntStream.of(MILLI_DIGITS, MICRO_DIGITS)
            .anyMatch(digits -> isInfinite(seconds(instant).movePointRight(digits)));
  }

  /** Returns the unit that makes a count a recent time, if there is such a unit. */
  public static Optional<ChronoUnit> likelyUnit(BigDecimal count) {
    return FormatOptions.UNITS.stream()
        .filter(unit -> RECENT.has(instant(count, unit)))
        .findFirst();
  }

  /**
   * The count that an instant was made of, if it is recent in another unit. That of a schema is
   * milliseconds or microseconds, and the digits of the instant tell which.
   */
  static Optional<BigDecimal> misreadCount(Instant instant) {
    BigDecimal millis = seconds(instant).movePointRight(MILLI_DIGITS).stripTrailingZeros();
    BigDecimal count = millis.scale() <= 0 ? millis : millis.movePointRight(MILLI_DIGITS);
    return likelyUnit(count).map(unit -> count);
  }

  private static BigDecimal seconds(Instant instant) {
    return BigDecimal.valueOf(instant.getEpochSecond())
        .add(BigDecimal.valueOf(instant.getNano(), NANO_DIGITS));
  }
}
