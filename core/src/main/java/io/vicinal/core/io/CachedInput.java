package io.vicinal.core.io;

import io.vicinal.core.memory.BlockCache;
import java.nio.ByteBuffer;

/** Reads a file through the block cache, whose copies were verified. Thread safe. */
public final class CachedInput implements RandomInput {
  /** Four checksummed blocks: a miss costs a few microseconds in the page cache. */
  private static final int SHIFT = 14;

  private static final int BLOCK_BYTES = 1 << SHIFT;

  private final BlockFile file;
  private final BlockCache.Blocks blocks;

  CachedInput(BlockFile file, BlockCache cache) {
    int count = number(file.length() + BLOCK_BYTES - 1);
    this.file = file;
    this.blocks = cache.blocks(count, number -> read(file, (long) number << SHIFT));
  }

  private static ByteBuffer read(BlockFile file, long start) {
    ByteBuffer block = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, file.length() - start));
    file.read(start, block);
    return block.flip();
  }

  BlockCache.Blocks blocks() {
    return blocks;
  }

  @Override
  public void getBytes(long position, byte[] into, int count) {
    for (int done = 0; done < count; ) {
      long next = position + done;
      int here = Math.min(count - done, BLOCK_BYTES - offset(next));
      blocks.get(number(next)).bytes().get(offset(next), into, done, here);
      done += here;
    }
  }

  @Override
  public int getInt(long position) {
    return blocks.get(number(position)).bytes().getInt(offset(position));
  }

  @Override
  public long getLong(long position) {
    return blocks.get(number(position)).bytes().getLong(offset(position));
  }

  @Override
  public void getInts(long position, int[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Integer.BYTES;
      int here = Math.min(count - done, (BLOCK_BYTES - offset(next)) / Integer.BYTES);
      blocks.get(number(next)).ints().get(offset(next) / Integer.BYTES, into, at + done, here);
      done += here;
    }
  }

  /** Copies {@code count} 64-bit integers to {@code into}, from {@code at} on. */
  public void getLongs(long position, long[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Long.BYTES;
      int here = Math.min(count - done, (BLOCK_BYTES - offset(next)) / Long.BYTES);
      blocks.get(number(next)).longs().get(offset(next) / Long.BYTES, into, at + done, here);
      done += here;
    }
  }

  /**
   * Replaces the first {@code count} indexes by the 32-bit integers that they name. Ascending ones
   * are fastest.
   *
   * @param start where the integer with index 0 is
   */
  public void gatherInts(long start, int[] indexes, int count) {
    for (int i = 0; i < count; ) {
      int block = number(start + (long) indexes[i] * Integer.BYTES);
      ByteBuffer bytes = blocks.get(block).bytes();
      for (; i < count; i++) {
        long position = start + (long) indexes[i] * Integer.BYTES;
        if (number(position) != block) {
          break;
        }
        indexes[i] = bytes.getInt(offset(position));
      }
    }
  }

  /**
   * Brings some records into the processor's cache, by reading the first and last byte of each.
   * Java has no instruction for that, and in so short a loop the misses overlap.
   *
   * @param start where the record with index 0 is
   * @param indexes names the records, at the places {@code from} to {@code to − 1}
   * @return a number to store, so that the compiler keeps the reads
   */
  public int touch(long start, int recordBytes, int[] indexes, int from, int to) {
    int sum = 0;
    for (int i = from; i < to; ) {
      int block = number(start + (long) indexes[i] * recordBytes);
      ByteBuffer bytes = blocks.get(block).bytes();
      int last = bytes.limit() - 1;
      for (; i < to; i++) {
        long position = start + (long) indexes[i] * recordBytes;
        if (number(position) != block) {
          break;
        }
        int first = offset(position);
        sum += bytes.get(first) + bytes.get(Math.min(last, first + recordBytes - 1));
      }
    }
    return sum;
  }

  /**
   * Whether the bytes {@code from} to {@code to − 1} are in the cache, for a read that follows
   * soon.
   */
  public boolean isLoaded(long from, long to) {
    for (int block = number(from); block <= number(to - 1); block++) {
      if (!blocks.retain(block)) {
        return false;
      }
    }
    return true;
  }

  /** Has the bytes {@code from} to {@code to − 1} in the cache, for a read that follows soon. */
  public void load(long from, long to) {
    for (int block = number(from); block <= number(to - 1); block++) {
      BlockCache.Block unused = blocks.get(block);
    }
  }

  /** As {@link ReadableFile#prefetch}, for the blocks of a range that are not in the cache. */
  public void prefetch(long from, long to) {
    for (int block = number(from); file.isRemote() && block <= number(to - 1); block++) {
      if (!blocks.isCached(block)) {
        file.prefetch((long) block << SHIFT, (block + 1L) << SHIFT);
      }
    }
  }

  /** Copies {@code count} float32 to {@code into}, from {@code at} on. */
  public void getFloats(long position, float[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Float.BYTES;
      int here = Math.min(count - done, (BLOCK_BYTES - offset(next)) / Float.BYTES);
      blocks.get(number(next)).floats().get(offset(next) / Float.BYTES, into, at + done, here);
      done += here;
    }
  }

  private static int number(long position) {
    return (int) (position >>> SHIFT);
  }

  private static int offset(long position) {
    return (int) position & (BLOCK_BYTES - 1);
  }
}
