package io.vicinal.core.ivf;

import io.vicinal.core.vector.MarkedRows;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reads for a scan the codes that it is to compare, and says which rows pass. For one query. */
class ListFilter {

  /** The slots of a set are looked up if it has at most one of so many rows. */
  static final int SELECTIVE = 8;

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
   * Reads the codes of those of some consecutive slots that may be accepted; says how many. A rough
   * estimate of a row costs no more than asking the filter, so this leaves none out.
   */
  int read(int firstSlot, int count, long[] into) {
    file.readCodes(firstSlot, count, into, 0);
    return count;
  }

  /** Knows the slots of a few rows, so that no other list is read. */
  private static final class Marked extends ListFilter {

    private final BitSet slots;

    Marked(IvfFile file, int size, MarkedRows rows) {
      super(file, rows, 0);
      slots = new BitSet(size);
      if (file.isRemote()) {
        rows.stream().forEach(file::prefetchSlot);
      }
      rows.stream().forEach(row -> slots.set(file.slot(row)));
    }

    @Override
    double expected(int list) {
      return slots
          .get(file.table().firstSlot(list), file.table().firstSlot(list + 1))
          .cardinality();
    }

    @Override
    int read(int firstSlot, int count, long[] into) {
      BitSet run = slots.get(firstSlot, firstSlot + count);
      int rows = 0;
      for (int row = run.nextSetBit(0); row >= 0; row = run.nextSetBit(row + 1)) {
        file.readCodes(firstSlot + row, 1, into, rows++ * file.codeLongs());
      }
      return rows;
    }
  }
}
