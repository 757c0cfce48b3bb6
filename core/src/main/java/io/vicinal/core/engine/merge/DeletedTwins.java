package io.vicinal.core.engine.merge;

import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SequenceRange;
import java.util.List;

/**
 * Finds the segments from which an {@link Adoption} has moved records that other segments now hold.
 * Adopting such a segment again moves the records back.
 */
public final class DeletedTwins {
  private DeletedTwins() {}

  /**
   * Returns the candidates that have a deleted row which equals a live row of the holders. All
   * segments must be sealed, and the caller retains them.
   *
   * @param check is called from time to time; what it throws ends the work
   */
  public static List<SegmentView> find(
      List<SegmentView> candidates, List<SegmentView> holders, Runnable check) {
    return candidates.stream()
        .filter(candidate -> !candidate.deleted().isEmpty())
        .filter(candidate -> holders.stream().anyMatch(each -> hasTwin(candidate, each, check)))
        .toList();
  }

  private static boolean hasTwin(SegmentView candidate, SegmentView holder, Runnable check) {
    SequenceRange offered = sequences(candidate);
    SequenceRange held = sequences(holder);
    if (held.first() > offered.last() || held.last() < offered.first()) {
      return false;
    }
    try (ComparedRows heldRows = new ComparedRows();
        ComparedRows offeredRows = new ComparedRows()) {
      for (int row : holder.live()) {
        check.run();
        StoredRow record = heldRows.read(holder.rows(), row);
        int twin = candidate.segment().find(record.id(), candidate.rows());
        if (twin >= 0
            && !candidate.isLive(twin)
            && Adoption.areTwins(record, offeredRows.read(candidate.rows(), twin))) {
          return true;
        }
      }
      return false;
    }
  }

  private static SequenceRange sequences(SegmentView view) {
    return ((SealedSegment) view.segment().stored()).descriptor().sequences();
  }
}
