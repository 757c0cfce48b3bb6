package io.vicinal.core.engine.collection;

import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.snapshot.SnapshotCache;
import io.vicinal.core.io.WritePace;
import java.util.concurrent.Executor;

/** Options for engines that do their work in the calling thread. */
public final class TestEngineOptions {
  private static final Executor CALLER = Runnable::run;

  private TestEngineOptions() {}

  /** As {@link EngineOptions#singleThreaded}, with other limits of the growing segment. */
  public static EngineOptions growingTo(long rows, long bytes) {
    return of(EngineOptions.singleThreaded().storage().withGrowingLimits(rows, bytes));
  }

  /** As {@link EngineOptions#singleThreaded}, with another clock. */
  public static EngineOptions by(TimeSource clock) {
    return of(EngineOptions.singleThreaded().storage().withClock(clock));
  }

  private static EngineOptions of(StorageOptions storage) {
    return EngineOptions.of(storage, 1, CALLER, CALLER, CALLER);
  }

  /** The options with another pace of merges. */
  public static EngineOptions with(EngineOptions options, WritePace pace) {
    return with(options, pace, options.snapshotCache());
  }

  /** The options with other memory for snapshots. */
  public static EngineOptions with(EngineOptions options, SnapshotCache snapshots) {
    return with(options, options.mergePace(), snapshots);
  }

  private static EngineOptions with(
      EngineOptions options, WritePace pace, SnapshotCache snapshots) {
    return new EngineOptions(
        options.storage(),
        options.buildThreads(),
        options.executors(),
        pace,
        snapshots,
        options.filterCache(),
        options.expiryClock(),
        options.keepsExpired(),
        options.segmentVersions());
  }
}
