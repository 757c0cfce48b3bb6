package io.vicinal.core.engine.write;

import io.vicinal.api.RecordId;
import io.vicinal.core.engine.view.SegmentView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects the rows that one log entry deletes in the segments of a view. Bitmaps of the view are
 * copied before the first change, since readers hold them. For one thread.
 */
final class Deletions {
  private final List<SegmentView> segments;
  private final List<RoaringBitmap> bitmaps = new ArrayList<>();
  private final BitSet copied = new BitSet();

  Deletions(List<SegmentView> segments) {
    this.segments = segments;
    segments.forEach(segment -> bitmaps.add(segment.deleted()));
  }

  /** Deletes the row that an id addresses; says whether there was one. */
  boolean delete(RecordId id) {
    for (int s = segments.size() - 1; s >= 0; s--) {
      if (deleteIn(s, id)) {
        return true;
      }
    }
    return false;
  }

  /** Deletes the row of an id if one segment has it; says whether it did. */
  boolean deleteIn(int place, RecordId id) {
    SegmentView segment = segments.get(place);
    int row = segment.segment().find(id, segment.rows());
    boolean exists = row >= 0 && !bitmaps.get(place).contains(row);
    if (exists) {
      add(place, row);
    }
    return exists;
  }

  private void add(int segment, int row) {
    if (!copied.get(segment)) {
      copied.set(segment);
      bitmaps.set(segment, bitmaps.get(segment).clone());
    }
    bitmaps.get(segment).add(row);
  }

  /** The segments as they are after the deletions. */
  List<SegmentView> applied() {
    List<SegmentView> applied = new ArrayList<>();
    for (int i = 0; i < segments.size(); i++) {
      SegmentView segment = segments.get(i);
      applied.add(segment.withDeleted(bitmaps.get(i)));
    }
    return applied;
  }
}
