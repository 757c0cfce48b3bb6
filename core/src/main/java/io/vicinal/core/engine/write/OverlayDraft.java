package io.vicinal.core.engine.write;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.key.Keys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.rows.OverlayColumn;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.segment.SealedSegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Puts the vectors of one batch of a backfill into the {@linkplain VectorOverlay overlays} of
 * sealed segments, so that their rows need not move. It may decline any row, because the records
 * are the same either way. For one thread.
 */
final class OverlayDraft implements AutoCloseable {
  /** Of the memory for growing segments. Writers have to wait only when all of it is used. */
  private static final double DENSE_SHARE = 0.75;

  /** Mostly empty columns must not cause the seals that begin at half of that memory. */
  private static final double SPARSE_SHARE = 1.0 / 3;

  /** Overlays are sparse if they take so many times the size of their vectors. */
  private static final int SPARSE_FACTOR = 4;

  /** Of all vectors of a row group. A rewrite keeps the row groups, so each field enlarges them. */
  private static final long MOST_GROUP_BYTES = 192 << 20;

  /** Of a shard's filled rows, which one checkpoint may have to move: two full growing segments. */
  private static final long MOST_FILLED_ROW_BYTES = 2L << 30;

  private final List<SegmentView> segments;
  private final SchemaVersion version;
  private final VectorField field;
  private final BufferAllocator allocator;
  private final Map<Integer, SegmentDraft> drafts = new HashMap<>();
  private final boolean isFull;
  private long room;

  /** A draft for a field, on top of the stored segments of a view. */
  OverlayDraft(
      List<SegmentView> segments,
      SchemaVersion version,
      String field,
      BufferAllocator allocator,
      MemoryBudget budget) {
    this.segments = segments;
    this.version = version;
    this.field = version.schema().vectorField(field);
    this.allocator = allocator;
    this.isFull =
        segments.stream().mapToLong(SegmentView::filledRowBytes).sum() >= MOST_FILLED_ROW_BYTES;
    boolean isDense =
        SegmentView.overlays(segments)
                .mapToLong(each -> SPARSE_FACTOR * each.filledBytes() - each.bytes())
                .sum()
            > 0;
    double share = isDense ? DENSE_SHARE : SPARSE_SHARE;
    this.room = (long) (share * budget.limit(MemoryPart.GROWING)) - budget.used(MemoryPart.GROWING);
  }

  /**
   * The field that a batch backfills, if it does nothing else and may use overlays.
   *
   * @param version that of the batch
   */
  static Optional<String> fieldOf(EntryBatch batch, SchemaVersion version, SchemaVersion current) {
    return batch
        .guard()
        .flatMap(WriteGuard::backfill)
        .map(WriteGuard.Backfill::field)
        .filter(field ->
            VectorOverlay.isAllowed(version, field, current) && onlyFills(batch.changes(), field));
  }

  private static boolean onlyFills(VectorSchemaRoot batch, String field) {
    ChangeColumn changes = ChangeColumn.of(batch);
    return batch.getVector(field).getNullCount() == 0
        && IntStream.range(0, batch.getRowCount())
            .allMatch(row ->
                changes.isPartial(row) && WriteBatches.fields(batch, row).equals(Set.of(field)));
  }

  /** Takes the vectors of the records that have passed the guard; returns the rows it declines. */
  BitSet take(VectorSchemaRoot records) {
    BitSet declined = new BitSet();
    FieldVector vectors = records.getVector(field.name());
    for (int row = 0; row < records.getRowCount(); row++) {
      declined.set(row, !take(Keys.id(WriteBatches.ids(records), row), vectors, row));
    }
    return declined;
  }

  private boolean take(RecordId id, FieldVector vectors, int source) {
    for (int s = segments.size() - 1; s >= 0; s--) {
      SegmentView segment = segments.get(s);
      int row = segment.segment().find(id, segment.rows());
      if (row >= 0 && segment.isLive(row)) {
        return (drafts.containsKey(s) || accepts(segment))
            && drafts
                .computeIfAbsent(s, index -> new SegmentDraft(segment))
                .fill(row, vectors, source);
      }
    }
    return false;
  }

  /** A segment has one overlay at a time. No checkpoint may depend on an object store. */
  private boolean accepts(SegmentView segment) {
    return !isFull
        && !segment.rows().isRemote()
        && segment.segment() instanceof SealedSegment sealed
        && sealed.rowBytes() <= VectorOverlay.MOST_SEGMENT_BYTES
        && VectorOverlay.canPay(segment.rows().count(), version.schema())
        && segment.overlay().stream()
            .allMatch(overlay -> overlay.fieldIn(version).equals(Optional.of(field)));
  }

  /** The segments with their new overlays, which a view must retain before this is closed. */
  List<SegmentView> outcome() {
    List<SegmentView> after = new ArrayList<>(segments);
    drafts.forEach((index, draft) -> after.set(index, draft.outcome()));
    return after;
  }

  @Override
  public void close() {
    drafts.values().forEach(draft -> draft.changed.values().forEach(OverlayColumn::release));
  }

  private final class SegmentDraft {
    private final SegmentView segment;
    private final Map<Integer, OverlayColumn> before;
    private final Map<Integer, OverlayColumn> changed = new HashMap<>();
    private final RoaringBitmap filled;

    SegmentDraft(SegmentView segment) {
      this.segment = segment;
      this.before = segment.overlay().map(VectorOverlay::columns).orElse(Map.of());
      this.filled =
          segment.overlay().map(overlay -> overlay.filled().clone()).orElseGet(RoaringBitmap::new);
    }

    boolean fill(int row, FieldVector vectors, int source) {
      int rowGroup = segment.rows().rowGroupOf(row);
      OverlayColumn column = changed.computeIfAbsent(rowGroup, this::nextColumn);
      if (column == null) {
        return false;
      }
      column.fill(row - segment.rows().start(rowGroup), vectors, source);
      filled.add(row);
      return true;
    }

    /** Null if there is no room for it. */
    private @Nullable OverlayColumn nextColumn(int rowGroup) {
      OverlayColumn former = before.get(rowGroup);
      if (former != null) {
        return former.successor();
      }
      long rows = segment.rows().rowGroups().get(rowGroup).rowCount();
      if (rows * field.dimension() * Float.BYTES > room
          || rows * RowGroupLimits.vectorBytes(version.schema()) > MOST_GROUP_BYTES) {
        return null;
      }
      RowGroup stored = segment.as(version).rows().rowGroups().get(rowGroup);
      OverlayColumn first = OverlayColumn.copyOf(stored, field, allocator);
      room -= first.bytes();
      return first;
    }

    SegmentView outcome() {
      Map<Integer, OverlayColumn> columns = new HashMap<>(before);
      columns.putAll(changed);
      return changed.isEmpty()
          ? segment
          : segment.withOverlay(Optional.of(new VectorOverlay(version, field, filled, columns)));
    }
  }
}
