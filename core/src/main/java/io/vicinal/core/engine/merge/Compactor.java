package io.vicinal.core.engine.merge;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.memory.IndexChoice;
import io.vicinal.core.engine.merge.MergePolicy.Occasion;
import io.vicinal.core.engine.scan.LiveRows;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.Delegation;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.PreemptibleMerges.Lease;
import io.vicinal.core.memory.PreemptibleMerges.Priority;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SegmentWriter;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites segments. One compaction at a time; entries are applied, and checkpoints made, while it
 * writes.
 *
 * <p>A compaction starts from the segments of the newest manifest and ends with a manifest that
 * names the merged segment at the position of the newest one by then. The sources are deleted after
 * that manifest is durable. What it copies from mapped files is verified first, or damage would get
 * a new checksum.
 *
 * <p>The merged segment is in that manifest's schema and in no later one, since entries that a
 * restart replays may still need the columns which a later one has dropped.
 */
public final class Compactor {

  private static final Logger logger = LoggerFactory.getLogger(Compactor.class);

  /** After so many preemptions in a row, a merge at rest gives way only to urgent work. */
  static final int MOST_PREEMPTIONS = 3;

  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Function<SchemaVersion, SegmentWriter> writers;
  private final BufferAllocator allocator;
  private final Lifetime lifetime;
  private final MergeMemory memory;
  private final MergeRoom disk;
  private final Semaphore running = new Semaphore(1);

  /** The memory of the merge at rest that is under way. */
  private volatile @Nullable Lease atRest;

  /** Guarded by {@link #running}. */
  private int preemptions;

  /** The compaction whose indexes are being built, until it is given up. */
  private final AtomicReference<@Nullable MergeTarget> building = new AtomicReference<>();

  /** The segments that the compaction or the adoption under way reads, and knows by identity. */
  private volatile List<SegmentView> reading = List.of();

  public Compactor(
      EngineState state,
      Checkpoints checkpoints,
      Function<SchemaVersion, SegmentWriter> writers,
      BufferAllocator allocator,
      Lifetime lifetime,
      String location) {

    this.state = state;
    this.checkpoints = checkpoints;
    this.writers = writers;
    this.allocator = allocator;
    this.lifetime = lifetime;
    this.disk = new MergeRoom(checkpoints.directory(), checkpoints::isInSnapshot);
    this.memory = new MergeMemory(location, state.budget(), disk);
  }

  /**
   * Compacts until nothing is left that pays; says how often.
   *
   * @param isLoad whether most merges may wait until the shard is at rest
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when the engine was closed in the midst
   *     of a compaction, which then has had no effect
   */
  public int run(BooleanSupplier isLoad) {
    if (atRest != null) {
      // Another run follows that merge, and waiting for it would cancel it.
      return 0;
    }
    return exclusively(
        () -> compactAll(done -> isLoad.getAsBoolean() ? Occasion.LOAD : Occasion.CHECKPOINT));
  }

  /**
   * Merges inverted files of unlike sizes, which speeds up searches. The merge is given up as soon
   * as another caller waits for a compaction, or work of any shard needs its memory.
   *
   * @param manifestVersion at which the shard was at rest; after a change, nothing is merged
   * @return whether a {@link #run} is to follow; false if another caller compacts
   */
  public boolean runAtRest(long manifestVersion) {
    if (!running.tryAcquire()) {
      return false;
    }
    try {
      if (!lifetime.hasEnded() && checkpoints.manifestVersion() == manifestVersion) {
        compactPreemptibly();
        // Under a trickle of writes, the sources would stay on the disk until the next checkpoints.
        checkpoints.deleteSuperseded();
      }
      return !running.hasQueuedThreads();
    } finally {
      running.release();
    }
  }

  private void compactPreemptibly() {
    Priority yieldsTo = preemptions < MOST_PREEMPTIONS ? Priority.ROUTINE : Priority.URGENT;
    try (Lease lease = state.budget().preemptibleMerges().lease(yieldsTo)) {
      atRest = lease;
      if (compactOnce((saved, bytes) -> choose(saved, Occasion.REST, bytes), lease.reservation())) {
        preemptions = lease.isPreempted() ? preemptions + 1 : 0;
      }
    } finally {
      atRest = null;
    }
  }

