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

  /** Segments of unlike sizes are merged only if the largest grows by this part of its rows. */
  private static final double LEAST_GROWTH = 0.05;

  /** And only up to so many rows: their caller waits, and another node for ten minutes at most. */
  private static final int MOST_ACROSS_CLASSES = 500_000;

  /** Smaller segments are all in one class. */
  private static final int SMALLEST_CLASS = 4096;

  /**
   * Says which segments are merged.
   *
   * @param fanIn so many segments of a size class are merged; those of a class differ in size by
   *     less than this factor. A power of two
   * @param maxRows of a merged segment
   * @param acrossClasses whether segments of any sizes are merged once no class has enough
   */
  record Policy(int fanIn, long maxRows, boolean acrossClasses) {
    /**
     * Each graph costs a search much, and a merge reuses the largest. A larger one takes too long.
     */
    static final Policy GRAPHS = new Policy(4, 4_000_000, false);

    /** For a caller who asks for a compaction, and so prefers fast searches to few rewrites. */
    static final Policy FEWEST_GRAPHS = new Policy(GRAPHS.fanIn(), GRAPHS.maxRows(), true);

    /** Lists are built anew, and cost a search little: rows are rewritten less often. */
    static final Policy LISTS = new Policy(8, 16_000_000, false);
  }

  Compaction {
    sources = List.copyOf(sources);
  }

  /**
   * The next compaction that pays, or one without sources if there is none. Segments without a row
   * that exists are left to the next checkpoint, which drops them.
   */
  static Compaction choose(List<SegmentView> candidates, Policy policy) {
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
    return new Compaction(policy.acrossClasses() ? smallest(segments) : List.of());
  }

  /** Whether some of the chosen sources pay alone: they may be a large segment and a few rows. */
  static boolean pays(List<SegmentView> some, Policy policy) {
    return some.stream().mapToInt(each -> sizeClass(each, policy)).distinct().count() == 1
        || smallest(some).size() == some.size();
  }

  /** As many of the smallest segments as fit together, without large ones that gain too little. */
  private static List<SegmentView> smallest(List<SegmentView> segments) {
    List<SegmentView> ascending =
        segments.stream().sorted(Comparator.comparingInt(SegmentView::liveRows)).toList();
    int chosen = 0;
    long smaller = 0;
    for (int i = 0; i < ascending.size(); i++) {
      int rows = ascending.get(i).liveRows();
      if (smaller + rows <= MOST_ACROSS_CLASSES && smaller >= LEAST_GROWTH * rows) {
        chosen = i + 1;
      }
      smaller += rows;
    }
    return ascending.subList(0, chosen);
  }

  /** Whether so much of a segment is deleted that it is rewritten by itself. */
  static boolean isWorthRewriting(SegmentView segment) {
    return segment.deleted().getCardinality() > MAX_DELETED * segment.rows().count();
  }

  /** The first segments of a class, without those with which they would be too large together. */
  static List<SegmentView> oldestThatFit(List<SegmentView> sameSize, Policy policy) {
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
      if (sources.stream().noneMatch(source -> source.segment() == segment.segment())) {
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
      if (segment.segment() == source.segment()) {
        RoaringBitmap since = RoaringBitmap.andNot(segment.deleted(), source.deleted());
        since.or(segment.filled());
        since.forEach((int row) -> deleted.add(firstRow + row - source.deleted().rank(row)));
        return;
      }
    }
    // A checkpoint has dropped the source since, because all of its rows were deleted or moved.
    deleted.add((long) firstRow, (long) firstRow + source.liveRows());
  }

  private static int sizeClass(SegmentView segment, Policy policy) {
    long size = Math.max(1, segment.liveRows() / SMALLEST_CLASS);
    return (63 - Long.numberOfLeadingZeros(size))
        / (31 - Integer.numberOfLeadingZeros(policy.fanIn()));
  }
}
