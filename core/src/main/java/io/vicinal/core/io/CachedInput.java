package io.vicinal.core.io;

import io.vicinal.core.memory.BlockCache;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;

/** Reads a file through the block cache, whose copies were verified. Thread safe. */
public final class CachedInput implements RandomInput {
  /** Four checksummed blocks: a miss costs a few microseconds in the page cache. */
  private static final int SHIFT = 14;

  static final int BLOCK_BYTES = 1 << SHIFT;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final BlockFile file;
  private final BlockCache.Blocks<Block> blocks;

  /** Views of the same little-endian bytes, to be read by absolute positions only. */
  private static final class Block extends BlockCache.Block {
    final byte[] array;
    final IntBuffer ints;
    final FloatBuffer floats;

    Block(byte[] array) {
      super(array.length);
      this.array = array;
      ByteBuffer bytes = ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN);
      this.ints = bytes.asIntBuffer();
      this.floats = bytes.asFloatBuffer();
    }
  }

  CachedInput(BlockFile file, BlockCache cache) {
    int count = number(file.length() + BLOCK_BYTES - 1);
    this.file = file;
    this.blocks = cache.blocks(count, number -> read(file, (long) number << SHIFT));
  }

  private static Block read(BlockFile file, long start) {
    byte[] block = new byte[(int) Math.min(BLOCK_BYTES, file.length() - start)];
    file.read(start, ByteBuffer.wrap(block));
    return new Block(block);
  }

  BlockCache.Blocks<?> blocks() {
    return blocks;
  }

  @Override
  public void getBytes(long position, byte[] into, int count) {
    for (int done = 0; done < count; ) {
      long next = position + done;
      int here = Math.min(count - done, BLOCK_BYTES - offset(next));
      System.arraycopy(blocks.get(number(next)).array, offset(next), into, done, here);
      done += here;
    }
  }

  /**
   * Reads a long value, whose neighbors may never be wanted. It displaces no block of the cache:
   * unless that has room to spare, what is missing is read past it.
   */
  public void getLoneBytes(long position, byte[] into) {
    if (into.length <= BLOCK_BYTES
        && (isCached(position, into.length) || blocks.hasSpareRoom(2 * BLOCK_BYTES))) {
      getBytes(position, into, into.length);
    } else {
      file.read(position, ByteBuffer.wrap(into));
    }
  }

  /** Of a range that reaches into two blocks at most. */
  private boolean isCached(long position, int count) {
    return blocks.isCached(number(position)) && blocks.isCached(number(position + count - 1));
  }

  /**
   * Loads a byte into the processor's cache if its block is cached. The cache misses of consecutive
   * calls overlap. The caller keeps the result, or the compiler drops the load.
   */
  public int touch(long position) {
    Block block = blocks.peek(number(position));
    return block == null ? 0 : block.array[offset(position)];
  }

  /** The byte at a position. */
  public byte getByte(long position) {
    return blocks.get(number(position)).array[offset(position)];
  }

  @Override
  public int getInt(long position) {
    return (int) INTS.get(blocks.get(number(position)).array, offset(position));
  }

  @Override
  public long getLong(long position) {
    return (long) LONGS.get(blocks.get(number(position)).array, offset(position));
  }

  @Override
  public void getInts(long position, int[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Integer.BYTES;
      int here = Math.min(count - done, (BLOCK_BYTES - offset(next)) / Integer.BYTES);
      blocks.get(number(next)).ints.get(offset(next) / Integer.BYTES, into, at + done, here);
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
      byte[] bytes = blocks.get(block).array;
      for (; i < count; i++) {
        long position = start + (long) indexes[i] * Integer.BYTES;
        if (number(position) != block) {
          break;
        }
        indexes[i] = (int) INTS.get(bytes, offset(position));
      }
    }
  }

  /** As {@link ReadableFile#prefetch}, for the blocks of a range that are not in the cache. */
  public void prefetch(long from, long to) {
    prefetch(file, blocks, from, to);
  }

  static void prefetch(BlockFile file, BlockCache.Blocks<?> blocks, long from, long to) {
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
      blocks.get(number(next)).floats.get(offset(next) / Float.BYTES, into, at + done, here);
      done += here;
    }
  }

  static int number(long position) {
    return (int) (position >>> SHIFT);
  }

  static int offset(long position) {
    return (int) position & (BLOCK_BYTES - 1);
  }
}
