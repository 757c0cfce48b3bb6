package io.vicinal.core.transaction;

import java.time.Duration;
import java.util.UUID;

/**
 * Describes a staged batch; each of its staged pieces carries this header.
 *
 * @param id of the part
 * @param keepFor after so long it counts as abandoned
 * @param changeBytes of its changes on all shards together, or of the ids if it only deletes; 0 of
 *     a segment
 * @param heapBytes that a segment cannot do without when it is open; 0 of changes
 * @param isRegistration whether this is the part's very first step, which goes to the first shard.
 *     Only a part that began so can be committed: one that was discarded while it was staged does
 *     not come back with a late piece
 * @param role what a commit of it has to observe
 * @param schemaId the version of the schema in which its changes or its segment name their columns
 */
public record StagedBatchHeader(
    UUID id,
    Duration keepFor,
    long changeBytes,
    long heapBytes,
    boolean isRegistration,
    Role role,
    int schemaId) {
  /**
   * Only collections with a mutable partition key have moving parts and locks, and only shared
   * collections have uploads. The names are a part of the format.
   */
  public enum Role {
    /** Each shard applies its pieces without regard to the others. */
    PLAIN,
    /** It has a patch of the partition key, and is committed only together with a {@link #LOCK}. */
    MOVING,
    /** It has no pieces. Until a decision names it, no other commit is decided. */
    LOCK,
    /**
     * It keeps a folder of the shared store. Without pieces, it keeps the folder that is named
     * after it, into which a writer uploads. Otherwise it is a segment with a reference to that
     * folder.
     */
    UPLOAD
  }

  /** Of a plain part in the first schema. */
  public StagedBatchHeader(
      UUID id, Duration keepFor, long changeBytes, long heapBytes, boolean isRegistration) {
    this(id, keepFor, changeBytes, heapBytes, isRegistration, Role.PLAIN, 0);
  }

  /** The header of the steps after the first. */
  public StagedBatchHeader continued() {
    return new StagedBatchHeader(id, keepFor, changeBytes, heapBytes, false, role, schemaId);
  }
}
