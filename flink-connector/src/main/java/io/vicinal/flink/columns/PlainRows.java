package io.vicinal.flink.columns;

import io.vicinal.flink.columns.TableColumns.Column;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.util.function.SerializableFunction;
import org.jspecify.annotations.Nullable;

/** Rows as maps of what JSON can say, whatever is wrong with them: for dead letters. */
public record PlainRows(TableColumns table) implements SerializableFunction<RowData, Object> {
  @Override
  public Object apply(RowData row) {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    values.put("_kind", row.getRowKind().shortString());
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      // The getter of a type without nulls would make zeros of them.
      LogicalType type = column.type().copy(true);
      values.put(
          column.name(), plain(type, RowData.createFieldGetter(type, i).getFieldOrNull(row)));
    }
    return values;
  }

  private static @Nullable Object plain(LogicalType type, @Nullable Object value) {
    if (value instanceof ArrayData array) {
      LogicalType element = ((ArrayType) type).getElementType().copy(true);
      ArrayData.ElementGetter getter = ArrayData.createElementGetter(element);
      return IntStream.range(0, array.size())
          .mapToObj(i -> plain(element, getter.getElementOrNull(array, i)))
          .toList();
    }
    if (value instanceof TimestampData time) {
      return time.toInstant().toString();
    }
    if (value instanceof Integer days && type.is(LogicalTypeRoot.DATE)) {
      return LocalDate.ofEpochDay(days).toString();
    }
    return value instanceof StringData ? value.toString() : value;
  }
}
