package io.vicinal.core.engine;

import io.vicinal.core.segment.ChunkBuilder;
import io.vicinal.core.segment.RowChunk;
import java.util.BitSet;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A scan of a view, which is kept until the scan is closed.
 *
 * <p>Chunks of which every row is returned are not copied: the root then shares their memory, which
 * stays alive as long as somebody uses it, be it after the scan.
 */
final class ViewScan implements BatchScan {
  private final Runnable release;
  private final RowSelection selection;
  private final BufferAllocator allocator;
  private final VectorSchemaRoot root;
  private boolean closed;

  /** A scan that takes over one use of what it reads, which {@code release} ends. */
  ViewScan(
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
    if (closed || !selection.next()) {
      return false;
    }
    RowChunk chunk = selection.chunk();
    if (selection.rows().cardinality() == chunk.rowCount()) {
      share(chunk.columns());
    } else {
      RowChunk selected = copySelected(chunk);
      share(selected.columns());
      selected.release();
    }
    return true;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      root.close();
      release.run();
    }
  }

  private void share(VectorSchemaRoot source) {
    for (FieldVector target : root.getFieldVectors()) {
      FieldVector column = source.getVector(target.getName());
      column.makeTransferPair(target).splitAndTransfer(0, source.getRowCount());
    }
    root.setRowCount(source.getRowCount());
  }

  private RowChunk copySelected(RowChunk chunk) {
    BitSet rows = selection.rows();
    try (ChunkBuilder builder =
        ChunkBuilder.create(root.getSchema(), rows.cardinality(), allocator)) {
      for (int from = rows.nextSetBit(0); from >= 0; ) {
        int end = rows.nextClearBit(from);
        builder.append(chunk.columns(), from, end - from);
        from = rows.nextSetBit(end);
      }
      return builder.finish();
    }
  }
}
