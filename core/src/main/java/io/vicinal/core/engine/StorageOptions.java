package io.vicinal.core.engine;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;

/**
 * Configures how the collections or shards of a database use memory and disk.
 *
 * @param maxGrowingRows rows of each in memory at which they are sealed, 1 or more
 * @param maxGrowingBytes bytes of each in memory at which they are sealed, 1 or more
 * @param keptManifests manifests of each on disk, the newest included, 1..1000; an idle one keeps
 *     none that names a superseded segment
 * @param mergeBytesPerSecond bytes a second at which merged segments of all together are written, 1
 *     or more; {@link Long#MAX_VALUE} is no limit
 * @param snapshotBytes bytes of memory that opened snapshots of all together may take, 0 or more;
 *     the one that was read last stays open in any case
 * @param filterBytes bytes of memory for the rows that passed recent filters, of all together, 0 or
 *     more
 * @param clock says when snapshots are made, and when their time is over
 * @param budget the memory of all together; when it is short, segments are sealed below the limits
 *     above
 */
public record StorageOptions(
    long maxGrowingRows,
    long maxGrowingBytes,
    int keptManifests,
    long mergeBytesPerSecond,
    long snapshotBytes,
    long filterBytes,
    TimeSource clock,
    MemoryBudget budget) {
  /** The defaults {@link #within} the budget that the databases of this process share. */
  public static final StorageOptions DEFAULT = within(MemoryBudget.shared());

  /** Refuses values outside the ranges above. */
  public StorageOptions {
    require(maxGrowingRows >= 1, "maxGrowingRows", maxGrowingRows, "1 or more");
    require(maxGrowingBytes >= 1, "maxGrowingBytes", maxGrowingBytes, "1 or more");
    require(keptManifests >= 1 && keptManifests <= 1000, "keptManifests", keptManifests, "1..1000");
    require(mergeBytesPerSecond >= 1, "mergeBytesPerSecond", mergeBytesPerSecond, "1 or more");
    require(snapshotBytes >= 0, "snapshotBytes", snapshotBytes, "0 or more");
    require(filterBytes >= 0, "filterBytes", filterBytes, "0 or more");
  }

  /**
   * 250,000 rows or 1 GiB in a growing segment, two manifests, merges written at 64 MiB a second.
   * Of the budget's share for caches, snapshots get half and at most 512 MiB, filters a quarter and
   * at most 64 MiB.
   *
   * <p>The pace of merges is half of what a plain cloud disk takes. A merge takes little longer for
   * it, as it builds graphs most of the time, while the rows that it copies would have the disk for
   * themselves.
   */
  public static StorageOptions within(MemoryBudget budget) {
    long caches = budget.limit(MemoryPart.CACHES);
    return new StorageOptions(
        250_000,
        1L << 30,
        2,
        64L << 20,
        Math.min(512L << 20, caches / 2),
        Math.min(64L << 20, caches / 4),
        TimeSource.SYSTEM,
        budget);
  }

  /** These options with other limits of what is in memory. */
  public StorageOptions withGrowingLimits(long rows, long bytes) {
    return new StorageOptions(
        rows, bytes, keptManifests, mergeBytesPerSecond, snapshotBytes, filterBytes, clock, budget);
  }

  /** These options with another pace of merges. */
  public StorageOptions withMergePace(long bytesPerSecond) {
    return new StorageOptions(
        maxGrowingRows,
        maxGrowingBytes,
        keptManifests,
        bytesPerSecond,
        snapshotBytes,
        filterBytes,
        clock,
        budget);
  }

  /** These options with other memory for snapshots. */
  public StorageOptions withSnapshotMemory(long bytes) {
    return new StorageOptions(
        maxGrowingRows,
        maxGrowingBytes,
        keptManifests,
        mergeBytesPerSecond,
        bytes,
        filterBytes,
        clock,
        budget);
  }

  /** These options with other memory for the rows that passed recent filters. */
  public StorageOptions withFilterMemory(long bytes) {
    return new StorageOptions(
        maxGrowingRows,
        maxGrowingBytes,
        keptManifests,
        mergeBytesPerSecond,
        snapshotBytes,
        bytes,
        clock,
        budget);
  }

  /** These options with another clock. */
  public StorageOptions withClock(TimeSource other) {
    return new StorageOptions(
        maxGrowingRows,
        maxGrowingBytes,
        keptManifests,
        mergeBytesPerSecond,
        snapshotBytes,
        filterBytes,
        other,
        budget);
  }

  private static void require(boolean legal, String name, long value, String expected) {
    if (!legal) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, name + " is " + value + "; expected " + expected);
    }
  }
}
