package io.vicinal.spark.directory;

import io.vicinal.core.directory.ShippedSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Chooses the segments that a compaction rewrites, and packs them into groups that each give one
 * segment.
 *
 * @param mostBytes of the live rows of a group
 * @param mostRows of a group, deleted ones included
 * @param outdated the folders of the segments that are to get another layout or revision
 */
record CompactionPolicy(long mostBytes, long mostRows, Set<String> outdated) {
  /** A segment is rewritten by itself if one of so many rows is deleted. */
  private static final int DELETED_OF = 5;

  /** A task has all segments of its group open. */
  private static final int MOST_SEGMENTS = 512;

  static long liveBytes(ShippedSegment segment) {
    return Math.round((double) segment.bytes() * segment.liveRows() / segment.rows());
  }

  /** Whether a segment is small, or else worth rewriting. */
  boolean wants(ShippedSegment segment) {
    return isUnsound(segment)
        || (liveBytes(segment) <= mostBytes / 2 && segment.rows() <= mostRows / 2);
  }

  private boolean isUnsound(ShippedSegment segment) {
    return (segment.rows() - segment.liveRows()) * DELETED_OF >= segment.rows()
        || outdated.contains(segment.folder());
  }

  /** Groups of wanted segments of one shard, in their order. */
  List<List<ShippedSegment>> groups(List<ShippedSegment> wanted) {
    List<List<ShippedSegment>> groups = new ArrayList<>();
    for (ShippedSegment segment : wanted) {
      groups.stream()
          .filter(group -> hasRoom(group, segment))
          .findFirst()
          .ifPresentOrElse(
              group -> group.add(segment), () -> groups.add(new ArrayList<>(List.of(segment))));
    }
    groups.removeIf(group -> group.size() == 1 && !isUnsound(group.get(0)));
    return groups;
  }

  private boolean hasRoom(List<ShippedSegment> group, ShippedSegment next) {
    return group.size() < MOST_SEGMENTS
        && group.stream().mapToLong(CompactionPolicy::liveBytes).sum() + liveBytes(next)
            <= mostBytes
        && group.stream().mapToLong(ShippedSegment::rows).sum() + next.rows() <= mostRows;
  }
}
