package io.vicinal.core.segment;

import io.vicinal.api.SparseField;
import io.vicinal.arrow.SparseLists;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.sparse.SparseEntries;
import io.vicinal.core.sparse.SparseRows;
import org.apache.arrow.vector.FieldVector;

/** The components of a column of sparse vectors. */
public final class SparseColumn {
  private SparseColumn() {}

  /** Those of a field in rows that stay alive while they are read. */
  public static SparseRows of(Rows rows, SparseField field) {
    return new SparseRows(
        rows.count(),
        consumer -> {
          for (int rowGroup = 0; rowGroup < rows.rowGroups().size(); rowGroup++) {
            try (RowGroup open = rows.rowGroups().get(rowGroup).open()) {
              of(open.column(field.name()), rows.start(rowGroup)).forEach(consumer);
            }
          }
        });
  }

  /** Those of a column, whose first row has that number. */
  public static SparseEntries of(FieldVector column, int firstRow) {
    SparseLists vectors = SparseLists.of(column);
    return consumer -> {
      for (int row = 0; row < vectors.rows(); row++) {
        if (!vectors.isNull(row)) {
          for (int i = 0; i < vectors.size(row); i++) {
            consumer.accept(firstRow + row, vectors.index(row, i), vectors.value(row, i));
          }
        }
      }
    };
  }
}
