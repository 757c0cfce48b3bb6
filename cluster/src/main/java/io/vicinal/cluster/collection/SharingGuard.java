package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to make a collection shared unless the cluster can share its segments. A restore passes,
 * so that every backup can be restored on every node. Thread safe.
 */
public final class SharingGuard {
  private final Peers peers;
  private volatile @Nullable Runnable storeCheck;

  SharingGuard(Peers peers) {
    this.peers = peers;
  }

  /** Sets what throws unless the node has a store of its own cluster; before the first request. */
  public void checkBy(Runnable check) {
    storeCheck = check;
  }

  /** Checks the schema of a new collection. It may wait for the store, so hold no lock. */
  public void checkNew(CollectionSchema schema) {
    if (SharingRules.isShared(schema)) {
      Objects.requireNonNull(storeCheck).run();
      peers.features().require(Feature.SHARED_SEGMENTS, "a shared collection");
    }
  }

  /** As {@link #checkNew}, if a collection was not shared before. */
  public void checkChange(CollectionSchema former, CollectionSchema next) {
    if (!SharingRules.isShared(former)) {
      checkNew(next);
    }
  }
}
