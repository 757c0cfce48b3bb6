package io.vicinal.cluster.shared;

import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.Leftovers;
import io.vicinal.cluster.shared.census.SweepSchedule;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.shared.store.StoredObjects;
import io.vicinal.cluster.shared.version.FormerVersions;
import io.vicinal.cluster.shared.version.VersionPublisher;
import io.vicinal.cluster.shared.version.VersionStore;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.shared.JobFolder;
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
 * Deletes the objects of the shards that were dropped, split or replaced, after the {@link
 * FormerVersions} that keep them. Thread safe.
 */
final class FormerShards {
  private static final Logger logger = LoggerFactory.getLogger(FormerShards.class);

  private final MetadataLog metadata;
  private final SharedStore store;
  private final FormerVersions versions;
  private final Census census;
  private final TimeSource clock;
  private final SweepSchedule schedule;

  /** The layouts that the catalog had at the last sweep. */
  private volatile Set<UUID> sweptLayouts = Set.of();

  /** The names of the shared collections then, by their layouts. */
  private volatile Map<UUID, String> sweptNames = Map.of();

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
    this.versions = new FormerVersions(versions, metadata);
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
    Map<UUID, String> names = sharedNames();
    if (!layouts.containsAll(sweptLayouts)
        || !names.entrySet().containsAll(sweptNames.entrySet())) {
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
      Leftovers left = sweep();
      left.requireNoObstacle();
      hasLeftovers = left.exist();
      isFailing = false;
    } catch (RuntimeException e) {
      if (!isFailing && !Thread.currentThread().isInterrupted()) {
        logger.warn("Cannot delete the shared segments of former shards yet: {}", e.toString());
      }
      isFailing = true;
    } finally {
      schedule.swept(
          clock.nanoTime(),
          hasLeftovers ? SweepSchedule.Remains.GARBAGE : SweepSchedule.Remains.NONE);
      isSweeping = false;
    }
  }

  private Map<UUID, String> sharedNames() {
    return metadata.entries().stream()
        .filter(VersionPublisher::hasVersions)
        .collect(Collectors.toMap(CatalogEntry::uuid, entry -> entry.spec().name()));
  }

  /** Deletes the objects that no clone and no successor needs. It fails with the store's error. */
  Leftovers sweep() {
    if (!store.isOwn()) {
      return Leftovers.NONE;
    }
    boolean keepsVersions = versions.sweep();
    Leftovers left = sweepSegments();
    return keepsVersions ? left.incomplete() : left;
  }

  private Leftovers sweepSegments() {
    StoredObjects<JobFolder> stored = store.list(JobFolder.ALL);
    if (former(stored).isEmpty()) {
      return Leftovers.NONE;
    }
    // This catalog is later than the listing, so it knows every shard that has written there.
    metadata.awaitLatest();
    return Leftovers.ofDeleting(former(stored), stored, Long.MAX_VALUE, census, Optional.empty());
  }

  private List<JobFolder> former(StoredObjects<JobFolder> stored) {
    Set<UUID> groups = Placement.allGroups(metadata.entries());
    return stored.folders().stream().filter(each -> !groups.contains(each.group())).toList();
  }
}
