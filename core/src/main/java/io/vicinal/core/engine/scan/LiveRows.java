package io.vicinal.core.engine.scan;

import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Copies the live rows of some segments into full row groups. A row group is valid until the next
 * one is asked for. For one thread.
 */
public final class LiveRows implements Iterator<RowGroup>, AutoCloseable {
  private final Schema columns;
  private final RowGroupLimits limits;
  private final BufferAllocator allocator;
  private final RowSelection selection;
  private int row;
  private @Nullable RowGroup handedOut;

  /** Selects the live rows of some segments. */
  public LiveRows(
      List<SegmentView> sources, Schema columns, RowGroupLimits limits, BufferAllocator allocator) {
    this(
        RowSelection.of(sources, Optional.empty(), OptionalLong.empty()),
        columns,
        limits,
        allocator);
  }

  /** Takes over a selection of any rows. */
  public LiveRows(
      RowSelection selection, Schema columns, RowGroupLimits limits, BufferAllocator allocator) {
    this.columns = columns;
    this.limits = limits;
    this.allocator = allocator;
    this.selection = selection;
    try {
      this.row = selection.nextVerified(columns.getFields()) ? selection.rows().nextSetBit(0) : -1;
    } catch (RuntimeException | Error e) {
      selection.close();
      throw e;
    }
  }

  @Override
  public boolean hasNext() {
    return row >= 0;
  }

  @Override
  public RowGroup next() {
    if (!hasNext()) {
      throw new NoSuchElementException("no more rows");
    }
    releaseLast();
    try (RowGroupBuilder builder = RowGroupBuilder.create(columns, limits.rows(), allocator)) {
      long bytes = 0;
      while (row >= 0) {
        BitSet rows = selection.rows();
        VectorSchemaRoot source = selection.rowGroup().columns();
        int end = limits.endOfFitting(source, row, rows.nextClearBit(row), builder.rows(), bytes);
        if (end == row) {
          break;
        }
        builder.append(source, row, end - row);
        bytes += RowGroupLimits.bytes(source, row, end);
        row = rows.nextSetBit(end);
        if (row < 0 && selection.nextVerified(columns.getFields())) {
          row = selection.rows().nextSetBit(0);
        }
      }
      handedOut = builder.finish();
      return handedOut;
    }
  }

  @Override
  public void close() {
    releaseLast();
    selection.close();
  }

  private void releaseLast() {
    if (handedOut != null) {
      handedOut.release();
      handedOut = null;
    }
  }
}
