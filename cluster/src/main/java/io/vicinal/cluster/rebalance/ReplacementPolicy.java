package io.vicinal.cluster.rebalance;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;

/**
 * Says when the replicas of an unavailable node are made anew on others.
 *
 * @param after for how long the metadata's leader must not have heard from the node; positive
 * @param copies how many replicas may be on their way in the cluster, 1 or more
 */
public record ReplacementPolicy(Duration after, int copies) {

  /** Refuses values outside the ranges above. */
  public ReplacementPolicy {
    if (after.isNegative() || after.isZero() || copies < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot replace replicas after %s, %d at a time; expected positive values"
              .formatted(after, copies));
    }
  }
}
