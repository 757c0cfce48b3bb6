package io.vicinal.core.segment;

import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.attribute.ValueKeys;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.ListVector;
import org.jspecify.annotations.Nullable;

/** Reads the keys of a whole attribute, for the index that a segment stores. For one thread. */
final class AttributeKeys implements RowKeys {
  private final Rows rows;
  private final IndexedField field;

  /** That of the chunk that was read last, and its rows. */
  private @Nullable FieldVector column;

  private int start;
  private int end;

  private AttributeKeys(Rows rows, IndexedField field) {
    this.rows = rows;
    this.field = field;
  }

  /** Some attributes of rows that stay alive while they are read. */
  static AttributeColumns of(Rows rows, List<IndexedField> fields) {
    return new AttributeColumns(rows.count(), fields, field -> new AttributeKeys(rows, field));
  }

  @Override
  public int rows() {
    return rows.count();
  }

  @Override
  public void forEach(int row, Consumer<byte[]> keys) {
    if (column == null || row >= end) {
      int index = rows.chunkOf(row);
      RowChunk chunk = rows.chunks().get(index);
      column = chunk.column(field.reference().name());
      start = rows.start(index);
      end = start + chunk.rowCount();
    }
    switch (field.kind()) {
      case VALUE -> keys.accept(ValueKeys.of(column, row - start));
      case ELEMENTS -> ValueKeys.ofElements((ListVector) column, row - start, keys);
    }
  }
}
