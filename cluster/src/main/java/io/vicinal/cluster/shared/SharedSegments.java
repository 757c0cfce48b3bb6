package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.collection.SharingGuard;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.remote.SegmentStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the uploads, downloads and sweeps of all shared collections on a node. Thread safe. */
public final class SharedSegments implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(SharedSegments.class);

  /** Transfers mostly wait for the store, and each holds a few MiB of heap. */
  private static final int THREADS = 4;

  private final OpenCollections collections;
  private final MetadataLog metadata;
  private final SharingGuard guard;
  private final Supplier<Set<UUID>> cluster;
  private final Map<LocalShard, ShardSharing> replicas = new ConcurrentHashMap<>();
  private final ThreadPoolExecutor transfers =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          DatabaseThreads.named("share"));

  private volatile Optional<SharedStore> store = Optional.empty();

  /** A node opens its replicas first, and learns only then whether it has a store. */
  private volatile boolean isConfigured;

  /** The layouts that the catalog had at the last sweep. */
  private volatile Set<UUID> sweptLayouts = Set.of();

  /** How often shared replicas have left this node. The first time stands for its former runs. */
  private final AtomicLong departures = new AtomicLong(1);

  /** The number of departures whose objects a purge has deleted. */
  private volatile long purgedDepartures;

  private volatile long sweepAt;
  private volatile boolean isSweeping;

  /**
   * What the node has transferred since its start.
   *
   * @param failingShards its replicas whose last upload or download has failed
   */
  public record Statistics(long uploadedBytes, long downloadedBytes, long failingShards) {
    public static final Statistics NONE = new Statistics(0, 0, 0);
  }

  /**
   * Shares nothing until it is told whether the node has a store.
   *
   * @param cluster the identities of the cluster's data directories
   */
  public SharedSegments(
      CollectionLifecycle lifecycle, OpenCollections collections, Supplier<Set<UUID>> cluster) {
    this.collections = collections;
    this.metadata = lifecycle.metadata();
    this.guard = lifecycle.sharing();
    this.cluster = cluster;
    this.sweepAt = collections.clock().nanoTime();
    transfers.allowCoreThreadTimeOut(true);
  }

  /**
   * Gives the node its store, which the caller closes after the database. Sends no request yet.
   *
   * @param encryption that of the node's files
   */
  public void use(SegmentStore objects, Encryption encryption) {
    SharedStore opened = new SharedStore(objects, cluster, encryption);
    store = Optional.of(opened);
    guard.useStore(opened::requireOwned);
    isConfigured = true;
  }

  /** Says that the node has no store, so that each shared replica that needs one reports that. */
  public void useNoStore() {
    isConfigured = true;
  }

  /** Wraps the data keys in the store with another key; fails if the store cannot be reached. */
  public void changeKey(KeyEncryptionKey key) {
    store.ifPresent(some -> some.changeKey(key));
  }

  /** The counters of this node. */
  public Statistics statistics() {
    return new Statistics(
        store.map(SharedStore::uploadedBytes).orElse(0L),
        store.map(SharedStore::downloadedBytes).orElse(0L),
        replicas.values().stream().filter(ShardSharing::isFailing).count());
  }

  /**
   * Deletes the objects of shards that were split, replaced or dropped, for a purge. It may wait
   * for the store, and fails with the store's error.
   */
  public void purgeFormerShards() {
    long known = departures.get();
    if (hasStore()) {
      deleteFormerShards();
      purgedDepartures = known;
    }
  }

  /**
   * As {@link #purgeFormerShards}, for a collection that is not shared at present. It asks the
   * store only the first time after the node's start, or after a shared replica has left the node.
   */
  public void purgeFormerShardsIfAnyLeft() {
    if (departures.get() != purgedDepartures) {
      purgeFormerShards();
    }
  }

  /** Refuses a request for a shared collection if the node has no store. */
  public void requireStore() {
    if (!hasStore()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "shared is true, but this node has no shared.location; set that option on every node, or"
              + " leave out shared");
    }
  }

  private boolean hasStore() {
    return store.isPresent();
  }

  /** Starts the work that is due, and waits for none. For one thread, about once a second. */
  public void advance() {
    if (!isConfigured) {
      return;
    }
    List<LocalShard> shards = collections.shards();
    if (replicas.keySet().retainAll(Set.copyOf(shards))) {
      departures.incrementAndGet();
    }
    for (LocalShard shard : shards) {
      try {
        if (replicas.containsKey(shard) || shard.engine().maintenance().exchange().isInUse()) {
          replicas.computeIfAbsent(shard, this::sharingOf).advance(transfers);
        }
      } catch (RuntimeException e) {
        if (!shard.engine().hasEnded() && !transfers.isShutdown()) {
          logger.error("sharing the segments of {} failed and will be retried", shard.name(), e);
        }
      }
    }
    sweepIfDue();
  }

  private ShardSharing sharingOf(LocalShard shard) {
    return new ShardSharing(LedgerLog.of(shard), () -> store, collections.clock());
  }

  private void sweepIfDue() {
    if (!hasStore() || isSweeping || !metadata.isLeader()) {
      return;
    }
    Set<UUID> layouts =
        metadata.entries().stream().map(CatalogEntry::uuid).collect(Collectors.toSet());
    boolean isDue =
        !layouts.containsAll(sweptLayouts) || collections.clock().nanoTime() - sweepAt >= 0;
    sweptLayouts = layouts;
    if (isDue) {
      isSweeping = true;
      transfers.execute(this::sweep);
    }
  }

  private void sweep() {
    long pause = ShardSharing.SWEEP.toNanos();
    try {
      deleteFormerShards();
    } catch (RuntimeException e) {
      pause = Adopter.PATIENCE.toNanos();
      if (!transfers.isShutdown()) {
        logger.warn("Cannot delete the shared segments of former shards yet: {}", e.toString());
      }
    } finally {
      sweepAt = collections.clock().nanoTime() + pause;
      isSweeping = false;
    }
  }

  /** Deletes the objects of the shards that were dropped, split or replaced. */
  private void deleteFormerShards() {
    SharedStore objects = store.orElseThrow();
    StoredObjects stored = objects.list(JobFolder.ALL);
    if (!former(stored).isEmpty()) {
      objects.requireOwned();
      // This catalog is later than the listing, so it knows every shard that has written there.
      metadata.awaitLatest();
      former(stored).forEach(stored::delete);
    }
  }

  private List<JobFolder> former(StoredObjects stored) {
    Set<UUID> groups = Placement.allGroups(metadata.entries());
    return stored.folders().stream().filter(each -> !groups.contains(each.group())).toList();
  }

  /** Interrupts the transfers. Each engine waits for those that touch its files. */
  @Override
  public void close() {
    transfers.shutdownNow();
  }
}
