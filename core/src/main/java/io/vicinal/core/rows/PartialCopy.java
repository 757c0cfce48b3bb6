package io.vicinal.core.rows;

import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.MappedRegion;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.arrow.memory.util.MemoryUtil;

/**
 * Copies a range of a file that cannot be mapped, page by page as the pages are needed. The
 * operating system backs only those with memory. For one thread at a time.
 */
final class PartialCopy implements MappedRegion {
  static final int PAGE_BYTES = 4096;

  /** A longer run is part of a scan, and would only push other blocks out of the cache. */
  private static final int MOST_CACHED_BYTES = 512 << 10;

  private final BlockFile file;
  private final long start;
  private final long allocation;
  private final ByteBuffer memory;
  private final BitSet filled = new BitSet();

  PartialCopy(BlockFile file, long start, int length) {
    this.file = file;
    this.start = start;
    this.allocation = MemoryUtil.allocateMemory(length);
    this.memory = MemoryUtil.directBuffer(allocation, length);
    assert isPoisoned();
  }

  /** Has tests fail that read a page which was not filled, or a copy which was closed. */
  private boolean isPoisoned() {
    MemoryUtil.setMemory(allocation, memory.capacity(), (byte) 0xA5);
    return true;
  }

  /**
   * Makes the bytes {@code from} to {@code to − 1} of the file readable, as far as they are here.
   */
  void fill(long from, long to) {
    int end = (int) ((Math.min(to - start, memory.capacity()) + PAGE_BYTES - 1) / PAGE_BYTES);
    int page = (int) (Math.min(Math.max(0, from - start), memory.capacity()) / PAGE_BYTES);
    for (page = filled.nextClearBit(page); page < end; page = filled.nextClearBit(page)) {
      int next = filled.nextSetBit(page);
      int runEnd = next < 0 ? end : Math.min(next, end);
      copy(page * PAGE_BYTES, (int) Math.min(memory.capacity(), (long) runEnd * PAGE_BYTES));
      filled.set(page, runEnd);
    }
  }

  /** As {@link #fill}, but past the block cache, for a value whose neighbors nobody wants. */
  void fillLone(long from, long to) {
    file.read(from, memory.slice((int) (from - start), (int) (to - from)));
  }

  private void copy(int from, int to) {
    if (to - from > MOST_CACHED_BYTES) {
      file.read(start + from, memory.slice(from, to - from));
    } else {
      byte[] bytes = new byte[to - from];
      file.cached().getBytes(start + from, bytes, bytes.length);
      memory.put(from, bytes);
    }
  }

  @Override
  public ByteBuffer buffer() {
    return memory;
  }

  @Override
  public void close() {
    assert isPoisoned();
    MemoryUtil.freeMemory(allocation);
  }
}
