package io.vicinal.core.ivf;

import io.vicinal.core.vector.MarkedRows;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads for a scan the codes that it is to compare, and counts the accepted rows that it has come
 * to. A search ends by that count, so it goes on past lists that a filter rejects. For one query.
 */
abstract class ListFilter {
  /** Rows that are read together. */
  static final int RUN = 256;

  /** The slots of a set are looked up if it has at most one of so many rows. */
  static final int SELECTIVE = 16;

  final IvfFile file;

  /** About how many accepted rows the runs so far have had. */
  long passed;

  private ListFilter(IvfFile file) {
    this.file = file;
  }

  /** For an index of so many rows, of which about so many are accepted; all if null. */
  static ListFilter of(IvfFile file, int rows, @Nullable IntPredicate accept, int accepted) {
    if (accept == null) {
      return none(file);
    }
    return accept instanceof MarkedRows marked && accepted <= rows / SELECTIVE
        ? new Marked(file, rows, marked)
        : new Tested(file, accept, accepted / (double) rows);
  }

  /** One that accepts every row. */
  static ListFilter none(IvfFile file) {
    return new All(file);
  }

  /** About how many rows of a list are accepted, without reading it; 0 only if none is. */
  abstract double expected(int list);

  /** Reads the codes of those of some consecutive slots that may be accepted; says how many. */
  final int read(int firstSlot, int count, long[] into) {
    int rows = select(firstSlot, count, into);
    passed += rows;
    return rows;
  }

  abstract int select(int firstSlot, int count, long[] into);

  /** Whether a row that was {@linkplain #read read} is accepted. */
  boolean accepts(int ordinal) {
    return true;
  }

  private static final class All extends ListFilter {
    All(IvfFile file) {
      super(file);
    }

    @Override
    double expected(int list) {
      return file.table().size(list);
    }

    @Override
    int select(int firstSlot, int count, long[] into) {
      file.readCodes(firstSlot, count, into, 0);
      return count;
    }
  }

  /** Knows the slots of a few rows, so that no other list is read. */
  private static final class Marked extends ListFilter {
    private final BitSet slots;

    Marked(IvfFile file, int size, MarkedRows rows) {
      super(file);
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
    int select(int firstSlot, int count, long[] into) {
      BitSet run = slots.get(firstSlot, firstSlot + count);
      int rows = 0;
      for (int row = run.nextSetBit(0); row >= 0; row = run.nextSetBit(row + 1)) {
        file.readCodes(firstSlot + row, 1, into, rows++ * file.codeLongs());
      }
      return rows;
    }
  }

  /**
   * Tests the rows before they are compared. Where most of a run's sample passes, as if only
   * deleted rows are rejected, it tests only those that prove to be near.
   */
  private static final class Tested extends ListFilter {
    private static final int STRIDE = 16;
    private static final double MOST = 0.8;

    private final IntPredicate accept;
    private final double share;

    Tested(IvfFile file, IntPredicate accept, double share) {
      super(file);
      this.accept = accept;
      this.share = Math.max(share, Double.MIN_NORMAL);
    }

    @Override
    double expected(int list) {
      return share * file.table().size(list);
    }

    @Override
    int select(int firstSlot, int count, long[] into) {
      file.readCodes(firstSlot, count, into, 0);
      int rows = 0;
      for (int row = STRIDE / 2; row < count; row += STRIDE) {
        rows += passes(into, row) ? STRIDE : 0;
      }
      if (rows >= MOST * count) {
        return count;
      }
      int longs = file.codeLongs();
      rows = 0;
      for (int row = 0; row < count; row++) {
        if (passes(into, row)) {
          System.arraycopy(into, row * longs, into, rows++ * longs, longs);
        }
      }
      return rows;
    }

    private boolean passes(long[] codes, int row) {
      return accept.test(RowCode.ordinal(codes, (row + 1) * file.codeLongs()));
    }

    @Override
    boolean accepts(int ordinal) {
      return accept.test(ordinal);
    }
  }
}
