package io.vicinal.formats.convert;

import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.ImplausibleTimes;
import io.vicinal.formats.value.OptionValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import io.vicinal.formats.value.TimeOfDayCount;
import io.vicinal.formats.value.ZonelessTime;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts counts, infinities and texts to the dates and times of one column, and rejects
 * implausible results. A conversion returns null for a value that is not a date or time.
 */
final class TemporalValues {
  /** Stand for PostgreSQL's infinities: every engine that reads the collection can show them. */
  private static final Instant EARLIEST = Instant.parse("0001-01-01T00:00:00Z");

  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999999Z");

  /** The days that Debezium sends for the dates infinity and -infinity. */
  private static final long LAST_DAY = -2_147_472_692;

  private static final long FIRST_DAY = LAST_DAY + 1;

  /** From yyyy to yyyyMMddHHmmssSSS, but for yyyyMMddHH, which is a recent count of seconds. */
  private static final Pattern CALENDAR_DIGITS =
      Pattern.compile(
          "(19|20)\\d\\d((0[1-9]|1[0-2])([0-3]\\d([0-2]\\d[0-5]\\d([0-5]\\d(\\d{3})?)?)?)?)?");

  /** A year, yyyyMM, yyMMdd or yyyyDDD as likely as days: recent ones have five digits. */
  private static final Pattern DOUBTFUL_DAYS = Pattern.compile("\\d{4}|\\d{6,7}");

