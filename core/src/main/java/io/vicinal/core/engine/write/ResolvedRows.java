package io.vicinal.core.engine.write;

import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.function.Predicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/** Collects the plain upserts and deletes that one batch comes to. For one thread. */
final class ResolvedRows implements AutoCloseable {
  private final RowGroupBuilder rows;
  private final NullRow nulls;

  /** Rows in the columns of plain writes, with room for those of a batch. */
  ResolvedRows(VectorSchemaRoot batch, Schema columns, BufferAllocator allocator) {
    this.nulls = new NullRow(columns, allocator);
    this.rows = RowGroupBuilder.forRowsOf(batch, columns, batch.getRowCount(), allocator);
  }

  /** A row whose columns are all null. */
  StoredRow nulls() {
    return nulls.get();
  }

  /** Appends a row of the batch as it is, and returns the copy. */
  StoredRow append(StoredRow change) {
    rows.append(change.columns(), change.row(), 1);
    return last();
  }

  /** Appends a row of the batch that has some columns of another row, and returns the copy. */
  StoredRow append(StoredRow change, StoredRow other, Predicate<String> isOfOther) {
    rows.appendRow(
        column -> {
          StoredRow source = isOfOther.test(column) ? other : change;
          return new RowGroupBuilder.Cell(source.columns(), source.row());
        });
    return last();
  }

  private StoredRow last() {
    return new StoredRow(rows.columns(), rows.rows() - 1);
  }

  RowGroup finish() {
    return rows.finish();
  }

  @Override
  public void close() {
    try (nulls) {
      rows.close();
    }
  }
}
