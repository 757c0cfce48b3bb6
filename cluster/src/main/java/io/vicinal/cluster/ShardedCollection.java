package io.vicinal.cluster;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.ShardContents;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.TextQuery;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.api.internal.scan.CursorFormat;
import io.vicinal.api.internal.scan.FilteredWrite;
import io.vicinal.api.internal.scan.MergedPage;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.NameBinding;
import io.vicinal.cluster.leader.Freshness;
import io.vicinal.cluster.leader.WriteCaller;
import io.vicinal.cluster.search.ShardedReader;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.snapshot.ChangeFeed;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.cluster.write.ShardedWriter;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.write.WriteGuard;
import io.vicinal.core.transaction.WriterListing;
import io.vicinal.protocol.DigestJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A collection of a {@link ShardedDatabase}, or a snapshot of one, which also takes and gives Arrow
 * batches.
 *
 * <p>A record is on the shard that a hash of its id or of its partition key says. A write is atomic
 * on each shard, a transaction on all of them. The sequence numbers of {@link WriteResult} and
 * {@link CollectionStatistics} are the sum of the positions in the logs of all shards: whatever
 * shards they went to, of two writes one after the other the later has the larger number. Of shards
 * that are on other nodes a write counts what this node was told of, so that only writes through
 * one node can be compared then.
 *
 * <p>A handle keeps its {@linkplain #schemaId schema}. It follows its collection through splits, so
 * that callers notice only a pause. Each call goes to the newest layout of shards. One that a split
 * refuses had no effect, and is retried. Thread safe.
 */
public final class ShardedCollection implements VectorCollection {
  /** The layout when this handle was made. */
  private final CollectionLayout first;

  private final NameBinding binding;
  private final int schemaId;
  private final Optional<Snapshot> snapshot;
  private final Optional<PresentAddress> present;
  private final Optional<ReadOptions> options;
  private final QueryEmbedder embedder;

  ShardedCollection(NameBinding binding) {
    this(
        binding.layout(),
        binding,
        binding.layout().schemas().current().id(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        QueryEmbedder.NONE);
  }

  private ShardedCollection(
      CollectionLayout first,
      NameBinding binding,
      int schemaId,
      Optional<Snapshot> snapshot,
      Optional<PresentAddress> present,
      Optional<ReadOptions> options,
      QueryEmbedder embedder) {
    this.first = first;
    this.binding = binding;
    this.schemaId = schemaId;
    this.snapshot = snapshot;
    this.present = present;
    this.options = options;
    this.embedder = embedder;
  }

  /** The snapshot that an address means, or the present records if no write is later. */
  ShardedCollection at(SnapshotAddress address) {
    Optional<PresentAddress> meant =
        first.follow(
            layout -> PresentAddress.meantBy(address, layout.snapshots()::latest, this::lastWrite));
    return meant.isPresent()
        ? new ShardedCollection(
            first, binding, schemaId, Optional.empty(), meant, options, embedder)
        : atSnapshot(address);
  }

  private Optional<LastWrite> lastWrite() {
    requirePresentName();
    return first.follow(
        layout -> layout.reader(Optional.empty(), schemaId, Optional.empty()).lastWrite());
  }

  private ShardedCollection atSnapshot(SnapshotAddress address) {
    return first
        .follow(layout ->
            new ShardedCollection(
                layout,
                binding,
                schemaId,
                Optional.of(layout.snapshots().choose(address)),
                Optional.empty(),
                options,
                embedder))
        .knowingItsSchema();
  }

  /** Another node may have made the snapshot, and its schema, a moment ago. */
  private ShardedCollection knowingItsSchema() {
    if (!first.newest().schemas().has(snapshot.orElseThrow().schemaId())) {
      binding.catchUp();
    }
    return this;
  }

  @Override
  public int schemaId() {
    return schemaId;
  }

  @Override
  public ShardedCollection atSchema(int id) {
    CollectionLayout layout = first.newest();
    if (!layout.schemas().has(id)) {
      binding.catchUp();
      layout = first.newest();
      layout.schemas().check(id, layout.spec().name());
    }
    // The layout that this handle was made with may have ended before that schema.
    return new ShardedCollection(
        first.schemas().has(id) ? first : layout,
        binding,
        id,
        snapshot,
        present,
        options,
        embedder);
  }

  /** See {@link SchemaVersion#requireNamesOf}. The names of a snapshot never change. */
  public void requireNamesOf(int earlierId, IntPredicate isRead) {
    if (snapshot.isEmpty() && earlierId < schemaId) {
      SchemaHistory schemas = first.newest().schemas();
      schemas.version(schemaId).requireNamesOf(schemas.version(earlierId), isRead);
    }
  }

  /** All schemas of the collection that this node knows. */
  public SchemaHistory schemas() {
    return first.newest().schemas();
  }

  /** The ids of this handle's columns, as {@link ColumnIds#toList} has them. */
  public List<Integer> columnIds() {
    SchemaVersion version = first.newest().version(snapshot, schemaId);
    return version.ids().toList(version.schema());
  }

  /** The UUID that the collection was created or restored with. Splits keep it. */
  public UUID uuid() {
    return first.firstUuid();
  }

  CollectionLayout layout() {
    return first;
  }

  @Override
  public ShardedCollection reading(ReadOptions others) {
    return new ShardedCollection(
        first, binding, schemaId, snapshot, present, Optional.of(others), embedder);
  }

  /** This collection with models for searches by text. */
  public ShardedCollection embeddingWith(QueryEmbedder models) {
    return new ShardedCollection(first, binding, schemaId, snapshot, present, options, models);
  }

  @Override
  public String name() {
    String collection = first.newest().spec().name();
    return snapshot
        .map(each -> new SnapshotAddress(collection, each.name()).toString())
        .or(() -> present.map(each -> each.address().toString()))
        .orElse(collection);
  }

  @Override
  public CollectionSpec spec() {
    CollectionLayout layout = first.newest();
    return layout.spec(layout.version(snapshot, schemaId));
  }

  /** The number of shards when this handle was made, by which {@link #scanBatches} goes. */
  public int shards() {
    return first.shards().size();
  }

  @Override
  public WriteResult write(List<Mutation> mutations) {
    return plainWrite(writer -> writer.write(mutations, Optional.empty()));
  }

  @Override
  public WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    return writable().writer(schemaId).write(mutations, Optional.of(transaction));
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    return where(filter).delete();
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    return where(filter).patch(patch);
  }

  /**
   * Gives each record its vector, if the record still has the text and no vector when the log entry
   * is applied. The call is idempotent, and changes no other column.
   *
   * @param field a vector field with a source
   */
  public WriteResult fillVectors(String field, List<VectorFill> fills) {
    EmbeddingSource source = new BackfillProperties(field).source(schema());
    return plainWrite(writer -> writer.fill(source, fills));
  }

  private FilteredWrite where(Filter filter) {
    WriteGuard guard = WriteGuard.of(filter);
    return new FilteredWrite(
        this, filter, batch -> plainWrite(writer -> writer.write(batch, guard)));
  }

  /**
   * Applies the changes of a batch in their order; see {@link #write}.
   *
   * @param batch the columns of one of {@link WriteBatches#schemas}; it stays the caller's
   * @throws VicinalException as {@link #write} does; {@link ErrorCode#READ_ONLY} when a shard takes
   *     no more writes; {@link ErrorCode#UNKNOWN_OUTCOME} when the batch may have had an effect, or
   *     had one on some shards only, unless a shard refuses it with {@link
   *     ErrorCode#WRITER_REPLACED}
   */
  public WriteResult writeBatch(VectorSchemaRoot batch) {
    return plainWrite(writer -> writer.writeBatch(batch));
  }

  /** As {@link #writeBatch}, once however often it is called; see {@link #commit}. */
  public WriteResult commitBatch(TransactionId transaction, VectorSchemaRoot batch) {
    return writable().writer(schemaId).commitBatch(transaction, batch);
  }

  /**
   * Applies the first of a writer's batches as {@link #writeBatch} does, and as many of the next as
   * can share its log entry, and so its sync and its fate. The caller offers the rest again.
   *
   * <p>That takes a collection of one shard. Of several, one could fail while another had its part
   * of a later batch.
   *
   * @param batches at least one; they stay the caller's
   * @return what each did that was applied, at least the first
   * @throws VicinalException that of the first. Later ones have had no effect unless it has
   */
  public List<WriteResult> writeLeading(List<VectorSchemaRoot> batches) {
    return plainWrite(writer -> writer.writeLeading(batches));
  }

  /**
   * Transactions in two phases, and bulk commits. This call confirms the name, so a server makes it
   * for each batch and each commit.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a snapshot
   */
  public ShardedStaging staging() {
    return writable().staging(schemaId);
  }

  /** Makes a call for a writer that uploads to the shared store, and again after a split. */
  public <T> T withUploads(Function<StoreUploads, T> call) {
    return writable().follow(layout -> call.apply(layout.uploads(schemaId)));
  }

  @Override
  public long lastCommitted(String writer) {
    return lastCommit(writer).number();
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    requirePresentName();
    return read(reader -> reader.lastCommit(writer));
  }

  @Override
  public boolean keepsCommitProperties() {
    return first.follow(layout -> layout.shards().get(0).writer().logsTimes());
  }

  WriterListing writers() {
    requirePresentName();
    return read(ShardedReader::writers);
  }

  /**
   * As {@link VectorCollection#get}: also what was acknowledged by another member of the cluster is
   * found. The other reads see what this member has, which may be a moment behind unless {@link
   * #awaitLatest} was called.
   */
  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    requirePresentName();
    return read(reader -> reader.get(ids, projection));
  }

  @Override
  public void awaitLatest() {
    requirePresentName();
    first.followWith(layout -> layout.reader(snapshot, schemaId, options).awaitLatest());
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return searchAll(List.of(request)).get(0);
  }

  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return searchAll(queries.stream().map(request::withQuery).toList());
  }

  @Override
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    List<SearchRequest> resolved = new ArrayList<>(requests);
    resolved.replaceAll(request -> request.resolve(this));
    return read(reader -> reader.coordinator().searchAll(resolved));
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    FusedRequest resolved = request.resolve(this);
    return read(reader -> reader.coordinator().searchFused(resolved));
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return embedder.embed(schema(), vectorField, texts);
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    return read(reader -> reader.scan(request));
  }

  @Override
  public RecordPage page(PageRequest request) {
    ReadOptions asked = options.orElse(ReadOptions.DEFAULT);
    if (request.cursor().isPresent() && asked.level() == ReadLevel.ANY) {
      // A replica that is catching up would pass over records that the first page's node had.
      ReadOptions latest = ReadOptions.of(ReadLevel.LINEARIZABLE);
      return reading(asked.shardTimeout().map(latest::withShardTimeout).orElse(latest))
          .page(request);
    }
    CollectionLayout layout = first.newest();
    SchemaVersion version = layout.version(snapshot, schemaId);
    return MergedPage.open(
        layout.spec(version),
        CursorFormat.incarnation(first.firstUuid(), snapshot)
            ^ CursorFormat.columnsOf(request, version, layout.schemas().version(0)),
        request,
        scan -> read(reader -> reader.scanOrdered(scan)));
  }

  @Override
  public long count(Optional<Filter> filter) {
    return read(reader -> reader.count(filter));
  }

  /**
   * As {@link #scan}, of one shard and in Arrow batches, without a copy where whole chunks are
   * returned. Whoever reads shard after shard gets every record once, whatever is split or moves in
   * between.
   *
   * @param shard from 0 to {@link #shards} − 1
   * @param target for the batches; of the same root as {@link ShardedDatabase#allocator}
   */
  public BatchScan scanBatches(int shard, ScanRequest request, BufferAllocator target) {
    return scanBatches(shard, shards(), request, target);
  }

  /**
   * Scans, in Arrow batches, the records that one shard held when the collection had {@code before}
   * shards. All its present shards are read between the same transactions. Shard 0 of 1 is the
   * whole collection.
   *
   * @param before a divisor of {@link #shards}
   */
  public BatchScan scanBatches(int shard, int before, ScanRequest request, BufferAllocator target) {
    return read(reader -> reader.scanBatches(shard, before, request, target));
  }

  /** The digests of such a scan. Each shard is hashed on a node that has it. */
  public BatchScan scanDigests(
      int shard, int before, ScanRequest request, DigestJson wanted, BufferAllocator target) {
    return read(reader -> reader.scanDigests(shard, before, request, wanted, target));
  }

  /** The changes between two snapshots, or {@link ErrorCode#UNKNOWN_SNAPSHOT} if one is gone. */
  public BatchScan scanChanges(
      ChangeRange range, ChangeSelection selection, BufferAllocator target) {
    return changeable()
        .follow(layout ->
            new ChangeFeed(
                    name(), layout.schemas().version(schemaId), layout.shards(), layout.snapshots())
                .scan(range, selection, target));
  }

  @Override
  public CollectionStatistics statistics() {
    return read(ShardedReader::statistics);
  }

  /** What one replica of each shard holds, in the order of the shards. */
  public List<ShardContents> contents() {
    return read(ShardedReader::contents);
  }

  @Override
  public void flush() {
    changeable().followWith(layout -> layout.shards().forEach(ShardAccess::flush));
  }

  /** Merges small segments and those with many deleted rows now; says how many merges were made. */
  public int compact() {
    return changeable()
        .follow(layout -> layout.shards().stream().mapToInt(ShardAccess::compact).sum());
  }

  @Override
  public Snapshot createSnapshot(String name, Optional<Duration> keepFor) {
    return writable().follow(layout -> layout.snapshots().create(name, keepFor));
  }

  @Override
  public List<Snapshot> snapshots() {
    return first.follow(layout ->
        snapshot.isPresent() || present.isPresent() ? List.of() : layout.snapshots().list());
  }

  @Override
  public void verifySnapshot(String name) {
    changeable().followWith(layout -> layout.snapshots().verify(name));
  }

  @Override
  public void deleteSnapshot(String name) {
    writable().followWith(layout -> layout.snapshots().delete(name));
  }

  private <T> T read(Function<ShardedReader, T> read) {
    options.filter(any -> snapshot.isEmpty()).ifPresent(this::requireNameAt);
    T result = first.follow(layout -> read.apply(layout.reader(snapshot, schemaId, options)));
    return present.isEmpty() ? result : present.get().checked(result, this::lastWrite);
  }

  /** A name must be as fresh as the records that a read level promises. */
  private void requireNameAt(ReadOptions asked) {
    if (asked.level() == ReadLevel.LINEARIZABLE) {
      requirePresentName();
    } else if (asked.level() != ReadLevel.ANY) {
      binding.requireRecentLookup(
          asked.maxStaleness().orElse(Duration.ZERO), Freshness.timeout(asked));
    }
  }

  /** Guards every call that promises the present. A snapshot promises only its own moment. */
  private void requirePresentName() {
    if (snapshot.isEmpty()) {
      binding.requirePresent(Freshness.timeout(options.orElse(ReadOptions.DEFAULT)));
    }
  }

  private <T> T plainWrite(Function<ShardedWriter, T> write) {
    long start = System.nanoTime();
    ShardedWriter writer = writable().writer(schemaId);
    Duration waited = Duration.ofNanos(System.nanoTime() - start);
    return WriteCaller.submit(waited, () -> write.apply(writer));
  }

  private CollectionLayout writable() {
    requirePresentName();
    return changeable();
  }

  /** Refuses a snapshot, which does not change. */
  private CollectionLayout changeable() {
    SnapshotAddress.requireCollection(name());
    return first;
  }
}
