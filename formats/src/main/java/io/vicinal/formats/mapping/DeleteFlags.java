package io.vicinal.formats.mapping;

import io.vicinal.api.Timestamps;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.formats.convert.TimeCounts;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import io.vicinal.formats.value.ZonelessTime;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the field that makes a row a delete. */
public final class DeleteFlags {
  /** No text, MySQL's zero date and PostgreSQL's end of time. */
  private static final Pattern NEVER = Pattern.compile("|0000-00-00.*|(?i)\\+?infinity");

  /** What a column that cannot be null has for never, give or take a time zone. */
  private static final List<Instant> SENTINELS =
      Stream.of("0001-01-01", "1753-01-01", "1900-01-01", "1970-01-01", "9999-12-31")
          .map(day -> Instant.parse(day + "T00:00:00Z"))
          .toList();

  private DeleteFlags() {}

  /**
   * Whether a row has the flag, and it is set.
   *
   * @param marking the one value that sets it; if empty, true and a time do
   */
  public static boolean isSet(@Nullable String flag, Map<?, ?> fields, Optional<String> marking) {
    Object value = flag == null ? null : fields.get(flag);
    if (value == null) {
      return false;
    }
    Boolean set = marking.isPresent() ? isMarking(value, marking.get()) : truthOrTime(value);
    if (set != null) {
      return set;
    }
    Remedy remedy =
        marking.isPresent() || FlagGuesses.isDeleteOperation(value)
            ? Remedy.of(
                "%s if that deletes",
                Remedy.set(FormatOptions.DELETE_VALUE, value.toString().strip()))
            : Remedy.of(
                "true or a time from 1980 to 2099 to delete, false or null to write, or %s to name"
                    + " the value that deletes",
                Remedy.option(FormatOptions.DELETE_VALUE));
    throw Refusal.at("field '" + flag + "'", Refusal.of(value, remedy));
  }

  /** Null for another value that says delete: a word for it, or true where a word is expected. */
  private static @Nullable Boolean isMarking(Object value, String marking) {
    Boolean truth = ScalarConverter.MESSAGE.truth(marking);
    // A CHAR column pads its values.
    String text = value.toString().strip();
    if (text.equalsIgnoreCase(marking.strip())
        || (truth != null && truth.equals(ScalarConverter.MESSAGE.truth(value)))) {
      return true;
    }
    boolean isTrue = truth == null && text.equalsIgnoreCase("true");
    return (isTrue || FlagGuesses.isDeleteOperation(value)) ? null : false;
  }

  /** Null for any other value, also for a time that is neither recent nor a sentinel. */
  static @Nullable Boolean truthOrTime(Object value) {
    Boolean truth = ScalarConverter.MESSAGE.truth(value);
    if (truth != null) {
      return truth;
    }
    if (Numbers.ifText(value) instanceof Number count) {
      boolean isRecent =
          Double.isFinite(count.doubleValue())
              && TimeCounts.likelyUnit(new BigDecimal(count.toString())).isPresent();
      return isRecent ? true : null;
    }
    if (value instanceof CharSequence && NEVER.matcher(value.toString().strip()).matches()) {
      return false;
    }
    Instant time = instant(value);
    if (time != null && TimeCounts.isRecent(time)) {
      return true;
    }
    return (time != null && isSentinel(time)) ? false : null;
  }

  private static boolean isSentinel(Instant time) {
    return SENTINELS.stream()
        .anyMatch(never -> Math.abs(ChronoUnit.DAYS.between(never, time)) <= 1);
  }

  private static @Nullable Instant instant(Object value) {
    Object time = value instanceof CharSequence text ? Timestamps.parse(text).orElse(null) : value;
    time = time instanceof LocalDate day ? day.atStartOfDay() : time;
    time = time instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : time;
    return time != null && ZonelessTime.asInstant(time) instanceof Instant instant ? instant : null;
  }
}
