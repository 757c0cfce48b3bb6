package io.vicinal.cluster.split;

import io.vicinal.api.ScanRequest;
import io.vicinal.core.engine.BatchScan;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;

/** The scans of the shards that one was split into, one after the other. For one thread. */
public final class ChainedScan implements BatchScan {
  private final Iterator<Integer> shards;
  private final ScanRequest request;
  private final BiFunction<Integer, ScanRequest, BatchScan> opening;
  private final VectorSchemaRoot root;
  private BatchScan current;
  private long rows;

  private ChainedScan(
      Iterator<Integer> shards,
      ScanRequest request,
      BiFunction<Integer, ScanRequest, BatchScan> opening,
      BatchScan first,
      VectorSchemaRoot root) {
    this.shards = shards;
    this.request = request;
    this.opening = opening;
    this.current = first;
    this.root = root;
  }

  /**
   * Opens the scan of the first shard; each other one is opened when its turn comes.
   *
   * @param shards their numbers, at least one
   * @param request whose limit holds for all of them together
   */
  public static BatchScan open(
      List<Integer> shards,
      ScanRequest request,
      BiFunction<Integer, ScanRequest, BatchScan> opening,
      BufferAllocator allocator) {
    Iterator<Integer> numbers = shards.iterator();
    BatchScan first = opening.apply(numbers.next(), request);
    return new ChainedScan(
        numbers,
        request,
        opening,
        first,
        VectorSchemaRoot.create(first.root().getSchema(), allocator));
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    while (!current.loadNext()) {
      if (!shards.hasNext()) {
        root.clear();
        return false;
      }
      current.close();
      current = opening.apply(shards.next(), rest());
    }
    // Shares the memory of the shard's batch.
    try (ArrowRecordBatch batch = new VectorUnloader(current.root()).getRecordBatch()) {
      new VectorLoader(root).load(batch);
    }
    rows += root.getRowCount();
    return true;
  }

  private ScanRequest rest() {
    OptionalLong limit = request.limit();
    return limit.isPresent() ? request.limit(limit.getAsLong() - rows) : request;
  }

  @Override
  public void close() {
    root.close();
    current.close();
  }
}
