package io.vicinal.core.engine.view;

import io.vicinal.api.RecordId;
import io.vicinal.api.SegmentStatistics;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.ProjectedSegment;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.StringColumn;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Holds a segment's rows and deletes at one moment. Immutable.
 *
 * @param segment the segment, which may have got more rows since
 * @param rows its rows at that moment
 * @param deleted those of them that were deleted or replaced; never changed
 * @param overlay vectors that its files lack. Segment and rows show them only after {@link #as}
 */
public record SegmentView(
    Segment segment, Rows rows, RoaringBitmap deleted, Optional<VectorOverlay> overlay) {
  /** A view without an overlay. */
  public SegmentView(Segment segment, Rows rows, RoaringBitmap deleted) {
    this(segment, rows, deleted, Optional.empty());
  }

  /** Whether it is a view of that very segment, at whatever moment. */
  public boolean isOf(Segment other) {
    return segment.equals(other);
  }

  /** The rows that exist and have a vector in the overlay, in a bitmap that is the caller's. */
  public RoaringBitmap filled() {
    return overlay
        .map(some -> RoaringBitmap.andNot(some.filled(), deleted))
        .orElseGet(RoaringBitmap::new);
  }

  /** About the part of its files that belongs to the rows of its overlay. */
  public long filledRowBytes() {
    return overlay
        .map(some -> bytes() / rows.count() * some.filled().getLongCardinality())
        .orElse(0L);
  }

  /** Rows that exist. */
  public int liveRows() {
    return rows.count() - deleted.getCardinality();
  }

  /** Whether a row, which is one of {@link #rows}, exists. */
  public boolean isLive(int row) {
    return !deleted.contains(row);
  }

  /** Those of its rows that have a vector in a field, deleted or not. */
  public VectorOrdinals ordinals(String vectorField) {
    return segment.ordinals(vectorField).limit(rows.count());
  }

  /**
   * Indexes that have its rows of a text field, and perhaps later ones.
   *
   * @param budget what an index that the segment does not store is charged to
   */
  public List<TextIndex> text(TextField field, MemoryBudget budget) {
    TextColumn column = StringColumn.of(rows, field.name(), TextAnalysis.of(field));
    return segment
        .storedName(field.name())
        .map(name -> segment.textIndexes().covering(name, column, budget))
        .orElse(List.of());
  }

  /** The index of a text column in its files, if it has one. */
  public Optional<TextIndex> storedText(TextIndexes.Key key) {
    return segment
        .storedName(key.column())
        .flatMap(name -> segment.textIndexes().stored(key.named(name)));
  }

  /** How many rows {@link #text} would have to analyze. */
  public int unindexedRows(TextField field) {
    return segment
        .storedName(field.name())
        .map(name ->
            segment
                .textIndexes()
                .unindexed(new TextIndexes.Key(name, TextAnalysis.of(field)), rows.count()))
        .orElse(0);
  }

  /** The size of its files; 0 unless it is sealed. */
  public long bytes() {
    return segment.stored() instanceof SealedSegment sealed ? sealed.descriptor().bytes() : 0;
  }

  public SegmentStatistics statistics() {
    return new SegmentStatistics(
        segment.id(),
        segment.stored() instanceof SealedSegment,
        liveRows(),
        deleted.getCardinality(),
        bytes());
  }

  /** The rows that exist, in a bitmap that is the caller's. */
  public RoaringBitmap live() {
    return RoaringBitmap.flip(deleted, 0L, rows.count());
  }

  /** Whether a row that exists has an id. */
  public boolean holds(RecordId id) {
    int row = segment.find(id, rows);
    return row >= 0 && isLive(row);
  }

  /** The rows that exist and have one of the ids. */
  public RoaringBitmap live(Set<RecordId> ids) {
    RoaringBitmap found = new RoaringBitmap();
    for (RecordId id : ids) {
      int row = segment.find(id, rows);
      if (row >= 0 && isLive(row)) {
        found.add(row);
      }
    }
    return found;
  }

  public SegmentView with(Segment otherSegment, Rows otherRows) {
    return new SegmentView(otherSegment, otherRows, deleted, overlay);
  }

  public SegmentView withDeleted(RoaringBitmap others) {
    return new SegmentView(segment, rows, others, overlay);
  }

  public SegmentView withOverlay(Optional<VectorOverlay> other) {
    return new SegmentView(segment, rows, deleted, other);
  }

  /** Some segments as they are stored, in a version of the schema. */
  public static List<SegmentView> as(List<SegmentView> stored, SchemaVersion version) {
    return stored.stream().map(each -> each.as(version)).toList();
  }

  /** This view of a segment as it is stored, in a version of the schema and with its overlay. */
  public SegmentView as(SchemaVersion version) {
    SegmentView projected = projected(version);
    Optional<VectorField> field = overlay.flatMap(some -> some.fieldIn(version));
    if (field.isEmpty()) {
      return projected;
    }
    Rows overlaid = projected.rows.with(field.get(), overlay.orElseThrow().columns());
    return with(new OverlaidSegment(projected.segment, overlaid, field.get()), overlaid);
  }

  private SegmentView projected(SchemaVersion version) {
    if (segment.schema().ref().equals(version.ref())) {
      return this;
    }
    ProjectedSegment projected = segment.as(version);
    return with(projected, projected.project(rows));
  }

  /** With every row deleted. */
  public SegmentView emptied() {
    return withDeleted(RoaringBitmap.bitmapOfRange(0, rows.count()));
  }

  /** The overlays of some segments. */
  public static Stream<VectorOverlay> overlays(List<SegmentView> segments) {
    return segments.stream().flatMap(each -> each.overlay.stream());
  }
}
