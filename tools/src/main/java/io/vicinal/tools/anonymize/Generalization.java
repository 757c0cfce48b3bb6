package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Replaces a value by the beginning of the range that it is in. */
sealed interface Generalization extends Treatment.OfScalars {
  /** For messages. */
  String STEPS =
      "expected a width above 0 for numbers, as in age:10; a prefix for strings, as in zip:first3;"
          + " year, quarter, month or week for dates; hour, minute or second for times; and any of"
          + " these units, or day, for timestamps";

  /** That of a step, if it is one. */
  static Optional<Generalization> parse(String step) {
    if (step.matches("first[1-9][0-9]{0,5}")) {
      return Optional.of(new Prefix(Integer.parseInt(step.substring("first".length()))));
    }
    if (step.matches("[0-9]+(\\.[0-9]+)?") && new BigDecimal(step).signum() > 0) {
      return Optional.of(new Width(new BigDecimal(step).stripTrailingZeros()));
    }
    return Stream.of(Period.values())
        .filter(unit -> unit.name().equalsIgnoreCase(step))
        .findAny()
        .map(unit -> unit);
  }

  /** The first code points of a string. */
  record Prefix(int length) implements Generalization {
    @Override
    public Rewrite of(AttributeType type) {
      if (type != ScalarType.STRING
          && type != LogicalType.UUID
          && !(type instanceof AttributeType.Text)) {
        throw new IllegalArgumentException(STEPS);
      }
      return new Rewrite(ScalarType.STRING, value -> cut((String) value));
    }

    private String cut(String text) {
      return text.codePointCount(0, text.length()) <= length
          ? text
          : text.substring(0, text.offsetByCodePoints(0, length));
    }
  }

  /** The multiple of a width at or below a number; the least of its type if that is greater. */
  record Width(BigDecimal width) implements Generalization {
    @Override
    public Rewrite of(AttributeType type) {
      if (type instanceof AttributeType.Decimal decimal) {
        requireScale(decimal.scale());
        BigDecimal least =
            BigDecimal.ONE
                .subtract(BigDecimal.TEN.pow(decimal.precision()))
                .movePointLeft(decimal.scale());
        return new Rewrite(type, value -> floor((BigDecimal) value).max(least));
      } else if (type == ScalarType.FLOAT32) {
        return floats(type, -Float.MAX_VALUE, BigDecimal::floatValue);
      } else if (type == ScalarType.FLOAT64) {
        return floats(type, -Double.MAX_VALUE, BigDecimal::doubleValue);
      } else if (type == ScalarType.INT64) {
        return integers(type, Long.MIN_VALUE, BigDecimal::longValueExact);
      } else if (type == ScalarType.INT32) {
        return integers(type, Integer.MIN_VALUE, BigDecimal::intValueExact);
      } else if (type == LogicalType.INT16) {
        return integers(type, Short.MIN_VALUE, BigDecimal::shortValueExact);
      } else if (type == LogicalType.INT8) {
        return integers(type, Byte.MIN_VALUE, BigDecimal::byteValueExact);
      }
      throw new IllegalArgumentException(STEPS);
    }

    BigDecimal floor(BigDecimal number) {
      return number.divide(width, 0, RoundingMode.FLOOR).multiply(width);
    }

    /** By their decimal digits: 0.3 is in the range that begins at 0.3. */
    private Rewrite floats(AttributeType type, double least, Function<BigDecimal, Object> narrow) {
      BigDecimal bound = BigDecimal.valueOf(least);
      return new Rewrite(
          type,
          value ->
              Double.isFinite(((Number) value).doubleValue())
                  ? narrow.apply(floor(new BigDecimal(value.toString())).max(bound))
                  : value);
    }

    private Rewrite integers(AttributeType type, long least, Function<BigDecimal, Object> narrow) {
      requireScale(0);
      BigDecimal bound = BigDecimal.valueOf(least);
      return new Rewrite(
          type,
          value ->
              narrow.apply(floor(BigDecimal.valueOf(((Number) value).longValue())).max(bound)));
    }

    private void requireScale(int scale) {
      BigDecimal unit = BigDecimal.ONE.movePointLeft(scale);
      if (width.scale() > scale || width.compareTo(unit) == 0) {
        throw new IllegalArgumentException(
            "expected a width that is a multiple of " + unit.toPlainString() + ", and greater");
      }
    }
  }

  /** The beginning of a unit of time, in UTC; weeks begin on Monday. */
  enum Period implements Generalization {
    YEAR,
    QUARTER,
    MONTH,
    WEEK,
    DAY,
    HOUR,
    MINUTE,
    SECOND;

    private static final LocalDateTime EARLIEST =
        LocalDateTime.ofInstant(ScalarType.MIN_TIMESTAMP, ZoneOffset.UTC);

    @Override
    public Rewrite of(AttributeType type) {
      if (type == ScalarType.TIMESTAMP) {
        return new Rewrite(
            type,
            value ->
                floor(LocalDateTime.ofInstant((Instant) value, ZoneOffset.UTC), EARLIEST)
                    .toInstant(ZoneOffset.UTC));
      } else if (type == LogicalType.TIMESTAMP_NTZ) {
        return new Rewrite(type, value -> floor((LocalDateTime) value, EARLIEST));
      } else if (type == ScalarType.DATE && compareTo(DAY) < 0) {
        LocalDateTime least = ScalarType.MIN_DATE.atStartOfDay();
        return new Rewrite(
            type, value -> floor(((LocalDate) value).atStartOfDay(), least).toLocalDate());
      } else if (type == LogicalType.TIME && compareTo(DAY) > 0) {
        return new Rewrite(
            type,
            value -> floor(LocalDate.EPOCH.atTime((LocalTime) value), EARLIEST).toLocalTime());
      }
      throw new IllegalArgumentException(STEPS);
    }

    private LocalDateTime floor(LocalDateTime time, LocalDateTime least) {
      LocalDateTime day = time.truncatedTo(ChronoUnit.DAYS);
      LocalDateTime beginning =
          switch (this) {
            case YEAR -> day.withDayOfYear(1);
            case QUARTER -> day.with(IsoFields.DAY_OF_QUARTER, 1);
            case MONTH -> day.withDayOfMonth(1);
            case WEEK -> day.with(DayOfWeek.MONDAY);
            case DAY -> day;
            case HOUR -> time.truncatedTo(ChronoUnit.HOURS);
            case MINUTE -> time.truncatedTo(ChronoUnit.MINUTES);
            case SECOND -> time.truncatedTo(ChronoUnit.SECONDS);
          };
      return beginning.isBefore(least) ? least : beginning;
    }
  }
}
