package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ScanRequest;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.HashedBatch;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.protocol.DigestJson;
import java.util.BitSet;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Reduces a scan to the digests of its key ranges, or of each record in some ranges. For one
 * thread.
 */
public final class DigestScan implements BatchScan {
  /** After so many batches it returns an empty one, which shows its reader that it is at work. */
  private static final int BATCHES_BETWEEN_SIGNS = 16;

  private final BatchScan records;
  private final CollectionSchema schema;
  private final DigestJson wanted;
  private final VectorSchemaRoot root;
  private final BitSet chosen = new BitSet();
  private final RangeDigests sums = new RangeDigests();
  private boolean exhausted;

  /** Takes over a scan of the wanted columns and the version field. */
  public DigestScan(
      BatchScan records, CollectionSchema schema, DigestJson wanted, BufferAllocator allocator) {
    this.records = records;
    this.schema = schema;
    this.wanted = wanted;
    this.root = VectorSchemaRoot.create(columns(schema, wanted), allocator);
    if (wanted.ranges() != null) {
      wanted.ranges().forEach(chosen::set);
    }
  }

  /** Hashes the records of a shard on a node that has the shard. */
  public static BatchScan open(
      ShardReader shard,
      CollectionSchema schema,
      ScanRequest request,
      IdPartition ids,
      DigestJson wanted,
      BufferAllocator allocator) {
    return shard instanceof RemoteReader remote && remote.servesDigests()
        ? remote.scanDigests(request, ids, wanted, allocator)
        : new DigestScan(shard.scanBatches(request, ids, allocator), schema, wanted, allocator);
  }

  /** The columns of its batches. */
  public static Schema columns(CollectionSchema schema, DigestJson wanted) {
    return wanted.ranges() == null
        ? DigestBatches.rangeColumns()
        : DigestBatches.recordColumns(schema);
  }

  @Override
  public VectorSchemaRoot root() {
    return root;
  }

  @Override
  public boolean loadNext() {
    if (exhausted) {
      return false;
    }
    root.clear();
    root.getFieldVectors().forEach(column -> column.setInitialCapacity(1));
    root.allocateNew();
    int taken = 0;
    while (!exhausted && root.getRowCount() == 0 && taken++ < BATCHES_BETWEEN_SIGNS) {
      exhausted = !records.loadNext();
      if (!exhausted) {
        add(new HashedBatch(schema, wanted.fields(), wanted.embedded(), records.root()));
      }
    }
    if (exhausted && wanted.ranges() == null) {
      DigestBatches.writeRanges(sums, root);
    }
    return true;
  }

  private void add(HashedBatch batch) {
    if (wanted.ranges() == null) {
      sums.add(batch);
    } else {
      DigestBatches.writeRecords(batch, chosen, root);
    }
  }

  @Override
  public void close() {
    try {
      records.close();
    } finally {
      root.close();
    }
  }
}
