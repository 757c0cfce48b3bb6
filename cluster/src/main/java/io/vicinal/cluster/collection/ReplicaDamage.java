package io.vicinal.cluster.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/**
 * A replica on this node that is damaged, or is being repaired.
 *
 * @param problem names the file, where that is known
 * @param withdrawn whether it is out of service; one with latent damage works until its repair
 */
public record ReplicaDamage(String collection, int shard, String problem, boolean withdrawn) {
  /** Errors of other nodes are recognised by these words, which therefore never change. */
  private static final String AWAITS_REPAIR = " is damaged, and awaits its repair: ";

  /** Why a node does not answer for the replica. */
  String refusal(String node) {
    return "the replica on node " + node + AWAITS_REPAIR + problem;
  }

  /** Whether a request failed for damage, here or on the node that was asked last. */
  public static boolean isCauseOf(VicinalException failure) {
    return failure.code() == ErrorCode.DAMAGED_FILE
        || String.valueOf(failure.getMessage()).contains(AWAITS_REPAIR);
  }
}
