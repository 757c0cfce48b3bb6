package io.vicinal.core.engine.view;

import io.vicinal.api.RecordId;
import io.vicinal.api.SegmentStatistics;
import io.vicinal.api.TextField;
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
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/**
 * Holds a segment's rows and deletes at one moment. Immutable.
 *
 * @param segment the segment, which may have got more rows since
 * @param rows its rows at that moment
 * @param deleted those of them that were deleted or replaced; never changed
 */
public record SegmentView(Segment segment, Rows rows, RoaringBitmap deleted) {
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
    TextColumn column = StringColumn.of(rows, field.name(), field.analyzer());
    return segment
        .storedName(field.name())
        .map(name -> segment.textIndexes().covering(name, column, budget))
        .orElse(List.of());
  }

  /** How many rows {@link #text} would have to analyze. */
  public int unindexedRows(TextField field) {
    return segment
        .storedName(field.name())
        .map(
            name ->
                segment
                    .textIndexes()
                    .unindexed(new TextIndexes.Key(name, field.analyzer()), rows.count()))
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
    return new SegmentView(otherSegment, otherRows, deleted);
  }

  /** Some segments as they are stored, in a version of the schema. */
  public static List<SegmentView> as(List<SegmentView> stored, SchemaVersion version) {
    return stored.stream().map(each -> each.as(version)).toList();
  }

  /** This view of a segment as it is stored, in a version of the schema. */
  public SegmentView as(SchemaVersion version) {
    if (segment.schema().ref().equals(version.ref())) {
      return this;
    }
    ProjectedSegment projected = segment.as(version);
    return with(projected, projected.project(rows));
  }

  /** With every row deleted. */
  public SegmentView emptied() {
    return new SegmentView(segment, rows, RoaringBitmap.bitmapOfRange(0, rows.count()));
  }
}
