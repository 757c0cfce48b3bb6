package io.vicinal.core;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.api.internal.scan.CursorFormat;
import io.vicinal.api.internal.scan.FilteredWrite;
import io.vicinal.api.internal.scan.MergedPage;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.WriteGuard;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A collection of an {@link EmbeddedDatabase}, or a snapshot of one, which also takes and gives
 * Arrow batches.
 */
public final class EmbeddedCollection implements VectorCollection {
  private final CatalogEntry entry;
  private final CollectionSpec spec;
  private final Optional<Snapshot> snapshot;
  private final Optional<PresentAddress> present;
  private final CollectionEngine engine;
  private final CollectionReader reader;
  private final LoggedWrites writes;
  private final CollectionMaintenance maintenance;

  private final DatabaseMemory memory;

  /** Shared by all handles of the collection. */
  private final ReentrantLock snapshotChanges;

  EmbeddedCollection(
      CatalogEntry entry,
      CollectionEngine engine,
      LoggedWrites writes,
      CollectionMaintenance maintenance,
      DatabaseMemory memory) {
    this.entry = entry;
    this.spec = entry.spec();
    this.snapshot = Optional.empty();
    this.present = Optional.empty();
    this.engine = engine;
    this.reader = engine.reader();
    this.writes = writes;
    this.maintenance = maintenance;
    this.memory = memory;
    this.snapshotChanges = new ReentrantLock();
  }

  /** Another handle of the same collection. */
  private EmbeddedCollection(
      EmbeddedCollection same,
      CatalogEntry entry,
      Optional<Snapshot> snapshot,
      Optional<PresentAddress> present,
      int schemaId) {
    this.present = present;
    SchemaHistory schemas = same.engine.schemas().history();
    this.entry = entry;
    this.snapshot = snapshot;
    this.engine = same.engine;
    this.reader =
        snapshot
            .map(each -> same.engine.snapshots().reader(each).as(schemas.of(each, schemaId)))
            .orElseGet(() -> same.engine.reader().as(schemas.version(schemaId)));
    this.spec = entry.spec().withSchema(reader.schema());
    this.writes = same.writes;
    this.maintenance = same.maintenance;
    this.memory = same.memory;
    this.snapshotChanges = same.snapshotChanges;
  }

  /** Has the engine follow the catalog, and returns a handle with the new name and schema. */
  EmbeddedCollection follow(CatalogEntry latest) {
    engine.follow(latest.schemas());
    return new EmbeddedCollection(this, latest, snapshot, present, latest.schemas().current().id());
  }

  @Override
  public int schemaId() {
    return reader.version().ref().extendedTo();
  }

  @Override
  public EmbeddedCollection atSchema(int id) {
    engine.schemas().history().check(id, spec.name());
    return new EmbeddedCollection(this, entry, snapshot, present, id);
  }

  @Override
  public CollectionSpec spec() {
    return spec;
  }

  @Override
  public String name() {
    return snapshot
        .map(each -> address(each.name()).toString())
        .or(() -> present.map(each -> each.address().toString()))
        .orElse(spec.name());
  }

  @Override
  public WriteResult write(List<Mutation> mutations) {
    return change(mutations, Optional.empty(), Optional.empty());
  }

