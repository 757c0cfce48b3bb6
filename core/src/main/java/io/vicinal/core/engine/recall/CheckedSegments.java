package io.vicinal.core.engine.recall;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.segment.SealedSegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Remembers the indexes of a field on which a check has measured the recall. Immutable. */
public final class CheckedSegments {
  /** By the id of the segment. */
  private final Map<Long, IndexState> states = new HashMap<>();

  private final long newestId;

  /** A segment keeps its id when it is sealed, calibrated or extended, but its recall changes. */
  private record IndexState(boolean isSealed, boolean isCalibrated, int indexed) {
    static IndexState of(SegmentView segment, VectorIndex index) {
      int size = index.size();
      return new IndexState(
          segment.segment().stored() instanceof SealedSegment,
          !index.isCalibrationDue(size),
          Math.max(0, size - index.tail()));
    }

    boolean isReplacedBy(IndexState later) {
      return isSealed != later.isSealed || (!isCalibrated && later.isCalibrated);
    }
  }

  CheckedSegments(List<SegmentView> segments, String field) {
    for (SegmentView each : segments) {
      states.put(each.segment().id(), IndexState.of(each, each.segment().index(field)));
    }
    newestId = newestId(segments);
  }

  /** About the share of the live vectors of some segments that were indexed after the check. */
  double uncheckedShare(List<SegmentView> segments, String field) {
    double all = 0;
    double unchecked = 0;
    for (SegmentView segment : segments) {
      int liveRows = segment.liveRows();
      if (liveRows > 0) {
        VectorIndex index = segment.segment().index(field);
        IndexState now = IndexState.of(segment, index);
        IndexState then = states.get(segment.segment().id());
        int checked = then == null || then.isReplacedBy(now) ? 0 : then.indexed();
        double live = liveRows / (double) segment.rows().count();
        unchecked += live * Math.max(0, now.indexed() - checked);
        all += live * index.size();
      }
    }
    return all == 0 ? 0 : unchecked / all;
  }

  /** Whether the others are an earlier state of the shard, such as a snapshot. */
  boolean areNewerThan(List<SegmentView> others) {
    return newestId > newestId(others);
  }

  private static long newestId(List<SegmentView> segments) {
    return segments.stream()
        .filter(each -> each.liveRows() > 0)
        .mapToLong(each -> each.segment().id())
        .max()
        .orElse(-1);
  }
}
