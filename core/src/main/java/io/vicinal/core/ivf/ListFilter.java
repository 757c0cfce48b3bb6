package io.vicinal.core.ivf;

import io.vicinal.api.internal.RequestMeter;
import io.vicinal.core.vector.MarkedRows;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reads for a scan the codes that it is to compare, and says which rows pass. For one query. */
class ListFilter {

  /** The slots of a set are looked up if it has at most one of so many rows. */
  private static final int SELECTIVE = 8;

  final IvfFile file;
  private final @Nullable IntPredicate accept;
  private final double share;

  private ListFilter(IvfFile file, @Nullable IntPredicate accept, double share) {
    this.file = file;
    this.accept = accept;
    this.share = Math.max(share, Double.MIN_NORMAL);
  }

  /** For an index of so many rows, of which about so many are accepted; all if null. */
  static ListFilter of(IvfFile file, int rows, @Nullable IntPredicate accept, int accepted) {
    return accept instanceof MarkedRows marked && accepted <= rows / SELECTIVE
        ? new Marked(file, rows, marked)
        : new ListFilter(file, accept, accepted / (double) rows);
  }

  /** The heap that it has charged to the current request. */
  long bytes() {
    return 0;
  }

  final boolean acceptsAll() {
    return accept == null;
  }

  final boolean accepts(int ordinal) {
    return accept == null || accept.test(ordinal);
  }

  /** About how many rows of a list are accepted, without reading it; 0 only if none is. */
  double expected(int list) {
    return share * file.table().size(list);
  }

  /**
   * How many rows of a list are to be compared. A rough estimate of a row costs no more than asking
   * the filter, so this leaves none out.
   */
  int compared(int list) {
    return file.table().size(list);
  }

  /** Reads the codes of so many of these rows, from one on. */
  void read(int list, int from, int count, long[] into) {
    file.readCodes(file.table().firstSlot(list) + from, count, into, 0);
  }

  /** Prepares for reading some lists that are in the block cache. */
  void touch(int[] lists) {
    // The processor fetches consecutive codes ahead by itself.
  }

  /** Knows the slots of a few rows, so that lists without one are not read. */
  private static final class Marked extends ListFilter {
    /** Ordinals whose slots are read together, so that their cache misses overlap. */
    private static final int LOOKED_UP = 512;

    /** Codes are read singly where fewer than one of so many rows of a list are accepted. */
    private static final int GATHERED = 4;

    /** Ascending. */
    private final int[] slots;

    /** For each list and the one after the last, where its slots begin. */
    private final int[] firsts;

    private final long bytes;

    /** See {@link IvfFile#touchCodes}. */
    @SuppressWarnings("UnusedVariable") // Stored so that the compiler keeps the reads.
    private int touched;

    Marked(IvfFile file, int size, MarkedRows rows) {
      super(file, rows, 0);
      if (file.isRemote()) {
        rows.stream().forEach(file::prefetchSlot);
      }
      BitSet found = slotsOf(file, size, rows);
      ListTable table = file.table();
      bytes = size / Byte.SIZE + (found.cardinality() + table.lists() + 1L) * Integer.BYTES;
      RequestMeter.current().take(bytes);
      slots = new int[found.cardinality()];
      firsts = new int[table.lists() + 1];
      int count = 0;
      int slot = found.nextSetBit(0);
      for (int list = 0; list < table.lists(); list++) {
        for (int end = table.firstSlot(list + 1);
            slot >= 0 && slot < end;
            slot = found.nextSetBit(slot + 1)) {
          slots[count++] = slot;
        }
        firsts[list + 1] = count;
      }
    }

    private static BitSet slotsOf(IvfFile file, int size, MarkedRows rows) {
      BitSet found = new BitSet(size);
      int[] some = new int[LOOKED_UP];
      for (int row = rows.next(0); row != Integer.MAX_VALUE; ) {
        int count = 0;
        for (; count < some.length && row != Integer.MAX_VALUE; row = rows.next(row + 1)) {
          some[count++] = row;
        }
        file.toSlots(some, count);
        for (int i = 0; i < count; i++) {
          found.set(some[i]);
        }
      }
      return found;
    }

    @Override
    long bytes() {
      return bytes;
    }

    @Override
    double expected(int list) {
      return firsts[list + 1] - firsts[list];
    }

    private boolean isGathered(int list) {
      return expected(list) * GATHERED < super.compared(list);
    }

    @Override
    int compared(int list) {
      return isGathered(list) ? firsts[list + 1] - firsts[list] : super.compared(list);
    }

    @Override
    void touch(int[] lists) {
      for (int list : lists) {
        if (isGathered(list)) {
          touched += file.touchCodes(slots, firsts[list], firsts[list + 1]);
        }
      }
    }

    @Override
    void read(int list, int from, int count, long[] into) {
      if (isGathered(list)) {
        for (int row = 0; row < count; row++) {
          file.readCodes(slots[firsts[list] + from + row], 1, into, row * file.codeLongs());
        }
      } else {
        super.read(list, from, count, into);
      }
    }
  }
}
