package io.vicinal.core.vector;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.MetricDistance;
import java.util.stream.IntStream;

/**
 * Provides the prepared vectors of an index by row, from the heap or from mapped files.
 *
 * <p>Rows are compared by a {@linkplain #newQuery query} of their own kind, which knows where they
 * are: a walk asks for the kind once a batch of rows, and no distance does.
 */
public abstract sealed class IndexVectors permits HeapVectors, MappedVectors, LogPolarVectors {
  private static final int LINE = 16;

  private final MetricDistance metric;
  private final int dimension;
  private final int width;

  IndexVectors(MetricDistance metric, int dimension) {
    this.metric = metric;
    this.dimension = dimension;
    this.width = width(dimension);
  }

  /** Components of a row of that dimension with its padding: whole cache lines. */
  public static int width(int dimension) {
    return (dimension + LINE - 1) / LINE * LINE;
  }

  /** Rows there are. */
  public abstract int size();

  /** Memory of the heap that they take. */
  public abstract long memoryBytes();

  /** Says where a prepared, padded row lies. */
  public abstract void locate(int row, RowPlace place);

  /** Copies a prepared vector without its padding. */
  public abstract void copy(int row, float[] into);

  /** Returns a copy of a prepared vector without its padding. */
  public float[] copy(int row) {
    float[] vector = new float[dimension()];
    copy(row, vector);
    return vector;
  }

  /** A query to be compared with rows, for one thread. */
  public abstract VectorQuery newQuery();

  public MetricDistance metric() {
    return metric;
  }

  public int dimension() {
    return dimension;
  }

  /** Components of a row with its padding, a multiple of 16. */
  public int width() {
    return width;
  }

  /** The i-th of {@code count} rows all over the vectors. */
  public int spread(int i, int count) {
    return spread(i, count, size());
  }

  /** The i-th of {@code count} rows all over the first {@code rows}. */
  public static int spread(int i, int count, int rows) {
    return (int) ((long) i * rows / count);
  }

  /** At most {@code most} distinct ordinals from all over the first {@code rows}, ascending. */
  public static IntStream sample(int most, int rows) {
    int count = Math.min(most, rows);
    return IntStream.range(0, count).map(i -> spread(i, count, rows));
  }

  /** Brings a query into the form of a row, which has room for the padding. */
  public void prepare(float[] query, float[] into) {
    System.arraycopy(query, 0, into, 0, dimension);
    metric.prepare(into, 0, dimension);
  }

  /** Throws {@link ErrorCode#INVALID_VECTOR} for a vector of another dimension. */
  public void checkDimension(float[] vector, String what) {
    if (vector.length != dimension) {
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR,
          what + " of dimension " + vector.length + "; expected " + dimension);
    }
  }

  /** Refuses a query of another dimension, and a k below 1. */
  public void checkSearch(float[] query, int k) {
    checkDimension(query, "query");
    if (k < 1) {
      throw new VicinalException(ErrorCode.INVALID_ARGUMENT, "k is " + k + "; expected 1 or more");
    }
  }
}
