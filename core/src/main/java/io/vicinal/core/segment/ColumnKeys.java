package io.vicinal.core.segment;

import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.attribute.ValueKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.ListVector;

/** Reads the keys of a field from the rows of a segment, row group by row group. For one thread. */
public final class ColumnKeys implements RowKeys {
  private final Rows rows;
  private final Function<RowGroup, ObjIntConsumer<Consumer<byte[]>>> reader;

  /** Hands over the keys of the row group that was read last, by their rows in it. */
  private ObjIntConsumer<Consumer<byte[]>> groupKeys = (keys, row) -> {};

  private int start;
  private int end;

  /**
   * The keys of rows that stay alive while they are read.
   *
   * @param reader given an open row group, verifies and hands over the keys of a row of it
   */
  public ColumnKeys(Rows rows, Function<RowGroup, ObjIntConsumer<Consumer<byte[]>>> reader) {
    this.rows = rows;
    this.reader = reader;
  }

  /** Some whole attributes, for the indexes that a segment stores. */
  static AttributeColumns ofAttributes(Rows rows, List<IndexedField> fields) {
    return new AttributeColumns(
        rows.count(),
        fields,
        field -> new ColumnKeys(rows, rowGroup -> wholeColumn(field, rowGroup)));
  }

  private static ObjIntConsumer<Consumer<byte[]>> wholeColumn(
      IndexedField field, RowGroup rowGroup) {
    FieldVector column = rowGroup.column(field.reference().name());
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
      int index = rows.rowGroupOf(row);
      RowGroup rowGroup = rows.rowGroups().get(index);
      groupKeys = rowGroup.isInMemory() ? reader.apply(rowGroup) : copiedKeysOf(rowGroup);
      start = rows.start(index);
      end = start + rowGroup.rowCount();
    }
    groupKeys.accept(keys, row - start);
  }

  /** All at once, since nobody says when the last row has been asked for. */
  private ObjIntConsumer<Consumer<byte[]>> copiedKeysOf(RowGroup rowGroup) {
    List<List<byte[]>> all = new ArrayList<>();
    try (RowGroup open = rowGroup.open()) {
      ObjIntConsumer<Consumer<byte[]>> read = reader.apply(open);
      for (int row = 0; row < rowGroup.rowCount(); row++) {
        List<byte[]> ofRow = new ArrayList<>(1);
        read.accept(key -> ofRow.add(KeyRanges.cut(key)), row);
        all.add(ofRow);
      }
    }
    return (keys, row) -> all.get(row).forEach(keys);
  }
}
