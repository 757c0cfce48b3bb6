package io.vicinal.core.io;

/**
 * Reads runs of 64-bit integers from a {@link BlockFile}, for searches that scan many of them.
 * Positions are bytes, and multiples of eight. A range includes {@code from} and excludes {@code
 * to}. Thread safe.
 */
public interface LongInput {
  /** Copies {@code count} integers to {@code into}, from {@code at} on. */
  void getLongs(long position, long[] into, int at, int count);

  /**
   * Brings some loaded records into the processor's cache, by reading the first and last integer of
   * each. Java has no instruction for that, and in so short a loop the misses overlap.
   *
   * @param start where the record with index 0 is
   * @param indexes names the records, at the places {@code from} to {@code to − 1}
   * @return a number to store, so that the compiler keeps the reads
   */
  long touch(long start, int recordLongs, int[] indexes, int from, int to);

  /** Whether a range is probably in memory, for a read that follows soon. */
  boolean isLoaded(long from, long to);

  /** Brings a range into memory, for a read that follows soon. */
  void load(long from, long to);

  /** Announces a read of a range. Only a remote file has use for that. */
  default void prefetch(long from, long to) {}
}