  /** As {@link #run}, and merges graphs of unlike sizes too, which speeds up searches. */
  public int runOnRequest() {
    // Enough to rewrite and merge each present segment. Those of a writer must not keep it going.
    int requested = 2 * checkpoints.withSaved(saved -> saved.segments().size());
    return exclusively(() -> {
      int all = compactAll(done -> done < requested ? Occasion.REQUEST : Occasion.CHECKPOINT);
      disk.refusal()
          .ifPresent(refusal -> {
            throw refusal;
          });
      return all;
    });
  }

  /**
   * Rewrites the segments that have an index of an earlier release, as far as memory and disk
   * allow. Returns the number of merges.
   */
  public int upgradeIndexes() {
    return exclusively(() -> {
      int done = 0;
      // The bound keeps a writer of such segments from keeping it going.
      int most = checkpoints.withSaved(saved -> saved.segments().size());
      while (done < most && !lifetime.hasEnded() && compactOnce(this::chooseUpgrade)) {
        done++;
      }
      return done;
    });
  }

  private Job chooseUpgrade(CheckpointState saved, Reservation reservation) {
    MergeTarget target = target(saved, Occasion.REQUEST);
    List<SegmentView> earlier =
        settled(saved.segments()).stream()
            .filter(each -> each.liveRows() > 0)
            .filter(each -> ((SealedSegment) each.segment().stored()).hasEarlierIndex())
            .toList();
    return new Job(memory.chooseUpgrade(earlier, target, reservation), target);
  }

  private int exclusively(IntSupplier compactions) {
    running.acquireUninterruptibly();
    try {
      return compactions.getAsInt();
    } finally {
      running.release();
    }
  }

  /** The function gives the occasion of a compaction, by the number of those before it. */
  private int compactAll(IntFunction<Occasion> occasions) {
    int done = 0;
    while (!lifetime.hasEnded() && compactNext(occasions.apply(done))) {
      done++;
    }
    return done;
  }

  private boolean compactNext(Occasion occasion) {
    BiFunction<CheckpointState, Reservation, Job> choice =
        (saved, reservation) -> choose(saved, occasion, reservation);
    boolean hasCompacted = compactOnce(choice);
    if (hasCompacted || disk.refusal().isEmpty()) {
      return hasCompacted;
    }
    // The sources of earlier compactions may hold the room.
    checkpoints.deleteSuperseded();
    return compactOnce(choice);
  }

  /**
   * The segments of the newest manifest that have a deleted row or a dropped column. It waits for a
   * compaction under way, which could carry such values into a segment that is not seen.
   */
  public List<Long> findUnclean() {
    running.acquireUninterruptibly();
    try {
      return checkpoints.withSaved(this::unclean);
    } finally {
      running.release();
    }
  }

  /** Rewrites those of some segments that the newest manifest still has with live rows. */
  public void rewrite(List<Long> segments) {
    running.acquireUninterruptibly();
    try {
      for (long id : segments) {
        // Also again after a rewrite that was given up for another kind of index.
        while (compactOnce((saved, reservation) -> chooseRewrite(id, saved, reservation))) {
          lifetime.requireOpen();
        }
      }
    } finally {
      running.release();
    }
  }

  /**
   * Whether a compaction or an adoption reads a segment, so that it must not be opened anew. The
   * answer cannot turn to true during {@link Checkpoints#withSaved}.
   */
  public boolean isReading(Segment segment) {
    return reading.stream().anyMatch(each -> each.isOf(segment));
  }

  private List<Long> unclean(CheckpointState saved) {
    Set<Integer> columns =
        Set.copyOf(state.schemas().version(saved.schemaId()).ids().byPath().values());
    return saved.segments().stream()
        .filter(each ->
            !each.deleted().isEmpty()
                || !columns.containsAll(each.segment().schema().ids().byPath().values()))
        .map(each -> each.segment().id())
        .toList();
  }

  /**
   * Takes over a segment that another replica has built, and moves the records that it holds into
   * it; see {@link Adoption}. A segment that is of no use is deleted.
   *
   * @param check is called while no compaction runs, and from time to time afterwards; what it
   *     throws ends the adoption without an effect
   * @return whether it held any record of the newest manifest
   */
  public boolean adopt(SealedSegment segment, Runnable check) {
    running.acquireUninterruptibly();
    boolean isPublished = false;
    boolean mayBeNamed = false;
    try {
      Adoption adoption = match(segment, check);
      if (!adoption.isEmpty()) {
        mayBeNamed = true;
        checkpoints.publishMerged(segment, adoption::applyTo);
        isPublished = true;
      }
      return isPublished;
    } finally {
      reading = List.of();
      if (!isPublished) {
        segment.release();
      }
      if (!mayBeNamed) {
        checkpoints.discard(segment.id());
      }
      running.release();
    }
  }

