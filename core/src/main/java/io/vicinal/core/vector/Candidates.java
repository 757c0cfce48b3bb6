package io.vicinal.core.vector;

import io.vicinal.core.distance.FloatOrder;

/**
 * Packs a search candidate into one long, so that sorting candidates sorts longs.
 *
 * <pre>
 *  63                            32 31                          1  0
 * +--------------------------------+-----------------------------+--+
 * | rank, as an int in float order | node                        |e |
 * +--------------------------------+-----------------------------+--+
 * </pre>
 *
 * <p>{@code e} is set once the candidate's neighbours were looked at. Signed comparison orders by
 * rank, then node.
 */
public final class Candidates {
  /** After every candidate. */
  public static final long LAST = Long.MAX_VALUE;

  private Candidates() {}

  public static long of(float rank, int node) {
    return ofSortable(FloatOrder.sortable(rank), node);
  }

  /** A candidate whose rank is {@linkplain FloatOrder#sortable sortable}. */
  public static long ofSortable(int sortable, int node) {
    return ((long) sortable << 32) | ((long) node << 1);
  }

  public static int node(long candidate) {
    return (int) candidate >>> 1;
  }

  public static float rank(long candidate) {
    return FloatOrder.number(sortableRank(candidate));
  }

  /** The ranks of the first so many candidates. */
  public static float[] ranks(long[] candidates, int count) {
    float[] ranks = new float[count];
    for (int i = 0; i < count; i++) {
      ranks[i] = rank(candidates[i]);
    }
    return ranks;
  }

  /** The rank of a candidate as an int in float order. */
  public static int sortableRank(long candidate) {
    return (int) (candidate >> 32);
  }

  public static boolean isExpanded(long candidate) {
    return (candidate & 1) != 0;
  }

  public static long expanded(long candidate) {
    return candidate | 1;
  }
}
