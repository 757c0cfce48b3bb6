package io.vicinal.core.filter;

import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.segment.RowChunk;
import io.vicinal.core.segment.RowVerifier;
import io.vicinal.core.segment.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;

/** Reads the keys of a field from the columns of a segment, and verifies them. For one thread. */
final class ColumnKeys implements RowKeys {
  private final Rows rows;
  private final IndexedField field;

  /** Hands over the keys of the chunk that was read last, by their rows in it. */
  private ObjIntConsumer<Consumer<byte[]>> chunkKeys = (keys, row) -> {};

  private int start;
  private int end;

  ColumnKeys(Rows rows, IndexedField field) {
    this.rows = rows;
    this.field = field;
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
      chunkKeys = chunk.isInMemory() ? keysOf(chunk) : copiedKeysOf(chunk);
      start = rows.start(index);
      end = start + chunk.rowCount();
    }
    chunkKeys.accept(keys, row - start);
  }

  private ObjIntConsumer<Consumer<byte[]>> keysOf(RowChunk chunk) {
    FieldValues values = FieldValues.of(field.reference(), chunk);
    IntConsumer verify = new RowVerifier().ofColumns(chunk, List.of(field.reference().name()));
    return (keys, row) -> {
      verify.accept(row);
      switch (field.kind()) {
        case VALUE -> keys.accept(values.sortKey(row));
        case ELEMENTS -> values.elementKeys(row, keys);
      }
    };
  }

  /** All at once, since nobody says when the last row has been asked for. */
  private ObjIntConsumer<Consumer<byte[]>> copiedKeysOf(RowChunk chunk) {
    List<List<byte[]>> all = new ArrayList<>();
    try (RowChunk open = chunk.open()) {
      ObjIntConsumer<Consumer<byte[]>> read = keysOf(open);
      for (int row = 0; row < chunk.rowCount(); row++) {
        List<byte[]> ofRow = new ArrayList<>(1);
        read.accept(key -> ofRow.add(KeyRanges.cut(key)), row);
        all.add(ofRow);
      }
    }
    return (keys, row) -> all.get(row).forEach(keys);
  }
}
