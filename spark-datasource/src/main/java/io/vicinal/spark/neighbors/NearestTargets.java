package io.vicinal.spark.neighbors;

import java.util.Arrays;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * The k nearest of the targets that it was given. For one thread.
 *
 * <p>Implementation note: a heap with the farthest on top, in two arrays. A scan comes back to a
 * query after thousands of others, and an object for each target would be a cache miss each.
 */
final class NearestTargets {
  private static final int FIRST_ROOM = 16;

  private final int k;
  private float[] distances;
  private InternalRow[] rows;
  private int size;

  NearestTargets(int k) {
    this.k = k;
    this.distances = new float[Math.min(k, FIRST_ROOM)];
    this.rows = new InternalRow[distances.length];
  }

  int size() {
    return size;
  }

  boolean isFull() {
    return size == k;
  }

  /** That of the farthest in place 0; once {@linkplain #sort sorted}, that of the nearest. */
  float distance(int place) {
    return distances[place];
  }

  InternalRow row(int place) {
    return rows[place];
  }

  /** Adds a target, in the place of the farthest if it {@link #isFull}. */
  void add(float distance, InternalRow row) {
    if (isFull()) {
      sink(distance, row, size);
      return;
    }
    if (size == distances.length) {
      distances = Arrays.copyOf(distances, Math.min(k, 2 * size));
      rows = Arrays.copyOf(rows, distances.length);
    }
    int at = size++;
    for (int parent = (at - 1) / 2; at > 0 && distances[parent] < distance; parent = (at - 1) / 2) {
      put(at, distances[parent], rows[parent]);
      at = parent;
    }
    put(at, distance, row);
  }

  /** Puts the nearest first; nothing is added after that. */
  void sort() {
    for (int last = size - 1; last > 0; last--) {
      float distance = distances[last];
      InternalRow row = rows[last];
      put(last, distances[0], rows[0]);
      sink(distance, row, last);
    }
  }

  /** Puts a target in the place of the top of the heap, which is the first so many. */
  private void sink(float distance, InternalRow row, int count) {
    int at = 0;
    for (int child = 1; child < count; child = 2 * at + 1) {
      if (child + 1 < count && distances[child + 1] > distances[child]) {
        child++;
      }
      if (distances[child] <= distance) {
        break;
      }
      put(at, distances[child], rows[child]);
      at = child;
    }
    put(at, distance, row);
  }

  private void put(int place, float distance, InternalRow row) {
    distances[place] = distance;
    rows[place] = row;
  }
}
