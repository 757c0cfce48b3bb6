package io.vicinal.core.engine.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.growing.TailIndexer;
import io.vicinal.core.engine.memory.IndexChoice;
import io.vicinal.core.engine.memory.MemoryAccount;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.Delegation;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.KnownDamage;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.PurgeState;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.ReferenceCount;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SegmentMemory;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.LogTime;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Holds the segments of a collection, and is the only place where they change.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li>Readers take the present view, which is immutable, and give it back. They take no lock.
 *   <li>Whoever changes the segments holds this object's monitor: the writer while it applies an
 *       entry, a checkpoint while it freezes or replaces segments. Each change publishes a new view
 *       in one volatile write, so that a reader sees an entry whole or not at all.
 *   <li>The last segment of a view is the growing one. Only the writer adds to it. It is in the
 *       newest schema that an entry has named, so every replica changes schemas at the same entry.
 *   <li>A view keeps the rows of its segments alive, and with them the vectors that searches read
 *       from mapped files: a search holds its view until it is closed. The memory of all goes back
 *       when the last view and the state itself have let go.
 * </ol>
 */
public final class EngineState {
  private final KnownSchemas schemas;
  private final BufferAllocator allocator;
  private final TailIndexer indexer;
  private final ReferenceCount memory;
  private final IndexChoice choice;
  private final MemoryAccount account;
  private final CommitHistory history;
  private final KnownDamage damage = new KnownDamage();

  private volatile EngineView view;
  private volatile long growingBytes;
  private volatile long growingRows;
  private volatile @Nullable CloseReason ending;
  private volatile PurgeState purge;
  private volatile Delegation delegation = Delegation.NONE;
  private GrowingSegment growing;
  private Tombstones tombstones;
  private long nextSegmentId;
  private @Nullable Throwable failure;

  private EngineState(
      KnownSchemas schemas,
      BufferAllocator allocator,
      TailIndexer indexer,
      CheckpointState saved,
      IndexChoice choice,
      Runnable freed) {
    this.choice = choice;
    this.allocator = allocator;
    this.growing = grow(saved.nextSegmentId(), schemas.version(saved.schemaId()), saved.segments());
    this.schemas = schemas;
    this.indexer = indexer;
    this.history = new CommitHistory(growing.schema().schema());
    this.memory =
        new ReferenceCount(() -> {
          allocator.close();
          freed.run();
        });

    this.tombstones = saved.tombstones();
    this.purge = saved.purge();
    this.nextSegmentId = saved.nextSegmentId() + 1;
    List<SegmentView> segments = new ArrayList<>(saved.segments());
    segments.add(empty(growing));
    memory.retain();
    this.view =
        EngineView.of(
            saved.position(), saved.transactions(), growing.schema(), segments, memory::release);
    indexer.follow(growing.indexes());
    this.account = new MemoryAccount(choice.budget(), schemas.history().current().schema());
    account.count(segments, tombstones);
  }

  /**
   * The segments at a position in the log, with a new growing segment.
   *
   * @param allocator for this state alone, which closes it
   * @param freed runs after the last user of the allocator has gone
   */
  public static EngineState of(
      KnownSchemas schemas,
      BufferAllocator allocator,
      TailIndexer indexer,
      CheckpointState saved,
      IndexChoice choice,
      Runnable freed) {
    EngineState state = new EngineState(schemas, allocator, indexer, saved, choice, freed);
    state.watch(saved.segments());
    return state;
  }

  private GrowingSegment grow(long id, SchemaVersion version, List<SegmentView> others) {
    Map<String, VectorIndexFormat> formats = choice.formats(version, others);
    return GrowingSegment.create(
        id,
        version,
        RowGroupLimits.of(version.schema()),
        field -> Objects.requireNonNull(formats.get(field.name())),
        allocator);
  }

  /** Chooses the formats of new indexes. */
  public IndexChoice indexChoice() {
    return choice;
  }

