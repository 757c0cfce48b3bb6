package io.vicinal.core.engine.snapshot;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import java.util.List;

/**
 * Bounds the write amplification of a backfill. Each filled row pays for {@link
 * VectorOverlay#MOST_COPIED} copied ones, and other segments may use what its own does not need.
 * For one thread at a time.
 */
final class RewriteBudget {
  /** What a checkpoint inherits at most, so that the last few fills need not move. */
  private static final long MOST_CARRIED_ROWS = 1 << 20;

  private long spareRows;

  /** Begins a checkpoint of some segments. */
  void begin(List<SegmentView> segments) {
    spareRows = Math.min(spareRows, MOST_CARRIED_ROWS);
    for (SegmentView segment : segments) {
      spareRows += earned(segment) - (paysItself(segment) ? segment.rows().count() : 0);
    }
  }

  static boolean paysItself(SegmentView segment) {
    return segment.rows().count() <= earned(segment);
  }

  /** Pays for a segment that does not pay itself, if enough is left. */
  boolean trySpend(SegmentView segment) {
    if (segment.rows().count() > spareRows) {
      return false;
    }
    spareRows -= segment.rows().count();
    return true;
  }

  private static long earned(SegmentView segment) {
    return VectorOverlay.MOST_COPIED * segment.filled().getLongCardinality();
  }
}
