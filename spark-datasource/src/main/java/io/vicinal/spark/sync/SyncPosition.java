package io.vicinal.spark.sync;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.VectorCollection;
import java.util.Map;

/**
 * Tells how far a collection has followed its source. It is in the properties of the sync's last
 * transaction, so it commits with the records.
 *
 * <p>Release 0.2.0 has no such properties. It, and a sync to its nodes, pack the position into the
 * transaction's number: {@code commit × 10¹² + the last 12 digits of the commit id}.
 *
 * @param number of the transaction
 * @param commit a counter, which {@link SyncState} refers to; 0 before the first commit
 * @param commitId see {@link LakeTable#commitId}; only its last 12 digits if it was packed
 * @param isPacked whether the number is all that the collection has of it
 */
public record SyncPosition(long number, long commit, long commitId, boolean isPacked) {
  static final SyncPosition NONE = new SyncPosition(0, 0, 0, true);

  private static final String COMMIT = "sync.commit";
  static final String COMMIT_ID = "sync.source-commit-id";
  private static final long DIGITS = 1_000_000_000_000L;

  /** Leaves room for the commits that a new definition skips. */
  private static final long LAST_PACKED_COMMIT = Long.MAX_VALUE / DIGITS - 4;

  static SyncPosition of(CommitSummary last) {
    String commit = last.properties().get(COMMIT);
    String id = last.properties().get(COMMIT_ID);
    return commit == null || id == null
        ? new SyncPosition(last.number(), last.number() / DIGITS, last.number() % DIGITS, true)
        : new SyncPosition(last.number(), Long.parseLong(commit), Long.parseLong(id), false);
  }

  /** The position of the next transaction, in the form that a collection can keep. */
  SyncPosition next(long nextCommit, long nextId, VectorCollection collection) {
    return collection.keepsCommitProperties()
        ? described(nextCommit, nextId)
        : packed(nextCommit, nextId);
  }

  static SyncPosition packed(long commit, long id) {
    return of(CommitSummary.of(commit * DIGITS + Math.floorMod(id, DIGITS)));
  }

  /**
   * An older connector reads every number as packed, and would take the successor of a packed one
   * for the next Delta version. So numbers go on from digits that name no version.
   */
  SyncPosition described(long nextCommit, long nextId) {
    long next = isPacked && number > 0 ? (commit + 1) * DIGITS + DIGITS / 20 : number + 1;
    return new SyncPosition(next, nextCommit, nextId, false);
  }

  /** Those of its transaction. */
  Map<String, String> properties() {
    return isPacked
        ? Map.of()
        : Map.of(COMMIT, Long.toString(commit), COMMIT_ID, Long.toString(commitId));
  }

  boolean isAt(long id) {
    return commitId == (isPacked ? Math.floorMod(id, DIGITS) : id);
  }

  /** Whether only a new collection can count on, after nine million packed commits. */
  boolean isExhausted() {
    return isPacked && commit >= LAST_PACKED_COMMIT;
  }
}
