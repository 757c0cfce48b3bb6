package io.vicinal.core.hnsw.build;

import io.vicinal.core.vector.IntTable;
import java.util.function.IntUnaryOperator;

/** Groups numbers by cell with a stable counting sort. */
final class Buckets {
  private final int[] starts;
  private final int[] numbers;

  /**
   * Groups {@code count} numbers.
   *
   * @param cellOf the cell of the i-th; {@link IntTable#NONE} leaves it out
   * @param numberOf the i-th
   */
  Buckets(int cells, int count, IntUnaryOperator cellOf, IntUnaryOperator numberOf) {
    starts = new int[cells + 1];
    for (int i = 0; i < count; i++) {
      int cell = cellOf.applyAsInt(i);
      if (cell != IntTable.NONE) {
        starts[cell + 1]++;
      }
    }
    for (int cell = 0; cell < cells; cell++) {
      starts[cell + 1] += starts[cell];
    }
    numbers = new int[starts[cells]];
    int[] next = starts.clone();
    for (int i = 0; i < count; i++) {
      int cell = cellOf.applyAsInt(i);
      if (cell != IntTable.NONE) {
        numbers[next[cell]++] = numberOf.applyAsInt(i);
      }
    }
  }

  /** All numbers, cell by cell; not to be changed. */
  int[] numbers() {
    return numbers;
  }

  /** Where the numbers of a cell begin. */
  int start(int cell) {
    return starts[cell];
  }

  int end(int cell) {
    return starts[cell + 1];
  }

  int size(int cell) {
    return end(cell) - start(cell);
  }
}
