package io.vicinal.core.engine.scan;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.BitSet;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;

/**
 * Scans a view, and retains it until the scan is closed.
 *
 * <p>Row groups of which every row is returned are not copied: the root then shares their memory,
 * which stays alive as long as somebody uses it, be it after the scan.
 */
public final class ViewScan implements BatchScan {
  private final Runnable release;
  private final RowSelection selection;
  private final BufferAllocator allocator;
  private final VectorSchemaRoot root;

  /** The next row of the selection's row group; -1 when all of it were returned. */
  private int row = -1;

  private boolean closed;

  /** A scan that takes over one use of what it reads, which {@code release} ends. */
  public ViewScan(
      Runnable release, RowSelection selection, VectorSchemaRoot root, BufferAllocator allocator) {
    this.release = release;
    this.selection = selection;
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
    root.setRowCount(0);
    if (closed || (row < 0 && !selection.nextVerified(root.getSchema().getFields()))) {
      return false;
    }
    RowGroup rowGroup = selection.rowGroup();
    if (selection.rows().cardinality() == rowGroup.rowCount() && isStoredAsReturned(rowGroup)) {
      int from = Math.max(row, 0);
      int count = Math.min(rowGroup.rowCount() - from, mostRows(rowGroup));
      share(rowGroup.columns(), from, count);
      row = from + count < rowGroup.rowCount() ? from + count : -1;
    } else {
      RowGroup selected = copySelected(rowGroup);
      share(selected.columns(), 0, selected.rowCount());
      selected.release();
    }
    return true;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      root.close();
      selection.close();
      release.run();
    }
  }

  /**
   * Not so a vector field that is nullable or of float16: see {@link
   * io.vicinal.core.rows.SegmentSchema}.
   */
  private boolean isStoredAsReturned(RowGroup rowGroup) {
    return root.getFieldVectors().stream()
        .allMatch(target -> isAlike(rowGroup.unverified(target.getName()), target));
  }

  private static boolean isAlike(FieldVector stored, FieldVector target) {
    return stored.getMinorType() == target.getMinorType()
        && !(stored instanceof FixedSizeListVector lists
            && lists.getDataVector() instanceof Float2Vector);
  }

  /** How many of a row group's rows make a batch for the present request, by their average size. */
  private int mostRows(RowGroup rowGroup) {
    // Only selected rows were verified, so the range begins and ends with one.
    int from = selection.rows().nextSetBit(0);
    int to = selection.rows().length();
    long bytes = 0;
    for (FieldVector target : root.getFieldVectors()) {
      bytes += RowGroupLimits.bytes(rowGroup.unverified(target.getName()), from, to);
    }
    long rowBytes = 1 + bytes / (to - from);
    return (int)
        Math.max(1, Math.min(rowGroup.rowCount(), RequestMeter.current().batchBytes() / rowBytes));
  }

  private void share(VectorSchemaRoot source, int from, int count) {
    for (FieldVector target : root.getFieldVectors()) {
      FieldVector column = source.getVector(target.getName());
      column.makeTransferPair(target).splitAndTransfer(from, count);
    }
    root.setRowCount(count);
  }

  /** The next of the selected rows. */
  private RowGroup copySelected(RowGroup rowGroup) {
    BitSet rows = selection.rows();
    int mostCopiedRows =
        Math.min(RowGroupLimits.ofBatches(root.getSchema()).rows(), mostRows(rowGroup));
    int expected = Math.min(rows.cardinality(), mostCopiedRows);
    try (RowGroupBuilder builder = RowGroupBuilder.create(root.getSchema(), expected, allocator)) {
      row = rows.nextSetBit(Math.max(row, 0));
      while (row >= 0 && builder.rows() < mostCopiedRows) {
        int count = Math.min(rows.nextClearBit(row) - row, mostCopiedRows - builder.rows());
        builder.append(rowGroup.columns(), row, count);
        row = rows.nextSetBit(row + count);
      }
      return builder.finish();
    }
  }
}
