package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.ClusterCensus;
import io.vicinal.cluster.shared.census.Leftovers;
import io.vicinal.cluster.shared.census.LocalCensus;
import io.vicinal.cluster.shared.replica.FileCache;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.replica.NodeSharing;
import io.vicinal.cluster.shared.replica.ShardSharing;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.shared.store.StoreGeneration;
import io.vicinal.cluster.shared.version.SharedVersions;
import io.vicinal.cluster.shared.version.VersionStore;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the uploads, downloads, sweeps and evictions of all shared collections on a node. Thread
 * safe.
 */
public final class SharedSegments implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(SharedSegments.class);

  private static final int CLOSE_SECONDS = 5;

  /** Transfers mostly wait for the store, and each holds a few MiB of heap. */
  private static final int THREADS = 4;

  private final OpenCollections collections;
  private final ClusterCensus census;
  private final Optional<Parts> parts;
  private final SharedVersions versions;
  private final Map<LocalShard, ShardSharing> replicas = new ConcurrentHashMap<>();
  private final ThreadPoolExecutor transfers = DatabaseThreads.onDemand(THREADS, "share");

  /** Apart from the transfers, which may wait for the room that an eviction makes. */
  private final ThreadPoolExecutor evictions = DatabaseThreads.onDemand(1, "evict");

  /** Apart from the transfers, which may take longer than the interval of the renewals. */
  private final ThreadPoolExecutor renewals = DatabaseThreads.onDemand(1, "renew");

  /**
   * Counts the uses of the store that no replica here may answer for: a shared replica has left the
   * node, or the node has read an upload. The first use stands for the node's former runs.
   */
  private final AtomicLong strayUses = new AtomicLong(1);

  /** The number of those uses whose objects and pages a purge has deleted. */
  private volatile long purgedUses;

  private volatile boolean isBalancing;

  /** What only a node with a store has. */
  private record Parts(
      NodeSharing access,
      BackedDisk.Store backing,
      VersionStore versions,
      FileCache cache,
      StoreGeneration generation,
      FormerShards former,
      UploadGate uploads) {}

  /**
   * What the node has transferred since its start, and what it keeps.
   *
   * @param downloadedBytes those of whole files
   * @param fetchedBytes those of the ranges that reads of evicted files have needed
   * @param localBytes those of the evictable files on the disk
   * @param failingShards its replicas whose last upload, download or sweep has failed
   * @param versionLag the longest time for which writes may have missed the versions that it
   *     publishes
   * @param writePauses the sum of the pauses of writes, for uploads that lagged
   */
  public record Statistics(
      long uploadedBytes,
      long downloadedBytes,
      long fetchedBytes,
      long localBytes,
      long evictedBytes,
      long failingShards,
      Duration versionLag,
      Duration writePauses) {
    public static final Statistics NONE =
        new Statistics(0, 0, 0, 0, 0, 0, Duration.ZERO, Duration.ZERO);
  }

  /**
   * The cluster as this node knows it.
   *
   * @param node the name of this node
   * @param nodes the names of all nodes
   * @param directories the identities of their data directories
   */
  public record Cluster(
      String node, Supplier<List<String>> nodes, Supplier<Set<UUID>> directories, Peers peers) {}

  /** Sends no request yet. */
  public SharedSegments(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      StateOffers offers,
      BackedDisk disk,
      Cluster cluster) {
    this.collections = collections;
    LocalCensus local =
        new LocalCensus(
            disk,
            collections::shards,
            group -> offers.keepsFilesOf(group) || collections.hasClosedFilesOf(group));
    this.census =
        new ClusterCensus(
            local, lifecycle.metadata(), cluster.node(), cluster.nodes(), cluster.peers());
    this.parts = disk.store().map(store -> connect(store, disk, lifecycle, cluster));
    this.versions =
        new SharedVersions(
            lifecycle,
            collections,
            parts.map(some ->
                new SharedVersions.Parts(some.access(), some.versions(), offers, some.backing())),
            shard -> Optional.ofNullable(replicas.get(shard)).flatMap(ShardSharing::uploadFailure));
  }

  private Parts connect(
      BackedDisk.Store backing, BackedDisk disk, CollectionLifecycle lifecycle, Cluster cluster) {
    SegmentStore objects = backing.location().store();
    StoreGeneration generation =
        new StoreGeneration(
            objects,
            cluster.directories(),
            lifecycle.metadata(),
            disk.directory(),
            collections.clock().nanoTime());
    SharedStore store =
        new SharedStore(
            objects,
            cluster.directories(),
            generation::requireCurrent,
            this::evictedFolders,
            backing.keys());
    lifecycle.sharing().useStore(store::requireOwned);
    VersionStore stored = new VersionStore(store);
    Census withVersions = stored.pinning(census);
    return new Parts(
        new NodeSharing(store, disk.holds(), withVersions),
        backing,
        stored,
        new FileCache(disk.directory(), backing.size(), store, collections.clock()),
        generation,
        new FormerShards(lifecycle.metadata(), store, stored, withVersions, collections.clock()),
        new UploadGate(
            store,
            backing,
            () -> lifecycle.peers().features().require(Feature.SHARED_SEGMENTS, "an upload"),
            strayUses::incrementAndGet));
  }

  private Set<JobFolder> evictedFolders() {
    List<LocalShard> shards = collections.shards();
    // The listing reads the disk. The cache knows of snapshots too, but only a second later.
    if (parts.filter(some -> some.cache().use().evictedBytes() > 0).isEmpty()
        && shards.stream().noneMatch(shard -> shard.engine().maintenance().copies().areEvicted())) {
      return Set.of();
    }
    return shards.stream()
        .filter(SharedSegments::usesStore)
        .flatMap(shard -> shard.engine().maintenance().copies().list().stream())
        .filter(copy -> !copy.evicted().isEmpty())
        .map(copy -> copy.reference().folder())
        .collect(Collectors.toSet());
  }

  private static boolean usesStore(LocalShard shard) {
    return shard.engine().maintenance().exchange().isInUse()
        || shard.engine().maintenance().copies().areEvicted();
  }

  /** Wraps the data keys in the store with another key; fails if the store cannot be reached. */
  public void changeKey(KeyEncryptionKey key) {
    parts.ifPresent(some -> some.access().store().changeKey(key));
  }

  /** The versions of shared collections. */
  public SharedVersions versions() {
    return versions;
  }

  /** Stages the segments that writers upload themselves. It fails if the node has no store. */
  public UploadGate uploads() {
    return parts.orElseThrow(() -> SharedLocation.missing("take an upload")).uploads();
  }

  /** Answers a round of another node's census. */
  public ByteBuffer answerCensus(ByteBuffer request) {
    return census.answer(request);
  }

  /** The counters of this node. */
  public Statistics statistics() {
    long failing = replicas.values().stream().filter(ShardSharing::isFailing).count();
    Duration pauses = collections.throttle().paused();
    return parts
        .map(some ->
            new Statistics(
                some.access().store().uploadedBytes(),
                some.access().store().downloadedBytes(),
                some.backing().evicted().fetchedBytes(),
                some.cache().use().localBytes(),
                some.cache().use().evictedBytes(),
                failing,
                versions.lag(),
                pauses))
        .orElse(new Statistics(0, 0, 0, 0, 0, failing, Duration.ZERO, pauses));
  }

  /**
   * Deletes what a purged collection has given up of the objects of other shards: of those that
   * were split, replaced or dropped, and of those that it was cloned from. It may wait for the
   * store, and fails with the store's error.
   *
   * @return false if a reader still holds one of them, so that the call must be repeated
   */
  public boolean purgeOtherShards() {
    if (parts.isEmpty()) {
      return true;
    }
    long known = strayUses.get();
    List<Leftovers> left = new ArrayList<>(List.of(parts.get().former().sweep()));
    replicas.values().forEach(replica -> left.add(replica.sweepLeftovers()));
    left.forEach(Leftovers::requireNoObstacle);
    if (left.stream().anyMatch(Leftovers::delayPurge)) {
      return false;
    }
    parts.get().backing().evicted().forgetClosedFiles();
    purgedUses = known;
    return true;
  }

  /**
   * As {@link #purgeOtherShards}, for a collection that is not shared at present. It asks the store
   * only the first time after the node's start, after a shared replica has left the node, or after
   * the node has read an upload.
   */
  public boolean purgeOtherShardsIfAnyLeft() {
    return strayUses.get() == purgedUses || purgeOtherShards();
  }

  /** Refuses a request for a shared collection if the node has no store. */
  public void requireStore() {
    if (parts.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "shared is true, but this node has no shared.location; set that option on every node, or"
              + " leave out shared");
    }
  }

  /** Starts the work that is due, and waits for none. For one thread, about once a second. */
  public void advance() {
    List<LocalShard> shards = collections.shards();
    if (replicas.keySet().retainAll(Set.copyOf(shards))) {
      strayUses.incrementAndGet();
    }
    for (LocalShard shard : shards) {
      try {
        if (replicas.containsKey(shard) || usesStore(shard)) {
          replicas.computeIfAbsent(shard, this::sharingOf).advance(transfers);
        }
      } catch (RuntimeException e) {
        if (!shard.engine().hasEnded() && !transfers.isShutdown()) {
          logger.error("sharing the segments of {} failed and will be retried", shard.name(), e);
        }
      }
    }
    versions.advance();
    if (parts.isPresent() && !transfers.isShutdown()) {
      if (versions.isAgreed()) {
        parts.get().generation().advance(renewals, collections.clock().nanoTime());
      }
      parts.get().former().advance(transfers);
      if (!isBalancing) {
        isBalancing = true;
        evictions.execute(() -> balance(parts.get().cache()));
      }
    }
  }

  private ShardSharing sharingOf(LocalShard shard) {
    return new ShardSharing(LedgerLog.of(shard), parts.map(Parts::access), collections.clock());
  }

  private void balance(FileCache cache) {
    try {
      boolean isDue = true;
      while (isDue && !evictions.isShutdown()) {
        isDue = cache.balance(collections.shards().stream().filter(LocalShard::isReady).toList());
      }
    } catch (RuntimeException e) {
      logger.error("balancing the cache of shared segments failed and will be retried", e);
    } finally {
      isBalancing = false;
    }
  }

  /**
   * Interrupts the transfers, and ends the waiting of log entries for the store. Each engine waits
   * for the transfers and the evictions that touch its files.
   */
  @Override
  public void close() {
    collections.shards().forEach(shard -> shard.engine().stopWaitingForStore());
    versions.close();
    transfers.shutdownNow();
    evictions.shutdown();
    renewals.shutdownNow();
    awaitTransfers();
  }

  /** An upload to a folder ignores the interrupt, and would write after the node has stopped. */
  private void awaitTransfers() {
    try {
      if (!transfers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        logger.warn("Stopping while a transfer of shared segments still waits for the store");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
