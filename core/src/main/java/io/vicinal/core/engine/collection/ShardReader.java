package io.vicinal.core.engine.collection;

import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.ShardContents;
import io.vicinal.api.Snapshot;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.core.transaction.WriterListing;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/** Reads a local or remote shard, in its present state or in a snapshot. Thread safe. */
public interface ShardReader {
  /**
   * Reads of the same records in a version of the schema. They fail with {@link
   * io.vicinal.api.ErrorCode#UNAVAILABLE} once the shard has dropped or changed one of its columns.
   */
  ShardReader as(SchemaVersion version);

  /** The records of these ids that exist, in the order of the ids. */
  List<VectorRecord> get(List<RecordId> ids, Projection projection);

  /** The records that pass a filter, as of now. Close it, or the memory of what it sees stays. */
  RecordCursor scan(ScanRequest request);

  /** As {@link #scan}, in an order. */
  RecordCursor scanOrdered(OrderedScan scan);

  /** The number of records that pass a filter, as of now. */
  long count(Optional<Filter> filter);

  /**
   * As {@link #scan}, in Arrow batches: the id, then the projected vectors and attributes in the
   * order of the schema.
   *
   * @param allocator for the batches; of the same root as the engine's
   */
  default BatchScan scanBatches(ScanRequest request, BufferAllocator allocator) {
    return scanBatches(request, IdPartition.ALL, allocator);
  }

  /** Scans one partition of the ids, in Arrow batches. */
  BatchScan scanBatches(ScanRequest request, IdPartition ids, BufferAllocator allocator);

  /**
   * How the records differ from those of a snapshot, in batches of {@link
   * io.vicinal.arrow.ChangeColumns}. The image after an update follows that before it; there is no
   * other order. It takes time for each row that was written, deleted or moved by a compaction.
   *
   * @param since every record is an insert if empty
   * @param end the snapshot that this reads, with the sequence number of the whole collection
   * @param allocator for the batches; of the same root as the engine's
   */
  BatchScan scanChanges(
      Optional<Snapshot> since, Snapshot end, ChangeSelection selection, BufferAllocator allocator);

  /** Counts, as of now. */
  CollectionStatistics statistics();

  /** Its segments and writers, as of now. */
  ShardContents contents();

  /** The last transaction of a writer, as of now. */
  CommitSummary lastCommit(String writer);

  /** The writers of transactions, as of now; the first shard knows all. */
  WriterListing writers();

  /** The staged parts of an owner, as of now; the first shard knows all. */
  List<StagedPart> partsOf(PartOwner owner);
}