  private Adoption match(SealedSegment segment, Runnable check) {
    check.run();
    state.damage().requireNone();
    CheckpointState saved =
        checkpoints.withSaved(newest -> {
          beginReading(newest.segments());
          return newest;
        });
    try {
      // A replay may need the columns that a later schema has dropped.
      List<SegmentView> sources =
          segment.schema().id() <= saved.schemaId() ? saved.segments() : List.of();
      return Adoption.of(segment, sources, state.schemas().version(saved.schemaId()), check);
    } finally {
      saved.segments().forEach(each -> each.rows().release());
    }
  }

  /** Waits for a compaction under way. */
  public void await() {
    running.acquireUninterruptibly();
    running.release();
  }

  /**
   * Whether a segment has another kind of index than its field is to have. A compaction that builds
   * such an index is then given up, since its result would be rewritten at once.
   */
  public boolean followIndexChoice() {
    try (EngineView view = state.acquire()) {
      IndexChoice indexes = state.indexChoice();
      // A compaction is chosen by these alone, and would be chosen again if more were counted here.
      List<SegmentView> sealed =
          view.segments().stream().filter(each -> each.segment() instanceof SealedSegment).toList();
      if (indexes.outdated(view.schema(), sealed).stream().allMatch(state.delegation()::covers)) {
        return false;
      }
      MergeTarget target = building.get();
      if (target != null && !target.formats().equals(indexes.formats(target.version(), sealed))) {
        building.compareAndSet(target, null);
      }
      return true;
    }
  }

  /** Whether a compaction waits for memory or disk space. */
  public boolean isPutOff() {
    return memory.isPutOff();
  }

  private boolean compactOnce(BiFunction<CheckpointState, Reservation, Job> choice) {
    try (Reservation reservation = state.budget().charge(MemoryPart.MERGES, 0)) {
      return compactOnce(choice, reservation);
    }
  }

  private boolean compactOnce(
      BiFunction<CheckpointState, Reservation, Job> choice, Reservation reservation) {
    state.damage().requireNone();
    Job job =
        checkpoints.withSaved(saved -> {
          Job chosen = choice.apply(saved, reservation);
          beginReading(chosen.compaction().sources());
          return chosen;
        });
    return compact(job.compaction(), job.target(), reservation);
  }

  private void beginReading(List<SegmentView> segments) {
    segments.forEach(each -> each.rows().retain());
    reading = segments;
  }

  /** A compaction, and what its result is like. */
  private record Job(Compaction compaction, MergeTarget target) {}

  private Job choose(CheckpointState saved, Occasion occasion, Reservation reservation) {
    MergeTarget target = target(saved, occasion);
    List<SegmentView> outdated = state.indexChoice().outdated(target.version(), saved.segments());
    return new Job(
        memory.choose(
            own(saved.segments(), occasion), own(outdated, occasion), target, reservation),
        target);
  }

  /** Leaves out the segments that are the leader's to merge, unless a caller asks this replica. */
  private List<SegmentView> own(List<SegmentView> segments, Occasion occasion) {
    Delegation delegation = occasion == Occasion.REQUEST ? Delegation.NONE : state.delegation();
    return settled(segments).stream().filter(each -> !delegation.covers(each)).toList();
  }

  /** Leaves out the segments that a backfill is replacing. */
  private List<SegmentView> settled(List<SegmentView> segments) {
    return segments.stream()
        .filter(each -> !isRewritten(each) && !state.hasOverlay(each.segment()))
        .toList();
  }

  private static boolean isRewritten(SegmentView source) {
    return ((SealedSegment) source.segment().stored()).isRewritten();
  }

  /** A segment without a live row is left to the next checkpoint, which drops it. */
  private Job chooseRewrite(long id, CheckpointState saved, Reservation reservation) {
    MergeTarget target = target(saved, Occasion.PURGE);
    return new Job(
        saved.segments().stream()
            .filter(each -> each.segment().id() == id && each.liveRows() > 0)
            .findAny()
            .map(segment -> memory.require(segment, target, reservation))
            .orElseGet(() -> new Compaction(List.of())),
        target);
  }

  private MergeTarget target(CheckpointState saved, Occasion occasion) {
    SchemaVersion schema = state.schemas().version(saved.schemaId());
    IndexChoice indexes = state.indexChoice();
    return new MergeTarget(
        schema, indexes.formats(schema, saved.segments()), indexes.texts(schema), occasion);
  }

