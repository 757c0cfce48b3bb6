package io.vicinal.core.engine.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.admission.WriteAdmission;
import io.vicinal.core.engine.growing.IndexBuilders;
import io.vicinal.core.engine.growing.TailIndexer;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.memory.IndexChoice;
import io.vicinal.core.engine.memory.MemoryUse;
import io.vicinal.core.engine.merge.Compactor;
import io.vicinal.core.engine.recall.RecallFile;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.search.SearchObserver;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.snapshot.DamageMark;
import io.vicinal.core.engine.snapshot.SnapshotReader;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.KnownDamage;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.engine.write.DisplacedRecords;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EvictedRows;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.memory.BlockCache;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.segment.SegmentVersions;
import io.vicinal.core.segment.SegmentWriter;
import io.vicinal.core.shared.DamagedObjectException;
import io.vicinal.core.shared.StoreRetry;
import io.vicinal.core.transaction.LogTime;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.TransactionState;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Stores one collection or shard: a state machine whose segments are changed by the entries of a
 * log that the caller keeps.
 *
 * <p>Whoever drives it
 *
 * <ol>
 *   <li>has the {@link #admission} check a batch before it is logged, and waits for its turn,
 *   <li>{@link #apply}s the entries in the order of the log, each once, by one thread at a time,
 *   <li>after a restart applies again what is beyond {@link #durableSequence}, and then has it
 *       {@link Maintenance#deleteOrphans}, and
 *   <li>may drop the log up to {@link #durableSequence}, never further.
 * </ol>
 *
 * <p>Reads may be made by any thread at any time. Each sees the state after some entry and before
 * the next, and keeps seeing it until it ends. The graphs of the growing segment are built in the
 * background ({@link TailIndexer}). {@link Maintenance} seals it when it is full, and merges small
 * segments.
 */
public final class CollectionEngine implements AutoCloseable {

  private final WriteAdmission admission;
  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Lifetime lifetime;
  private final FilterCache.RowSets rowSets;
  private final CollectionReader reader;
  private final TransactionApplier steps;
  private final CommitReads commits;
  private final EngineSnapshots snapshots;
  private final Maintenance maintenance;
  private final RecallFile recallFile;
  private final StoreRetry storeRetry;
  private volatile LongSupplier logBytes = () -> 0;

  private final InstantSource clock;

  /** No change without a time is later than this, by the local clock. No entry depends on it. */
  private volatile long untimedMicros;

  private CollectionEngine(
      TransactionApplier steps,
      EngineOptions options,
      EngineState state,
      Checkpoints checkpoints,
      SnapshotReader stored,
      Compactor compactor,
      Lifetime lifetime) {

    this.steps = steps;
    this.clock = options.storage().clock();
    this.untimedMicros = Timestamps.micros(clock.instant());

    this.admission = new WriteAdmission(state);
    this.state = state;
    this.checkpoints = checkpoints;
    this.lifetime = lifetime;
    this.rowSets = options.filterCache().open();
    this.storeRetry = new StoreRetry(checkpoints.location());
    this.recallFile = RecallFile.in(checkpoints.directory());
    RecallMonitor recall =
        new RecallMonitor(
            Maintenance.recallChecks(options, state, lifetime, checkpoints.location()),
            this::openSearcher,
            lifetime::requireOpen,
            clock,
            recallFile);
    this.snapshots = new EngineSnapshots(options, state, checkpoints, stored, rowSets, recall);
    this.maintenance = new Maintenance(options, state, checkpoints, snapshots, compactor, lifetime);
    this.reader =
        new CollectionReader(
            state.schemas().history().current(),
            () -> state.damage().admit(state.acquire()),
            snapshots::acquire,
            new SearchObserver(maintenance::searched, recall),
            rowSets,
            options.budget(),
            view -> checkpoints.bytesBeside(view) + logBytes.getAsLong());
    this.commits = new CommitReads(state, reader);
  }

  /**
   * Opens the newest state on disk, or an empty one, and verifies the files that it reads.
   *
   * @param directory where the files are; the engine has it for itself
   * @param allocator parent of the engine's own. Mapped files count, so its limit must be above
   *     their size
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#DAMAGED_FILE} naming the file
   */
  public static CollectionEngine open(
      StorageDirectory directory,
      SchemaHistory schemas,
      EngineOptions options,
      BufferAllocator allocator) {
    return open(directory, schemas, options, allocator, () -> {});
  }

  /**
   * Opens the newest state on disk, or an empty one, and reports when the engine is freed.
   *
   * @param freed runs once, when the engine and its scans are closed and it uses no memory of the
   *     allocator any more; never if this throws
   */
  public static CollectionEngine open(
      StorageDirectory directory,
      SchemaHistory schemas,
      EngineOptions options,
      BufferAllocator allocator,
      Runnable freed) {
    ManifestStore manifests = ManifestStore.open(directory, options.storage().keptManifests());
    DamageMark.verify(directory, manifests.current());
    BufferAllocator memory =
        allocator.newChildAllocator("collection " + directory.location(), 0, Long.MAX_VALUE);
    try {
      IndexBuilders builders =
          new IndexBuilders(options.executors().build(), options.buildThreads());
      CheckpointState saved =
          Checkpoints.open(directory, manifests, schemas, memory, builders, options.budget());
      Lifetime lifetime = new Lifetime();
      TailIndexer indexer =
          new TailIndexer(
              directory.location(), builders, lifetime, options.budget(), TailIndexer.FULL_TAIL);
      SegmentVersions segmentVersions = options.segmentVersions();
      KnownSchemas known = new KnownSchemas(schemas);
      IndexChoice indexes =
          new IndexChoice(
              options.budget(), segmentVersions.allowsVersion2(), known, directory.location());
      EngineState state = EngineState.of(known, memory, indexer, saved, indexes, freed);
      BuildOptions building =
          BuildOptions.onCaller(lifetime::requireOpen)
              .with(builders.forSegments(options.budget().limits(), indexer::isSearched));
      state.damage().whenFound(() -> DamageMark.write(directory));
      BlockCache blocks = options.budget().blockCache();
      Function<SchemaVersion, SegmentWriter> writer =
          schema -> new SegmentWriter(directory, schema, memory, building, segmentVersions, blocks);
      Checkpoints checkpoints =
          new Checkpoints(directory, state, manifests, writer, options.deletionClock(), saved);
      SnapshotReader snapshots = new SnapshotReader(directory, manifests, state, memory);
      // Writers wait for a segment that is sealed, and nobody for one that is merged.
      StorageDirectory paced =
          options.mergePace().limit(DiskLevels.guard(directory, "compact"), lifetime::requireOpen);
      Function<SchemaVersion, SegmentWriter> merger =
          schema -> new SegmentWriter(paced, schema, memory, building, segmentVersions, blocks);
      Compactor compactor =
          new Compactor(state, checkpoints, merger, memory, lifetime, directory.location());
      TransactionApplier steps =
          new TransactionApplier(directory, state, checkpoints, segmentVersions, memory);
      CollectionEngine engine =
          new CollectionEngine(steps, options, state, checkpoints, snapshots, compactor, lifetime);
      engine.maintenance.start();
      return engine;
    } catch (RuntimeException | Error e) {
      memory.close();
      throw e;
    }
  }

  /**
   * Opens the newest state in the memory of a database. The engine uses that memory until the
   * engine and its scans are closed.
   */
  public static CollectionEngine open(
      StorageDirectory directory,
      SchemaHistory schemas,
      EngineOptions options,
      DatabaseMemory memory) {
    memory.retain();
    try {
      return open(directory, schemas, options, memory.allocator(), memory::release);
    } catch (RuntimeException | Error e) {
      memory.release();
      throw e;
    }
  }

  /** The schemas of the collection. */
  public KnownSchemas schemas() {
    return state.schemas();
  }

  /** Takes the schemas that the catalog has now, at once and without touching a record. */
  public void follow(SchemaHistory latest) {
    state.follow(latest);
    maintenance.followStorageLater();
  }

  /** The damage found since it was opened. Entries are still applied: its driver must stop them. */
  public KnownDamage damage() {
    return state.damage();
  }

  /**
   * Reads every file of the sealed records, before others come to depend on them.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#DAMAGED_FILE} naming one
   */
  public void verify() {
    snapshots.verifyPresent();
  }

  /** Checks writes before they are logged. */
  public WriteAdmission admission() {
    return admission;
  }

  /**
   * Applies one entry of the log: batches that the {@link #admission} accepted, which are copied.
   * Readers see all of them or none. For one thread at a time.
   *
   * @param position after {@link #applied}
   * @return what became of each batch
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#STORAGE_FAILURE} when the growing
   *     segment is far over its limits and cannot be sealed: the entry was not applied, and may be
   *     applied again; {@link io.vicinal.api.ErrorCode#READ_ONLY} when an earlier entry failed
   */
  public List<BatchOutcome> apply(LogPosition position, List<EntryBatch> batches) {
    List<BatchOutcome> outcomes =
        retryingStore(() -> {
          batches.forEach(new EvictedRows(state)::fetchFor);
          return maintenance.withinLimits(() -> state.apply(position, batches));
        });
    noteUntimed();
    return outcomes;
  }

  /** As {@link #apply(LogPosition, List)}, of an entry that is a step of a transaction. */
  public StepOutcome applyStep(LogPosition position, Step step) {
    boolean isBulk = steps.isBulk(step);
    StepOutcome outcome =
        retryingStore(() -> maintenance.withinLimits(() -> steps.apply(position, step)));
    if (step instanceof Step.Apply) {
      noteUntimed();
    }
    commits.announce();
    if (isBulk) {
      maintenance.checkpointLater();
    }
    return outcome;
  }

  /** As {@link #apply(LogPosition, List)}, for a log without terms and transactions. */
  public List<BatchOutcome> apply(long sequenceNumber, List<VectorSchemaRoot> batches) {
    return apply(LogPosition.of(sequenceNumber), batches.stream().map(EntryBatch::of).toList());
  }

  /**
   * Does the work of a log entry, which waits while the store of evicted files is unavailable. A
   * damaged object counts as damage of this replica, which can go on only from another's state.
   */
  public <T> T retryingStore(Supplier<T> entry) {
    try {
      return storeRetry.during(entry);
    } catch (DamagedObjectException e) {
      throw state.damage().inPresent(e.damage());
    }
  }

  /** Ends all waiting of entries for a schema or for the store, since their log is closing. */
  public void stopWaiting(CloseReason how) {
    schemas().abandon(how);
    stopWaitingForStore();
  }

  /** Lets the present entry and all later ones fail if they need a store that is unavailable. */
  public void stopWaitingForStore() {
    storeRetry.end();
  }

  private void noteUntimed() {
    if (!transactions().time().isExact()) {
      untimedMicros = now();
    }
  }

  /** The time for a write, in microseconds since 1970. */
  public long now() {
    return Timestamps.micros(clock.instant());
  }

  /** When the records last changed; where the log does not say, a time that is no earlier. */
  public LastWrite lastWrite() {
    try (EngineView view = state.acquire()) {
      LogTime time = view.transactions().time();
      return new LastWrite(
          time.isExact() ? time.micros() : Math.max(time.micros(), untimedMicros),
          view.sequenceNumber(),
          time.equals(LogTime.NONE) && view.sequenceNumber() == 0 && view.liveRows() == 0);
    }
  }

  /** What is known of transactions now. */
  public TransactionState transactions() {
    return state.transactions();
  }

  /** The records that a commit would leave here with the partition key of another shard. */
  public BatchScan scanDisplaced(
      PendingCommit commit, SchemaVersion schema, BufferAllocator target) {
    try (EngineView view = state.acquire()) {
      int newest =
          view.transactions().held(commit.parts()).stream()
              .mapToInt(part -> part.header().schemaId())
              .reduce(view.schema().id(), Math::max);
      if (newest > schema.id()) {
        // The records would lose their values in the columns that the caller does not know.
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "Cannot move records in schema %d: a shard has schema %d; try again"
                .formatted(schema.id(), newest));
      }
      return new DisplacedRecords(
              schemas(), commit, view.as(schema), steps::read, target, state.account().budget())
          .scan();
    }
  }

  /** Reads at a commit number. */
  public CommitReads commits() {
    return commits;
  }

  /** The last entry that reads see. */
  public LogPosition applied() {
    return state.applied();
  }

  /** The number of {@link #applied}. */
  public long appliedSequence() {
    return applied().sequenceNumber();
  }

  /** The last entry whose effect is on disk, in segments and manifest. */
  public LogPosition durable() {
    return checkpoints.durable();
  }

  /** The number of {@link #durable}. */
  public long durableSequence() {
    return durable().sequenceNumber();
  }

  /**
   * Seals the growing segment and publishes a manifest of the present position, beside which
   * entries may be applied. {@link #durableSequence} is at least what {@link #appliedSequence} was.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#STORAGE_FAILURE} when the disk
   *     refuses; nothing is lost, and it may be tried again
   */
  public void checkpoint() {
    maintenance.checkpoint();
  }

  /** Seals, merges and frees in the background. */
  public Maintenance maintenance() {
    return maintenance;
  }

  /** The snapshots. */
  public EngineSnapshots snapshots() {
    return snapshots;
  }

  /** Reads of the records as they are at each call, in the schema that is current now. */
  public CollectionReader reader() {
    return reader.as(schemas().history().current());
  }

  /**
   * Keeps the records as they are now, without reading any. They are those of {@link #applied} only
   * between two entries, since an entry with several commits publishes each by itself.
   */
  public PinnedState pin() {
    return new PinnedState(this, state.acquire());
  }

  private EngineSearch openSearcher(SchemaVersion schema) {
    return reader.as(schema).openSearcher();
  }

  /** Has statistics count the files of the log that feeds this engine, which is opened after it. */
  public void countLog(LongSupplier bytes) {
    logBytes = bytes;
  }

  /**
   * Has an empty directory hold the records as they are now and every snapshot that can be read,
   * for another replica of the same log, which goes on behind {@link #durable}.
   *
   * <p>That replica verifies what it receives. This one verifies its files in the background, since
   * reading a large shard takes longer than a peer waits for a response.
   */
  public void copyState(StorageDirectory target) {
    state.requireOpen();
    damage().requireNone();
    maintenance.verifyLater();
    checkpoints.copyTo(target);
  }

  /** Divides the records and every snapshot by key among empty directories, for new shards. */
  public void divideState(List<StorageDirectory> targets, LongToIntFunction partOfKey) {
    damage().requireNone();
    snapshots.requireAll();
    checkpoints.divide(targets, partOfKey);
  }

  /** Memory that the records take, for metrics: it waits for nobody. */
  public MemoryUse memoryUse() {
    return new MemoryUse(
        state.growingBytes() + state.overlays().stream().mapToLong(VectorOverlay::bytes).sum(),
        state.sealedMemory(),
        snapshots.memoryBytes(),
        rowSets.bytes());
  }

  /** Vectors that searches scan, since they are in no graph yet; asking waits for nobody. */
  public long unindexedRows() {
    return state.indexer().tailRows();
  }

  /** What of that memory its records cannot do without. */
  public Demand memoryDemand() {
    return state.account().demand();
  }

  /** Whether it was closed, or is about to be: what fails from now on is of no use any more. */
  public boolean hasEnded() {
    return lifetime.hasEnded();
  }

  /**
   * Refuses further reads and writes, and ends what is being written. Makes no checkpoint. Scans
   * that are open stay readable until they are closed.
   */
  @Override
  public void close() {
    close(CloseReason.CLOSED);
  }

  /** As {@link #close()}; later calls are told how it ended. */
  public void close(CloseReason how) {
    lifetime.end(how);
    stopWaiting(how);
    maintenance.stop();
    recallFile.close();
    snapshots.close();
    rowSets.close();
    checkpoints.close(how);
    state.indexer().close();
  }
}
