package io.vicinal.core.hnsw;

import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * Accepts the rows of a set. A scan goes from one of them to the next, where it has to ask any
 * other predicate about every row of the index: for a filter that one row in a hundred passes, the
 * asking takes several times as long as the distances. Thread-safe while nobody changes the set.
 */
public final class MarkedRows implements IntPredicate {
  private final BitSet rows;

  private MarkedRows(BitSet rows) {
    this.rows = rows;
  }

  /** Accepts the rows whose bits are set; the set is not copied. */
  public static MarkedRows of(BitSet rows) {
    return new MarkedRows(rows);
  }

  @Override
  public boolean test(int row) {
    return rows.get(row);
  }

  /** The first row that is accepted from one on; {@link Integer#MAX_VALUE} if there is none. */
  int next(int from) {
    int row = rows.nextSetBit(from);
    return row < 0 ? Integer.MAX_VALUE : row;
  }
}