  /** The work that this replica leaves to its leader. */
  public Delegation delegation() {
    return delegation;
  }

  /** Changes the {@link #delegation} for the seals and merges that begin from now on. */
  public void delegate(Delegation next) {
    delegation = next;
  }

  /** The present view; the caller closes it. */
  public EngineView acquire() {
    while (true) {
      requireOpen();
      EngineView present = view;
      if (present.tryRetain()) {
        return present;
      }
    }
  }

  public KnownDamage damage() {
    return damage;
  }

  /** Has some segments follow the current schema, and report the damage that readers find. */
  private void watch(List<SegmentView> segments) {
    for (SegmentView each : segments) {
      if (each.segment() instanceof SealedSegment sealed) {
        sealed.follow(schemas.history().current());
        sealed.reportDamageTo(found ->
            has(sealed)
                ? damage.inPresent(found)
                : damage.inFormerSegment(sealed.descriptorChecksum(), found));
      }
    }
  }

  public KnownSchemas schemas() {
    return schemas;
  }

  /**
   * Takes the schemas that the catalog has now. It waits for no entry: one may be waiting for them.
   */
  public void follow(SchemaHistory latest) {
    schemas.follow(latest);
    account.follow(latest.current().schema());
  }

  /** Has the segments and the memory account follow the storage of the current schema. */
  public synchronized void followStorage() {
    if (ending == null) {
      watch(view.segments());
      account.count(view.segments(), tombstones);
    }
  }

  public MemoryAccount account() {
    return account;
  }

  public MemoryBudget budget() {
    return account.budget();
  }

  /** Open for as long as the caller holds a view. */
  public BufferAllocator allocator() {
    return allocator;
  }

  public LogPosition applied() {
    return view.position();
  }

  public TransactionState transactions() {
    return view.transactions();
  }

  /** Builds the graphs of the segments that are not sealed. */
  public TailIndexer indexer() {
    return indexer;
  }

  /** The states before the latest commits. */
  public CommitHistory history() {
    return history;
  }

  /** Applies one log entry; a failure leaves the view as it was and refuses every later entry. */
  public synchronized List<BatchOutcome> apply(LogPosition position, List<EntryBatch> batches) {
    requireNext(position);
    LogTime time = timeAfter(batches);
    if (batches.stream().anyMatch(batch -> batch.changes().getRowCount() > 0)) {
      purge = purge.outdated();
    }
    return change(
        position,
        time,
        batches.stream().mapToInt(EntryBatch::schemaId).max().orElse(0),
        draft -> {
          List<BatchOutcome> outcomes = draft.write(batches);
          history.writtenAt(transactions().visible());
          TransactionState after = transactions().with(draft.writers()).with(draft.fences());
          publish(position, after.at(time), draft.finish());
          return outcomes;
        });
  }

  /**
   * Applies a decision as {@link #apply} does an entry. An entry may have several, so the position
   * stays until {@link #advance}; a manifest that is written between does no harm, since no
   * decision is applied twice.
   *
   * @param schemaId the newest schema of its parts
   */
  public synchronized WriteResult commit(
      LogPosition position, CommitDecision decision, int schemaId, Consumer<ViewDraft> changes) {
    requireNext(position);
    purge = purge.outdated();
    return change(
        position,
        transactions().time().after(decision.time()),
        schemaId,
        draft -> {
          TransactionState after = transactions().applying(decision);
          changes.accept(draft);
          if (decision.changesRecords()) {
            history.keep(view.shared());
          }
          List<SegmentView> segments = draft.finish();
          watch(segments);
          publish(view.position(), after, segments);
          return draft.counts();
        });
  }

  /** Ends an entry that changes no more records. */
  public synchronized void advance(LogPosition position, TransactionState transactions) {
    requireNext(position);
    publish(position, transactions, view.segments());
  }

