package io.vicinal.core.engine.scan;

import io.vicinal.api.Snapshot;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.scan.ViewDifference.Change;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Returns the difference between two views as Arrow batches. The views are kept until the scan is
 * closed.
 *
 * <p>After a merge millions of rows may be compared before one differs. Batches without rows come
 * meanwhile, so that the reader does not take the node for silent.
 */
public final class ChangeScan implements BatchScan {
  /** A batch ends when so many rows were looked at for it, however few of them have changed. */
  static final int MOST_EXAMINED = 8192;

  private final List<EngineView> views;
  private final ViewDifference difference;
  private final Snapshot end;
  private final Schema records;
  private final RowGroupLimits limits;
  private final VectorSchemaRoot root;
  private final BufferAllocator allocator;
  private boolean closed;

  /**
   * A scan that takes over one use of each view.
   *
   * @param records the columns of the root without those that {@link ChangeColumns} adds
   */
  public ChangeScan(
      List<EngineView> views,
      ViewDifference difference,
      Snapshot end,
      Schema records,
      VectorSchemaRoot root,
      BufferAllocator allocator) {
    this.views = views;
    this.difference = difference;
    this.end = end;
    this.records = records;
    this.limits = RowGroupLimits.ofBatches(records);
    this.root = root;
    this.allocator = allocator;
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    root.clear();
    difference.forgetTaken();
    List<Change> changes = closed ? List.of() : takeBatch();
    if (changes.isEmpty()) {
      return !closed && !difference.isExhausted();
    }
    copyRecords(changes);
    for (int row = 0; row < changes.size(); row++) {
      ChangeColumns.write(root, row, changes.get(row).type(), end);
    }
    root.setRowCount(changes.size());
    return true;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      root.close();
      difference.close();
      views.forEach(EngineView::close);
    }
  }

  private List<Change> takeBatch() {
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    long most = difference.examined() + MOST_EXAMINED;
    for (Optional<Change> next = difference.peek(most);
        next.isPresent();
        next = difference.peek(most)) {
      VectorSchemaRoot columns = next.get().row().columns();
      int row = next.get().row().row();
      if (limits.endOfFitting(columns, row, row + 1, changes.size(), bytes) == row) {
        break;
      }
      bytes += RowGroupLimits.bytes(columns, row, row + 1);
      changes.add(difference.take());
    }
    return changes;
  }

  private void copyRecords(List<Change> changes) {
    try (RowGroupBuilder builder = RowGroupBuilder.create(records, changes.size(), allocator)) {
      changes.forEach(change -> builder.append(change.row().columns(), change.row().row(), 1));
      builder.columns().setRowCount(changes.size());
      for (FieldVector column : builder.columns().getFieldVectors()) {
        column.makeTransferPair(root.getVector(column.getName())).transfer();
      }
    }
  }
}