  private boolean compact(Compaction compaction, MergeTarget target, Reservation reservation) {
    try {
      if (compaction.isEmpty()) {
        return false;
      }
      if (atRest == null) {
        state.budget().preemptibleMerges().awaitPreempted();
      }
      state.budget().residents().shrink();
      SealedSegment merged;
      building.set(target);
      try {
        merged = write(SegmentView.as(compaction.sources(), target.version()), target, reservation);
      } catch (VicinalException e) {
        if (building.get() != null || e.code() != ErrorCode.JOB_CANCELLED) {
          throw e;
        }
        logger.debug("a compaction was given up", e);
        return true;
      }
      try {
        reservation.close();
        merged.chargeTo(state.budget());
        checkpoints.publishMerged(merged, segments -> compaction.applyTo(segments, merged));
      } catch (RuntimeException | Error e) {
        merged.release();
        throw e;
      }
      return true;
    } finally {
      building.set(null);
      reading = List.of();
      compaction.sources().forEach(source -> source.rows().release());
    }
  }

  private SealedSegment write(
      List<SegmentView> sources, MergeTarget target, Reservation reservation) {
    SchemaVersion schema = target.version();
    RowGroupLimits limits = memory.limits(schema.schema());
    // A purge may choose a rewritten source after a failed checkpoint, and would choose it again.
    List<SegmentView> watched = sources.stream().filter(each -> !isRewritten(each)).toList();
    try (LiveRows rows =
        new LiveRows(sources, SegmentSchema.of(schema.schema()), limits, allocator)) {
      return writers
          .apply(schema)
          .write(
              state.takeSegmentId(),
              () -> rows,
              row -> {
                requireNobodyWaiting();
                return true;
              },
              (column, options, output) -> {
                requireWanted(watched);
                VectorIndexFormat format = target.format(column.field());
                BuildOptions granted =
                    new BuildOptions(
                        options.work(),
                        memory.grant(column, format, reservation),
                        () -> requireWanted(watched));
                return mergeIndexes(sources, format, column, granted, output);
              },
              new SegmentWriter.Texts(target.texts(), key -> textParts(sources, key)));
    }
  }

  private void requireNobodyWaiting() {
    Lease lease = atRest;
    if (lease != null && (lease.isPreempted() || running.hasQueuedThreads())) {
      building.set(null);
      throw new VicinalException(ErrorCode.JOB_CANCELLED, "other work is waiting");
    }
  }

  private void requireWanted(List<SegmentView> sources) {
    lifetime.requireOpen();
    requireNobodyWaiting();
    for (SegmentView source : sources) {
      if (isRewritten(source)) {
        building.set(null);
        throw new VicinalException(ErrorCode.JOB_CANCELLED, "a backfill has rewritten a source");
      }
    }
    if (building.get() == null) {
      throw new VicinalException(ErrorCode.JOB_CANCELLED, "the field gets another kind of index");
    }
  }

  /** Mapped files are verified before the merge follows them, and again for what came meanwhile. */
  private VectorIndex mergeIndexes(
      List<SegmentView> sources,
      VectorIndexFormat format,
      DenseColumn column,
      BuildOptions options,
      IndexOutput output) {
    VectorField field = column.field();

    verifyIndexes(sources, field);
    List<IndexPart<VectorIndex>> parts = sources.stream().map(each -> part(each, field)).toList();
    VectorIndex merged = format.merge(parts, column, options, output);
    verifyIndexes(sources, field);
    return merged;
  }

  private static void verifyIndexes(List<SegmentView> sources, VectorField field) {
    for (SegmentView source : sources) {
      Segment segment = source.segment();
      segment
          .storedName(field.name())
          .ifPresent(((SealedSegment) segment.stored())::verifyIfMapped);
    }
  }

  /** The stored text index of each source; none unless all have one. */
  private static List<IndexPart<TextIndex>> textParts(
      List<SegmentView> sources, TextIndexes.Key key) {
    List<IndexPart<TextIndex>> parts = new ArrayList<>();
    for (SegmentView source : sources) {
      source.storedText(key).ifPresent(index -> parts.add(new IndexPart<>(index, source::isLive)));
    }
    return parts.size() == sources.size() ? parts : List.of();
  }

  private static IndexPart<VectorIndex> part(SegmentView source, VectorField field) {
    VectorOrdinals ordinals = source.ordinals(field.name());
    return new IndexPart<>(
        source.segment().index(field.name()), ordinal -> source.isLive(ordinals.row(ordinal)));
  }
}
