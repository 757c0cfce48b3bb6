package io.vicinal.core.hnsw.search;

import java.util.Arrays;

/** Records the ranks of some nodes, such as all that a filtered walk expands. One thread. */
final class ExpandedRanks {
  private float[] ranks = new float[64];
  private int size;

  void clear() {
    size = 0;
  }

  void add(float rank) {
    if (size == ranks.length) {
      ranks = Arrays.copyOf(ranks, 2 * size);
    }
    ranks[size++] = rank;
  }

  int size() {
    return size;
  }

  int countBelow(float rank) {
    int count = 0;
    for (int i = 0; i < size; i++) {
      count += ranks[i] < rank ? 1 : 0;
    }
    return count;
  }
}
