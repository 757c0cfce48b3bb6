package io.vicinal.core.io;

import static io.vicinal.core.io.CachedInput.BLOCK_BYTES;
import static io.vicinal.core.io.CachedInput.number;

import io.vicinal.core.memory.BlockCache;

/** Reads integers through the block cache, from a file that cannot be mapped. */
final class CachedLongs implements LongInput {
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
        cache.borrowingBlocks(
            number(file.length() + BLOCK_BYTES - 1), number -> read(file, number));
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
  private long[] block(long position) {
    return blocks.get(number(position)).longs;
  }

  /** Where that integer is in its {@link #block}. */
  private static int index(long position) {
    return CachedInput.offset(position) / Long.BYTES;
  }

  @Override
  public void getLongs(long position, long[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Long.BYTES;
      int here = Math.min(count - done, BLOCK_BYTES / Long.BYTES - index(next));
      System.arraycopy(block(next), index(next), into, at + done, here);
      done += here;
    }
  }

  @Override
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

  @Override
  public boolean isLoaded(long from, long to) {
    for (int block = number(from); block <= number(to - 1); block++) {
      if (!blocks.retain(block)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void load(long from, long to) {
    for (int block = number(from); block <= number(to - 1); block++) {
      Block unused = blocks.get(block);
    }
  }

  @Override
  public void prefetch(long from, long to) {
    CachedInput.prefetch(file, blocks, from, to);
  }
}
