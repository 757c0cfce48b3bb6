package io.vicinal.core.memory;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps recently read blocks of files on the heap, for all collections of a budget. It takes at
 * most a quarter of the room of sealed segments, and evicts by the CLOCK algorithm.
 *
 * <p>Thread safe. A hit takes no lock. A reader keeps its block, even if that is evicted meanwhile.
 */
public final class BlockCache {
  private static final int SHARE = 4;

  private final MemoryBudget budget;
  private final DecryptedRows decryptedRows;
  private final Queue<Block> clock = new ArrayDeque<>();
  private long bytes;

  BlockCache(MemoryBudget budget, DecryptedRows decryptedRows) {
    this.budget = budget;
    this.decryptedRows = decryptedRows;
  }

  /** The rows of encrypted files that stay in memory, and so need no blocks here. */
  public DecryptedRows decryptedRows() {
    return decryptedRows;
  }

  /** One block of a file, little-endian. Read it by absolute positions only. */
  public static final class Block {
    private final Blocks file;
    private final int number;
    private final ByteBuffer bytes;
    private final IntBuffer ints;
    private final LongBuffer longs;
    private final FloatBuffer floats;

    /** Set without a lock: a lost write only evicts the block early. */
    private boolean isReferenced;

    private Block(Blocks file, int number, ByteBuffer bytes) {
      this.file = file;
      this.number = number;
      this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
      this.ints = bytes.asIntBuffer();
      this.longs = bytes.asLongBuffer();
      this.floats = bytes.asFloatBuffer();
    }

    /** Its bytes. */
    public ByteBuffer bytes() {
      return bytes;
    }

    /** The same as 32-bit integers. */
    public IntBuffer ints() {
      return ints;
    }

    /** The same as 64-bit integers. */
    public LongBuffer longs() {
      return longs;
    }

    /** The same as float32. */
    public FloatBuffer floats() {
      return floats;
    }
  }

  /** The blocks of one file, none of which is cached at first. */
  public Blocks blocks(int count, IntFunction<ByteBuffer> loader) {
    return new Blocks(count, loader);
  }

  /** The blocks of one file. */
  public final class Blocks {
    /** Written under the cache's monitor and read without: a block has only final content. */
    private final @Nullable Block[] cached;

    private final IntFunction<ByteBuffer> loader;
    private volatile long held;

    private Blocks(int count, IntFunction<ByteBuffer> loader) {
      this.cached = new Block[count];
      this.loader = loader;
    }

    /** A block, which the caller's thread loads if it is not cached. */
    public Block get(int number) {
      Block block = cached[number];
      if (block == null) {
        return admit(new Block(this, number, loader.apply(number)));
      }
      if (!block.isReferenced) {
        block.isReferenced = true;
      }
      return block;
    }

    /** Whether {@link #get} would load nothing. */
    public boolean isCached(int number) {
      return cached[number] != null;
    }

    /** As {@link #isCached}, and spares the block from the next eviction. */
    public boolean retain(int number) {
      Block block = cached[number];
      if (block != null && !block.isReferenced) {
        block.isReferenced = true;
      }
      return block != null;
    }

    /** The bytes that are cached. */
    public long cachedBytes() {
      return held;
    }

    /** Gives back the memory of all that are cached. */
    public void evict() {
      if (held > 0) {
        evictAll(this);
      }
    }
  }

  private synchronized Block admit(Block block) {
    if (block.file.cached[block.number] != null) {
      // Another thread was faster.
      return block;
    }
    long room = budget.limit(MemoryPart.SEALED) / SHARE - block.bytes.capacity();
    // Readers may mark blocks again behind the hand, so it spares them for one round only.
    for (int spared = clock.size(); bytes > room && !clock.isEmpty(); ) {
      Block oldest = clock.remove();
      if (oldest.isReferenced && spared-- > 0) {
        oldest.isReferenced = false;
        clock.add(oldest);
      } else {
        forget(oldest);
      }
    }
    clock.add(block);
    block.file.cached[block.number] = block;
    count(block.file, block.bytes.capacity());
    return block;
  }

  private synchronized void evictAll(Blocks file) {
    clock.stream().filter(block -> block.file == file).forEach(this::forget);
    clock.removeIf(block -> block.file == file);
  }

  private void forget(Block block) {
    block.file.cached[block.number] = null;
    count(block.file, -block.bytes.capacity());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Under this object's monitor.
  private void count(Blocks file, int change) {
    bytes += change;
    file.held += change;
    budget.add(MemoryPart.SEALED, change);
  }
}
