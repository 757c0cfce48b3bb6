package io.vicinal.core.engine.snapshot;

import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowGroupBuilder;
import java.util.BitSet;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Verifies and copies the selected rows of each row group, and keeps the bounds between the groups.
 * A copy is valid until the next one is asked for. For one thread.
 */
final class CopiedRowGroups implements Iterator<RowGroup>, AutoCloseable {
  private final RowSelection selection;
  private final Schema columns;
  private final BufferAllocator allocator;
  private boolean isSelected;
  private @Nullable RowGroup copy;

  CopiedRowGroups(RowSelection selection, Schema columns, BufferAllocator allocator) {
    this.selection = selection;
    this.columns = columns;
    this.allocator = allocator;
  }

  @Override
  public boolean hasNext() {
    isSelected = isSelected || selection.nextVerified(columns.getFields());
    return isSelected;
  }

  @Override
  public RowGroup next() {
    if (!hasNext()) {
      throw new NoSuchElementException("no more rows");
    }
    close();
    isSelected = false;
    BitSet rows = selection.rows();
    try (RowGroupBuilder builder = RowGroupBuilder.create(columns, rows.cardinality(), allocator)) {
      builder.append(selection.rowGroup().columns(), rows);
      copy = builder.finish();
      return copy;
    }
  }

  @Override
  public void close() {
    if (copy != null) {
      copy.release();
      copy = null;
    }
  }
}
