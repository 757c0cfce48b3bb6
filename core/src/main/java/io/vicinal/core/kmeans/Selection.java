package io.vicinal.core.kmeans;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Quickselect;
import java.util.Arrays;

/**
 * Finds the places of the few least among many ranks; ties go to the first. For one thread.
 *
 * <p>Implementation note: the ranks are dealt into groups. The n least ranks lie in the groups with
 * the n least minima, and the loop that finds minima is compiled to vector instructions.
 */
final class Selection {
  private static final int LEAST_GROUPS = 128;

  private final int size;
  private final int count;
  private final int groups;
  private final float[] minima;
  private final float[] next;
  private final long[] candidates;

  /** A selection of {@code count} out of the first {@code size} ranks, or of all. */
  Selection(int size, int count) {
    this.size = size;
    this.count = Math.min(count, size);
    this.groups = Math.min(size, Math.max(LEAST_GROUPS, 2 * this.count));
    this.minima = new float[groups];
    this.next = new float[groups];
    this.candidates = new long[size];
  }

  /** The least first, the others in any order. */
  int[] least(float[] ranks) {
    select(ranks);
    Quickselect.select(candidates, 0, count, 0);
    return places();
  }

  /** In ascending order. */
  Ranking sorted(float[] ranks) {
    select(ranks);
    Arrays.sort(candidates, 0, count);
    int[] places = places();
    float[] own = new float[count];
    for (int i = 0; i < count; i++) {
      own[i] = ranks[places[i]];
    }
    return new Ranking(places, own);
  }

  private void select(float[] ranks) {
    float limit = limit(ranks);
    int found = 0;
    for (int group = 0; group < groups; group++) {
      // Yes for NaN, of products that overflow.
      if (!(minima[group] > limit)) {
        found = collect(ranks, group, candidate(limit, size), found);
      }
    }
    Quickselect.select(candidates, 0, found, count - 1);
  }

  private int collect(float[] ranks, int group, long limit, int before) {
    int found = before;
    for (int place = group; place < size; place += groups) {
      candidates[found] = candidate(ranks[place], place);
      found += Quickselect.isLess(candidates[found], limit);
    }
    return found;
  }

  /** A rank that enough places reach, and few more. */
  private float limit(float[] ranks) {
    findMinima(ranks);
    if (count == 1) {
      int least = Integer.MAX_VALUE;
      for (int group = 0; group < groups; group++) {
        least = Math.min(least, FloatOrder.sortable(minima[group]));
      }
      return FloatOrder.number(least);
    }
    for (int group = 0; group < groups; group++) {
      candidates[group] = candidate(minima[group], group);
    }
    Quickselect.select(candidates, 0, groups, count - 1);
    return minima[place(candidates[count - 1])];
  }

  private void findMinima(float[] ranks) {
    System.arraycopy(ranks, 0, minima, 0, groups);
    for (int from = groups; from < size; from += groups) {
      int length = Math.min(groups, size - from);
      System.arraycopy(ranks, from, next, 0, length);
      for (int i = 0; i < length; i++) {
        minima[i] = Math.min(minima[i], next[i]);
      }
    }
  }

  private int[] places() {
    int[] places = new int[count];
    for (int i = 0; i < count; i++) {
      places[i] = place(candidates[i]);
    }
    return places;
  }

  private static long candidate(float rank, int place) {
    return (long) FloatOrder.sortable(rank) << (Integer.SIZE - 1) | place;
  }

  private static int place(long candidate) {
    return (int) candidate & Integer.MAX_VALUE;
  }
}
