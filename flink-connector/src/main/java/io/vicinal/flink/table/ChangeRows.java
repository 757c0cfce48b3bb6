package io.vicinal.flink.table;

import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.columns.RowReader;
import io.vicinal.flink.source.RecordConverter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;

/** Changes of records as the rows of a changelog. */
record ChangeRows(RowReader rows) implements RecordConverter<RowData> {
  @Override
  public void open(CollectionSchema schema) {
    rows.table().check(schema);
  }

  @Override
  public RowData convert(ChangeType type, VectorRecord record) {
    RowData row = rows.read(record);
    row.setRowKind(
        switch (type) {
          case INSERT -> RowKind.INSERT;
          case UPDATE_PREIMAGE -> RowKind.UPDATE_BEFORE;
          case UPDATE_POSTIMAGE -> RowKind.UPDATE_AFTER;
          case DELETE -> RowKind.DELETE;
        });
    return row;
  }
}
