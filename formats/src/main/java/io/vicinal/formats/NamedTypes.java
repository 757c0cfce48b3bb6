package io.vicinal.formats;

import io.vicinal.formats.value.LogicalValues;
import io.vicinal.formats.value.ZonelessTime;
import java.util.Date;

/** What the logical types of Avro, Kafka Connect and Debezium mean. Thread safe. */
public final class NamedTypes {
  private NamedTypes() {}

  /**
   * The plain value, for {@link MessageDecoder#change}, of a value whose schema has a name: a
   * LocalDate for days, an Instant for a timestamp (in UTC if it has no zone), a BigDecimal for a
   * decimal and for the count of a time of day. A value of another name, or one that its name does
   * not fit, is returned as it is.
   *
   * @param name as in {@code io.debezium.time.MicroTimestamp} or {@code timestamp-millis}
   * @param value as it was written, a struct as a map; or Kafka Connect's {@link Date}
   */
  public static Object plain(String name, Object value) {
    return ZonelessTime.asInstant(forDecoder(name, value));
  }

  /**
   * As {@link #plain}, but a timestamp without a zone becomes a value that only a {@link
   * MessageDecoder} reads, which applies the option {@code time-zone} to it.
   */
  public static Object forDecoder(String name, Object value) {
    return LogicalValues.convert(name, value);
  }
}
