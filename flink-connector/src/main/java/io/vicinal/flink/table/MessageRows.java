package io.vicinal.flink.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.flink.MutationConverter;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/** The rows of a table of {@link MessageTableFactory} as the messages that they are. */
final class MessageRows {
  private static final List<String> COLUMNS =
      List.of(
          "`topic` STRING",
          "`partition` INT",
          "`offset` BIGINT",
          "`key` BYTES",
          "`value` BYTES",
          "`headers` MAP<STRING, BYTES>");

  private MessageRows() {}

  static void checkColumns(ResolvedSchema table) {
    List<String> found =
        table.getColumns().stream()
            .map(column -> column.asSummaryString().replace(" NOT NULL", ""))
            .toList();
    if (!found.equals(COLUMNS) || table.getPrimaryKey().isPresent()) {
      throw new ValidationException(
          "a table of messages with (%s); expected (%s), and no primary key"
              .formatted(String.join(", ", found), String.join(", ", COLUMNS)));
    }
  }

  private static Message message(RowData row) {
    return new Message(
        row.isNullAt(0) ? "" : row.getString(0).toString(),
        row.isNullAt(1) ? -1 : row.getInt(1),
        row.isNullAt(2) ? -1 : row.getLong(2),
        bytes(row, 3),
        bytes(row, 4),
        row.isNullAt(5) ? Map.of() : headers(row.getMap(5)));
  }

  private static byte @Nullable [] bytes(RowData row, int column) {
    return row.isNullAt(column) ? null : row.getBinary(column);
  }

  private static Map<String, byte[]> headers(MapData map) {
    ArrayData names = map.keyArray();
    ArrayData values = map.valueArray();
    Map<String, byte[]> headers = new LinkedHashMap<>();
    for (int i = 0; i < map.size(); i++) {
      if (!names.isNullAt(i) && !values.isNullAt(i)) {
        headers.put(names.getString(i).toString(), values.getBinary(i));
      }
    }
    return headers;
  }

  /** Converts rows by a converter of messages. */
  record Converter(MutationConverter<Message> messages) implements MutationConverter<RowData> {
    @Override
    public void open(CollectionSchema schema) {
      messages.open(schema);
    }

    @Override
    public void open(CollectionSchema schema, KeyEvidence keys) {
      messages.open(schema, keys);
    }

    @Override
    public boolean useAliases(ColumnAliases aliases) {
      return messages.useAliases(aliases);
    }

    @Override
    public Mutation convert(RowData row) {
      return messages.convert(message(row));
    }

    @Override
    public Optional<Mutation> changeOf(RowData row) {
      return messages.changeOf(message(row));
    }

    @Override
    public Optional<String> origin(RowData row) {
      return messages.origin(message(row));
    }
  }

  /** Hands invalid rows to a handler of messages. */
  record Handler(InvalidRecordHandler<Message> messages) implements InvalidRecordHandler<RowData> {
    @Override
    public void open() throws Exception {
      messages.open();
    }

    @Override
    public void handle(RowData row, VicinalException error) throws Exception {
      messages.handle(message(row), error);
    }

    @Override
    public void flush() throws Exception {
      messages.flush();
    }

    @Override
    public void close() throws Exception {
      messages.close();
    }
  }
}
