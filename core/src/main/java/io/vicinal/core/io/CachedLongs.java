package io.vicinal.core.io;

import static io.vicinal.core.io.CachedInput.BLOCK_BYTES;
import static io.vicinal.core.io.CachedInput.number;

import io.vicinal.core.memory.BlockCache;

/**
 * Reads a file of 64-bit integers through the block cache, and shows its blocks as arrays. A scan
 * then computes while the processor fetches, instead of waiting for a copy first. Positions are
 * bytes, and multiples of eight. Thread safe.
 */
public final class CachedLongs {
  private final BlockFile file;
  private final BlockCache.Blocks<Block> blocks;

  private static final class Block extends BlockCache.Block {
    final long[] longs;

    Block(long[] longs) {
      super(longs.length * Long.BYTES);
      this.longs = longs;
    }
  }

  CachedLongs(BlockFile file, BlockCache cache) {
    this.file = file;
    this.blocks =
        cache.blocks(number(file.length() + BLOCK_BYTES - 1), number -> read(file, number));
  }

  private static Block read(BlockFile file, int number) {
    long start = (long) number * BLOCK_BYTES;
    long[] longs = new long[(int) Math.min(BLOCK_BYTES, file.length() - start) / Long.BYTES];
    file.readLongs(start, longs);
    return new Block(longs);
  }

  BlockCache.Blocks<?> blocks() {
    return blocks;
  }

  /** The block that has the integer at a position. It is shared, and must not be changed. */
  public long[] block(long position) {
    return blocks.get(number(position)).longs;
  }

  /** Where that integer is in its {@link #block}. */
  public static int index(long position) {
    return CachedInput.offset(position) / Long.BYTES;
  }

  /** Copies {@code count} integers to {@code into}, from {@code at} on. */
  public void getLongs(long position, long[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Long.BYTES;
      int here = Math.min(count - done, BLOCK_BYTES / Long.BYTES - index(next));
      System.arraycopy(block(next), index(next), into, at + done, here);
      done += here;
    }
  }

  /**
   * Brings some records into the processor's cache, by reading the first and last integer of each.
   * Java has no instruction for that, and in so short a loop the misses overlap.
   *
   * @param start where the record with index 0 is
   * @param indexes names the records, at the places {@code from} to {@code to − 1}
   * @return a number to store, so that the compiler keeps the reads
   */
  public long touch(long start, int recordLongs, int[] indexes, int from, int to) {
    long sum = 0;
    for (int i = from; i < to; i++) {
      long position = start + (long) indexes[i] * recordLongs * Long.BYTES;
      long[] longs = block(position);
      int first = index(position);
      sum += longs[first] + longs[Math.min(longs.length, first + recordLongs) - 1];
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
      Block unused = blocks.get(block);
    }
  }

  /** As {@link CachedInput#prefetch}. */
  public void prefetch(long from, long to) {
    CachedInput.prefetch(file, blocks, from, to);
  }
}
