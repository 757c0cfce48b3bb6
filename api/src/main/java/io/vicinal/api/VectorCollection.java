package io.vicinal.api;

import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.scan.Counting;
import io.vicinal.api.internal.scan.CursorFormat;
import io.vicinal.api.internal.scan.FilteredWrite;
import io.vicinal.api.internal.scan.MergedPage;
import io.vicinal.api.internal.scan.SortedScan;
import io.vicinal.api.internal.search.AlikeRequests;
import io.vicinal.api.internal.search.QueryEmbedder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A set of records with an index on each vector field. Thread safe.
 *
 * <p>When a write returns, it is durable and every later read sees it. The writes of one call are
 * applied in their order, so the last one of a key wins; on a collection of one shard they become
 * visible together, on several shards together per shard.
 *
 * <p>Once the collection was dropped, every call that reads or writes its records throws {@link
 * ErrorCode#UNKNOWN_COLLECTION}; once its database was closed, {@link ErrorCode#UNAVAILABLE}. A
 * remote handle goes by the name: it reaches a collection that was created under it since.
 */
public interface VectorCollection {
  /** What the collection was created from. A snapshot has the specification of its collection. */
  CollectionSpec spec();

  /** The name; that of a snapshot is its {@link SnapshotAddress}. */
  default String name() {
    return spec().name();
  }

  /** The schema. */
  default CollectionSchema schema() {
    return spec().schema();
  }

  /**
   * The number of the schema that this handle knows: 0 at first, and one more after each alteration
   * of columns.
   *
   * <p>A handle keeps its schema. Its writes go to the columns that it means, under whichever names
   * these have by then; values for dropped columns are left out. Its reads may fail once a column
   * that it knows has been dropped or changed: ask the database for the collection again.
   */
  default int schemaId() {
    return 0;
  }

  /**
   * This collection or snapshot for somebody who knows another of its schemas, such as a writer
   * that restarts. With its own {@link Snapshot#schemaId}, a snapshot has exactly the columns that
   * it was made with.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if there is no such schema
   */
  default VectorCollection atSchema(int id) {
    if (id != schemaId()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot find schema %d of collection '%s'; it has only schema %d"
              .formatted(id, name(), schemaId()));
    }
    return this;
  }

  /** The members of a {@linkplain VectorDatabase#createFederation federation}; otherwise none. */
  default List<FederationMember> members() {
    return List.of();
  }

  /** The directory of an {@linkplain VectorDatabase#attachCollection attached} collection. */
  default Optional<Attachment> attachment() {
    return Optional.empty();
  }

  /**
   * Applies the changes in their order. An empty list changes nothing.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or
   *     {@link ErrorCode#UNKNOWN_FIELD} if any change does not fit the schema, {@link
   *     ErrorCode#CONDITION_FAILED} if the condition of one is not met: then none is applied.
   *     {@link ErrorCode#INVALID_ARGUMENT} if changes of several shards have conditions
   */
  WriteResult write(List<Mutation> mutations);

  /**
   * As {@link #write}, once however often it is called: the number of the transaction becomes
   * durable in one step with the changes, of which there may be none. If the writer has committed
   * this number or a larger one, nothing changes, conditions are not looked at, and the result is
   * {@link WriteResult#replayed}. One that is refused does not use up its number.
   *
   * <p>It is atomic across shards, too: a read sees all of the changes or none.
   *
   * <p>A writer commits one transaction after the other. After {@link ErrorCode#UNKNOWN_OUTCOME} it
   * sends the same changes under the same number again before it goes on.
   *
   * @throws VicinalException as {@link #write} does; {@link ErrorCode#TOO_LARGE} if the collection
   *     has reached its {@linkplain TransactionId#MAX_WRITERS limit of writers}; {@link
   *     ErrorCode#INVALID_ARGUMENT} for a condition, if it has several shards; {@link
   *     ErrorCode#WRITER_REPLACED} if the writer has been {@linkplain Staging#claim claimed} or
   *     deleted
   */
  WriteResult commit(TransactionId transaction, List<Mutation> mutations);

  /**
   * The number of the last transaction of a writer, whichever node acknowledged it; 0 if there is
   * none. Numbers belong to the records: a snapshot has those of its moment, and so has a
   * collection that is restored from it.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is no id of a writer; {@link
   *     ErrorCode#CONDITION_FAILED} if an admin has deleted the writer
   */
  long lastCommitted(String writer);

  /** As {@link #lastCommitted}, with the time and the properties of that transaction. */
  default CommitSummary lastCommit(String writer) {
    return CommitSummary.of(lastCommitted(writer));
  }

  /**
   * Whether a transaction may have {@linkplain TransactionId#properties properties}. It may not
   * until all nodes run 0.3.0 or later, and is refused then.
   */
  default boolean keepsCommitProperties() {
    return false;
  }

  /** Inserts or replaces the records; see {@link #write}. */
  default WriteResult upsert(List<VectorRecord> records) {
    return write(records.stream().<Mutation>map(Mutation.Upsert::new).toList());
  }

  /** Inserts the records, or changes the fields that they have; see {@link Mutation.Merge}. */
  default WriteResult merge(List<VectorRecord> records) {
    return write(records.stream().<Mutation>map(Mutation.Merge::new).toList());
  }

  /** Removes the records of these ids; ids that are absent change nothing; see {@link #write}. */
  default WriteResult delete(List<RecordId> ids) {
    return write(ids.stream().<Mutation>map(Mutation.Delete::new).toList());
  }

  /**
   * Removes the records that pass a filter at the moment of the call. They are removed in batches,
   * not atomically. Nodes and embedded databases test each record again as they remove it, so one
   * stays that a concurrent write has taken out of the filter.
   *
   * @throws VicinalException as {@link #write} does; {@link ErrorCode#UNKNOWN_OUTCOME} for any
   *     failure after the first batch. Calling it again removes the rest
   */
  default WriteResult deleteWhere(Filter filter) {
    return new FilteredWrite(this, filter, this::write).delete();
  }

  /**
   * Patches the records that pass a filter, in the manner of {@link #deleteWhere}.
   *
   * @throws VicinalException as that and {@link RecordPatch#check} do
   */
  default WriteResult patchWhere(Filter filter, RecordPatch patch) {
    return new FilteredWrite(this, filter, this::write).patch(patch);
  }

  /** The records of these ids that exist, in the order of the ids. */
  List<VectorRecord> get(List<RecordId> ids, Projection projection);

  /**
   * The nearest neighbours of a query. If it is {@link Examples} that are records, these are read
   * first: a write between may change one, or remove it from the collection.
   *
   * @throws VicinalException as {@link SearchRequest#check} and {@link SearchRequest#resolve} do,
   *     or {@link ErrorCode#INVALID_FILTER}, if the request does not fit the schema
   */
  SearchResult search(SearchRequest request);

  /**
   * What {@link #search} finds for each of many query vectors, in their order. The filter is
   * evaluated once for many of them; and where all records that pass are compared, as by {@link
   * SearchMode#EXACT} and in small segments, a record is read once for many, which is several times
   * faster. A write meanwhile may be seen by some of the queries only.
   *
   * @param request is made for each query, which takes the place of its own
   * @throws VicinalException as {@link #search} does for any of them
   */
  default List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return queries.stream().map(query -> search(request.withQuery(query))).toList();
  }

  /**
   * What {@link #search} finds for each of many requests, in their order. On a node and in an
   * embedded database they are one batch, in which requests that differ only in their query share
   * work as in {@link #searchEach}.
   *
   * @throws VicinalException as {@link #search} does for any of them
   */
  default List<SearchResult> searchAll(List<SearchRequest> requests) {
    SearchResult[] results = new SearchResult[requests.size()];
    for (List<Integer> places : AlikeRequests.group(requests)) {
      List<SearchRequest> alike = places.stream().map(requests::get).toList();
      List<SearchResult> found =
          alike.size() == 1
              ? List.of(search(alike.get(0)))
              : searchEach(alike.get(0), alike.stream().map(SearchRequest::vector).toList());
      for (int i = 0; i < places.size(); i++) {
        results[places.get(i)] = found.get(i);
      }
    }
    return List.of(results);
  }

  /**
   * The neighbours that several searches find, fused into one list. On each shard, all of them see
   * the records as of the same moment.
   *
   * @throws VicinalException as {@link FusedRequest#check} does, or {@link
   *     ErrorCode#INVALID_FILTER}, if the request does not fit the schema
   */
  FusedResult searchFused(FusedRequest request);

  /**
   * The vectors of up to 256 texts, in their order, by the {@linkplain EmbeddingModel model} of a
   * vector field. A node computes them, with the model's query prompt if it has one.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the field names no model, or the
   *     database is embedded; {@link ErrorCode#INVALID_CONFIGURATION} if the node lacks the model
   */
  default List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return QueryEmbedder.NONE.embed(schema(), vectorField, texts);
  }

  /**
   * Returns when searches and scans see everything that was acknowledged before this call, by any
   * node of a cluster. Without it those of a node may lack for a moment what others have
   * acknowledged; a node that is alone has nothing to wait for, and reads by id do so by
   * themselves. A remote handle has the node wait that it is connected to.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when less than a majority of the nodes
   *     can be reached for as long as it takes them to find a leader
   */
  void awaitLatest();

  /**
   * This collection with options for its searches and scans, in place of former ones. They throw
   * {@link ErrorCode#UNAVAILABLE} where a shard cannot meet them, unless the answer may be partial
   * and another shard can. Reads by id stay linearizable. An embedded collection meets every level
   * and ignores the options.
   */
  default VectorCollection reading(ReadOptions options) {
    return this;
  }

  /** The records that pass a filter, as of the moment of the call. */
  RecordCursor scan(ScanRequest request);

  /**
   * One page of the records that pass a filter, in order, as of the moment of the call.
   *
   * <p>A cursor is a position in that order, and nothing is kept for it. It works on any node, and
   * after restarts and splits. Following the cursors returns a record exactly once if it passes the
   * filter throughout, and keeps its values in the columns of the order. With a cursor, {@link
   * ReadLevel#ANY} is raised to linearizable; the first page is as recent as any scan.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} for a column without an order, and
   *     for a cursor that was altered, is of another scan, or is of a collection that has been
   *     replaced
   */
  default RecordPage page(PageRequest request) {
    return MergedPage.open(
        spec(),
        CursorFormat.ANY_INCARNATION,
        request,
        ordered -> List.of(SortedScan.of(ordered, this::scan)));
  }

  /** The exact number of records that pass a filter; of all records if it is empty. */
  default long count(Optional<Filter> filter) {
    return Counting.records(filter, this::scan);
  }

  /**
   * The most frequent values of attributes, with exact counts. It reads the attributes of all
   * records that pass the filter, and takes memory for each distinct value.
   */
  default FacetResult facets(FacetRequest request) {
    return Counting.facets(request, this);
  }

  /** Counts, for people and for monitoring. */
  CollectionStatistics statistics();

  /**
   * Writes what is in memory to sealed segments. Durability does not need it: an acknowledged write
   * is in the log. It shortens the next start.
   */
  void flush();

  /**
   * Keeps the records as they are now under a name. They can be read as the collection {@code
   * NAME@SNAPSHOT} from then on, whatever becomes of those of the collection. A snapshot shares its
   * files with the collection: it takes as much room as was changed since. On several shards each
   * has its own moment, as writes have.
   *
   * @param snapshot its name; see {@link Snapshot}
   * @param keepFor after that time it is gone; it stays until it is deleted if empty
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}
   */
  Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor);

  /** The snapshots, the oldest first. */
  List<Snapshot> snapshots();

  /**
   * Reads every file of a snapshot, and compares it with what was written.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or {@link ErrorCode#DAMAGED_FILE}
   *     naming a file that is damaged
   */
  void verifySnapshot(String snapshot);

  /**
   * Deletes a snapshot. Who is reading it finishes.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, naming those that there are
   */
  void deleteSnapshot(String snapshot);
}
