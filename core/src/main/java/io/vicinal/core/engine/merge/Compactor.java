package io.vicinal.core.engine.merge;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.ChunkLimits;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.snapshot.Checkpoints;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.ProjectedSegment;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentSchema;
import io.vicinal.core.segment.SegmentWriter;
import io.vicinal.core.segment.VectorOrdinals;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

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

  private final EngineState state;
  private final Checkpoints checkpoints;
  private final Function<SchemaVersion, SegmentWriter> writers;
  private final BufferAllocator allocator;
  private final Lifetime lifetime;
  private final MergeMemory memory;
  private final Semaphore running = new Semaphore(1);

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
    this.memory = new MergeMemory(location, state.budget());
  }

  /**
   * Compacts until nothing is left that pays; says how often.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when the engine was closed in the midst
   *     of a compaction, which then has had no effect
   */
  public int run() {
    running.acquireUninterruptibly();
    try {
      int done = 0;
      while (!lifetime.hasEnded() && compactOnce()) {
        done++;
      }
      return done;
    } finally {
      running.release();
    }
  }

  /** Waits for a compaction under way. */
  public void await() {
    running.acquireUninterruptibly();
    running.release();
  }

  /** Whether a compaction waits for memory. */
  public boolean isPutOff() {
    return memory.isPutOff();
  }

  private boolean compactOnce() {
    state.damage().requireNone();
    try (Reservation reservation = state.budget().charge(MemoryPart.MERGES, 0)) {
      Job job = checkpoints.withSaved(saved -> choose(saved, reservation));
      return compact(job.compaction(), job.schema(), reservation);
    }
  }

  /** A compaction whose sources are retained, and the schema of its result. */
  private record Job(Compaction compaction, SchemaVersion schema) {}

  private Job choose(CheckpointState saved, Reservation reservation) {
    SchemaVersion schema = state.schemas().version(saved.schemaId());
    Compaction chosen = memory.choose(saved.segments(), schema.schema(), reservation);
    chosen.sources().forEach(source -> source.rows().retain());
    return new Job(chosen, schema);
  }

  private boolean compact(Compaction compaction, SchemaVersion schema, Reservation reservation) {
    try {
      if (compaction.isEmpty()) {
        return false;
      }
      state.budget().residents().shrink();
      SealedSegment merged =
          write(SegmentView.as(compaction.sources(), schema), schema, reservation);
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
      compaction.sources().forEach(source -> source.rows().release());
    }
  }

  private SealedSegment write(
      List<SegmentView> sources, SchemaVersion schema, Reservation reservation) {
    ChunkLimits limits = memory.limits(schema.schema());
    try (LiveRows rows =
        new LiveRows(sources, SegmentSchema.of(schema.schema()), limits, allocator)) {
      return writers
          .apply(schema)
          .write(
              state.takeSegmentId(),
              () -> rows,
              row -> true,
              (column, options, output) ->
                  mergeIndexes(
                      sources, column, options.with(memory.grant(column, reservation)), output));
    }
  }

  /** Mapped files are verified before the merge follows them, and again for what came meanwhile. */
  private VectorIndex mergeIndexes(
      List<SegmentView> sources, DenseColumn column, BuildOptions options, IndexOutput output) {
    VectorField field = column.field();

    verifyIndexes(sources, field);
    List<IndexPart<VectorIndex>> parts = sources.stream().map(each -> part(each, field)).toList();
    VectorIndex merged = IndexFormats.of(field).merge(parts, column, options, output);
    verifyIndexes(sources, field);
    return merged;
  }

  private static void verifyIndexes(List<SegmentView> sources, VectorField field) {
    for (SegmentView source : sources) {
      Optional<String> name =
          source.segment() instanceof ProjectedSegment projected
              ? projected.storedName(field.name())
              : Optional.of(field.name());
      name.ifPresent(((SealedSegment) source.segment().stored())::verifyIfMapped);
    }
  }

  private static IndexPart<VectorIndex> part(SegmentView source, VectorField field) {
    VectorOrdinals ordinals = source.ordinals(field.name());
    return new IndexPart<>(
        source.segment().index(field.name()), ordinal -> source.isLive(ordinals.row(ordinal)));
  }
}
