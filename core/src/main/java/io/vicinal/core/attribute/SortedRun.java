package io.vicinal.core.attribute;

import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.RandomInput;
import java.util.Arrays;

/**
 * Finds consecutive rows of a segment by their keys, in bytes on the heap or in a file. Immutable.
 *
 * <p>The order is cut into blocks, and only a <em>separator</em> is kept of the keys of a block:
 * none of them is below it, and all of the block before are. A frequent key has a block to itself,
 * its posting list, and is the separator. Rare keys share a block. So a run takes four bytes a row
 * and little more even where all keys differ, and a range of keys leaves two blocks in doubt at
 * most, one at each end.
 */
final class SortedRun {
  /** The run and its buffers, without their contents. */
  private static final int OBJECT_BYTES = 208;

  private static final int COPY_BYTES = 1 << 14;

  private final RunLayout layout;
  private final RandomInput input;
  private final long start;

  /** A run whose bytes begin at a multiple of 8. */
  SortedRun(RunLayout layout, RandomInput input, long start) {
    this.layout = layout;
    this.input = input;
    this.start = start;
  }

  RunLayout layout() {
    return layout;
  }

  int firstRow() {
    return layout.firstRow();
  }

  int endRow() {
    return layout.endRow();
  }

  /** What it takes if it is on the heap. */
  long memoryBytes() {
    return OBJECT_BYTES + layout.bytes();
  }

  /** Adds the rows that have one of some keys, and those that may. */
  void find(KeyRanges keys, RowLists certain, RowLists doubtful) {
    int doubted = -1;
    for (KeyRanges.Range range : keys.ranges()) {
      int first = blocksBelow(range.from(), 0, layout.blocks());
      int end = blocksBelowNear(range.to(), first);
      // The block before may reach into the range, and the last one out of it.
      if (first - 1 > doubted && RunLayout.isShared(block(first - 1))) {
        doubted = first - 1;
        doubtful.add(this, firstEntry(doubted), firstEntry(first));
      }
      if (end > first && RunLayout.isShared(block(end - 1))) {
        doubted = --end;
        doubtful.add(this, firstEntry(doubted), firstEntry(doubted + 1));
      }
      certain.add(this, firstEntry(first), firstEntry(end));
    }
  }

  /** The first entry of the block in which a key would be. */
  int seek(byte[] key) {
    return firstEntry(Math.max(0, blocksBelow(KeyRanges.cut(key), 0, layout.blocks()) - 1));
  }

  int row(int entry) {
    return input.getInt(start + layout.entryOffset(entry));
  }

  /** Copies the rows of {@code count} entries to {@code into}, from {@code at} on. */
  void rows(int entry, int[] into, int at, int count) {
    input.getInts(start + layout.entryOffset(entry), into, at, count);
  }

  void writeTo(ChecksummedOutput output) {
    byte[] part = new byte[COPY_BYTES];
    for (long done = 0; done < layout.bytes(); done += part.length) {
      int count = (int) Math.min(part.length, layout.bytes() - done);
      input.getBytes(start + done, part, count);
      output.putBytes(part, 0, count);
    }
  }

  boolean hasTheBytesOf(SortedRun other) {
    boolean isSame = layout.equals(other.layout);
    for (long at = 0; isSame && at < layout.bytes(); at += Long.BYTES) {
      isSame = input.getLong(start + at) == other.input.getLong(other.start + at);
    }
    return isSame;
  }

  /** As {@link #blocksBelow}, by growing steps: a selective range ends near its start. */
  private int blocksBelowNear(byte[] key, int least) {
    int low = least;
    for (int step = 1; ; step *= 4) {
      int high = low + Math.min(step, layout.blocks() - low);
      if (high == low || blocksBelow(key, high - 1, high) < high) {
        return blocksBelow(key, low, Math.max(low, high - 1));
      }
      low = high;
    }
  }

  /** The number of blocks whose separator is below a key, known to be between two numbers. */
  private int blocksBelow(byte[] key, int least, int most) {
    // No more of a separator than the key has decides whether it is below.
    byte[] separator = new byte[key.length];
    int low = least;
    int high = most;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int from = RunLayout.separatorStart(block(middle));
      int length = Math.min(key.length, RunLayout.separatorStart(block(middle + 1)) - from);
      input.getBytes(start + layout.separatorsOffset() + from, separator, length);
      if (Arrays.compareUnsigned(separator, 0, length, key, 0, key.length) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int firstEntry(int block) {
    return RunLayout.firstEntry(block(block));
  }

  private long block(int block) {
    return input.getLong(start + RunLayout.blockOffset(block));
  }
}
