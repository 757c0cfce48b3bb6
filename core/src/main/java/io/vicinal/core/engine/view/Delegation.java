package io.vicinal.core.engine.view;

import io.vicinal.core.segment.SealedSegment;
import java.util.Set;
import java.util.UUID;

/**
 * Says which work on segments a follower of a shared shard leaves to its leader. Immutable.
 *
 * @param isActive whether it leaves any
 * @param kept the UUIDs of the segments that the leader has not replaced in time, so that this
 *     replica merges and indexes them itself
 * @param skipsLists whether new segments are sealed without their inverted files
 */
public record Delegation(boolean isActive, Set<UUID> kept, boolean skipsLists) {
  /** That of a replica which does all work itself. */
  public static final Delegation NONE = new Delegation(false, Set.of(), false);

  /** Copies the set. */
  public Delegation {
    kept = Set.copyOf(kept);
  }

  /** Whether merging a sealed segment is left to the leader. */
  public boolean covers(SegmentView view) {
    return isActive
        && !kept.contains(((SealedSegment) view.segment().stored()).descriptor().uuid());
  }
}