  /** A day's start at the offset that follows. */
  private static final Pattern MIDNIGHT =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ]00:00(:00([.,]0+)?)? ?[-+].*");

  private static final int BASIC_DATE_LENGTH = "yyyyMMdd".length();
  private static final int BASIC_TIMESTAMP_LENGTH = "yyyyMMddHHmmss".length();

  private static final Remedy KEEP =
      Remedy.waive(FormatOptions.IMPLAUSIBLE_TIMES, ImplausibleTimes.KEEP);

  private static final Remedy IF_MEANT = Remedy.of(", or %s if that time is meant", KEEP);

  private final String unitOption;
  private final Ambiguities ambiguities;
  private final boolean hasOwnUnit;
  private final Optional<ChronoUnit> unit;
  private final Optional<ZoneId> zone;
  private final ScalarConverter scalars;
  private final boolean keepsImplausible;

  TemporalValues(FormatOptions options, String column, Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.unitOption = FormatOptions.UNIT_OF_FIELD + column;
    this.hasOwnUnit = options.unitsOfFields.containsKey(column);
    this.unit =
        Optional.ofNullable(options.unitsOfFields.get(column)).or(() -> options.timestampUnit);
    this.zone = options.timeZone;
    this.scalars = zone.map(ScalarConverter.MESSAGE::inZone).orElse(ScalarConverter.MESSAGE);
    this.keepsImplausible = options.implausibleTimes == ImplausibleTimes.KEEP;
  }

  @Nullable LocalDate date(Object value) {
    if (value instanceof LocalDate date) {
      return ofTypedDays(date);
    }
    // As days, a number of eight digits would be beyond the year 9999.
    boolean mayBeWritten = value instanceof CharSequence || isCalendarDigits(value);
    LocalDate written = mayBeWritten ? dateOfText(value.toString()) : null;
    if (written != null) {
      return ofTypedDays(written);
    }
    if (!keepsImplausible
        && value instanceof CharSequence text
        && DOUBTFUL_DAYS.matcher(text.toString().strip()).matches()) {
      throw Refusal.of(value, "a date such as '2026-11-24', or days since 1970 without quotes");
    }
    Long days = hasOwnUnit ? null : Numbers.whole(Numbers.ifText(value));
    if (days != null) {
      LocalDate date = ofDays(days);
      if (date != null) {
        return date;
      }
      if (unit.isEmpty()) {
        return midnight(days).orElseGet(() -> farDay(days, this::adviseUnit));
      }
    }
    TemporalAccessor time = read(value);
    return time == null ? null : dayThatStartsAt(time, value);
  }

  private static @Nullable LocalDate dateOfText(String text) {
    boolean basic = text.length() == BASIC_DATE_LENGTH;
    try {
      return LocalDate.parse(
          text.replace('/', '-'),
          basic ? DateTimeFormatter.BASIC_ISO_DATE : DateTimeFormatter.ISO_DATE);
    } catch (DateTimeException notOne) {
      return null;
    }
  }

  private LocalDate ofTypedDays(LocalDate date) {
    LocalDate sane = ofDays(date.toEpochDay());
    return sane != null
        ? sane
        : farDay(date.toEpochDay(), likely -> Remedy.of("the producer to send days"));
  }

  private static @Nullable LocalDate ofDays(long days) {
    if (days == LAST_DAY || days == FIRST_DAY) {
      return LocalDate.ofInstant(days == LAST_DAY ? LATEST : EARLIEST, ZoneOffset.UTC);
    }
    return TimeCounts.isSane(TimeCounts.instant(BigDecimal.valueOf(days), ChronoUnit.DAYS))
        ? LocalDate.ofEpochDay(days)
        : null;
  }

  /** No count of days is that large, and the start of a recent day in UTC is no coincidence. */
  private Optional<LocalDate> midnight(long count) {
    BigDecimal exact = BigDecimal.valueOf(count);
    return TimeCounts.likelyUnit(exact)
        .map(likely -> TimeCounts.instant(exact, likely))
        .filter(time -> !keepsImplausible && time.truncatedTo(ChronoUnit.DAYS).equals(time))
        .map(time -> LocalDate.ofInstant(time, ZoneOffset.UTC));
  }

  private LocalDate farDay(long days, Function<ChronoUnit, Remedy> remedy) {
    if (keepsImplausible && days == (int) days) {
      return LocalDate.ofEpochDay(days);
    }
    doubt(
        days == (int) days && TimeCounts.likelyUnit(BigDecimal.valueOf(days)).isEmpty(),
        Refusal.advising(
            "%s days since 1970 are beyond the year 9999%s",
            days,
            TimeCounts.likelyUnit(BigDecimal.valueOf(days))
                .map(each ->
                    Remedy.of(", and look like %s; expected %s", name(each), remedy.apply(each)))
                .orElse(Remedy.of("; expected fewer, or a date such as '2026-11-24'"))));
    return LocalDate.ofEpochDay(days);
  }

  /** A time of day would be lost, and the day depends on the zone. */
  private LocalDate dayThatStartsAt(TemporalAccessor time, Object value) {
    Matcher midnight = MIDNIGHT.matcher(value instanceof CharSequence text ? text : "");
    if (midnight.matches()) {
      return LocalDate.parse(midnight.group(1));
    }
    if (time.equals(LATEST)) {
      return LocalDate.ofInstant(LATEST, ZoneOffset.UTC);
    }
    Stream<LocalDateTime> local =
        time instanceof Instant instant
            ? Stream.concat(Stream.of(ZoneOffset.UTC), zone.stream())
                .map(each -> LocalDateTime.ofInstant(instant, each))
            : Stream.of((LocalDateTime) time);
    return local
        .filter(each -> each.toLocalTime().equals(LocalTime.MIDNIGHT))
        .findFirst()
        .orElseThrow(() ->
            Refusal.of(
                value,
                Remedy.of(
                    "midnight, in UTC or in the zone of %s, or a timestamp column",
                    Remedy.option(FormatOptions.TIME_ZONE))))
        .toLocalDate();
  }

  @Nullable Object timestamp(Object value) {
    TemporalAccessor read = read(value);
    Object instant = read == null ? null : scalars.convert(ScalarType.TIMESTAMP, read);
    if (instant != null || read == null) {
      return instant;
    }
    if (zone.isEmpty()) {
      throw Refusal.of(
          value,
          Remedy.of(
              "a time with an offset, or %s or whichever zone is meant",
              Remedy.set(FormatOptions.TIME_ZONE, "UTC")));
    }
    throw Refusal.advising(
        "%s is skipped by the clocks of %s; expected %s to name the producer's zone",
        Refusal.show(value instanceof ZonelessTime ? read : value),
        zone.get(),
        Remedy.option(FormatOptions.TIME_ZONE));
  }

  /** An instant counts as its time in UTC, which is how Avro and Debezium send local ones. */
  @Nullable Object localTimestamp(Object value) {
    TemporalAccessor read = read(value);
    return read == null ? null : scalars.convert(LogicalType.TIMESTAMP_NTZ, read);
  }

  @Nullable Object time(Object value) {
    Long count = Numbers.whole(Numbers.ifText(value));
    Object time = value;
    try {
      if (count != null) {
        ChronoUnit given =
            value instanceof TimeOfDayCount named
                ? named.unit()
                : unit.orElseThrow(() -> withoutUnit(BigDecimal.valueOf(count)));
        time = LocalTime.ofNanoOfDay(Math.multiplyExact(count, given.getDuration().toNanos()));
      } else if (value instanceof Instant instant) {
        // Kafka Connect's time of day is an instant of the first day of 1970.
        time = LocalTime.ofNanoOfDay(Duration.between(Instant.EPOCH, instant).toNanos());
      } else if (value instanceof CharSequence) {
        // Debezium's times in text are in UTC.
        time = value.toString().strip().replaceFirst("Z$", "");
      }
      return scalars.convert(LogicalType.TIME, time);
    } catch (DateTimeException | ArithmeticException notOne) {
      return null;
    }
  }

  /** An Instant or a LocalDateTime, in microseconds. */
  private @Nullable TemporalAccessor read(Object value) {
    Object time = Numbers.ifText(value);
    if (time instanceof Number count) {
      if (!keepsImplausible && isCalendarDigits(value)) {
        doubt(
            value instanceof Number,
            Refusal.advising(
                "%s looks like the digits of a date; expected a time such as"
                    + " '2026-11-24T12:00:00Z', or %s if it is a count since 1970",
                Refusal.show(value), KEEP));
      }
      return Double.isFinite(count.doubleValue())
          ? ofCount(new BigDecimal(count.toString()))
          : null;
    }
    if (time instanceof Instant typed) {
      return ofTypedCount(typed);
    }
    if (time instanceof ZonelessTime zoneless) {
      Instant inUtc = ofTypedCount(zoneless.inUtc());
      return zone.isEmpty() || inUtc.equals(EARLIEST) || inUtc.equals(LATEST)
          ? inUtc
          : LocalDateTime.ofInstant(inUtc, ZoneOffset.UTC);
    }
    time = time instanceof CharSequence text ? ofText(text) : time;
    if (time instanceof Instant instant) {
      return sane(instant);
    }
    time = time instanceof LocalDate day ? day.atStartOfDay() : time;
    return time instanceof LocalDateTime local
        ? LocalDateTime.ofInstant(sane(local.toInstant(ZoneOffset.UTC)), ZoneOffset.UTC)
        : null;
  }

  /** A number only as a whole date or timestamp: others are too often counts. */
  private static boolean isCalendarDigits(Object value) {
    String digits = value.toString().strip();
    return (value instanceof CharSequence
            || digits.length() == BASIC_DATE_LENGTH
            || digits.length() == BASIC_TIMESTAMP_LENGTH)
        && CALENDAR_DIGITS.matcher(digits).matches();
  }

  private static @Nullable TemporalAccessor ofText(CharSequence text) {
    return switch (text.toString().toLowerCase(Locale.ROOT)) {
      case "infinity", "+infinity" -> LATEST;
      case "-infinity" -> EARLIEST;
      default -> Timestamps.parse(text).orElse(null);
    };
  }

  private Instant ofCount(BigDecimal count) {
    ChronoUnit given = unit.orElseThrow(() -> withoutUnit(count));
    if (given != ChronoUnit.NANOS && TimeCounts.isInfinite(count)) {
      return count.signum() > 0 ? LATEST : EARLIEST;
    }
    Instant instant = TimeCounts.instant(count, given);
    if (instant == null || isDoubtful(instant)) {
      Optional<ChronoUnit> likely = TimeCounts.likelyUnit(count);
      if (instant == null || likely.isPresent()) {
        doubt(
            TimeCounts.isSane(instant),
            Refusal.advising(
                "%s %s since 1970 is %s; expected %s%s",
                Refusal.show(count),
                name(given),
                instant == null ? "no time" : instant,
                likely.map(this::adviseUnit).orElse(Remedy.of("a time up to the year 9999")),
                TimeCounts.isSane(instant) ? IF_MEANT : Remedy.NONE));
      }
    }
    return sane(Objects.requireNonNull(instant));
  }

  /** No option helps here: the schema names the unit. */
  private Instant ofTypedCount(Instant instant) {
    if (TimeCounts.isInfinite(instant)) {
      return instant.isAfter(Instant.EPOCH) ? LATEST : EARLIEST;
    }
    Optional<BigDecimal> count =
        isDoubtful(instant) ? TimeCounts.misreadCount(instant) : Optional.empty();
    if (count.isPresent()) {
      doubt(
          TimeCounts.isSane(instant),
          Refusal.advising(
              "%s is %s, which looks like %s; expected the producer to count in its schema's"
                  + " unit%s",
              instant,
              count.get().toPlainString(),
              name(TimeCounts.likelyUnit(count.get()).orElseThrow()),
              TimeCounts.isSane(instant) ? IF_MEANT : Remedy.NONE));
    }
    return sane(instant);
  }

  /** Refuses an implausible time, unless it may be meant and ambiguous messages are accepted. */
  private void doubt(boolean mayBeMeant, VicinalException refusal) {
    if (!mayBeMeant) {
      throw refusal;
    }
    ambiguities.refuseOrWarn(FormatOptions.IMPLAUSIBLE_TIMES, refusal);
  }

  private boolean isDoubtful(Instant instant) {
    return !keepsImplausible && (!TimeCounts.isSane(instant) || TimeCounts.isNearEpoch(instant));
  }

  private Instant sane(Instant instant) {
    if (!keepsImplausible && !TimeCounts.isSane(instant)) {
      ambiguities.refuseOrWarn(
          FormatOptions.IMPLAUSIBLE_TIMES,
          Refusal.of(instant, Remedy.of("a time up to the year 9999%s", IF_MEANT)));
    }
    return (Instant) Objects.requireNonNull(scalars.convert(ScalarType.TIMESTAMP, instant));
  }

  private VicinalException withoutUnit(BigDecimal count) {
    String option = FormatOptions.TIMESTAMP_UNIT;
    return Refusal.advising(
        "%s has no unit; expected %s",
        Refusal.show(count),
        TimeCounts.likelyUnit(count)
            .map(likely -> Remedy.set(option, likely))
            .orElse(Remedy.of("%s to name it", Remedy.option(option))));
  }

  /** For this column alone: others may be right as they are. */
  private Remedy adviseUnit(ChronoUnit likely) {
    return Remedy.set(unitOption, likely);
  }

  private static String name(ChronoUnit unit) {
    return OptionValues.nameOf(unit);
  }
}
