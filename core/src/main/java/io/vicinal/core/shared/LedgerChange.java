package io.vicinal.core.shared;

import java.util.List;
import java.util.UUID;

/** Represents a log entry that changes the {@link SharedLedger} of a shard. */
public sealed interface LedgerChange {
  /** Opens the job that uploads a segment, and closes any other job. */
  record Begin(UUID job) implements LedgerChange {}

  /**
   * Makes the segment of the open job live, and retires others. It has no effect if the job is
   * closed, or was opened in an earlier term.
   *
   * @param retired the jobs of the segments that the new segment replaces
   */
  record Publish(SharedSegment segment, List<UUID> retired) implements LedgerChange {}

  /** Declares the objects of some jobs garbage, whether a job is open, live or closed. */
  record Retire(List<UUID> jobs) implements LedgerChange {}

  /** Says that the store has no value that was deleted before the purge of an entry. */
  record Purged(long entry) implements LedgerChange {}

  /**
   * Forgets the ledger of a shard that is no longer shared, once its objects are deleted.
   *
   * @param swept the {@link SharedLedger#changed} of the sweep that has left no object
   */
  record End(long swept) implements LedgerChange {}
}
