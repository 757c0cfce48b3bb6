package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.function.LongSupplier;

/**
 * Defines the free bytes of a disk at which each kind of work stops, so that the work which makes
 * room stops last. On a disk of unknown size all levels are 0.
 *
 * @param size of the disk; 0 if that is unknown
 * @param logs how many Raft logs a start has to open on it
 */
public record DiskLevels(long size, int logs) {
  /** What opening a Raft log takes, for its first entries and the files beside it. */
  public static final long LOG_BYTES = 256 << 10;

  private static final long MOST_HEADROOM = 1L << 30;
  private static final long MOST_RESERVE_FILE = 128L << 20;

  /** The entries that a leader may have sent, and that a follower has not written yet. */
  private static final int ENTRIES_IN_FLIGHT = 8;

  /** The levels of a directory's disk, without room for logs. */
  public static DiskLevels of(StorageDirectory directory) {
    return new DiskLevels(directory.totalBytes(), 0);
  }

  /** The largest entry of a log, or a quarter of a log's file. Less on a disk under 256 MiB. */
  private long unit() {
    return Math.min(4L << 20, size / 64);
  }

  /** What is left to the catalog and to a start, which rewrites the last file of each log. */
  public long floor() {
    return 5 * unit() + Math.min(logs * LOG_BYTES, size / 16);
  }

  /** What a follower needs to append entries of so many bytes. */
  public long forEntries(long bytes) {
    return floor() + ENTRIES_IN_FLIGHT * Math.min(bytes, unit());
  }

  /** What compactions, uploads and copies leave free, so that deletes go on beside them. */
  public long forFiles() {
    return floor() + 2 * unit();
  }

  /** What new data leaves free, for deletes and compaction. */
  public long headroom() {
    return floor() + Math.max(12 * unit(), Math.min(size / 10, MOST_HEADROOM));
  }

  /** The size of each file of a node's reserve. */
  public long reserveFile() {
    return floor() + Math.max(5 * unit(), Math.min(size / 100, MOST_RESERVE_FILE));
  }

  /**
   * Refuses files of so many bytes unless they leave {@link #forFiles} free.
   *
   * @param action as in "copy a shard"
   * @throws VicinalException {@link ErrorCode#STORAGE_FAILURE}
   */
  public static void requireRoom(StorageDirectory directory, long bytes, String action) {
    long kept = of(directory).forFiles();
    if (kept > 0 && directory.freeBytes() - bytes < kept) {
      throw refusal(directory, bytes + kept, action);
    }
  }

  /** The error for an action that needs more free bytes than a directory's disk has. */
  public static VicinalException refusal(StorageDirectory directory, long needed, String action) {
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        ("Cannot %s: the disk of %s is almost full, with %d MiB free of the %d MiB needed;"
                + " delete records or snapshots, drop a collection with purge, or grow the volume")
            .formatted(
                action, directory.location(), directory.freeBytes() >> 20, (needed >> 20) + 1));
  }

  /** The same directory, where a write fails as {@link #requireRoom} does. */
  public static StorageDirectory guard(StorageDirectory directory, String action) {
    return guard(directory, () -> 0, action);
  }

  /** The same directory, where a write also fails unless it leaves {@code kept} more bytes free. */
  public static StorageDirectory guard(
      StorageDirectory directory, LongSupplier kept, String action) {
    return new PacedDirectory(
        directory,
        WritePace.of(Long.MAX_VALUE),
        () -> requireRoom(directory, kept.getAsLong(), action));
  }
}
