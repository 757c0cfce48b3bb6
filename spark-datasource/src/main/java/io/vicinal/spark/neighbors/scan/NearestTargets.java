package io.vicinal.spark.neighbors.scan;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Quickselect;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.Arrays;
import java.util.BitSet;

/**
 * For each query of a block, the k nearest of the targets that it was given. For one thread. Of
 * targets at the same distance it keeps the first rows, in whatever order they come: a task that is
 * repeated must find what it found before.
 *
 * <p>Implementation note: heaps with the farthest on top, all in one array. A scan comes back to a
 * query after thousands of others, and each object on the way would be a cache miss.
 */
final class NearestTargets {
  /** A row is not negative. With so few bits for it, the difference of two entries fits a long. */
  private static final int ROW_BITS = Integer.SIZE - 1;

  private final int k;
  private final float maxDistance;

  /** Each a distance and the number of its row, which sort by distance. */
  private final long[] heaps;

  private final int[] sizes;
  private final float[] farthest;

  NearestTargets(int queries, NearestSpec spec) {
    this.k = spec.k();
    this.maxDistance = spec.maxDistance();
    this.heaps = new long[queries * k];
    this.sizes = new int[queries];
    this.farthest = new float[queries];
    clear(0, queries);
  }

  int size(int query) {
    return sizes[query];
  }

  boolean isFull(int query) {
    return sizes[query] == k;
  }

  /** Forgets the targets of the queries {@code from} to {@code to − 1}. */
  void clear(int from, int to) {
    Arrays.fill(sizes, from, to, 0);
    Arrays.fill(farthest, from, to, maxDistance);
  }

  /** The distance beyond which a query wants no target. */
  float farthest(int query) {
    return farthest[query];
  }

  /** Reads both ends of a heap. */
  int prefetch(int query) {
    return sizes[query] + row(query, 0) + row(query, k - 1);
  }

  boolean wants(int query, float distance, int row) {
    return distance < farthest[query]
        || (distance == farthest[query] && (!isFull(query) || row < row(query, 0)));
  }

  /** That of the farthest in place 0; once {@linkplain #sort sorted}, that of the nearest. */
  float distance(int query, int place) {
    return FloatOrder.number((int) (heaps[query * k + place] >> ROW_BITS));
  }

  int row(int query, int place) {
    return (int) heaps[query * k + place] & Integer.MAX_VALUE;
  }

  /** Adds a target that a query {@link #wants}. */
  void add(int query, float distance, int row) {
    long entry = (long) FloatOrder.sortable(distance) << ROW_BITS | row;
    if (isFull(query)) {
      replaceTop(query * k, entry);
    } else {
      append(query * k, sizes[query]++, entry);
    }
    if (isFull(query)) {
      farthest[query] = distance(query, 0);
    }
  }

  /** Puts the nearest first; nothing is added after that. */
  void sort(int query) {
    Arrays.sort(heaps, query * k, query * k + sizes[query]);
  }

  /** The rows that some query has. */
  BitSet rows() {
    BitSet rows = new BitSet();
    for (int query = 0; query < sizes.length; query++) {
      for (int place = 0; place < sizes[query]; place++) {
        rows.set(row(query, place));
      }
    }
    return rows;
  }

  /** Gives the rows new numbers, which are in the order of the old ones. */
  void renumber(int[] numbers) {
    for (int query = 0; query < sizes.length; query++) {
      for (int place = 0; place < sizes[query]; place++) {
        int row = row(query, place);
        heaps[query * k + place] += numbers[row] - row;
      }
    }
  }

  private void append(int top, int size, long entry) {
    int at = size;
    for (; at > 0 && heaps[top + (at - 1) / 2] < entry; at = (at - 1) / 2) {
      heaps[top + at] = heaps[top + (at - 1) / 2];
    }
    heaps[top + at] = entry;
  }

  private void replaceTop(int top, long entry) {
    int at = 0;
    for (int child = 1; child < k; child = 2 * at + 1) {
      // Without a branch, which would be mispredicted half of the time.
      child += Quickselect.isLess(heaps[top + child], heaps[top + Math.min(child + 1, k - 1)]);
      if (heaps[top + child] <= entry) {
        break;
      }
      heaps[top + at] = heaps[top + child];
      at = child;
    }
    heaps[top + at] = entry;
  }
}
