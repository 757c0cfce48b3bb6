package io.vicinal.core.attribute;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongPredicate;

/**
 * Collects the keys of rows, and sorts them. For one thread.
 *
 * <p>An <em>entry</em> is a key with its row. The sort is a radix sort from the most significant
 * end: four bytes of each key and the number of its entry make a long, the longs are sorted, and
 * entries that tie go on with the next four bytes in which any of them differ. It makes no object
 * for an entry, and entries with equal keys stay in the order of their rows.
 */
final class KeySorter {
  private static final int ENTRY_BITS = 28;
  private static final int ENTRY_MASK = (1 << ENTRY_BITS) - 1;

  /** A digit ends with how many of its bytes the key has, or one more if the key goes on. */
  private static final int LENGTH_BITS = 3;

  private static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;
  private static final int CONTINUED = Integer.BYTES + 1;

  /** Its row, the end of its key, and its long with as much again that sorting may take. */
  static final int ENTRY_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  private static final int LEAST_GROWTH = 256;

  /** Many longs are sorted by counting, so many bits at a time. */
  private static final int RADIX_BITS = 11;

  private static final int LEAST_COUNTED = 512;

  private final LongPredicate room;
  private final BitSet firsts = new BitSet();
  private byte[] keys = {};
  private int[] starts = {0};
  private int[] rows = {};
  private long[] order = {};
  private long[] spare = {};
  private int size;
  private boolean refused;

  /** A sorter that asks before it grows whether it may take so many bytes in all. */
  KeySorter(LongPredicate room) {
    this.room = room;
  }

  /** Adds an entry, unless there is no room: then the sorter {@link #isRefused}. */
  void add(int row, byte[] key) {
    int length = Math.min(key.length, KeyRanges.KEY_BYTES);
    int start = starts[size];
    if (refused || ((size == rows.length || start + length > keys.length) && !grow(length))) {
      refused = true;
      return;
    }
    System.arraycopy(key, 0, keys, start, length);
    rows[size++] = row;
    starts[size] = start + length;
  }

  private boolean grow(int length) {
    long entries = size < rows.length ? rows.length : grown(size);
    long bytes = starts[size] + length <= keys.length ? keys.length : grown(starts[size] + length);
    if (entries > ENTRY_MASK || bytes > Integer.MAX_VALUE / 2) {
      return false;
    }
    if (!room.test(bytes + entries * ENTRY_BYTES)) {
      return false;
    }
    if (bytes > keys.length) {
      keys = Arrays.copyOf(keys, (int) bytes);
    }
    if (entries > rows.length) {
      rows = Arrays.copyOf(rows, (int) entries);
      starts = Arrays.copyOf(starts, (int) entries + 1);
    }
    return true;
  }

  private static long grown(long size) {
    return size + size / 2 + LEAST_GROWTH;
  }

  /** Whether an entry was left out for lack of room. */
  boolean isRefused() {
    return refused;
  }

  /** The bytes that its entries take. */
  long bytes() {
    return starts[size] + (long) size * ENTRY_BYTES;
  }

  int size() {
    return size;
  }

  /** Puts the entries in the order of their keys. The methods below take places in that order. */
  void sort() {
    order = new long[size];
    Arrays.setAll(order, entry -> entry);
    spare = new long[size];
    if (size > 0) {
      sort(0, size, 0);
    }
  }

  /** Sorts entries, which are in the order of their rows, and whose keys begin alike. */
  private void sort(int from, int to, int knownSame) {
    int sameBytes = knownSame + commonPrefix(from, to, knownSame);
    long first = digit(entry(from), sameBytes);
    long differing = 0;
    for (int i = from; i < to; i++) {
      int entry = entry(i);
      long digit = digit(entry, sameBytes);
      differing |= digit ^ first;
      order[i] = digit << ENTRY_BITS | entry;
    }
    sortByDigit(from, to, differing << ENTRY_BITS);
    int start = from;
    while (start < to) {
      long digit = order[start] >>> ENTRY_BITS;
      int end = start + 1;
      while (end < to && order[end] >>> ENTRY_BITS == digit) {
        end++;
      }
      if (end - start > 1 && (digit & LENGTH_MASK) == CONTINUED) {
        sort(start, end, sameBytes + Integer.BYTES);
      } else {
        firsts.set(start);
      }
      start = end;
    }
  }

  /** How many bytes from an offset on the keys of some places have in common. */
  private int commonPrefix(int from, int to, int offset) {
    int first = starts[entry(from)] + offset;
    int common = starts[entry(from) + 1] - first;
    for (int i = from + 1; i < to && common > 0; i++) {
      int start = starts[entry(i)] + offset;
      int most = Math.min(common, starts[entry(i) + 1] - start);
      common = 0;
      while (common < most && keys[first + common] == keys[start + common]) {
        common++;
      }
    }
    return common;
  }

  /** Sorts longs whose digits differ in some bits only. Each pass keeps the order of ties. */
  private void sortByDigit(int from, int to, long differing) {
    if (to - from < LEAST_COUNTED) {
      Arrays.sort(order, from, to);
      return;
    }
    int mask = (1 << RADIX_BITS) - 1;
    for (long left = differing; left != 0; ) {
      int shift = Long.numberOfTrailingZeros(left);
      left &= ~((long) mask << shift);
      int[] places = new int[mask + 2];
      for (int i = from; i < to; i++) {
        places[((int) (order[i] >>> shift) & mask) + 1]++;
      }
      for (int value = 0; value < mask; value++) {
        places[value + 1] += places[value];
      }
      for (int i = from; i < to; i++) {
        spare[places[(int) (order[i] >>> shift) & mask]++] = order[i];
      }
      System.arraycopy(spare, 0, order, from, to - from);
    }
  }

  private long digit(int entry, int offset) {
    int start = starts[entry] + offset;
    int left = starts[entry + 1] - start;
    long digit = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      digit = digit << Byte.SIZE | (i < left ? Byte.toUnsignedInt(keys[start + i]) : 0);
    }
    return digit << LENGTH_BITS | Math.min(left, CONTINUED);
  }

  private int entry(int place) {
    return (int) (order[place] & ENTRY_MASK);
  }

  int row(int place) {
    return rows[entry(place)];
  }

  byte[] key(int place) {
    return Arrays.copyOfRange(keys, starts[entry(place)], starts[entry(place) + 1]);
  }

  /** The first later place with another key; {@link #size} if there is none. */
  int nextKey(int place) {
    int next = firsts.nextSetBit(place + 1);
    return next < 0 ? size : next;
  }
}
