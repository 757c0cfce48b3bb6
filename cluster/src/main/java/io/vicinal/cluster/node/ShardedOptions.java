package io.vicinal.cluster.node;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.time.Duration;

/**
 * How a sharded database uses memory, threads and disk.
 *
 * @param log how the replicated logs are kept
 * @param storage limits of shards in memory and on disk
 * @param replay how much a restart may have to replay
 * @param maxWriteBytes bytes of writes to all shards together that wait for the logs on the heap, 1
 *     or more; a write beyond them is refused with OVERLOADED, unless it comes alone
 * @param buildThreads threads that build graphs, 1..256
 * @param searchThreads threads that search shards beside that of the caller, 1..256
 * @param encryption whether the files are encrypted, and under which key; settled by the first
 *     opening
 * @param searchCacheBytes heap for the answers to repeated searches; 0 for no cache
 */
public record ShardedOptions(
    RatisOptions log,
    StorageOptions storage,
    ReplayLimits replay,
    long maxWriteBytes,
    int buildThreads,
    int searchThreads,
    Encryption encryption,
    long searchCacheBytes) {
  /** The defaults {@link #within} the budget that the databases of this process share. */
  public static final ShardedOptions DEFAULT = within(MemoryBudget.shared());

  /**
   * When what a shard has in memory is sealed, so that a restart has no more to replay.
   *
   * @param bytes of entries, 1 or more
   * @param age of the oldest entry, positive
   */
  public record ReplayLimits(long bytes, Duration age) {
    /** Refuses values outside the ranges above. */
    public ReplayLimits {
      require(bytes >= 1, "maxReplayBytes", bytes, "1 or more");
      require(!age.isNegative() && !age.isZero(), "maxReplayAge", age, "a positive duration");
    }
  }

  /** Refuses values outside the ranges above. */
  public ShardedOptions {
    require(searchCacheBytes >= 0, "searchCacheBytes", searchCacheBytes, "0 or more");
    require(maxWriteBytes >= 1, "maxWriteBytes", maxWriteBytes, "1 or more");
    require(buildThreads >= 1 && buildThreads <= 256, "buildThreads", buildThreads, "1..256");
    require(searchThreads >= 1 && searchThreads <= 256, "searchThreads", searchThreads, "1..256");
  }

  /**
   * As many threads as there are processors, at most 256 MiB or 15 minutes to replay, the defaults
   * of {@link StorageOptions}, files not encrypted. Writes get a third of the budget's share for
   * logs; repeated searches a quarter of that for caches, and at most 32 MiB.
   */
  public static ShardedOptions within(MemoryBudget budget) {
    return new ShardedOptions(
        RatisOptions.DEFAULT,
        StorageOptions.within(budget),
        new ReplayLimits(256L << 20, Duration.ofMinutes(15)),
        Math.max(1, budget.limit(MemoryPart.LOGS) / 3),
        processors(),
        processors(),
        Encryption.NONE,
        Math.min(32L << 20, budget.limit(MemoryPart.CACHES) / 4));
  }

  /** The memory of the node. */
  public MemoryBudget budget() {
    return storage.budget();
  }

  /** These options with other limits of shards. */
  public ShardedOptions withStorage(StorageOptions other) {
    return new ShardedOptions(
        log,
        other,
        replay,
        maxWriteBytes,
        buildThreads,
        searchThreads,
        encryption,
        searchCacheBytes);
  }

  /** These options with other limits of what a shard has in memory. */
  public ShardedOptions withGrowingLimits(long rows, long bytes) {
    return withStorage(storage.withGrowingLimits(rows, bytes));
  }

  /** These options with another pace of merges. */
  public ShardedOptions withMergePace(long bytesPerSecond) {
    return withStorage(storage.withMergePace(bytesPerSecond));
  }

  /** These options with other memory for snapshots. */
  public ShardedOptions withSnapshotMemory(long bytes) {
    return withStorage(storage.withSnapshotMemory(bytes));
  }

  /** These options with other memory for the rows that passed recent filters. */
  public ShardedOptions withFilterMemory(long bytes) {
    return withStorage(storage.withFilterMemory(bytes));
  }

  /** These options with another clock. */
  public ShardedOptions withClock(TimeSource other) {
    return withStorage(storage.withClock(other));
  }

  /** These options with other numbers of threads. */
  public ShardedOptions withThreads(int building, int searching) {
    return new ShardedOptions(
        log, storage, replay, maxWriteBytes, building, searching, encryption, searchCacheBytes);
  }

  /** These options with other keys of the files. */
  public ShardedOptions withEncryption(Encryption other) {
    return new ShardedOptions(
        log, storage, replay, maxWriteBytes, buildThreads, searchThreads, other, searchCacheBytes);
  }

  /** These options with other memory for the answers to repeated searches. */
  public ShardedOptions withSearchCache(long bytes) {
    return new ShardedOptions(
        log, storage, replay, maxWriteBytes, buildThreads, searchThreads, encryption, bytes);
  }

  private static int processors() {
    return Math.min(256, Runtime.getRuntime().availableProcessors());
  }

  private static void require(boolean legal, String name, Object value, String expected) {
    if (!legal) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, name + " is " + value + "; expected " + expected);
    }
  }
}
