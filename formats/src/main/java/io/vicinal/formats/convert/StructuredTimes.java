package io.vicinal.formats.convert;

import io.vicinal.api.AttributeType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.ZonelessTime;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Set;

/**
 * Reads the dates and times that Debezium sends with {@code time.precision.mode=structured}:
 * objects of {@code year}, {@code month} and so on. The objects are recognized by their fields,
 * since JSON may come without its schema. Only temporal columns convert them.
 */
final class StructuredTimes {
  private static final String OFFSET = "offsetSeconds";
  private static final String SPECIAL = "specialValue";
  private static final Set<String> FIELDS =
      Set.of(
          "year",
          "month",
          "day",
          "hour",
          "minute",
          "second",
          "nanos",
          OFFSET,
          "zoneId",
          SPECIAL,
          "precision");
  private static final Set<AttributeType> TEMPORAL =
      Set.of(ScalarType.DATE, ScalarType.TIMESTAMP, LogicalType.TIMESTAMP_NTZ, LogicalType.TIME);

  private StructuredTimes() {}

  /** The plain value of such an object; any other value as it is. */
  static Object plain(AttributeType column, Object value) {
    if (PlainValues.isSimple(value)
        || !(value instanceof Map<?, ?> parts)
        || !TEMPORAL.contains(column)
        || !FIELDS.containsAll(parts.keySet())) {
      return value;
    }
    try {
      return plain(parts);
    } catch (DateTimeException e) {
      throw Refusal.of(JsonValues.write(parts), "a date or time that exists: " + e.getMessage());
    }
  }

  private static Object plain(Map<?, ?> parts) {
    if (parts.get(SPECIAL) != null) {
      return switch (String.valueOf(parts.get(SPECIAL))) {
        case "POSITIVE_INFINITY" -> "infinity";
        case "NEGATIVE_INFINITY" -> "-infinity";
        default -> parts;
      };
    }
    ZoneOffset offset = ZoneOffset.ofTotalSeconds(partOrZero(parts, OFFSET));
    if (parts.get("year") == null) {
      // Debezium's other modes send a time with an offset in UTC, too.
      return time(parts).minusSeconds(offset.getTotalSeconds()).toString();
    }
    LocalDate date = LocalDate.of(part(parts, "year"), part(parts, "month"), part(parts, "day"));
    if (parts.get("hour") == null) {
      return date;
    }
    Instant instant = date.atTime(time(parts)).toInstant(offset);
    return parts.get(OFFSET) == null ? new ZonelessTime(instant) : instant;
  }

  private static LocalTime time(Map<?, ?> parts) {
    return LocalTime.of(
        part(parts, "hour"),
        part(parts, "minute"),
        partOrZero(parts, "second"),
        partOrZero(parts, "nanos"));
  }

  private static int partOrZero(Map<?, ?> parts, String name) {
    return parts.get(name) == null ? 0 : part(parts, name);
  }

  private static int part(Map<?, ?> parts, String name) {
    Integer number = PlainValues.int32(parts.get(name));
    if (number == null) {
      throw Refusal.at("field '" + name + "'", Refusal.of(parts.get(name), "a whole number"));
    }
    return number;
  }
}
