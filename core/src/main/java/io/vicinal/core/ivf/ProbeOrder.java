package io.vicinal.core.ivf;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Quickselect;
import java.util.Arrays;

/** Orders lists by ascending rank, and sorts only as many as are asked for. For one thread. */
final class ProbeOrder {
  private static final int FIRST_SORTED = 64;

  private final long[] lists;
  private int sorted;

  ProbeOrder(float[] ranks, int count) {
    lists = new long[count];
    // One bit short of a long, since Quickselect subtracts them.
    Arrays.setAll(
        lists, list -> (long) FloatOrder.sortable(ranks[list]) << (Integer.SIZE - 1) | list);
  }

  int size() {
    return lists.length;
  }

  /** The list at a place. */
  int list(int place) {
    if (place >= sorted) {
      int end = Math.min(lists.length, Math.max(FIRST_SORTED, 4 * place));
      Quickselect.select(lists, sorted, lists.length, end - 1);
      Arrays.sort(lists, sorted, end);
      sorted = end;
    }
    return (int) lists[place] & Integer.MAX_VALUE;
  }
}
