package io.vicinal.server.flight.collection;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.search.remote.DigestScan;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.protocol.transaction.CommitRequest;
import io.vicinal.protocol.transaction.UploadRequest;
import io.vicinal.protocol.transaction.UploadTicket;
import io.vicinal.server.flight.scan.BatchSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntPredicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Reads and writes a collection in Arrow batches, so that no record becomes an object on its way.
 * Thread safe.
 */
public interface BatchCollection {
  /** The same collection, record by record. */
  VectorCollection collection();

  /** The number of parts that can be scanned independently, at least 1. */
  int shards();

  /** What {@link #shards} was before the first split. */
  default int firstShards() {
    return shards();
  }

  /** Any collection, its batches taken apart into records and put together again. */
  static BatchCollection ofRecords(VectorCollection collection) {
    return new RecordBatchCollection(collection);
  }

  /** See {@link VectorCollection#reading}. By way of records, where there is no shorter one. */
  default BatchCollection reading(ReadOptions options) {
    return new RecordBatchCollection(collection().reading(options));
  }

  /** See {@link VectorCollection#atSchema}. By way of records, where there is no shorter one. */
  default BatchCollection atSchema(int id) {
    return new RecordBatchCollection(collection().atSchema(id));
  }

  /**
   * Refuses a reader that knows an earlier schema, one of whose names means another column now. Its
   * writes would reach the former one.
   *
   * @param isRead which columns count, by their positions in that schema
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}
   */
  default void requireNamesOf(int schemaId, IntPredicate isRead) {}

  /** The ids of this handle's columns; none where there is no {@link #uuid}. */
  default List<Integer> columnIds() {
    return List.of();
  }

  /** All schemas of the collection, also later ones than this handle's; none without shards. */
  default Optional<SchemaHistory> schemas() {
    return Optional.empty();
  }

  /** The identity of this handle's schema; none where there is no {@link #uuid}. */
  default Optional<SchemaKey> schemaKey() {
    return uuid().map(uuid -> new SchemaKey(uuid, collection().schemaId()));
  }

  /**
   * Refuses whoever may not write, before anything is done for their sake.
   *
   * @throws VicinalException {@link ErrorCode#FORBIDDEN}
   */
  default void requireWritable() {}

  /**
   * Applies a batch of changes, atomically for each shard; it is durable when this returns.
   *
   * @param batch exactly the columns of {@link io.vicinal.arrow.ArrowSchemas#writes}; it stays the
   *     caller's, and its memory may be used only until this returns
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or
   *     {@link ErrorCode#UNKNOWN_FIELD} if any change does not fit the schema: then none is applied
   */
  WriteResult write(VectorSchemaRoot batch);

  /**
   * As {@link #write} of the first of a writer's batches, and of as many of the next as can be
   * applied with it, all or none.
   *
   * @return what each did that was applied, at least the first
   */
  default List<WriteResult> writeLeading(List<VectorSchemaRoot> batches) {
    return List.of(write(batches.get(0)));
  }

  /**
   * As {@link #write}, once however often it is called; see {@link VectorCollection#commit}. By way
   * of records, where there is no shorter one.
   */
  default WriteResult commit(TransactionId transaction, VectorSchemaRoot batch) {
    return collection().commit(transaction, WriteBatches.of(collection().schema()).decode(batch));
  }

  /**
   * A scan of one shard, as of now.
   *
   * @param shard from 0 to {@link #shards} − 1
   * @param allocator where batches that are copied live; the scan closes nothing of it
   */
  BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator);

  /**
   * The changes between two snapshots, in batches of {@link io.vicinal.arrow.ChangeColumns}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a collection without shards of
   *     its own
   */
  default BatchSource scanChanges(
      ChangeRange range, ChangeSelection selection, BufferAllocator allocator) {
    throw withoutShards("tells no changes");
  }

  /**
   * Transactions in two phases, for whoever may write now.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a collection without shards of
   *     its own
   */
  default ShardedStaging staging() {
    throw withoutShards("stages nothing");
  }

  /**
   * Its shards, with the segments of one replica of each.
   *
   * @throws VicinalException as {@link #staging} does
   */
  default ShardList describeShards() {
    throw withoutShards("has no segments to show");
  }

  /** Whether the nodes double the room for commit properties when it is needed. */
  default boolean raisesPropertyLimit() {
    return false;
  }

  /** The UUID that the collection was created or restored with; none for a federation. */
  default Optional<UUID> uuid() {
    return Optional.empty();
  }

  /**
   * Merges small segments and those with many deleted rows, in one replica of each shard.
   *
   * @return how many merges were made
   * @throws VicinalException as {@link #staging} does
   */
  default int compact() {
    throw withoutShards("has no segments to merge");
  }

  /**
   * Removes deleted values from the files of every replica, and waits for that.
   *
   * @throws VicinalException as {@link #staging} does
   */
  default PurgeDocument purge() {
    throw withoutShards("has no files to purge");
  }

  /** Has a shared collection publish its present records, for a reader of the store. */
  default VersionLease leaseVersion(Duration keep) {
    throw withoutShards("has no versions of its own");
  }

  /** Keeps a folder of a shared collection's store, into which a writer uploads a segment. */
  default UploadTicket beginUpload(UploadRequest request) {
    throw withoutShards("stages nothing");
  }

  /** Stages the segment that a writer has uploaded. */
  default StagedPart stageUpload(UploadRequest request) {
    throw withoutShards("stages nothing");
  }

  /** Answers with the estimate of a backfill, or waits for its result. */
  default Record backfill(BackfillRequest request) {
    throw withoutShards("cannot be backfilled");
  }

  /** Writes the vectors of a backfill that runs elsewhere. */
  default WriteResult fillVectors(FillRequest vectors) {
    throw withoutShards("cannot be backfilled");
  }

  /** Runs a change of the embedding model as a job, and waits for it. */
  default ModelChangeReport changeModel(ModelChangeRequest request) {
    throw withoutShards("cannot change its model");
  }

  private VicinalException withoutShards(String lack) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "collection '" + collection().name() + "' " + lack + "; expected one in shards");
  }

  /** Commits staged parts. */
  default WriteResult commitParts(CommitRequest commit) {
    List<StagedPart> parts = commit.parts().stream().map(StagedPart::new).toList();
    return staging()
        .commit(commit.toClaim(), commit.number(), parts, commit.toMode(), commit.toProperties());
  }

  /**
   * A scan of the records that a shard had before a split.
   *
   * @param before the number of shards then, which divides {@link #shards}
   */
  default BatchSource scanSplit(
      int shard, int before, ScanRequest request, BufferAllocator allocator) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "a scan of " + before + " shards; expected " + shards());
  }

  /** The digests of what {@link #scan} returns, or {@link #scanSplit} after a split. */
  default BatchSource scanDigests(
      int shard, int before, ScanRequest request, DigestJson wanted, BufferAllocator allocator) {
    BatchSource records =
        before < shards()
            ? scanSplit(shard, before, request, allocator)
            : scan(shard, request, allocator);
    return BatchSource.of(new DigestScan(records, collection().schema(), wanted, allocator));
  }
}