  @Override
  public WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    return change(mutations, Optional.of(transaction), Optional.empty());
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    return where(filter).delete();
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    return where(filter).patch(patch);
  }

  private FilteredWrite where(Filter filter) {
    WriteGuard guard = WriteGuard.of(filter);
    return new FilteredWrite(
        this, filter, batch -> change(batch, Optional.empty(), Optional.of(guard)));
  }

  @Override
  public long lastCommitted(String writer) {
    return lastCommit(writer).number();
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    TransactionId.checkWriter(writer);
    return checked(reader.lastCommit(writer));
  }

  @Override
  public boolean keepsCommitProperties() {
    return true;
  }

  private WriteResult change(
      List<Mutation> mutations, Optional<TransactionId> transaction, Optional<WriteGuard> guard) {
    requireChangeable();
    SchemaVersion version = writable();
    WriteBatches batches = engine.schemas().batches(version.id());
    mutations.forEach(mutation -> mutation.check(version.schema()));
    if (mutations.isEmpty() && transaction.isEmpty()) {
      return new WriteResult(engine.appliedSequence(), 0, 0);
    }
    if (!memory.tryRetain()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "collection '" + name() + "' is closed");
    }
    // The caller cannot shrink a guarded batch, so its deletes take no room for vectors.
    try (VectorSchemaRoot batch =
        guard.isPresent()
            ? batches.encodeCompact(mutations, memory.allocator())
            : batches.encode(mutations, memory.allocator())) {
      return writes.write(new EntryBatch(batch, transaction, guard, version.id()));
    } finally {
      memory.release();
    }
  }

  /**
   * Applies the changes of a batch in their order; see {@link #write}.
   *
   * @param batch the columns of one of {@link WriteBatches#schemas}; it stays the caller's
   * @throws VicinalException as {@link #write} does
   */
  public WriteResult writeBatch(VectorSchemaRoot batch) {
    requireChangeable();
    if (batch.getRowCount() == 0) {
      return new WriteResult(engine.appliedSequence(), 0, 0);
    }
    return writes.write(EntryBatch.of(batch).inSchema(writable().id()));
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    return checked(reader.get(ids, projection));
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return checked(reader.search(request.resolve(this)));
  }

  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return searchAll(queries.stream().map(request::withQuery).toList());
  }

  @Override
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    return checked(
        reader.searchAll(requests.stream().map(request -> request.resolve(this)).toList()));
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    return checked(reader.searchFused(request.resolve(this)));
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    return checked(reader.scan(request));
  }

  @Override
  public RecordPage page(PageRequest request) {
    return MergedPage.open(
        spec,
        CursorFormat.incarnation(entry.firstUuid(), snapshot)
            ^ CursorFormat.columnsOf(request, reader.version(), engine.schemas().version(0)),
        request,
        scan -> checked(List.of(reader.scanOrdered(scan))));
  }

  @Override
  public long count(Optional<Filter> filter) {
    return checked(reader.count(filter));
  }

  /** As {@link #scan}, in Arrow batches, without a copy where whole chunks are returned. */
  public BatchScan scanBatches(ScanRequest request) {
    return checked(reader.scanBatches(request, memory.allocator()));
  }

  @Override
  public CollectionStatistics statistics() {
    return checked(reader.statistics());
  }

  /** There are no other nodes. */
  @Override
  public void awaitLatest() {}

  @Override
  public void flush() {
    requireChangeable();
    writes.flush();
  }

  @Override
  public Snapshot createSnapshot(String name, Optional<Duration> keepFor) {
    requireChangeable();
    return whileSnapshotsStay(others -> {
      Instant now = engine.snapshots().now();
      SchemaVersion current = engine.schemas().history().current();
      return engine
          .snapshots()
          .create(
              new Snapshot(
                  name,
                  Snapshot.momentAfter(others, now),
                  Snapshot.expiry(now, keepFor),
                  0,
                  0,
                  current.id(),
                  Optional.of(current.schema().layout().properties())));
    });
  }

  @Override
  public List<Snapshot> snapshots() {
    if (snapshot.isPresent() || present.isPresent()) {
      return List.of();
    }
    engine.snapshots().requireAll();
    return engine.snapshots().list().stream().sorted(Snapshot.OLDEST_FIRST).toList();
  }

  @Override
  public void verifySnapshot(String name) {
    requireChangeable();
    engine.snapshots().verify(choose(address(name)));
  }

  @Override
  public void deleteSnapshot(String name) {
    requireChangeable();
    if (!whileSnapshotsStay(others -> engine.snapshots().delete(name))) {
      throw address(name).unknown(snapshots());
    }
  }

  /** Has nobody else make or delete snapshots during some work, which is given those there are. */
  <T> T whileSnapshotsStay(Function<List<Snapshot>, T> work) {
    snapshotChanges.lock();
    try {
      return work.apply(engine.snapshots().list());
    } finally {
      snapshotChanges.unlock();
    }
  }

  /** The snapshot that an address means, or the present records if no write is later. */
  EmbeddedCollection at(SnapshotAddress address) {
    Optional<PresentAddress> meant =
        PresentAddress.meantBy(address, engine.snapshots()::list, this::lastWrite);
    Optional<Snapshot> chosen = meant.isPresent() ? Optional.empty() : Optional.of(choose(address));
    return new EmbeddedCollection(this, entry, chosen, meant, schemaId());
  }

  private Optional<LastWrite> lastWrite() {
    return Optional.of(engine.lastWrite());
  }

  private <T> T checked(T result) {
    return present.isEmpty() ? result : present.get().checked(result, this::lastWrite);
  }

  /** The snapshot that an address means. Others that cannot be read matter to a moment only. */
  Snapshot choose(SnapshotAddress address) {
    return address.named(engine.snapshots().list()).orElseGet(() -> address.choose(snapshots()));
  }

  private SnapshotAddress address(String name) {
    return new SnapshotAddress(spec.name(), name);
  }

  private SchemaVersion writable() {
    return engine.schemas().history().writable(schemaId());
  }

  private void requireChangeable() {
    SnapshotAddress.requireCollection(name());
  }

  /** Merges small segments and those with many deleted rows now; says how many merges were made. */
  public int compact() {
    requireChangeable();
    return engine.maintenance().compact();
  }

  /**
   * Removes deleted and replaced values and dropped columns from the collection's files. Reads and
   * writes go on meanwhile. Snapshots and backups stay as they are.
   *
   * @return the names of the snapshots that may still hold such values, sorted
   */
  public List<String> purge() {
    requireChangeable();
    writes.purge(memory);
    return engine.maintenance().purge().snapshotsWithOwnValues().stream().sorted().toList();
  }

  CollectionMaintenance maintenance() {
    return maintenance;
  }

  CollectionEngine engine() {
    return engine;
  }

  /** Finishes the writes under way, refuses others and releases the files. */
  void close(CloseReason how) {
    try {
      writes.close(how);
    } finally {
      engine.close(how);
    }
  }
}
