package io.vicinal.core.vector;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Accepts the rows of a set. A scan goes from one of them to the next, where it has to ask any
 * other predicate about every row of the index: for a filter that one row in a hundred passes, the
 * asking takes several times as long as the distances. Thread-safe while nobody changes the set.
 *
 * <p>It is a class because a scan tests for it with each row, and tests for interfaces are slow.
 */
public abstract class MarkedRows implements IntPredicate {
  /** For a set that is no {@link BitSet} of the index's rows. */
  protected MarkedRows() {}

  /** Accepts the rows whose bits are set; the set is not copied. */
  public static MarkedRows of(BitSet rows) {
    return new Bits(rows);
  }

  /** The first row that is accepted from one on; {@link Integer#MAX_VALUE} if there is none. */
  public abstract int next(int from);

  /** Counts the rows that are accepted. */
  public abstract int count();

  /** Those of these rows that pass a test, which is asked about no other row. */
  @Override
  public MarkedRows and(IntPredicate test) {
    return new Narrowed(this, test);
  }

  private static final class Narrowed extends MarkedRows {
    private final MarkedRows rows;
    private final IntPredicate test;

    Narrowed(MarkedRows rows, IntPredicate test) {
      this.rows = rows;
      this.test = test;
    }

    @Override
    public boolean test(int row) {
      return rows.test(row) && test.test(row);
    }

    @Override
    public int next(int from) {
      int row = rows.next(from);
      while (row != Integer.MAX_VALUE && !test.test(row)) {
        row = rows.next(row + 1);
      }
      return row;
    }

    @Override
    public int count() {
      int count = 0;
      for (int row = next(0); row != Integer.MAX_VALUE; row = next(row + 1)) {
        count++;
      }
      return count;
    }
  }

  private static final class Bits extends MarkedRows {
    private final BitSet rows;

    Bits(BitSet rows) {
      this.rows = rows;
    }

    @Override
    public boolean test(int row) {
      return rows.get(row);
    }

    @Override
    public int next(int from) {
      int row = rows.nextSetBit(from);
      return row < 0 ? Integer.MAX_VALUE : row;
    }

    @Override
    public int count() {
      return rows.cardinality();
    }
  }

  /** The rows, ascending. */
  public IntStream stream() {
    return IntStream.iterate(next(0), row -> row != Integer.MAX_VALUE, row -> next(row + 1));
  }
}
