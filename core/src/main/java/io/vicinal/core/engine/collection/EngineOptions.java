package io.vicinal.core.engine.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.ExpiryClock;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.snapshot.SnapshotCache;
import io.vicinal.core.io.WritePace;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.SegmentVersions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executor;

/**
 * Configures how engines use memory, threads and disk. Engines that are given the same object share
 * the pace of merges and the memory for snapshots and filters.
 *
 * @param storage limits of each engine
 * @param buildThreads threads that build a graph together, 1..256
 * @param executors where the work in the background runs
 * @param mergePace how fast merged segments are written
 * @param snapshotCache opened snapshots
 * @param filterCache rows that passed recent filters
 * @param expiryClock by which the time of snapshots is over; it follows no brief jump ahead
 * @param keepsExpired whether somebody else deletes snapshots whose time is over
 * @param segmentVersions whether large segments get the format that is opened without reading it
 */
public record EngineOptions(
    StorageOptions storage,
    int buildThreads,
    EngineExecutors executors,
    WritePace mergePace,
    SnapshotCache snapshotCache,
    FilterCache filterCache,
    InstantSource expiryClock,
    boolean keepsExpired,
    SegmentVersions segmentVersions) {
  /** Refuses another number of threads. */
  public EngineOptions {
    if (buildThreads < 1 || buildThreads > 256) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, "buildThreads is " + buildThreads + "; expected 1..256");
    }
  }

  /**
   * Options for the engines of one database.
   *
   * @param buildThreads threads that build a graph together
   * @param buildExecutor has them, and also checks recall
   * @param sealExecutor seals growing segments
   * @param mergeExecutor merges segments
   */
  public static EngineOptions of(
      StorageOptions storage,
      int buildThreads,
      Executor buildExecutor,
      Executor sealExecutor,
      Executor mergeExecutor) {
    return of(
        storage,
        buildThreads,
        new EngineExecutors(
            buildExecutor, sealExecutor, mergeExecutor, mergeExecutor, buildExecutor));
  }

  /** Options for the engines of one database, with an executor for each kind of work. */
  public static EngineOptions of(
      StorageOptions storage, int buildThreads, EngineExecutors executors) {
    return new EngineOptions(
        storage,
        buildThreads,
        executors,
        WritePace.of(storage.mergeBytesPerSecond()),
        SnapshotCache.of(storage.snapshotBytes()),
        new FilterCache(storage.filterBytes(), storage.budget()),
        new ExpiryClock(storage.clock()),
        false,
        SegmentVersions.ALL);
  }

  /** Everything by the calling thread, as fast as the disk takes it: for tests and small tools. */
  public static EngineOptions singleThreaded() {
    Executor caller = Runnable::run;
    return of(StorageOptions.DEFAULT.withMergePace(Long.MAX_VALUE), 1, caller, caller, caller);
  }

  /**
   * These options for replicas of one log: snapshots are deleted by its entries alone, since the
   * replicas have clocks of their own.
   */
  public EngineOptions keepingExpired() {
    return new EngineOptions(
        storage,
        buildThreads,
        executors,
        mergePace,
        snapshotCache,
        filterCache,
        expiryClock,
        true,
        segmentVersions);
  }

  /** These options with another rule for the format of segments. */
  public EngineOptions with(SegmentVersions other) {
    return new EngineOptions(
        storage,
        buildThreads,
        executors,
        mergePace,
        snapshotCache,
        filterCache,
        expiryClock,
        keepsExpired,
        other);
  }

  /** The memory of all engines that have these options. */
  public MemoryBudget budget() {
    return storage.budget();
  }

  /** By which snapshots are deleted whose time is over. */
  InstantSource deletionClock() {
    return keepsExpired ? InstantSource.fixed(Instant.MIN) : expiryClock;
  }
}
