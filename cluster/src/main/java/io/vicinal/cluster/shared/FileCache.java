package io.vicinal.cluster.shared;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the local copies of a node's shared segments within the size of its cache, and within the
 * room on its disk. The copies are the segments' own files, so they survive a restart. One thread
 * at a time {@linkplain #balance balances}.
 */
final class FileCache {
  private static final Logger logger = LoggerFactory.getLogger(FileCache.class);

  private final StorageDirectory disk;
  private final long limit;
  private final SharedStore store;
  private final TimeSource clock;
  private final Map<LocalShard, ReplicaCopies> replicas = new HashMap<>();
  private volatile Use use = new Use(0, 0);
  private boolean isFailing;
  private long failedAt;

  /** The bytes of the evictable files that are on the disk, and of those that are not. */
  record Use(long localBytes, long evictedBytes) {}

  FileCache(StorageDirectory disk, CacheSize size, SharedStore store, TimeSource clock) {
    this.disk = disk;
    this.limit = size.fileBytes();
    this.store = store;
    this.clock = clock;
  }

  /** As of the last call of {@link #balance}. */
  Use use() {
    return use;
  }

  /**
   * Evicts all files that do not fit, and fetches at most one, so that evictions never wait for
   * long. Returns whether another call is due at once.
   */
  boolean balance(List<LocalShard> shards) {
    replicas.keySet().retainAll(Set.copyOf(shards));
    List<ReplicaCopies.File> files = new ArrayList<>();
    for (LocalShard shard : shards) {
      ReplicaCopies replica =
          replicas.computeIfAbsent(
              shard, any -> new ReplicaCopies(LedgerLog.of(shard), store, clock));
      attempt(replica, () -> files.addAll(replica.files()));
      if (!replica.isShared()) {
        attempt(replica, replica::dropReferences);
      }
    }
    use = new Use(bytes(files, true), bytes(files, false));
    if (isFailing && clock.nanoTime() - failedAt < ShardSharing.RETRY.toNanos()) {
      return false;
    }
    return carryOut(files);
  }

  private boolean carryOut(List<ReplicaCopies.File> files) {
    Map<Boolean, List<ReplicaCopies.File>> byShared =
        files.stream().collect(Collectors.partitioningBy(file -> file.replica().isShared()));
    List<ReplicaCopies.File> shared = byShared.getOrDefault(true, List.of());
    // Writes are refused within one headroom, and a merge needs room before that.
    long spare = disk.freeBytes() - 2 * DiskLevels.of(disk).headroom();
    long local = bytes(shared, true);
    CachePlan<ReplicaCopies.File> plan =
        CachePlan.of(shared, local + Math.min(limit - local, spare));
    boolean isSound = true;
    for (ReplicaCopies.File file : plan.evictions()) {
      isSound = isSound && attempt(file.replica(), () -> file.replica().evict(file));
    }
    // A collection that is no longer shared gets all its files back, whatever the cache's size.
    Optional<ReplicaCopies.File> next =
        Stream.concat(byShared.getOrDefault(false, List.of()).stream(), plan.fetches().stream())
            .filter(file -> !file.isLocal() && file.bytes() <= spare)
            .filter(file -> !file.replica().isDamaged(file))
            .findFirst();
    if (isSound && next.isPresent()) {
      isSound = attempt(next.get().replica(), () -> next.get().replica().fetch(next.get()));
    }
    isFailing = !isSound;
    return isSound && next.isPresent();
  }

  private static long bytes(List<ReplicaCopies.File> files, boolean areLocal) {
    return files.stream()
        .filter(file -> file.isLocal() == areLocal)
        .mapToLong(ReplicaCopies.File::bytes)
        .sum();
  }

  /** Returns false if the store has failed, which would fail the other files too. */
  private boolean attempt(ReplicaCopies replica, Runnable work) {
    try {
      work.run();
      return true;
    } catch (VicinalException e) {
      if (replica.shard().engine().hasEnded()) {
        logger.debug("{} was closed while its cache changed", replica.shard().name(), e);
        return true;
      }
      if (!isFailing) {
        logger.warn(
            "{} cannot evict or fetch a shared file, and will try again: {}",
            replica.shard().name(),
            e.getMessage());
      }
      isFailing = true;
      failedAt = clock.nanoTime();
      return false;
    }
  }
}
