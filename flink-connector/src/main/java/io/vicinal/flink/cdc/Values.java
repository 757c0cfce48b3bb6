package io.vicinal.flink.cdc;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ListType;
import io.vicinal.api.ScalarType;
import io.vicinal.protocol.Json;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.cdc.common.data.ArrayData;
import org.apache.flink.cdc.common.data.DateData;
import org.apache.flink.cdc.common.data.DecimalData;
import org.apache.flink.cdc.common.data.LocalZonedTimestampData;
import org.apache.flink.cdc.common.data.MapData;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.data.TimeData;
import org.apache.flink.cdc.common.data.TimestampData;
import org.apache.flink.cdc.common.data.ZonedTimestampData;
import org.apache.flink.cdc.common.types.ArrayType;
import org.apache.flink.cdc.common.types.DataType;
import org.apache.flink.cdc.common.types.DataTypeFamily;
import org.apache.flink.cdc.common.types.DataTypeRoot;
import org.apache.flink.cdc.common.types.DecimalType;
import org.apache.flink.cdc.common.types.MapType;
import org.apache.flink.cdc.common.types.RowType;
import org.apache.flink.cdc.common.types.variant.Variant;
import org.jspecify.annotations.Nullable;

/**
 * The values of Flink CDC as those of attributes. Every type has an attribute that holds it.
 *
 * @param zone of timestamps that have none
 */
record Values(ZoneId zone) {
  /** A decimal of so many digits is told from every other by the nearest double. */
  private static final int DIGITS_OF_A_DOUBLE = 15;

  /** The type of an attribute that is made for a column. */
  static AttributeType typeOf(DataType column) {
    if (column instanceof ArrayType array) {
      ScalarType element = scalarOf(array.getElementType());
      return element == ScalarType.JSON ? ScalarType.JSON : new ListType(element);
    }
    return scalarOf(column);
  }

  private static ScalarType scalarOf(DataType column) {
    return switch (column.getTypeRoot()) {
      case BOOLEAN -> ScalarType.BOOLEAN;
      case TINYINT, SMALLINT, INTEGER -> ScalarType.INT32;
      case BIGINT -> ScalarType.INT64;
      case FLOAT -> ScalarType.FLOAT32;
      case DOUBLE -> ScalarType.FLOAT64;
      case DECIMAL ->
          ((DecimalType) column).getPrecision() <= DIGITS_OF_A_DOUBLE
              ? ScalarType.FLOAT64
              : ScalarType.STRING;
      case CHAR, VARCHAR, TIME_WITHOUT_TIME_ZONE -> ScalarType.STRING;
      case BINARY, VARBINARY -> ScalarType.BINARY;
      case DATE -> ScalarType.DATE;
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE, TIMESTAMP_WITH_TIME_ZONE ->
          ScalarType.TIMESTAMP;
      case ARRAY, MAP, ROW, VARIANT -> ScalarType.JSON;
    };
  }

  /** Whether an attribute holds the values of a column: its own type does, and wider ones. */
  static boolean fit(DataType column, AttributeType attribute) {
    if (attribute instanceof ListType list) {
      return column instanceof ArrayType array && fit(array.getElementType(), list.element());
    }
    ScalarType own = scalarOf(column);
    return attribute == own
        || attribute == ScalarType.JSON
        || (attribute == ScalarType.INT64 && own == ScalarType.INT32)
        || (attribute == ScalarType.FLOAT64 && own == ScalarType.FLOAT32)
        || (attribute == ScalarType.STRING && column.is(DataTypeRoot.DECIMAL));
  }

