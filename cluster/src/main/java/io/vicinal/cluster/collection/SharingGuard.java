package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to make a collection shared if the node has a store, but the cluster cannot use it. A
 * node without a store only warns, because earlier releases took the property with any value. A
 * restore passes, so that every backup can be restored on every node. Thread safe.
 */
public final class SharingGuard {
  private static final Logger logger = LoggerFactory.getLogger(SharingGuard.class);

  private final Peers peers;

  /** Throws unless the node's store belongs to this cluster. Null without a store. */
  private volatile @Nullable Runnable ownership;

  SharingGuard(Peers peers) {
    this.peers = peers;
  }

  /** Says that the node has a store, with a check that throws unless the cluster owns it. */
  public void useStore(Runnable requireOwned) {
    ownership = requireOwned;
  }

  /** Checks the schema of a collection that is about to be created. It may wait for the store. */
  void checkNew(String collection, CollectionSchema schema) {
    SharingRules.request(schema).ifPresent(value -> check(collection, schema, value));
  }

  /** Checks a change of a schema, if it sets the property. It may wait for the store. */
  public void checkChange(String collection, CollectionSchema former, CollectionSchema next) {
    // The property ignores case, so its text can change while the collection stays shared.
    boolean staysShared = SharingRules.isShared(former) && SharingRules.isShared(next);
    if (!staysShared && !SharingRules.request(former).equals(SharingRules.request(next))) {
      checkNew(collection, next);
    }
  }

  private void check(String collection, CollectionSchema schema, String value) {
    Runnable requireOwned = ownership;
    if (requireOwned == null) {
      logger.warn(
          "The collection '{}' has the property '{}', but this node has no shared.location, so its"
              + " replicas build their own segments; set that option on every node",
          collection,
          SharingRules.PROPERTY);
    } else if (SharingRules.isShared(schema)) {
      requireOwned.run();
      peers.features().require(Feature.SHARED_SEGMENTS, "a shared collection");
    } else {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the property '%s' is '%s'; expected true or false"
              .formatted(SharingRules.PROPERTY, value));
    }
  }
}
