package io.vicinal.core.ivf;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Quickselect;
import java.util.Arrays;
import java.util.Objects;

/** Orders numbers by ascending rank, and sorts only as many as are needed. For one thread. */
final class LazyOrder {
  private static final int FIRST_SORTED = 64;

  /** An entry is one bit short of a long, since {@link Quickselect} subtracts entries. */
  private static final int NUMBER_BITS = Integer.SIZE - 1;

  private long[] entries;
  private int size;
  private int sorted;

  LazyOrder(int capacity) {
    entries = new long[Math.max(1, capacity)];
  }

  /** Adds a number, which comes after all that are already sorted. */
  void add(float rank, int number) {
    if (size == entries.length) {
      entries = Arrays.copyOf(entries, 2 * size);
    }
    entries[size++] = (long) FloatOrder.sortable(rank) << NUMBER_BITS | number;
  }

  int size() {
    return size;
  }

  /** How many of the first places are final. */
  int sorted() {
    return sorted;
  }

  /** How many are final after the next step of sorting, if it has that many numbers. */
  int nextSorted() {
    return Math.max(FIRST_SORTED, 2 * sorted);
  }

  /** The number at a place. */
  int number(int place) {
    return (int) entry(place) & Integer.MAX_VALUE;
  }

  /** The rank at a place. */
  float rank(int place) {
    return FloatOrder.number((int) (entry(place) >> NUMBER_BITS));
  }

  private long entry(int place) {
    Objects.checkIndex(place, size);
    while (place >= sorted) {
      sortNext();
    }
    return entries[place];
  }

  /** Takes a step of sorting. Some places must not be final yet. */
  void sortNext() {
    int end = Math.min(size, nextSorted());
    Quickselect.select(entries, sorted, size, end - 1);
    Arrays.sort(entries, sorted, end);
    sorted = end;
  }
}
