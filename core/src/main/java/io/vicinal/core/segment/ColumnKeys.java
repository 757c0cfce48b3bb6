package io.vicinal.core.segment;

import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.attribute.ValueKeys;
import io.vicinal.core.rows.RowChunk;
import io.vicinal.core.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.ListVector;

/** Reads the keys of a field from the rows of a segment, chunk by chunk. For one thread. */
public final class ColumnKeys implements RowKeys {
  private final Rows rows;
  private final Function<RowChunk, ObjIntConsumer<Consumer<byte[]>>> reader;

  /** Hands over the keys of the chunk that was read last, by their rows in it. */
  private ObjIntConsumer<Consumer<byte[]>> chunkKeys = (keys, row) -> {};

  private int start;
  private int end;

  /**
   * The keys of rows that stay alive while they are read.
   *
   * @param reader given an open chunk, verifies and hands over the keys of a row of it
   */
  public ColumnKeys(Rows rows, Function<RowChunk, ObjIntConsumer<Consumer<byte[]>>> reader) {
    this.rows = rows;
    this.reader = reader;
  }

  /** Some whole attributes, for the indexes that a segment stores. */
  static AttributeColumns ofAttributes(Rows rows, List<IndexedField> fields) {
    return new AttributeColumns(
        rows.count(), fields, field -> new ColumnKeys(rows, chunk -> wholeColumn(field, chunk)));
  }

  private static ObjIntConsumer<Consumer<byte[]>> wholeColumn(IndexedField field, RowChunk chunk) {
    FieldVector column = chunk.column(field.reference().name());
    return switch (field.kind()) {
      case VALUE -> (keys, row) -> keys.accept(ValueKeys.of(column, row));
      case ELEMENTS -> (keys, row) -> ValueKeys.ofElements((ListVector) column, row, keys);
    };
  }

  @Override
  public int rows() {
    return rows.count();
  }

  @Override
  public void forEach(int row, Consumer<byte[]> keys) {
    if (row >= end) {
      int index = rows.chunkOf(row);
      RowChunk chunk = rows.chunks().get(index);
      chunkKeys = chunk.isInMemory() ? reader.apply(chunk) : copiedKeysOf(chunk);
      start = rows.start(index);
      end = start + chunk.rowCount();
    }
    chunkKeys.accept(keys, row - start);
  }

  /** All at once, since nobody says when the last row has been asked for. */
  private ObjIntConsumer<Consumer<byte[]>> copiedKeysOf(RowChunk chunk) {
    List<List<byte[]>> all = new ArrayList<>();
    try (RowChunk open = chunk.open()) {
      ObjIntConsumer<Consumer<byte[]>> read = reader.apply(open);
      for (int row = 0; row < chunk.rowCount(); row++) {
        List<byte[]> ofRow = new ArrayList<>(1);
        read.accept(key -> ofRow.add(KeyRanges.cut(key)), row);
        all.add(ofRow);
      }
    }
    return (keys, row) -> all.get(row).forEach(keys);
  }
}
