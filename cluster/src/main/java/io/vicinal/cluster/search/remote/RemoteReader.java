package io.vicinal.cluster.search.remote;

import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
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
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.scan.Counting;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.scan.SortedScan;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.search.remote.ReplicaClient.Answer;
import io.vicinal.cluster.search.remote.ShardRequest.Operation;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.core.transaction.ReadOvertakenException;
import io.vicinal.core.transaction.WriterListing;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Reads of a shard that other nodes have. */
final class RemoteReader implements ShardReader {
  private final ReplicaClient replicas;
  private final SchemaRef ref;
  private final CollectionSchema schema;
  private final DatabaseMemory memory;
  private final LongSupplier seen;
  private final Optional<Snapshot> snapshot;
  private final Optional<ReadPoint> point;

  /**
   * Reads of a shard.
   *
   * @param memory for what is on its way
   * @param seen the last entry whose effect reads must have; throws if there are to be none
   * @param snapshot that is read; the records as they are if empty
   * @param point at which these are read; any if empty
   */
  RemoteReader(
      ReplicaClient replicas,
      SchemaVersion version,
      DatabaseMemory memory,
      LongSupplier seen,
      Optional<Snapshot> snapshot,
      Optional<ReadPoint> point) {
    this.point = point;
    this.replicas = replicas;
    this.ref = version.ref();
    this.schema = version.schema();
    this.memory = memory;
    this.seen = seen;
    this.snapshot = snapshot;
  }

  @Override
  public RemoteReader as(SchemaVersion version) {
    return new RemoteReader(replicas, version, memory, seen, snapshot, point);
  }

  CompletableFuture<Answer> ask(Operation operation, @Nullable Object arguments, ByteBuffer rest) {
    return replicas.ask(call(operation, arguments), rest).thenApply(this::atPoint);
  }

  private ShardRequest call(Operation operation, @Nullable Object arguments) {
    ShardRequest call = ShardRequest.of(operation, seen.getAsLong(), snapshot, arguments).in(ref);
    return point.filter(at -> !at.isGuess()).map(at -> call.at(at.commit())).orElse(call);
  }

  private Answer atPoint(Answer answer) {
    requireAt(answer.message().commit());
    return answer;
  }

  /** Refuses what was read at another commit number than the other shards. */
  void requireAt(long commit) {
    if (point.isPresent() && point.get().commit() != commit) {
      throw new ReadOvertakenException(point.get().commit(), commit);
    }
  }

  private Answer askNow(Operation operation, @Nullable Object arguments) {
    return FutureValue.of(ask(operation, arguments, ShardMessage.NOTHING));
  }

  /** This shard as a search asks for it now. */
  RemoteTarget target(int number, SearchTrace trace) {
    return new RemoteTarget(number, this, call(Operation.NEAREST, null), trace);
  }

  ReplicaClient replicas() {
    return replicas;
  }

  CollectionSchema schema() {
    return schema;
  }

  RowMessages messages(Projection fields) {
    return new RowMessages(schema, fields, memory);
  }

  /** Before any other shard does something for it. */
  void checkFilter(Optional<Filter> filter) {
    filter.ifPresent(condition -> FilterBinding.bind(condition, schema));
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    ids.forEach(schema::checkId);
    RowMessages rows = messages(projection);
    Answer answer = askNow(Operation.RECORDS, new ShardRequest.Records(ids, projection));
    return rows.decode(answer.message().rest());
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    RecordBatches batches = RecordBatches.of(schema, request.projection());
    return new BatchCursor(scanBatches(request, memory.allocator()), batches);
  }

  @Override
  public RecordCursor scanOrdered(OrderedScan scan) {
    if (!replicas.features().allows(Feature.ORDER_AND_COUNT)) {
      return SortedScan.of(scan, this::scan);
    }
    checkFilter(scan.request().filter());
    RecordBatches batches = RecordBatches.of(schema, scan.request().projection());
    ShardRequest call = call(Operation.SCAN_ORDERED, ShardRequest.Ordered.of(scan));
    return new BatchCursor(open(call, batches.schema(), memory.allocator()), batches);
  }

  @Override
  public long count(Optional<Filter> filter) {
    if (filter.isEmpty()) {
      return statistics().records();
    }
    if (!replicas.features().allows(Feature.ORDER_AND_COUNT)) {
      return Counting.records(filter, this::scan);
    }
    checkFilter(filter);
    FlightScanRequest scan = FlightScanRequest.of("", ScanRequest.ALL.where(filter.get()));
    return askNow(Operation.COUNT, scan).message().as(CountRequest.Answer.class).count();
  }

  @Override
  public BatchScan scanBatches(ScanRequest request, IdPartition ids, BufferAllocator allocator) {
    checkFilter(request.filter());
    Schema columns = ArrowSchemas.records(schema, request.projection());
    FlightScanRequest scan = FlightScanRequest.of("", request);
    return open(
        ids.equals(IdPartition.ALL)
            ? call(Operation.SCAN, scan)
            : call(Operation.SCAN_PART, new ShardRequest.PartScan(scan, ids)),
        columns,
        allocator);
  }

  boolean servesDigests() {
    return replicas.features().allows(Feature.DIGESTS);
  }

  BatchScan scanDigests(
      ScanRequest request, IdPartition ids, DigestJson wanted, BufferAllocator allocator) {
    checkFilter(request.filter());
    ShardRequest.Digests digests =
        new ShardRequest.Digests(FlightScanRequest.of("", request), ids, wanted);
    return open(
        call(Operation.SCAN_DIGESTS, digests), DigestScan.columns(schema, wanted), allocator);
  }

  BatchScan scanDisplaced(PendingCommit commit, BufferAllocator allocator) {
    return open(call(Operation.DISPLACED, commit), ArrowSchemas.records(schema), allocator);
  }

  @Override
  public BatchScan scanChanges(
      Optional<Snapshot> since,
      Snapshot end,
      ChangeSelection selection,
      BufferAllocator allocator) {
    ShardRequest.Changes changes =
        new ShardRequest.Changes(
            since.map(SnapshotResponse::of).orElse(null), SnapshotResponse.of(end), selection);
    Schema columns = ChangeColumns.of(schema, selection.projection());
    return open(call(Operation.CHANGES, changes), columns, allocator);
  }

  private BatchScan open(ShardRequest call, Schema columns, BufferAllocator allocator) {
    VectorSchemaRoot root = VectorSchemaRoot.create(columns, allocator);
    Runnable undo = root::close;
    try {
      Answer first = FutureValue.of(replicas.ask(call, ShardMessage.NOTHING));
      RemoteScan scan = new RemoteScan(replicas, first, root, allocator);
      undo = scan::close;
      atPoint(first);
      return scan;
    } catch (RuntimeException | Error e) {
      undo.run();
      throw e;
    }
  }

  @Override
  public CollectionStatistics statistics() {
    return askNow(Operation.STATISTICS, null).message().as(CollectionStatistics.class);
  }

  @Override
  public ShardContents contents() {
    return askNow(Operation.CONTENTS, null).message().as(ShardContents.class);
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    Answer answer = askNow(Operation.LAST_COMMITTED, new ShardRequest.Committer(writer));
    return answer.message().as(ShardResponse.LastCommitted.class).toSummary();
  }

  @Override
  public WriterListing writers() {
    return askNow(Operation.WRITERS, null).message().as(WriterListing.class);
  }

  @Override
  public List<StagedPart> partsOf(PartOwner owner) {
    return askNow(Operation.PARTS, owner).message().as(ShardResponse.Parts.class).parts();
  }
}
