package io.vicinal.flink.table;

import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Begins the error of an invalid row with where its metadata columns say that it came from, as in
 * {@code topic docs, partition 2, offset 17}. They are read for no other row.
 *
 * @param next gets the row with that error
 * @param parts the metadata columns of the table
 */
record RowOrigins(InvalidRecordHandler<RowData> next, List<Part> parts)
    implements InvalidRecordHandler<RowData> {
  /** A metadata column. */
  record Part(String key, RowData.FieldGetter getter) implements Serializable {}

  /** The keys and types of Flink's Kafka connector, in the order of an error. */
  static Map<String, DataType> metadata() {
    Map<String, DataType> types = new LinkedHashMap<>();
    types.put("topic", DataTypes.STRING());
    types.put("partition", DataTypes.INT());
    types.put("offset", DataTypes.BIGINT());
    return types;
  }

  /** The metadata columns with these keys, with which a row of that type ends. */
  static List<Part> parts(List<String> keys, DataType row) {
    List<LogicalType> types = row.getLogicalType().getChildren();
    List<Part> parts = new ArrayList<>();
    int position = types.size() - keys.size();
    for (String key : keys) {
      parts.add(new Part(key, RowData.createFieldGetter(types.get(position), position)));
      position++;
    }
    return parts;
  }

  @Override
  public void handle(RowData row, VicinalException error) throws Exception {
    StringJoiner origin = new StringJoiner(", ", "", ": ").setEmptyValue("");
    for (Part part : parts) {
      Object value = part.getter().getFieldOrNull(row);
      if (value != null) {
        origin.add(part.key() + " " + value);
      }
    }
    // Not as its cause: Flink's SQL client shows only the innermost error.
    VicinalException located =
        new VicinalException(error.code(), origin + error.getMessage(), error.getCause());
    next.handle(row, located);
  }

  @Override
  public void open() throws Exception {
    next.open();
  }

  @Override
  public void flush() throws Exception {
    next.flush();
  }

  @Override
  public void close() throws Exception {
    next.close();
  }
}
