package io.vicinal.core.engine.view;

import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.PurgeState;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.transaction.TransactionState;
import java.util.List;

/**
 * Holds what a manifest records: the sealed segments of a collection at a position in its log.
 *
 * @param position the last entry that they contain
 * @param transactions what is known of transactions up to that entry
 * @param schemaId the newest schema that an entry up to that one was written in
 * @param nextSegmentId larger than the number of every segment
 * @param segments the oldest first
 * @param tombstones the deletes that are remembered
 * @param purge the last one
 */
public record CheckpointState(
    LogPosition position,
    TransactionState transactions,
    int schemaId,
    long nextSegmentId,
    List<SegmentView> segments,
    Tombstones tombstones,
    PurgeState purge) {
  public CheckpointState {
    segments = List.copyOf(segments);
  }

  /** The same position with other segments. */
  public CheckpointState with(long otherNextSegmentId, List<SegmentView> others) {
    return new CheckpointState(
        position, transactions, schemaId, otherNextSegmentId, others, tombstones, purge);
  }
}