  /**
   * A value for an attribute that it {@link #fit}s. Text is taken to be JSON where that is wanted.
   *
   * @throws IllegalArgumentException for a list with a null
   */
  Object attribute(DataType column, Object value, AttributeType type) {
    if (type instanceof ListType list) {
      DataType element = ((ArrayType) column).getElementType();
      List<Object> values = new ArrayList<>();
      for (Object each : elements(element, (ArrayData) value)) {
        if (each == null) {
          throw new IllegalArgumentException(
              "element " + values.size() + " is null; expected a value");
        }
        values.add(attribute(element, each, list.element()));
      }
      return values;
    }
    Object plain = plain(column, value);
    return switch ((ScalarType) type) {
      case BOOLEAN, FLOAT32 -> plain;
      case INT32 -> ((Number) plain).intValue();
      case INT64 -> ((Number) plain).longValue();
      case FLOAT64 -> ((Number) plain).doubleValue();
      case STRING -> plain instanceof BigDecimal decimal ? decimal.toPlainString() : plain;
      case DATE -> date(value);
      case TIMESTAMP -> instant(value);
      case BINARY -> ByteBuffer.wrap((byte[]) plain);
      case JSON -> column.is(DataTypeFamily.CHARACTER_STRING) ? plain : Json.writeString(plain);
    };
  }

  /** A value as what {@link Json} writes: text, numbers, bytes, and lists and maps of those. */
  Object plain(DataType column, Object value) {
    return switch (column.getTypeRoot()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT, FLOAT, DOUBLE, BINARY, VARBINARY -> value;
      case DECIMAL -> ((DecimalData) value).toBigDecimal();
      case CHAR, VARCHAR -> value.toString();
      case DATE -> date(value).toString();
      case TIME_WITHOUT_TIME_ZONE -> DateTimeFormatter.ISO_LOCAL_TIME.format(time(value));
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE, TIMESTAMP_WITH_TIME_ZONE ->
          instant(value).toString();
      case ARRAY -> list(((ArrayType) column).getElementType(), (ArrayData) value);
      case MAP -> map((MapType) column, (MapData) value);
      case ROW -> row((RowType) column, (RecordData) value);
      case VARIANT ->
          Json.readTree(((Variant) value).toJson().getBytes(StandardCharsets.UTF_8), "variant");
    };
  }

  private List<@Nullable Object> list(DataType element, ArrayData array) {
    List<@Nullable Object> values = elements(element, array);
    values.replaceAll(each -> each == null ? null : plain(element, each));
    return values;
  }

  private Map<String, @Nullable Object> map(MapType type, MapData map) {
    List<@Nullable Object> keys = list(type.getKeyType(), map.keyArray());
    List<@Nullable Object> values = list(type.getValueType(), map.valueArray());
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      object.put(String.valueOf(keys.get(i)), values.get(i));
    }
    return object;
  }

  private Map<String, @Nullable Object> row(RowType type, RecordData row) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    for (int i = 0; i < type.getFieldCount(); i++) {
      DataType field = type.getTypeAt(i);
      Object value = RecordData.createFieldGetter(field.nullable(), i).getFieldOrNull(row);
      object.put(type.getFieldNames().get(i), value == null ? null : plain(field, value));
    }
    return object;
  }

  private static List<@Nullable Object> elements(DataType element, ArrayData array) {
    ArrayData.ElementGetter getter = ArrayData.createElementGetter(element.nullable());
    List<@Nullable Object> values = new ArrayList<>(array.size());
    for (int i = 0; i < array.size(); i++) {
      values.add(getter.getElementOrNull(array, i));
    }
    return values;
  }

  /** In arrays, dates and times are plain numbers. */
  private static LocalDate date(Object value) {
    return (value instanceof Integer day ? DateData.fromEpochDay(day) : (DateData) value)
        .toLocalDate();
  }

  private static LocalTime time(Object value) {
    return (value instanceof Integer millis ? TimeData.fromMillisOfDay(millis) : (TimeData) value)
        .toLocalTime();
  }

  private Instant instant(Object value) {
    Instant exact;
    if (value instanceof TimestampData local) {
      exact = local.toLocalDateTime().atZone(zone).toInstant();
    } else if (value instanceof ZonedTimestampData zoned) {
      exact = zoned.toInstant();
    } else {
      exact = ((LocalZonedTimestampData) value).toInstant();
    }
    return exact.truncatedTo(ChronoUnit.MICROS);
  }
}
