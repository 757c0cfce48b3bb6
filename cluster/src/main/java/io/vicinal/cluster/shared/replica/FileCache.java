package io.vicinal.cluster.shared.replica;

import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.store.CacheSize;
import io.vicinal.cluster.shared.store.SharedStore;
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

/**
 * Keeps the local copies of a node's shared segments within the size of its cache, and within the
 * room on its disk. The copies are the segments' own files, so they survive a restart. One thread
 * at a time {@linkplain #balance balances}.
 */
public final class FileCache {
  private final StorageDirectory disk;
  private final long limit;
  private final SharedStore store;
  private final TimeSource clock;
  private final Map<LocalShard, ReplicaCopies> replicas = new HashMap<>();
  private volatile Use use = new Use(0, 0);

  /** The bytes of the evictable files that are on the disk, and of those that are not. */
  public record Use(long localBytes, long evictedBytes) {}

  public FileCache(StorageDirectory disk, CacheSize size, SharedStore store, TimeSource clock) {
    this.disk = disk;
    this.limit = size.fileBytes();
    this.store = store;
    this.clock = clock;
  }

  /** As of the last call of {@link #balance}. */
  public Use use() {
    return use;
  }

  /**
   * Evicts all files that do not fit, and fetches at most one, so that evictions never wait for
   * long. Returns whether another call is due at once.
   */
  public boolean balance(List<LocalShard> shards) {
    replicas.keySet().retainAll(Set.copyOf(shards));
    List<ReplicaCopies.File> files = new ArrayList<>();
    for (LocalShard shard : shards) {
      ReplicaCopies replica =
          replicas.computeIfAbsent(
              shard, any -> new ReplicaCopies(LedgerLog.of(shard), store, clock));
      replica.attempt(() -> files.addAll(replica.files()));
      if (!replica.isShared()) {
        replica.attempt(replica::dropReferences);
      }
    }
    use = new Use(bytes(files, true), bytes(files, false));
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
    for (ReplicaCopies.File file : plan.evictions()) {
      if (!file.replica().isPaused()) {
        file.replica().attempt(() -> file.replica().evict(file));
      }
    }
    // A collection that is no longer shared gets all its files back, whatever the cache's size.
    Optional<ReplicaCopies.File> next =
        Stream.concat(byShared.getOrDefault(false, List.of()).stream(), plan.fetches().stream())
            .filter(file -> !file.isLocal() && file.bytes() <= spare)
            .filter(file -> !file.replica().isDamaged(file) && !file.replica().isPaused())
            .findFirst();
    return next.filter(file -> file.replica().attempt(() -> file.replica().fetch(file)))
        .isPresent();
  }

  private static long bytes(List<ReplicaCopies.File> files, boolean areLocal) {
    return files.stream()
        .filter(file -> file.isLocal() == areLocal)
        .mapToLong(ReplicaCopies.File::bytes)
        .sum();
  }
}
