package io.vicinal.cluster.peer;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/** Tells which features the nodes of a cluster have agreed to use. Thread safe. */
@FunctionalInterface
public interface FeatureGate {
  /** Whether every node supports a feature. */
  boolean allows(Feature feature);

  /**
   * Whether a feature is allowed and using it prevents no rollback. A standalone node allows every
   * feature, but can return to its former release until it first uses a newer format version.
   */
  default boolean isInUse(Feature feature) {
    return allows(feature);
  }

  /**
   * Refuses an operation unless its feature is allowed, and otherwise marks the feature as in use.
   *
   * @throws VicinalException if some nodes must be upgraded first
   */
  default void require(Feature feature, String operation) {
    if (!allows(feature)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, operation + " needs format version " + feature.version());
    }
  }
}
