package io.vicinal.core.sparse;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.RowOrder;
import java.util.Arrays;

/**
 * The k nearest of many rows, and of rows that are as near those that come first. For one thread.
 *
 * <p>Implementation note: a row and its distance are one long, of which the upper half has the
 * order of distances. They are in a heap with the farthest on top, which grows as it fills.
 */
public final class NearestRows {
  private static final int SMALLEST_HEAP = 16;

  private final int k;
  private final RowOrder ties;
  private long[] heap = new long[SMALLEST_HEAP];
  private int size;
  private long scoredRows;

  /** The distance of the k-th row, once there are so many. */
  private float bound;

  /** Takes no row beyond a distance. */
  public NearestRows(int k, RowOrder ties, float farthest) {
    this.bound = farthest;
    this.k = k;
    this.ties = ties;
  }

  /** A row, or a block, of that score. */
  static long entry(int row, double score) {
    return (long) FloatOrder.sortable((float) -score) << 32 | row;
  }

  static int row(long entry) {
    return (int) entry;
  }

  static float distance(long entry) {
    return FloatOrder.number((int) (entry >> 32));
  }

  /** The distance beyond which no row can be among the nearest. */
  public float bound() {
    return bound;
  }

  /** Whether a row at that distance cannot be among the nearest. */
  boolean isTooFar(float distance) {
    return distance > bound;
  }

  /** Takes a row, whose distance is its negated score. */
  public void offer(int row, double score) {
    scoredRows++;
    if (!isTooFar((float) -score)) {
      add(entry(row, score));
    }
  }

  private void add(long entry) {
    if (size < k) {
      if (size == heap.length) {
        heap = Arrays.copyOf(heap, (int) Math.min(k, 2L * size));
      }
      rise(size++, entry);
    } else if (isAfter(heap[0], entry)) {
      sink(entry);
    }
    if (size == k) {
      bound = distance(heap[0]);
    }
  }

  /** The rows, nearest first; none is left. */
  public SparseResult result() {
    long[] found = new long[size];
    while (size > 0) {
      long farthest = heap[0];
      sink(heap[--size]);
      found[size] = farthest;
    }
    return new SparseResult(found, scoredRows);
  }

  /** Puts an entry at a free place or above it. */
  private void rise(int free, long entry) {
    int place = free;
    while (place > 0 && isAfter(entry, heap[(place - 1) / 2])) {
      heap[place] = heap[(place - 1) / 2];
      place = (place - 1) / 2;
    }
    heap[place] = entry;
  }

  /** Puts an entry in place of the top or below it. */
  private void sink(long entry) {
    int place = 0;
    for (int child = 1; child < size; child = 2 * place + 1) {
      if (child + 1 < size && isAfter(heap[child + 1], heap[child])) {
        child++;
      }
      if (!isAfter(heap[child], entry)) {
        break;
      }
      heap[place] = heap[child];
      place = child;
    }
    heap[place] = entry;
  }

  private boolean isAfter(long entry, long other) {
    int distance = (int) (entry >> 32);
    int otherDistance = (int) (other >> 32);
    return distance == otherDistance
        ? ties.compare(row(entry), row(other)) > 0
        : distance > otherDistance;
  }
}
