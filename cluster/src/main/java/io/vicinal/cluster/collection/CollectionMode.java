package io.vicinal.cluster.collection;

import io.vicinal.api.Snapshot;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.UnopenedCollection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Whether other nodes change the catalog and the collections too, and what follows from that. */
public enum CollectionMode {
  /** Only this node does: whatever is unfinished, a crash has left so. */
  STANDALONE {
    @Override
    Optional<String> origin(String self) {
      return Optional.empty();
    }

    @Override
    void afterFailedLookup(CollectionLifecycle lifecycle) {
      // Nobody else creates collections.
    }

    // A replaced collection is served until its successor is open, since no other node differs.
    @Override
    NameBinding bind(CollectionLifecycle lifecycle, String name) {
      return NameBinding.of(lifecycle, lifecycle.find(name));
    }

    // A drop ends the handles before it returns, even if it fails.
    @Override
    boolean awaitDrops(CollectionLifecycle lifecycle, Duration timeout) {
      return true;
    }

    // The entry may be in the log, and take effect when the node starts again.
    @Override
    void afterUnknownDrop(OpenCollections collections, CatalogEntry gone, RuntimeException cause) {
      collections.suspend(
          new UnopenedCollection(gone, "collection '" + gone.spec().name() + "'", cause));
    }

    @Override
    void afterOpening(OpenCollection opened) {
      opened.layout().snapshots().deleteIncomplete();
      opened.maintainTransactions(System.nanoTime());
    }

    @Override
    boolean mayBeInProgress(Snapshot part, Instant now) {
      return false;
    }
  },

  /** Any member does: whatever is unfinished, another one may be about to finish. */
  REPLICATED {
    @Override
    Optional<String> origin(String self) {
      return Optional.of(self);
    }

    // Another member may have created it a moment ago.
    @Override
    void afterFailedLookup(CollectionLifecycle lifecycle) {
      lifecycle.catchUp();
    }

    @Override
    NameBinding bind(CollectionLifecycle lifecycle, String name) {
      return NameBinding.lookUp(lifecycle, name);
    }

    @Override
    boolean awaitDrops(CollectionLifecycle lifecycle, Duration timeout) {
      return lifecycle.followWithin(timeout);
    }

    @Override
    void afterUnknownDrop(OpenCollections collections, CatalogEntry gone, RuntimeException cause) {
      // The entry is followed when it takes effect.
    }

    @Override
    void afterOpening(OpenCollection opened) {
      // Another member may be about to complete its snapshots and transactions.
    }

    @Override
    boolean mayBeInProgress(Snapshot part, Instant now) {
      return !part.isExpired(now) && part.createdAt().plus(LONGEST_CREATION).isAfter(now);
    }
  };

  /** Longer than a node tries to have its part of a snapshot on each shard. */
  private static final Duration LONGEST_CREATION = Duration.ofMinutes(2);

  /** The node from which others are to copy a collection whose files this one has prepared. */
  abstract Optional<String> origin(String self);

  /** A collection is unknown here, and is looked up once more after this. */
  abstract void afterFailedLookup(CollectionLifecycle lifecycle);

  /** See {@link CollectionLifecycle#bind}. */
  abstract NameBinding bind(CollectionLifecycle lifecycle, String name);

  /** See {@link CollectionLifecycle#awaitDrops}. */
  abstract boolean awaitDrops(CollectionLifecycle lifecycle, Duration timeout);

  /** A change that drops or replaces a collection has an unknown outcome. */
  abstract void afterUnknownDrop(
      OpenCollections collections, CatalogEntry gone, RuntimeException cause);

  /** A collection has been opened, and nobody uses it yet. */
  abstract void afterOpening(OpenCollection opened);

  /** Whether another node may still be adding to an incomplete snapshot. */
  abstract boolean mayBeInProgress(Snapshot part, Instant now);
}
