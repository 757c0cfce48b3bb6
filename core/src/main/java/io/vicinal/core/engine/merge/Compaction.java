package io.vicinal.core.engine.merge;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SealedSegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Lists segments that are rewritten as one, and numbers the rows of the result: the rows that were
 * live when the compaction was chosen, in their order. Immutable.
 *
 * @param sources segments of the newest manifest, with their deletes at that position
 */
record Compaction(List<SegmentView> sources) {

  /** A segment is rewritten once more than this part of its rows is deleted. */
  static final double MAX_DELETED = 0.25;

  /** Smaller segments are all in one class. */
  private static final int SMALLEST_CLASS = 4096;

  Compaction {
    sources = List.copyOf(sources);
  }

  /**
   * The next compaction that pays, or one without sources if there is none. Segments without a row
   * that exists are left to the next checkpoint, which drops them.
   */
  static Compaction choose(List<SegmentView> candidates, MergePolicy policy) {
    List<SegmentView> segments =
        candidates.stream().filter(segment -> segment.liveRows() > 0).toList();
    for (SegmentView segment : segments) {
      if (isWorthRewriting(segment)) {
        return new Compaction(List.of(segment));
      }
    }
    Map<Integer, List<SegmentView>> classes = new TreeMap<>();
    for (SegmentView segment : segments) {
      classes.computeIfAbsent(sizeClass(segment, policy), c -> new ArrayList<>()).add(segment);
    }
    for (List<SegmentView> sameSize : classes.values()) {
      List<SegmentView> fitting = oldestThatFit(sameSize, policy);
      if (fitting.size() >= policy.fanIn()) {
        return new Compaction(fitting);
      }
    }
    return new Compaction(smallest(segments, policy.unlike()));
  }

  /** Whether some of the chosen sources pay alone: they may be a large segment and a few rows. */
  static boolean pays(List<SegmentView> some, MergePolicy policy) {
    boolean areAlike =
        some.stream().mapToInt(each -> sizeClass(each, policy)).distinct().count() == 1;
    return (areAlike && !policy.isOptional())
        || smallest(some, policy.unlike()).size() == some.size();
  }

  /** As many of the smallest segments as fit together, without large ones that gain too little. */
  private static List<SegmentView> smallest(
      List<SegmentView> segments, MergePolicy.UnlikeSizes rule) {
    List<SegmentView> ascending =
        segments.stream().sorted(Comparator.comparingInt(SegmentView::liveRows)).toList();
    int chosen = 0;
    long smaller = 0;
    for (int i = 0; i < ascending.size(); i++) {
      int rows = ascending.get(i).liveRows();
      if (smaller + rows <= rule.maxRows() && smaller >= rule.leastGrowth() * rows) {
        chosen = i + 1;
      }
      smaller += rows;
    }
    return chosen < rule.leastSources() ? List.of() : ascending.subList(0, chosen);
  }

  /** Whether so much of a segment is deleted that it is rewritten by itself. */
  static boolean isWorthRewriting(SegmentView segment) {
    return segment.deleted().getCardinality() > MAX_DELETED * segment.rows().count();
  }

  /** The first segments of a class, without those with which they would be too large together. */
  static List<SegmentView> oldestThatFit(List<SegmentView> sameSize, MergePolicy policy) {
    List<SegmentView> fitting = new ArrayList<>();
    long rows = 0;
    for (SegmentView segment : sameSize) {
      if (rows + segment.liveRows() <= policy.maxRows()) {
        fitting.add(segment);
        rows += segment.liveRows();
      }
    }
    return fitting;
  }

  boolean isEmpty() {
    return sources.isEmpty();
  }

  /**
   * The segments with the merged one in place of the sources. Rows of the sources that were deleted
   * since the compaction was chosen are deleted in the merged segment. So are the rows that a
   * backfill has filled since: their source stays for them alone, until the next checkpoint writes
   * them.
   */
  List<SegmentView> applyTo(List<SegmentView> segments, SealedSegment merged) {
    RoaringBitmap deleted = new RoaringBitmap();
    int first = 0;
    for (SegmentView source : sources) {
      deletedSince(source, segments, first, deleted);
      first += source.liveRows();
    }
    Rows rows = merged.rows();
    List<SegmentView> replaced = new ArrayList<>();
    replaced.add(new SegmentView(merged, rows, deleted));
    for (SegmentView segment : segments) {
      if (sources.stream().noneMatch(source -> source.isOf(segment.segment()))) {
        replaced.add(segment);
      } else if (!segment.filled().isEmpty()) {
        replaced.add(
            segment.withDeleted(RoaringBitmap.flip(segment.filled(), 0L, segment.rows().count())));
      }
    }
    return replaced;
  }

  private static void deletedSince(
      SegmentView source, List<SegmentView> segments, int firstRow, RoaringBitmap deleted) {
    for (SegmentView segment : segments) {
      if (segment.isOf(source.segment())) {
        RoaringBitmap since = RoaringBitmap.andNot(segment.deleted(), source.deleted());
        since.or(segment.filled());
        since.forEach((int row) -> deleted.add(firstRow + row - source.deleted().rank(row)));
        return;
      }
    }
    // A checkpoint has dropped the source since, because all of its rows were deleted or moved.
    deleted.add((long) firstRow, (long) firstRow + source.liveRows());
  }

  private static int sizeClass(SegmentView segment, MergePolicy policy) {
    long size = Math.max(1, segment.liveRows() / SMALLEST_CLASS);
    return (63 - Long.numberOfLeadingZeros(size))
        / (31 - Integer.numberOfLeadingZeros(policy.fanIn()));
  }
}
