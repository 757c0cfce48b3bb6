package io.vicinal.flink.columns;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Variant;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.flink.compat.TimeDigits;
import io.vicinal.formats.value.PlainValues;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Values of the api in Flink's internal classes; the inverse of {@link ApiValues}. */
final class InternalValues {
  private InternalValues() {}

  /**
   * The value of an attribute for a column that fits it, or of a vector field. A sparse vector
   * comes as its {@linkplain SparseRows#row row}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if the column cannot hold it
   */
  static @Nullable Object of(@Nullable Object value, LogicalType type) {
    if (value == null) {
      if (!type.isNullable()) {
        throw Invalid.record(
            "null; expected " + type.copy(true).asSummaryString() + " without NOT NULL");
      }
      return null;
    }
    return switch (type.getTypeRoot()) {
      case TINYINT, SMALLINT, INTEGER, BIGINT -> integer((Number) value, type);
      case DECIMAL -> decimal((BigDecimal) value, (DecimalType) type);
      case CHAR, VARCHAR ->
          value instanceof Variant variant
              ? VariantText.print(variant)
              : StringData.fromString((String) value);
      case BINARY, VARBINARY -> PlainValues.copy((ByteBuffer) value);
      case DATE -> Math.toIntExact(((LocalDate) value).toEpochDay());
      case TIME_WITHOUT_TIME_ZONE -> time((LocalTime) value, type);
      case TIMESTAMP_WITHOUT_TIME_ZONE ->
          timestamp(((LocalDateTime) value).toInstant(ZoneOffset.UTC), type);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp((Instant) value, type);
      case ARRAY ->
          value instanceof DenseVector vector
              ? components(vector.toArray(), ColumnTypes.components(type).orElseThrow())
              : array((List<?>) value, ((ArrayType) type).getElementType());
      case MAP, MULTISET -> map((Map<?, ?>) value, ColumnTypes.asMap(type));
      case ROW -> value instanceof RowData sparse ? sparse : row((Map<?, ?>) value, (RowType) type);
      default -> value instanceof Variant variant ? VariantColumns.toInternal(variant) : value;
    };
  }

  /** The column of a key may have another width than the collection's. */
  private static Object integer(Number value, LogicalType type) {
    Number held =
        switch (type.getTypeRoot()) {
          case TINYINT -> Byte.valueOf(value.byteValue());
          case SMALLINT -> Short.valueOf(value.shortValue());
          case INTEGER -> Integer.valueOf(value.intValue());
          default -> Long.valueOf(value.longValue());
        };
    if (held.longValue() != value.longValue()) {
      throw Invalid.record(value + "; expected a wider type, such as BIGINT");
    }
    return held;
  }

  private static DecimalData decimal(BigDecimal value, DecimalType type) {
    return DecimalData.fromBigDecimal(value, type.getPrecision(), type.getScale());
  }

  /** A column that asks for all the digits that Flink has must not lose others unnoticed. */
  private static int time(LocalTime time, LogicalType type) {
    int digits =
        TimeDigits.KNOWN ? LogicalTypeChecks.getPrecision(type) : ColumnTypes.TIME_PRECISION;
    if (digits >= ColumnTypes.TIME_PRECISION
        && excessNanos(time, ColumnTypes.TIME_PRECISION) != 0) {
      String remedy = TimeDigits.KNOWN ? "declare TIME(0) to cut them off" : "leave the column out";
      throw Invalid.record(time + ", but Flink keeps milliseconds; " + remedy);
    }
    return time.minusNanos(excessNanos(time, digits)).get(ChronoField.MILLI_OF_DAY);
  }

  /** Flink takes for granted that a value has no more digits than its column. */
  private static TimestampData timestamp(Instant moment, LogicalType type) {
    int digits = LogicalTypeChecks.getPrecision(type);
    return TimestampData.fromInstant(moment.minusNanos(excessNanos(moment, digits)));
  }

  private static int excessNanos(TemporalAccessor time, int digits) {
    return time.get(ChronoField.NANO_OF_SECOND)
        % (int) Math.pow(10, TimestampType.MAX_PRECISION - digits);
  }

  /** Components in an array of that type. */
  static GenericArrayData components(float[] components, ElementType type) {
    if (type != ElementType.FLOAT64) {
      return new GenericArrayData(components);
    }
    double[] widened = new double[components.length];
    Arrays.setAll(widened, i -> components[i]);
    return new GenericArrayData(widened);
  }

  private static GenericArrayData array(List<?> values, LogicalType element) {
    return new GenericArrayData(values.stream().map(each -> of(each, element)).toArray());
  }

  private static GenericMapData map(Map<?, ?> entries, MapType type) {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    entries.forEach(
        (key, value) -> map.put(of(key, type.getKeyType()), of(value, type.getValueType())));
    return new GenericMapData(map);
  }

  private static GenericRowData row(Map<?, ?> fields, RowType type) {
    GenericRowData row = new GenericRowData(type.getFieldCount());
    for (int i = 0; i < row.getArity(); i++) {
      RowType.RowField field = type.getFields().get(i);
      row.setField(i, of(fields.get(field.getName()), field.getType()));
    }
    return row;
  }
}
