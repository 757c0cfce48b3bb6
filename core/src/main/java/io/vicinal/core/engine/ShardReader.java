package io.vicinal.core.engine;

import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.ShardContents;
import io.vicinal.api.VectorRecord;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Reads of a shard of a collection, wherever it is: as it is, or as it was when a snapshot was
 * made. Thread safe.
 */
public interface ShardReader extends ShardSearcher {
  /** The records of these ids that exist, in the order of the ids. */
  List<VectorRecord> get(List<RecordId> ids, Projection projection);

  /** The records that pass a filter, as of now. Close it, or the memory of what it sees stays. */
  RecordCursor scan(ScanRequest request);

  /**
   * As {@link #scan}, in Arrow batches: the id, then the projected vectors and attributes in the
   * order of the schema.
   *
   * @param allocator for the batches; of the same root as the engine's
   */
  BatchScan scanBatches(ScanRequest request, BufferAllocator allocator);

  /** Counts, as of now. */
  CollectionStatistics statistics();

  /** Its segments and writers, as of now. */
  ShardContents contents();

  /** The number of the last transaction of a writer, as of now; 0 if there is none. */
  long lastCommitted(String writer);
}
