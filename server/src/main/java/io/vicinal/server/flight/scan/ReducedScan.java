package io.vicinal.server.flight.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Feeds a scan to a reduction, and then has the batches of its result.
 *
 * <p>That may take minutes. Batches without rows come meanwhile: they tell the client that the node
 * is not silent, and let the stream notice a client that has left.
 */
public final class ReducedScan implements BatchSource {
  /** So many batches are taken in for each one without rows. */
  static final int BATCHES_BETWEEN_SIGNS = 16;

  private final BatchSource records;
  private final Reduction.Blocking reduction;
  private final BatchSource result;
  private boolean exhausted;

  /** A scan that owns the records from now on. */
  public ReducedScan(BatchSource records, Reduction.Blocking reduction, BufferAllocator allocator) {
    this.records = records;
    this.reduction = reduction;
    this.result = reduction.result(allocator);
  }

  @Override
  public VectorSchemaRoot root() {
    return result.root();
  }

  @Override
  public boolean loadNext() {
    for (int taken = 0; !exhausted; taken++) {
      if (taken == BATCHES_BETWEEN_SIGNS) {
        return true;
      }
      if (records.loadNext()) {
        reduction.add(records.root());
      } else {
        exhausted = true;
        records.close();
      }
    }
    return result.loadNext();
  }

  @Override
  public void close() {
    try {
      records.close();
    } finally {
      result.close();
    }
  }
}
