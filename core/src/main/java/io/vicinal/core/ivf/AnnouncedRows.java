package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.vector.VectorSource;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Filters the rows of an exact scan block by block. Before each block, it checks the request's
 * deadline and announces the accepted vectors. For one thread.
 */
final class AnnouncedRows implements IntPredicate {
  private static final int BLOCK_ROWS = 4096;

  private final VectorSource source;
  private final int rows;
  private final @Nullable IntPredicate accept;
  private final BitSet accepted = new BitSet(BLOCK_ROWS);
  private final int[] announced = new int[BLOCK_ROWS];
  private int block = -1;

  /** All rows are accepted if the predicate is null. */
  AnnouncedRows(VectorSource source, int rows, @Nullable IntPredicate accept) {
    this.source = source;
    this.rows = rows;
    this.accept = accept;
  }

  @Override
  public boolean test(int row) {
    if (row / BLOCK_ROWS != block) {
      block = row / BLOCK_ROWS;
      announce(block * BLOCK_ROWS);
    }
    return accepted.get(row % BLOCK_ROWS);
  }

  private void announce(int first) {
    RequestMeter.current().requireWanted();
    accepted.clear();
    int count = 0;
    for (int i = 0; i < Math.min(BLOCK_ROWS, rows - first); i++) {
      if (accept == null || accept.test(first + i)) {
        accepted.set(i);
        announced[count++] = first + i;
      }
    }
    source.prefetch(count, i -> announced[i]);
  }
}
