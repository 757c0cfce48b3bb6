package io.vicinal.core.engine.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.scan.LiveRows;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.engine.view.CheckpointState;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentWriter;
import io.vicinal.core.shared.StoreRetry;
import io.vicinal.core.sparse.SealedPostings;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import io.vicinal.core.vector.HeapVectors;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.apache.arrow.vector.types.pojo.Schema;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link VectorOverlay} of one segment for a checkpoint, in one of two ways.
 *
 * <ul>
 *   <li>A <em>rewrite</em> copies the segment with the same row numbers and row groups. It copies
 *       the indexes of the other vector fields, and extends that of the filled field.
 *   <li>A <em>move</em> writes only the filled rows, and indexes all their fields, as ordinary
 *       patches would have done. It is taken where a rewrite does not pay or does not fit.
 * </ul>
 */
final class OverlayWriter {
  private static final Logger logger = LoggerFactory.getLogger(OverlayWriter.class);

  /** An index that is built anew gets at most so many former vectors for each filled one. */
  private static final int MOST_REINDEXED = 4;

  private final EngineState state;
  private final RewriteRoom room;
  private final SegmentWriter writer;
  private final boolean isPurging;
  private final SchemaVersion version;
  private final Map<String, VectorIndexFormat> formats;
  private final VectorOverlay overlay;
  private final RoaringBitmap filled;
  private final SegmentView overlaid;
  private final SegmentView stored;

  /**
   * Says what has become of a segment with an overlay.
   *
   * @param segment the new one; empty if every filled row was deleted
   * @param moved the rows that it has; empty after a rewrite, where it has all
   */
  record Replacement(VectorOverlay written, Optional<SealedSegment> segment, RoaringBitmap moved) {
    /** The segments in place of the view that was written, or of a later one. */
    List<SegmentView> of(SegmentView view) {
      SegmentView rest = view.withOverlay(view.overlay().orElseThrow().since(written));
      if (segment.isEmpty()) {
        return List.of(rest);
      }
      SealedSegment target = segment.get();
      if (moved.isEmpty()) {
        return List.of(rest.with(target, target.rows()));
      }
      RoaringBitmap deleted = new RoaringBitmap();
      RoaringBitmap.and(moved, view.deleted())
          .forEach((int row) -> deleted.add(moved.rank(row) - 1));
      return List.of(
          rest.withDeleted(RoaringBitmap.or(view.deleted(), moved)),
          new SegmentView(target, target.rows(), deleted));
    }
  }

  /** A writer of one of the captured segments, in the captured schema. */
  OverlayWriter(
      EngineState state,
      RewriteRoom room,
      SegmentWriter writer,
      CheckpointState captured,
      SegmentView segment) {
    this.state = state;
    this.room = room;
    this.writer = writer;
    this.isPurging = captured.purge().isPending();
    this.version = state.schemas().version(captured.schemaId());
    this.formats = state.indexChoice().formats(version, captured.segments());
    this.overlay = segment.overlay().orElseThrow();
    this.filled = segment.filled();
    this.overlaid = segment.as(version);
    this.stored = segment.withOverlay(Optional.empty()).as(version);
  }

  Replacement write(RewriteBudget budget) {
    if (filled.isEmpty()) {
      return new Replacement(overlay, Optional.empty(), filled);
    }
    try (Reservation memory = state.budget().charge(MemoryPart.MERGES, 0)) {
      Optional<VectorField> field = overlay.fieldIn(version);
      // A rewrite would carry deleted values into a segment that the purge does not know.
      if (field.isPresent()
          && !isPurging
          && pays(field.get(), budget)
          && fits(field.get(), memory)) {
        try (RowSelection all = select(new RoaringBitmap());
            CopiedRowGroups rows = new CopiedRowGroups(all, columns(), state.allocator())) {
          return new Replacement(
              overlay, Optional.of(rewrite(rows, field.get(), memory)), new RoaringBitmap());
        } catch (VicinalException e) {
          if (e.code() != ErrorCode.STORAGE_FAILURE) {
            throw e;
          }
          logger.warn(
              "the filled rows of segment {} move, because its rewrite failed: {}",
              sealed().id(),
              e.getMessage());
        }
      }
      return new Replacement(overlay, Optional.of(move(memory)), filled);
    }
  }

  private boolean pays(VectorField field, RewriteBudget budget) {
    long count = filled.getLongCardinality();
    int rows = stored.rows().count();
    VectorOrdinals former = stored.ordinals(field.name());
    // A checkpoint may come just after a fast backfill enters a segment, or just before it leaves.
    // Each happens once, and a move would leave searches with one more segment.
    boolean isFirst = former.size() == 0;
    boolean isLast = former.count(stored.live()) + count == stored.liveRows();
    // A compaction would keep no graph of a segment that is mostly deleted.
    return stored.liveRows() >= rows / 2
        && (format(field).canExtend(field) || former.size() <= MOST_REINDEXED * count)
        && (RewriteBudget.paysItself(overlaid)
            || ((isFirst || isLast) && budget.trySpend(overlaid)));
  }

