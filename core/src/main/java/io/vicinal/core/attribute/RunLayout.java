package io.vicinal.core.attribute;

/**
 * Describes the bytes of a {@link SortedRun}, which are the same on the heap and in a file. See
 * docs/format/attributes.md:
 *
 * <pre>
 * b + 1 blocks: first entry (int), 2 × start of the separator + 1 if it is shared (int)
 * | n entries: row (int) | separators | zeros up to a multiple of 8
 * </pre>
 *
 * @param firstRow the first row of the segment that the run has
 * @param endRow the row after its last
 * @param entries n, the number of keys of these rows
 * @param blocks b; a further one says where the last ends
 * @param separatorBytes the length of all separators
 */
record RunLayout(int firstRow, int endRow, int entries, int blocks, int separatorBytes) {
  /** A block as the little-endian long of its two numbers. */
  static long block(int firstEntry, int separatorStart, boolean isShared) {
    return (2L * separatorStart + (isShared ? 1 : 0)) << Integer.SIZE | firstEntry;
  }

  static int firstEntry(long block) {
    return (int) block;
  }

  static int separatorStart(long block) {
    return (int) (block >>> (Integer.SIZE + 1));
  }

  static boolean isShared(long block) {
    return (block >>> Integer.SIZE & 1) != 0;
  }

  static long blockOffset(int block) {
    return (long) block * Long.BYTES;
  }

  long entryOffset(int entry) {
    return blockOffset(blocks) + Long.BYTES + (long) entry * Integer.BYTES;
  }

  long separatorsOffset() {
    return entryOffset(entries);
  }

  long bytes() {
    return (separatorsOffset() + separatorBytes + Long.BYTES - 1) & -Long.BYTES;
  }
}
