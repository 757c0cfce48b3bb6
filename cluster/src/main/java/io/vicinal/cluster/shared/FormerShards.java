package io.vicinal.cluster.shared;

import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.VersionOrigin;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.shared.JobFolder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of the shards that were dropped, split or replaced, and the versions of names
 * that no shared collection has any more. Thread safe.
 */
final class FormerShards {
  private static final Logger logger = LoggerFactory.getLogger(FormerShards.class);

  private final MetadataLog metadata;
  private final SharedStore store;
  private final VersionStore versions;
  private final Census census;
  private final TimeSource clock;
  private final SweepSchedule schedule;

  /** The layouts that the catalog had at the last sweep. */
  private volatile Set<UUID> sweptLayouts = Set.of();

  /** The names of the shared collections then. */
  private volatile Set<String> sweptNames = Set.of();

  private volatile boolean isSweeping;
  private volatile boolean isFailing;

  FormerShards(
      MetadataLog metadata,
      SharedStore store,
      VersionStore versions,
      Census census,
      TimeSource clock) {
    this.metadata = metadata;
    this.store = store;
    this.versions = versions;
    this.census = census;
    this.clock = clock;
    this.schedule = new SweepSchedule(clock.nanoTime());
  }

  /** Starts a sweep if this node leads the catalog, and one is due. For one thread. */
  void advance(Executor transfers) {
    if (isSweeping || !metadata.isLeader()) {
      return;
    }
    Set<UUID> layouts =
        metadata.entries().stream().map(CatalogEntry::uuid).collect(Collectors.toSet());
    Set<String> names = Set.copyOf(sharedNames().values());
    if (!layouts.containsAll(sweptLayouts) || !names.containsAll(sweptNames)) {
      schedule.restart();
    }
    sweptNames = names;
    sweptLayouts = layouts;
    if (schedule.isDue(clock.nanoTime())) {
      isSweeping = true;
      transfers.execute(this::sweepInBackground);
    }
  }

  private void sweepInBackground() {
    boolean hasLeftovers = true;
    try {
      Leftovers left = sweep(false);
      left.requireNoObstacle();
      hasLeftovers = left.exist();
      isFailing = false;
    } catch (RuntimeException e) {
      if (!isFailing && !Thread.currentThread().isInterrupted()) {
        logger.warn("Cannot delete the shared segments of former shards yet: {}", e.toString());
      }
      isFailing = true;
    } finally {
      schedule.swept(clock.nanoTime(), hasLeftovers, false);
      isSweeping = false;
    }
  }

  /** The names of the collections that have versions, by their layouts. */
  private Map<UUID, String> sharedNames() {
    return metadata.entries().stream()
        .filter(VersionPublisher::hasVersions)
        .collect(Collectors.toMap(CatalogEntry::uuid, entry -> entry.spec().name()));
  }

  /**
   * Deletes the objects that no clone and no successor needs. It fails with the store's error.
   *
   * @param isPurge whether a renamed collection loses its versions before the new name has one
   */
  Leftovers sweep(boolean isPurge) {
    boolean keepsVersions = sweepVersions(isPurge);
    Leftovers left = sweepSegments();
    return new Leftovers(left.exist() || keepsVersions, left.delayPurge(), left.obstacle());
  }

  /** Returns whether a renamed collection keeps versions under its former name. */
  private boolean sweepVersions(boolean isPurge) {
    List<VersionStore.Listing> listings = versions.listAll();
    if (sharedNames()
            .values()
            .containsAll(listings.stream().map(VersionStore.Listing::collection).toList())
        || store.isAnother()) {
      return false;
    }
    // Only a store with an owner can tell whose a version is.
    store.requireOwned();
    // This catalog is later than the listing, so it knows every collection that has written there.
    metadata.awaitLatest();
    Map<UUID, String> names = sharedNames();
    Map<UUID, String> unpublished = new HashMap<>(names);
    listings.stream()
        .filter(each -> each.latest().isPresent())
        .forEach(each -> unpublished.values().remove(each.collection()));
    boolean keepsSome = false;
    for (VersionStore.Listing listing : listings) {
      if (names.containsValue(listing.collection()) || versions.isOfFormerOwner(listing)) {
        continue;
      }
      Optional<UUID> layout = listing.latest().flatMap(versions::origin).map(VersionOrigin::layout);
      if (!isPurge && layout.filter(unpublished::containsKey).isPresent()) {
        keepsSome = true;
      } else {
        versions.delete(listing, listing.all());
      }
    }
    return keepsSome;
  }

  private Leftovers sweepSegments() {
    StoredObjects<JobFolder> stored = store.list(JobFolder.ALL);
    if (former(stored).isEmpty() || store.isAnother()) {
      return Leftovers.NONE;
    }
    store.requireOwned();
    // This catalog is later than the listing, so it knows every shard that has written there.
    metadata.awaitLatest();
    return Leftovers.ofDeleting(former(stored), stored, census, Optional.empty());
  }

  private List<JobFolder> former(StoredObjects<JobFolder> stored) {
    Set<UUID> groups = Placement.allGroups(metadata.entries());
    return stored.folders().stream().filter(each -> !groups.contains(each.group())).toList();
  }
}