  private boolean fits(VectorField field, Reservation memory) {
    return room.makeRoom(stored.bytes() + 2 * overlay.filledBytes())
        && memory.tryResizeOrPreempt(rewriteBytes(field));
  }

  /** About the memory for the new index, the copied graphs, the postings and one row group. */
  private long rewriteBytes(VectorField field) {
    boolean hasGraphs = !formats.values().stream().allMatch(VectorIndexFormat::staysOnDisk);
    return format(field).mergeBytes(field, stored.rows().count(), BuildMemory.MAPPED)
        + (hasGraphs ? stored.bytes() - sealed().rowBytes() : 0)
        + SealedPostings.bytesToBuild(sealed().postingBytes())
        + 2 * (stored.bytes() + overlay.bytes()) / stored.rows().rowGroups().size();
  }

  private SealedSegment rewrite(Iterator<RowGroup> rows, VectorField field, Reservation memory) {
    return write(
        writer.in(room.guarded()),
        rows,
        stored::isLive,
        (column, options, output) -> {
          String name = column.field().name();
          if (stored.ordinals(name).size() == 0) {
            return build(column, options, output, memory);
          }
          String storedName = stored.segment().storedName(name).orElseThrow();
          if (!name.equals(field.name())) {
            return sealed().copyIndex(storedName, output);
          }
          VectorOrdinals before = stored.ordinals(name);
          VectorOrdinals after = overlaid.ordinals(name);
          VectorIndex former = sealed().index(storedName);
          // As in a merge: damage to a mapped file must not get a new checksum.
          sealed().verifyIfMapped(storedName);
          // The former index may be evicted, and only this thread would wait for the store.
          BuildOptions allowed =
              StoreRetry.isBound() ? options.with(options.work().atMost(1)) : options;
          VectorIndex extended =
              format(field)
                  .extend(
                      former,
                      ordinal -> after.ordinal(before.row(ordinal)),
                      column,
                      granted(column, allowed, memory),
                      output);
          sealed().verifyIfMapped(storedName);
          return extended;
        },
        key ->
            stored.storedText(key).stream()
                .map(index -> new IndexPart<>(index, row -> true))
                .toList());
  }

  private SealedSegment move(Reservation memory) {
    RowGroupLimits limits = RowGroupLimits.ofCopies(version.schema(), state.budget());
    double share = filled.getCardinality() / (double) stored.rows().count();
    memory.set(
        Math.min(limits.bytes(), overlaid.filledRowBytes() + overlay.filledBytes())
            + (long) (share * SealedPostings.bytesToBuild(sealed().postingBytes())));
    RoaringBitmap others = RoaringBitmap.flip(filled, 0L, stored.rows().count());
    try (LiveRows rows = new LiveRows(select(others), columns(), limits, state.allocator())) {
      return write(
          writer,
          rows,
          row -> true,
          (column, options, output) -> build(column, options, output, memory),
          key -> List.of());
    }
  }

  /** Extends an empty index, because that keeps to the memory which it is granted. */
  private VectorIndex build(
      DenseColumn column, BuildOptions options, IndexOutput output, Reservation memory) {
    return format(column.field())
        .extend(
            IndexFormats.empty(column.field()),
            IntUnaryOperator.identity(),
            column,
            granted(column, options, memory),
            output);
  }

  /** A checkpoint cannot wait for memory, so without room it builds on mapped vectors. */
  private BuildOptions granted(DenseColumn column, BuildOptions options, Reservation memory) {
    VectorField field = column.field();
    long copies = HeapVectors.bytes(field.dimension(), column.size());
    long least = format(field).mergeBytes(field, column.size(), BuildMemory.MAPPED);
    memory.set(Math.max(memory.bytes(), least));
    boolean hasRoom =
        field.storage() != Storage.MAPPED
            && !format(field).staysOnDisk()
            && state.budget().residents().hasRoom(copies)
            && memory.tryResize(memory.bytes() + copies);
    return options.with(hasRoom ? BuildMemory.COPIES : BuildMemory.MAPPED);
  }

  private SealedSegment write(
      SegmentWriter target,
      Iterator<RowGroup> rows,
      IntPredicate exists,
      SegmentWriter.VectorIndexWriter indexes,
      Function<TextIndexes.Key, List<IndexPart<TextIndex>>> textParts) {
    SegmentWriter.Texts texts =
        new SegmentWriter.Texts(state.indexChoice().texts(version), textParts);
    return target.write(state.takeSegmentId(), () -> rows, exists, indexes, texts);
  }

  private RowSelection select(RoaringBitmap leftOut) {
    return RowSelection.of(overlaid.rows(), leftOut, Optional.empty(), OptionalLong.empty());
  }

  private Schema columns() {
    return SegmentSchema.of(version.schema());
  }

  private SealedSegment sealed() {
    return (SealedSegment) stored.segment().stored();
  }

  private VectorIndexFormat format(VectorField field) {
    return Objects.requireNonNull(formats.get(field.name()));
  }
}
