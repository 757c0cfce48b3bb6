package io.vicinal.core.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps recently read blocks of files on the heap, for all collections of a budget. It owns a
 * quarter of the room of sealed segments, and evicts by the CLOCK algorithm. For some files it may
 * <em>borrow</em> the rest of that room, until anything else needs the room.
 *
 * <p>Thread safe. A hit takes no lock. A reader keeps its block, even if that is evicted meanwhile.
 */
public final class BlockCache {
  private static final int SHARE = 4;

  /** Up to one in so many of its bytes go to blocks that may never be read again. */
  private static final int SPARE_SHARE = 4;

  private final MemoryBudget budget;
  private final DecryptedRows decryptedRows;
  private final Queue<Entry> clock = new ArrayDeque<>();
  private volatile long bytes;
  private volatile boolean mayBorrow;

  BlockCache(MemoryBudget budget, DecryptedRows decryptedRows) {
    this.budget = budget;
    this.decryptedRows = decryptedRows;
  }

  /** Lets it borrow. This is for a process in which no other program needs the free heap. */
  public void allowBorrowing() {
    mayBorrow = true;
  }

  /** The rows of encrypted files that stay in memory, and so need no blocks here. */
  public DecryptedRows decryptedRows() {
    return decryptedRows;
  }

  /** One block of a file. A subclass has its content, in final fields. */
  public abstract static class Block {
    private final int bytes;

    /** Set without a lock: a lost write only evicts the block early. */
    private boolean isReferenced;

    /** A block whose content takes so much heap. */
    protected Block(int bytes) {
      this.bytes = bytes;
    }

    private void reference() {
      if (!isReferenced) {
        isReferenced = true;
      }
    }
  }

  /** A cached block, and whose it is. */
  private record Entry(Blocks<?> file, int number, Block block) {}

  /** The blocks of one file, none of which is cached at first. */
  public <B extends Block> Blocks<B> blocks(int count, IntFunction<B> loader) {
    return new Blocks<>(count, loader, false);
  }

  /** As {@link #blocks}, for a file that searches read so widely that it may borrow room. */
  public <B extends Block> Blocks<B> borrowingBlocks(int count, IntFunction<B> loader) {
    return new Blocks<>(count, loader, true);
  }

  /** The blocks of one file. */
  public final class Blocks<B extends Block> {
    /** Written under the cache's monitor and read without: a block has only final content. */
    private final @Nullable Block[] cached;

    private final IntFunction<B> loader;
    private final boolean borrows;
    private volatile long held;

    private Blocks(int count, IntFunction<B> loader, boolean borrows) {
      this.borrows = borrows;
      this.cached = new Block[count];
      this.loader = loader;
    }

    /** A block, which the caller's thread loads if it is not cached. */
    @SuppressWarnings("unchecked") // Only its loader's blocks are put there.
    public B get(int number) {
      Block block = cached[number];
      if (block == null) {
        B loaded = loader.apply(number);
        admit(new Entry(this, number, loaded));
        return loaded;
      }
      block.reference();
      return (B) block;
    }

    /** A block if it is cached. That does not count as a use. */
    @SuppressWarnings("unchecked") // Only its loader's blocks are put there.
    public @Nullable B peek(int number) {
      return (B) cached[number];
    }

    /** Whether so many more bytes leave most of the cache free, and displace no index. */
    public boolean hasSpareRoom(int more) {
      return bytes < ownRoom() / SPARE_SHARE && budget.residents().hasRoom(more);
    }

    /** Whether {@link #get} would load nothing. */
    public boolean isCached(int number) {
      return cached[number] != null;
    }

    /** As {@link #isCached}, and spares the block from the next eviction. */
    public boolean retain(int number) {
      Block block = cached[number];
      if (block != null) {
        block.reference();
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

  private synchronized void admit(Entry entry) {
    if (entry.file().cached[entry.number()] != null) {
      // Another thread was faster.
      return;
    }
    long room = mayBorrow && entry.file().borrows ? roomWithFree() : Math.max(ownRoom(), bytes);
    evictDownTo(room - entry.block().bytes);
    clock.add(entry);
    entry.file().cached[entry.number()] = entry.block();
    count(entry.file(), entry.block().bytes);
  }

  /** The bytes that it holds beyond its own room. Takes no lock. */
  long borrowedBytes() {
    return Math.max(0, bytes - ownRoom());
  }

  /** Gives back the borrowed room that is no longer free. */
  synchronized void repay() {
    evictDownTo(roomWithFree());
  }

  private long ownRoom() {
    return budget.limit(MemoryPart.SEALED) / SHARE;
  }

  private long roomWithFree() {
    return Math.max(ownRoom(), bytes + budget.spareRoom() - budget.used(MemoryPart.SEALED));
  }

  private void evictDownTo(long room) {
    // Readers may mark blocks again behind the hand, so it spares them for one round only.
    for (int spared = clock.size(); bytes > room && !clock.isEmpty(); ) {
      Entry oldest = clock.remove();
      if (oldest.block().isReferenced && spared-- > 0) {
        oldest.block().isReferenced = false;
        clock.add(oldest);
      } else {
        forget(oldest);
      }
    }
  }

  private synchronized void evictAll(Blocks<?> file) {
    clock.stream().filter(entry -> entry.file() == file).forEach(this::forget);
    clock.removeIf(entry -> entry.file() == file);
  }

  private void forget(Entry entry) {
    entry.file().cached[entry.number()] = null;
    count(entry.file(), -entry.block().bytes);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Under this object's monitor.
  private void count(Blocks<?> file, int change) {
    bytes += change;
    file.held += change;
    budget.add(MemoryPart.SEALED, change);
  }
}
