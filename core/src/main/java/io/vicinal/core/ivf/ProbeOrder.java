package io.vicinal.core.ivf;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Quickselect;
import java.util.Arrays;

/** Hands out lists by ascending rank, and sorts only as many as are asked for. For one thread. */
final class ProbeOrder {
  private static final int FIRST_SORTED = 64;

  private final long[] lists;
  private int sorted;
  private int taken;

  ProbeOrder(float[] ranks, int count) {
    lists = new long[count];
    // One bit short of a long, since Quickselect subtracts them.
    Arrays.setAll(
        lists, list -> (long) FloatOrder.sortable(ranks[list]) << (Integer.SIZE - 1) | list);
  }

  boolean hasNext() {
    return taken < lists.length;
  }

  int next() {
    if (taken == sorted) {
      sorted = Math.min(lists.length, Math.max(FIRST_SORTED, 4 * sorted));
      Quickselect.select(lists, taken, lists.length, sorted - 1);
      Arrays.sort(lists, taken, sorted);
    }
    return (int) lists[taken++] & Integer.MAX_VALUE;
  }
}
