package io.vicinal.core.io;

/**
 * Reads integers from a mapping, so the page cache keeps them however small the heap is. The first
 * use of a block verifies it, which also reads it from the disk without a page fault.
 */
record MappedLongs(BlockFile file, MappedFile mapping) implements LongInput {
  @Override
  public void getLongs(long position, long[] into, int at, int count) {
    load(position, position + (long) count * Long.BYTES);
    mapping.getLongs(position, into, at, count);
  }

  @Override
  public long touch(long start, int recordLongs, int[] indexes, int from, int to) {
    long recordBytes = (long) recordLongs * Long.BYTES;
    long sum = 0;
    for (int i = from; i < to; i++) {
      long position = start + indexes[i] * recordBytes;
      sum += mapping.getLong(position) + mapping.getLong(position + recordBytes - Long.BYTES);
    }
    return sum;
  }

  @Override
  public boolean isLoaded(long from, long to) {
    return file.isVerified(from, to);
  }

  @Override
  public void load(long from, long to) {
    file.verifyOnce(from, to);
  }
}
