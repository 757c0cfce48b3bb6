package io.vicinal.spark.neighbors.scan;

import java.util.Arrays;

/** A growing array of ints. For one thread. */
final class IntList {
  private int[] values = {};
  private int size;

  void add(int value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, 2 * size + 2);
    }
    values[size++] = value;
  }

  int at(int index) {
    return values[index];
  }

  int size() {
    return size;
  }

  /** Of ascending, distinct values, a copy of those from {@code from} to {@code to − 1}. */
  int[] between(int from, int to) {
    return Arrays.copyOfRange(values, countBelow(from), countBelow(to));
  }

  private int countBelow(int value) {
    int found = Arrays.binarySearch(values, 0, size, value);
    return found < 0 ? -found - 1 : found;
  }

  void clear() {
    size = 0;
  }
}