  /** The last purge. Asking waits for no entry. */
  public PurgeState purge() {
    return purge;
  }

  /**
   * Notes that a purge is pending, takes the ids from the tombstones, and drops the expired ones.
   *
   * @param entry the first one that the log may keep
   * @param micros the time of that entry, so that every replica drops the same
   */
  public synchronized void beginPurge(long entry, long micros) {
    requireUsable();
    tombstones = tombstones.purged(Math.max(micros, transactions().time().micros()));
    purge = PurgeState.requested(entry, micros);
  }

  /** Notes that the purge of an entry is finished, unless a later one is pending. */
  public synchronized void endPurge(long entry) {
    if (purge.entry() == entry) {
      purge = purge.finished();
    }
  }

  /** Goes on in a schema that an entry names, if that is a later one. */
  public synchronized void adopt(int schemaId) {
    if (schemaId > growing.schema().id()) {
      advanceTo(schemas.version(schemaId));
    }
  }

  private LogTime timeAfter(List<EntryBatch> batches) {
    LogTime time = transactions().time();
    for (EntryBatch batch : batches) {
      time = time.after(batch.time());
    }
    return time;
  }

  private void requireNext(LogPosition position) {
    requireUsable();
    if (!position.isAfter(view.position())) {
      throw new IllegalArgumentException(position + " after " + view.position());
    }
  }

  /**
   * Begins a growing segment in a later schema. The former one is sealed by the next checkpoint.
   */
  private void advanceTo(SchemaVersion later) {
    GrowingSegment former = growing;
    boolean isEmpty = former.rows().count() == 0;
    List<SegmentView> segments = new ArrayList<>(view.segments());
    segments.removeIf(each -> isEmpty && each.segment() == former);
    growing = grow(isEmpty ? former.id() : nextSegmentId++, later, segments);
    segments.add(empty(growing));
    publish(view.position(), view.transactions(), segments);
    if (isEmpty) {
      former.release();
    }
  }

  private <T> T change(
      LogPosition position, LogTime time, int schemaId, Function<ViewDraft, T> work) {
    adopt(schemaId);
    TombstoneDraft remembered = new TombstoneDraft(tombstones, time.micros());
    try (ViewDraft draft =
        new ViewDraft(
            position.sequenceNumber(),
            view,
            growing,
            schemas,
            remembered,
            allocator,
            account.budget())) {
      T result = work.apply(draft);
      tombstones = remembered.finish();
      return result;
    } catch (RuntimeException | Error e) {
      // Rows may have been appended that no key addresses: only a replay gets this right again.
      failure = e;
      throw e;
    }
  }

  /** Rows in memory: of the growing segment and of those that are not sealed yet. */
  public long growingRows() {
    return growingRows;
  }

  /** The components in the same segments that get no index before they are sealed. */
  public synchronized long scannedComponents() {
    return growing().mapToLong(GrowingSegment::scannedComponents).sum();
  }

  /** Bytes of the same segments, about. Asking waits for no entry. */
  public long growingBytes() {
    return growingBytes;
  }

  /** The present overlays, to be measured and not read. Asking waits for no entry. */
  public List<VectorOverlay> overlays() {
    return SegmentView.overlays(view.segments()).toList();
  }

  /** Whether a segment has an overlay at present. */
  public boolean hasOverlay(Segment segment) {
    return view.segments().stream()
        .anyMatch(each -> each.isOf(segment) && each.overlay().isPresent());
  }

  /** Whether a segment reads rows or indexes from an object store. Asking waits for no entry. */
  public boolean hasEvictedRows() {
    return view.segments().stream().anyMatch(each -> each.rows().isRemote());
  }

  /** That of the sealed segments. */
  public SegmentMemory sealedMemory() {
    return view.segments().stream()
        .map(SegmentView::segment)
        .filter(SealedSegment.class::isInstance)
        .map(segment -> ((SealedSegment) segment).memory())
        .reduce(SegmentMemory.NONE, SegmentMemory::plus);
  }

