package io.vicinal.core.engine;

import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Reads of a shard of a collection, wherever it is: as it is, or as it was when a snapshot was
 * made. Thread safe.
 */
public interface ShardReader {
  /**
   * A search as of now, to be run with those of other shards by {@link NearestSearch}. Close it, or
   * the memory of what it sees stays.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#UNKNOWN_FIELD}, {@link
   *     io.vicinal.api.ErrorCode#INVALID_VECTOR} or {@link io.vicinal.api.ErrorCode#INVALID_FILTER}
   */
  ShardSearch openSearch(SearchRequest request);

  /**
   * A search for each request, which fit the schema and have that filter; where the shard is here,
   * all see the same state. For one thread at a time, all of them together.
   */
  List<ShardSearch> openSearches(List<SearchRequest> requests, Optional<Filter> filter);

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

  /** The number of the last transaction of a writer, as of now; 0 if there is none. */
  long lastCommitted(String writer);
}
