package io.vicinal.core.remote;

import io.vicinal.core.io.BlockChecksums;

/**
 * Divides a remote file into the pages that are cached.
 *
 * @param number of no other file in this process, and not 0
 */
record PagedFile(RemoteFiles store, String path, long length, int number) {
  /**
   * A checksummed block: a search wants single vectors, and their neighbors would waste the cache.
   */
  static final int PAGE_BYTES = BlockChecksums.BLOCK_BYTES;

  /** The page that has a byte. */
  static int at(long position) {
    return Math.toIntExact(position / PAGE_BYTES);
  }

  /** The number of pages that hold so many bytes. */
  static int covering(long bytes) {
    return at(bytes + PAGE_BYTES - 1);
  }

  static long start(int page) {
    return (long) page * PAGE_BYTES;
  }

  /** The length of the pages {@code from} to {@code to − 1}; the file's last may be short. */
  int bytes(int from, int to) {
    return (int) (Math.min(start(to), length) - start(from));
  }

  /** Names a page among those of all files. Consecutive pages have consecutive keys. */
  long key(int page) {
    return (long) number << Integer.SIZE | page;
  }

  /** The inverse of {@link #key}. */
  static int pageOf(long key) {
    return (int) key;
  }
}