  /** Whether the present view has a segment. */
  public boolean has(Segment segment) {
    return view.segments().stream().anyMatch(each -> each.isOf(segment));
  }

  private Stream<GrowingSegment> growing() {
    return view.segments().stream()
        .map(SegmentView::segment)
        .filter(GrowingSegment.class::isInstance)
        .map(GrowingSegment.class::cast);
  }

  /**
   * Ends the growing segment, if it has rows, and begins another.
   *
   * @return the segments as of the present position, none of which gets more rows. The caller
   *     releases their overlays
   */
  public synchronized CheckpointState freeze() {
    requireUsable();
    List<SegmentView> segments = new ArrayList<>(view.segments());
    if (growing.rows().count() == 0) {
      segments.remove(segments.size() - 1);
      return captured(segments);
    }
    List<SegmentView> frozen = List.copyOf(segments);
    growing = grow(nextSegmentId++, growing.schema(), segments);
    segments.add(empty(growing));
    publish(view.position(), view.transactions(), segments);
    return captured(frozen);
  }

  private CheckpointState captured(List<SegmentView> segments) {
    SegmentView.overlays(segments).forEach(VectorOverlay::retain);
    return new CheckpointState(
        view.position(),
        view.transactions(),
        view.schema().id(),
        nextSegmentId,
        segments,
        tombstones,
        purge);
  }

  /** A segment number that no other segment has had or will have. */
  public synchronized long takeSegmentId() {
    return nextSegmentId++;
  }

  /** Larger than the number of every segment until now. */
  public synchronized long nextSegmentId() {
    return nextSegmentId;
  }

  /**
   * Replaces segments by others with the same records; the growing segment stays the last. This is
   * right after a failed entry, too: the view is as it was before the entry.
   */
  public synchronized void replace(UnaryOperator<List<SegmentView>> replacement) {
    requireOpen();
    List<SegmentView> segments = replacement.apply(view.segments());
    watch(segments);
    publish(view.position(), view.transactions(), segments);
  }

  /**
   * Refuses readers and writers from now on and lets go of its segments; those that are reading
   * finish.
   */
  public synchronized void close(CloseReason how) {
    if (ending != null) {
      return;
    }
    ending = how;
    account.close();
    history.forgetBefore(Long.MAX_VALUE);
    view.segments().forEach(segment -> segment.segment().release());
    view.close();
    memory.release();
  }

  /** A view of other segments, which its user closes; it holds the same memory. */
  public synchronized EngineView viewOf(
      LogPosition position,
      TransactionState transactions,
      int schemaId,
      List<SegmentView> segments) {
    requireOpen();
    SchemaVersion schema = schemas.version(schemaId);
    watch(segments);
    memory.retain();
    return EngineView.of(position, transactions, schema, segments, memory::release);
  }

  private void publish(
      LogPosition position, TransactionState transactions, List<SegmentView> segments) {
    EngineView before = view;
    memory.retain();
    view = EngineView.of(position, transactions, growing.schema(), segments, memory::release);
    growingBytes = growing().mapToLong(GrowingSegment::bytes).sum();
    growingRows = growing().mapToLong(segment -> segment.rows().count()).sum();
    indexer.follow(growing().flatMap(segment -> segment.indexes().stream()).toList());
    account.count(segments, tombstones);
    before.close();
  }

  public void requireOpen() {
    CloseReason end = ending;
    if (end != null) {
      throw end.error("the collection");
    }
  }

  private void requireUsable() {
    requireOpen();
    if (failure != null) {
      throw new VicinalException(
          ErrorCode.READ_ONLY,
          "the collection takes no more entries since applying one failed; open it again",
          failure);
    }
  }

  private static SegmentView empty(GrowingSegment growing) {
    return new SegmentView(growing, growing.rows(), new RoaringBitmap());
  }
}
