package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to make a collection shared unless the cluster can share its segments. A restore passes,
 * so that every backup can be restored on every node. Thread safe.
 */
public final class SharingGuard {
  private final Peers peers;
  private volatile @Nullable Store store;

  /** The node's store of shared segments. Each call may wait for it, and fails with its error. */
  public interface Store {
    /** Throws unless there is a store, and it belongs to this cluster. */
    void requireOwned();

    /**
     * Deletes the objects of shards that were split, replaced or dropped, for a purge.
     *
     * @param isShared whether the purged collection is; otherwise the store is asked only if such a
     *     shard has left this node
     */
    void purgeFormerShards(boolean isShared);
  }

  SharingGuard(Peers peers) {
    this.peers = peers;
  }

  /** Sets the store, while the node starts. */
  public void use(Store ofNode) {
    store = ofNode;
  }

  /** The store that was set. */
  public Store store() {
    Store known = store;
    if (known == null) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting");
    }
    return known;
  }

  /** Checks the schema of a new collection. It may wait for the store, so hold no lock. */
  public void checkNew(CollectionSchema schema) {
    if (SharingRules.isShared(schema)) {
      store().requireOwned();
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
