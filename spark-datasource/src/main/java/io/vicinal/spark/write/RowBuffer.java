package io.vicinal.spark.write;

import io.vicinal.api.RecordId;
import io.vicinal.spark.write.row.RowBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;

/** Rows of a task that wait to be staged, in their order and outside of the heap. */
public final class RowBuffer {

  private final Supplier<RowBatch> newBatch;
  private final List<RowBatch> batches = new ArrayList<>();
  private int count;
  private long bytes;
  private long inFullBatches;

  public RowBuffer(Supplier<RowBatch> newBatch) {
    this.newBatch = newBatch;
  }

  /** See {@link RowBatch#add}. */
  public RecordId add(InternalRow row) {
    if (batches.isEmpty()) {
      batches.add(newBatch.get());
    } else if (last().isFull()) {
      last().finish();
      inFullBatches += last().allocatedBytes();
      batches.add(newBatch.get());
    }
    long before = last().bytes();
    RecordId id = last().add(row);
    bytes += last().bytes() - before;
    count++;
    return id;
  }

  private RowBatch last() {
    return batches.get(batches.size() - 1);
  }

  int count() {
    return count;
  }

  /** Whether it is time for segments, where the rows may take so many bytes. */
  public boolean isFull(long mostBytes) {
    return memory() >= mostBytes || count >= SegmentSizes.MOST_GRAPH_ROWS;
  }

  /** The memory that they take; that of the last batch is taken for what its rows need. */
  private long memory() {
    return batches.isEmpty() ? 0 : inFullBatches + last().bytes();
  }

  /** Of their values. */
  public long bytes() {
    return bytes;
  }

  /** The rows as upserts, until they are cleared. */
  public List<VectorSchemaRoot> batches() {
    return batches.stream().map(RowBatch::finish).toList();
  }

  /** Forgets the rows, and frees their memory. */
  public void clear() {
    batches.forEach(RowBatch::close);
    batches.clear();
    count = 0;
    bytes = 0;
    inFullBatches = 0;
  }
}
