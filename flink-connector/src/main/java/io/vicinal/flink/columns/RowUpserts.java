package io.vicinal.flink.columns;

import io.vicinal.arrow.WriteBatches;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.formats.mapping.UnavailableValue;
import java.util.Arrays;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TinyIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Writes rows to batches as upserts, column by column. For one thread. */
final class RowUpserts implements DirectConverter<RowData> {
  private final Source[] sources;
  private @Nullable Columns columns;

  /** Those of a batch, which makes an iterator each time that it is asked for one by name. */
  private record Columns(
      VectorSchemaRoot batch, TinyIntVector operations, List<FieldVector> fields) {}

  /**
   * The way of a column.
   *
   * @param field its name in a batch
   * @param required whether a null is an error, or draws a warning
   */
  record Source(int position, String field, boolean required, DirectColumn column) {}

  RowUpserts(List<Source> sources) {
    this.sources = sources.toArray(Source[]::new);
  }

  @Override
  public long measure(RowData row) {
    if (row.getRowKind() != RowKind.INSERT && row.getRowKind() != RowKind.UPDATE_AFTER) {
      return NOT_DIRECT;
    }
    long bytes = 1;
    for (Source source : sources) {
      long size = measure(row, source);
      if (size == NOT_DIRECT) {
        return NOT_DIRECT;
      }
      bytes += size;
    }
    return bytes;
  }

  private static long measure(RowData row, Source source) {
    if (row.isNullAt(source.position())) {
      return source.required() ? NOT_DIRECT : 0;
    }
    return source.column().measure(row, source.position());
  }

  @Override
  public boolean holds(RowData row, UnavailableValue placeholder) {
    for (Source source : sources) {
      if (!row.isNullAt(source.position()) && source.column().holds(placeholder)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void write(RowData row, VectorSchemaRoot batch, int index) {
    Columns target = columnsOf(batch);
    target.operations().setSafe(index, WriteBatches.UPSERT);
    for (int i = 0; i < sources.length; i++) {
      Source source = sources[i];
      if (!row.isNullAt(source.position())) {
        source.column().write(row, source.position(), target.fields().get(i), index);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // A root's equals compares all of its values.
  private Columns columnsOf(VectorSchemaRoot batch) {
    if (columns == null || columns.batch() != batch) {
      columns =
          new Columns(
              batch,
              WriteBatches.operations(batch),
              Arrays.stream(sources).map(source -> batch.getVector(source.field())).toList());
    }
    return columns;
  }
}
