package io.vicinal.cluster.search.remote;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.arrow.ColumnWidth;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.BatchScan;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * The records of an ordered scan in batches that double. Its reader merges several shards, and
 * takes an unknown part of each. For one thread at a time.
 */
final class GrowingBatches implements BatchScan {
  private static final int FIRST_ROWS = 256;
  private static final long MOST_BYTES = 4 << 20;

  private final RecordCursor records;
  private final RecordBatches layout;
  private final VectorSchemaRoot root;
  private int mostRows = FIRST_ROWS;

  /** Takes over a scan. */
  GrowingBatches(RecordCursor records, RecordBatches layout, BufferAllocator allocator) {
    this.records = records;
    this.layout = layout;
    this.root = VectorSchemaRoot.create(layout.schema(), allocator);
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    root.clear();
    List<VectorRecord> batch = new ArrayList<>();
    long width = ColumnWidth.of(layout.schema().getFields());
    long room = Math.min(MOST_BYTES, RequestMeter.current().batchBytes());
    while (batch.size() < mostRows && room >= 0 && records.hasNext()) {
      VectorRecord record = records.next();
      room -= width + HeapSize.of(record);
      batch.add(record);
    }
    if (batch.isEmpty()) {
      return false;
    }
    layout.fill(root, batch);
    mostRows = 2 * batch.size();
    return true;
  }

  @Override
  public void close() {
    root.close();
    records.close();
  }
}
