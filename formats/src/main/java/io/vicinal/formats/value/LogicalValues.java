package io.vicinal.formats.value;

import io.vicinal.api.internal.convert.Numbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Map;

/**
 * Converts the values of logical types of Avro, Kafka Connect and Debezium to plain values. Thread
 * safe.
 */
public final class LogicalValues {
  /** The name of Kafka Connect's decimal type. */
  public static final String DECIMAL = "org.apache.kafka.connect.data.Decimal";

  /** The name of Debezium's decimal type whose values carry their scale. */
  public static final String VARIABLE_SCALE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

  /** About 1,000 digits, as in JSON: the time to print a number grows faster than its length. */
  private static final int MAX_DECIMAL_BYTES = 416;

  private LogicalValues() {}

  /** Converts a value by the name of its type, or returns it unchanged if the name does not fit. */
  public static Object convert(String name, Object value) {
    return switch (name) {
      case "date", "org.apache.kafka.connect.data.Date", "io.debezium.time.Date" -> date(value);
      case "timestamp-millis", "org.apache.kafka.connect.data.Timestamp" ->
          instant(value, ChronoUnit.MILLIS);
      case "timestamp-micros" -> instant(value, ChronoUnit.MICROS);
      case "timestamp-nanos" -> instant(value, ChronoUnit.NANOS);
      case "local-timestamp-millis", "io.debezium.time.Timestamp" ->
          zoneless(value, ChronoUnit.MILLIS);
      case "local-timestamp-micros", "io.debezium.time.MicroTimestamp" ->
          zoneless(value, ChronoUnit.MICROS);
      case "local-timestamp-nanos", "io.debezium.time.NanoTimestamp" ->
          zoneless(value, ChronoUnit.NANOS);
      case "time-millis", "org.apache.kafka.connect.data.Time", "io.debezium.time.Time" ->
          time(value, ChronoUnit.MILLIS);
      case "time-micros", "io.debezium.time.MicroTime" -> time(value, ChronoUnit.MICROS);
      case "io.debezium.time.NanoTime" -> time(value, ChronoUnit.NANOS);
      case VARIABLE_SCALE_DECIMAL -> variableScaleDecimal(value);
      default -> value;
    };
  }

  /** A decimal of its digits in two's complement, or the bytes if they are none. */
  public static Object decimal(ByteBuffer unscaled, int scale) {
    return unscaled.hasRemaining() && unscaled.remaining() <= MAX_DECIMAL_BYTES
        ? new BigDecimal(new BigInteger(PlainValues.copy(unscaled)), scale)
        : unscaled;
  }

  private static Object date(Object value) {
    if (value instanceof Date midnight) {
      return LocalDate.ofInstant(midnight.toInstant(), ZoneOffset.UTC);
    }
    Integer days = PlainValues.int32(value);
    return days == null ? value : LocalDate.ofEpochDay(days);
  }

  private static Object instant(Object value, ChronoUnit unit) {
    if (value instanceof Date date) {
      return date.toInstant();
    }
    Long count = Numbers.whole(value);
    return count == null ? value : Instant.EPOCH.plus(count, unit);
  }

  private static Object zoneless(Object value, ChronoUnit unit) {
    return instant(value, unit) instanceof Instant inUtc ? new ZonelessTime(inUtc) : value;
  }

  private static Object time(Object value, ChronoUnit unit) {
    Long count =
        Numbers.whole(value instanceof Date time ? time.toInstant().toEpochMilli() : value);
    return count == null ? value : new TimeOfDayCount(count, unit);
  }

  private static Object variableScaleDecimal(Object value) {
    if (!(value instanceof Map<?, ?> parts)) {
      return value;
    }
    Integer scale = PlainValues.int32(parts.get("scale"));
    ByteBuffer unscaled = PlainValues.bytes(parts.get("value"));
    return scale == null || unscaled == null ? value : decimal(unscaled, scale);
  }
}
