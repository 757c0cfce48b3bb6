package io.vicinal.flink.columns;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.columns.TableColumns.Column;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoField;
import java.util.List;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Records as rows with some columns of a table, of a collection that has passed {@link
 * TableColumns#check}. Immutable.
 *
 * @param table all columns
 * @param columns those of the rows, in their order; the key need not be among them
 */
public record RowReader(TableColumns table, List<Column> columns) implements Serializable {
  /** Copies the columns. */
  public RowReader {
    columns = List.copyOf(columns);
  }

  /** For rows with every column. */
  public static RowReader of(TableColumns table) {
    return new RowReader(table, table.columns());
  }

  /** What a node has to return for these rows. */
  public Projection projection() {
    String[] fields =
        columns.stream()
            .map(Column::name)
            .filter(name -> !name.equals(table.keyName()))
            .toArray(String[]::new);
    return fields.length == 0 ? Projection.ID_ONLY : Projection.of(fields);
  }

  /**
   * A new row of the kind {@code +I}; what the record lacks is null.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if that column is {@code NOT NULL}
   */
  public GenericRowData read(VectorRecord record) {
    GenericRowData row = new GenericRowData(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      Object value = value(record, column);
      if (value == null && !column.type().isNullable()) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "record %s has no value for the column %s; expected a column without NOT NULL"
                .formatted(record.id(), column));
      }
      row.setField(i, value);
    }
    return row;
  }

  private @Nullable Object value(VectorRecord record, Column column) {
    if (column.name().equals(table.keyName())) {
      return record.id() instanceof RecordId.Int64 number
          ? number.value()
          : StringData.fromString(record.id().toString());
    }
    DenseVector vector = record.vectors().get(column.name());
    if (vector != null) {
      return new GenericArrayData(vector.toArray());
    }
    Object attribute = record.attributes().get(column.name());
    return attribute == null ? null : internal(attribute, column.type());
  }

  /** A value of the api in Flink's internal class. */
  private static Object internal(Object value, LogicalType type) {
    return switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> StringData.fromString((String) value);
      case DATE -> Math.toIntExact(((LocalDate) value).toEpochDay());
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
          timestamp((Instant) value, ((LocalZonedTimestampType) type).getPrecision());
      case BINARY, VARBINARY -> bytes((ByteBuffer) value);
      case ARRAY -> array((List<?>) value, ((ArrayType) type).getElementType());
      default -> value;
    };
  }

  /** Flink takes for granted that a value has no more digits than its column. */
  private static TimestampData timestamp(Instant moment, int digits) {
    int nanos = (int) Math.pow(10, LocalZonedTimestampType.MAX_PRECISION - digits);
    return TimestampData.fromInstant(
        moment.minusNanos(moment.get(ChronoField.NANO_OF_SECOND) % nanos));
  }

  private static GenericArrayData array(List<?> values, LogicalType element) {
    return new GenericArrayData(values.stream().map(each -> internal(each, element)).toArray());
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }
}
