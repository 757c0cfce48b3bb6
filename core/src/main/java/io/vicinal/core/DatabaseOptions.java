package io.vicinal.core;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.log.LogOptions;
import java.time.Duration;

/**
 * How an embedded database uses memory, threads and disk.
 *
 * @param log when acknowledged writes are durable, and how large the log's files are
 * @param storage limits of collections in memory and on disk
 * @param maxGrowingAge how long after a write what is in memory is sealed, however little it is, so
 *     that an opening has no more to replay; positive
 * @param buildThreads threads that build graphs, 1..256
 * @param encryption whether the files are encrypted, and under which key; settled by the first
 *     opening
 */
public record DatabaseOptions(
    LogOptions log,
    StorageOptions storage,
    Duration maxGrowingAge,
    int buildThreads,
    Encryption encryption) {
  /**
   * Durable acknowledgements; as many threads as there are processors; the defaults of {@link
   * StorageOptions}; sealed after 15 minutes; files not encrypted.
   */
  public static final DatabaseOptions DEFAULT =
      new DatabaseOptions(
          LogOptions.DEFAULT,
          StorageOptions.DEFAULT,
          Duration.ofMinutes(15),
          Math.min(256, Runtime.getRuntime().availableProcessors()),
          Encryption.NONE);

  /** Refuses values outside the ranges above. */
  public DatabaseOptions {
    if (maxGrowingAge.isNegative() || maxGrowingAge.isZero()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "maxGrowingAge is " + maxGrowingAge + "; expected a positive duration");
    }
    if (buildThreads < 1 || buildThreads > 256) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, "buildThreads is " + buildThreads + "; expected 1..256");
    }
  }

  /** These options with another log. */
  public DatabaseOptions withLog(LogOptions other) {
    return new DatabaseOptions(other, storage, maxGrowingAge, buildThreads, encryption);
  }

  /** These options with other limits of collections. */
  public DatabaseOptions withStorage(StorageOptions other) {
    return new DatabaseOptions(log, other, maxGrowingAge, buildThreads, encryption);
  }

  /** These options with other limits of what is in memory. */
  public DatabaseOptions withGrowingLimits(long rows, long bytes) {
    return withStorage(storage.withGrowingLimits(rows, bytes));
  }

  /** These options with another age at which what is in memory is sealed. */
  public DatabaseOptions withGrowingAge(Duration age) {
    return new DatabaseOptions(log, storage, age, buildThreads, encryption);
  }

  /** These options with another pace of merges. */
  public DatabaseOptions withMergePace(long bytesPerSecond) {
    return withStorage(storage.withMergePace(bytesPerSecond));
  }

  /** These options with other memory for snapshots. */
  public DatabaseOptions withSnapshotMemory(long bytes) {
    return withStorage(storage.withSnapshotMemory(bytes));
  }

  /** These options with other memory for the rows that passed recent filters. */
  public DatabaseOptions withFilterMemory(long bytes) {
    return withStorage(storage.withFilterMemory(bytes));
  }

  /** These options with another clock. */
  public DatabaseOptions withClock(TimeSource other) {
    return withStorage(storage.withClock(other));
  }

  /** These options with another number of threads for building. */
  public DatabaseOptions withBuildThreads(int threads) {
    return new DatabaseOptions(log, storage, maxGrowingAge, threads, encryption);
  }

  /** These options with other keys of the files. */
  public DatabaseOptions withEncryption(Encryption other) {
    return new DatabaseOptions(log, storage, maxGrowingAge, buildThreads, other);
  }
}
