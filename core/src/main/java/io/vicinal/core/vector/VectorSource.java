package io.vicinal.core.vector;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;

/**
 * Supplies vectors by row number: to the threads that build an index, and to every searching thread
 * if the index maps its vectors. A source that is only appended to an index is read by one thread.
 */
@FunctionalInterface
public interface VectorSource {
  /** Copies the components of a row to {@code into}, from {@code offset} on. */
  void read(int row, float[] into, int offset);

  /**
   * As {@link #read}, for a row that is wanted without those around it. A source on disk then reads
   * only its pages. Thread safe.
   */
  default void readLone(int row, float[] into) {
    read(row, into, 0);
  }

  /** Announces that some rows will be {@linkplain #readLone read}; only a remote source cares. */
  default void prefetch(int count, IntUnaryOperator rows) {}

  /** The factor that scales each row to length 1, if these are stored. */
  default Optional<IntToDoubleFunction> factors() {
    return Optional.empty();
  }

  /** The given vectors. */
  static VectorSource of(float[]... vectors) {
    List<float[]> rows = Arrays.asList(vectors);
    return (row, into, offset) -> {
      float[] vector = rows.get(row);
      System.arraycopy(vector, 0, into, offset, vector.length);
    };
  }
}
