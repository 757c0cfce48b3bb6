package io.vicinal.spark.neighbors.scan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.unsafe.Platform;

/**
 * Copies of binary rows, numbered from 0. For one thread.
 *
 * <p>Implementation note: the rows lie in pages, so their memory is known exactly, and the garbage
 * collector has few objects to trace.
 */
final class RowPool {
  /** The page, offset and size of a row. */
  static final int ROW_OVERHEAD = 3 * Integer.BYTES;

  private static final int PAGE_BYTES = 64 << 10;
  private static final byte[] NO_PAGE = {};

  private final UnsafeRow view;
  private final List<byte[]> pages = new ArrayList<>();
  private final IntList places = new IntList();
  private byte[] page = NO_PAGE;
  private int pageSize;
  private int used;
  private long pageBytes;

  RowPool(int columns) {
    this.view = new UnsafeRow(columns);
    pages.add(page);
  }

  /** Copies a row, and returns its number. */
  int add(UnsafeRow row) {
    int length = row.getSizeInBytes();
    if (length > page.length - used) {
      // Pages start small again after a large row, since the next one would leave them unfilled.
      pageSize = length > PAGE_BYTES / 4 ? 0 : Math.min(PAGE_BYTES, 2 * pageSize + length);
      page = new byte[Math.max(length, pageSize)];
      pages.add(page);
      pageBytes += page.length;
      used = 0;
    }
    row.writeToMemory(page, (long) Platform.BYTE_ARRAY_OFFSET + used);
    places.add(pages.size() - 1);
    places.add(used);
    places.add(length);
    used += length;
    return size() - 1;
  }

  /** Valid until the next call. */
  UnsafeRow row(int number) {
    view.pointTo(
        pages.get(pageOf(number)),
        (long) Platform.BYTE_ARRAY_OFFSET + places.at(3 * number + 1),
        places.at(3 * number + 2));
    return view;
  }

  private int pageOf(int number) {
    return places.at(3 * number);
  }

  int size() {
    return places.size() / 3;
  }

  /** Without the free end of the last page. */
  long bytes() {
    return pageBytes - (page.length - used) + (long) ROW_OVERHEAD * size();
  }

  /** Of some rows alone. */
  long bytes(BitSet rows) {
    return rows.stream().mapToLong(number -> places.at(3 * number + 2) + ROW_OVERHEAD).sum();
  }

  /**
   * Moves some rows to a new pool. This one lets go of its pages on the way, and is of no more use.
   *
   * @param renumbered receives, at the old number of each moved row, its new one
   */
  RowPool compact(BitSet live, int[] renumbered) {
    RowPool compacted = new RowPool(view.numFields());
    int freed = 0;
    for (int number = live.nextSetBit(0); number >= 0; number = live.nextSetBit(number + 1)) {
      while (freed < pageOf(number)) {
        pages.set(freed++, NO_PAGE);
      }
      renumbered[number] = compacted.add(row(number));
    }
    return compacted;
  }
}
