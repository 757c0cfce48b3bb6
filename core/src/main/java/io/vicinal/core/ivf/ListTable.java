package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.quantization.PackedMatrix;
import java.util.Arrays;

/**
 * Holds what an index keeps on the heap of its lists: their centroids, and where their rows are. A
 * row's <em>slot</em> is its number among the rows of all lists, one list after the other.
 * Immutable.
 */
final class ListTable {

  private final PackedMatrix centroids;
  private final float[] squaredLengths;
  private final int[] sizes;
  private final int[] firstSlots;

  /** Takes over the arrays. The centroids are the columns of the matrix. */
  ListTable(PackedMatrix centroids, float[] squaredLengths, int[] sizes) {
    this.centroids = centroids;
    this.squaredLengths = squaredLengths;
    this.sizes = sizes;
    this.firstSlots = new int[sizes.length + 1];
    for (int list = 0; list < sizes.length; list++) {
      firstSlots[list + 1] = firstSlots[list] + sizes[list];
    }
  }

  /** About the heap of a table. */
  static long memoryBytes(int lists, int bits) {
    return (PackedMatrix.ints(bits, lists) + 3L * lists) * Integer.BYTES;
  }

  /** The bytes that {@link #writeTo} writes. */
  static long storedBytes(int lists, int bits) {
    return (PackedMatrix.ints(bits, lists) + 2L * lists) * Integer.BYTES;
  }

  /**
   * The inverse of {@link #writeTo}.
   *
   * @throws DamagedFileException unless the lists have so many rows together
   */
  static ListTable read(ChecksummedInput input, int lists, int bits, int rows) {
    input.requireRemaining(storedBytes(lists, bits));
    long start = input.position();
    int[] sizes = new int[lists];
    input.getInts(sizes, 0, lists);
    long sum = Arrays.stream(sizes).mapToLong(Integer::toUnsignedLong).sum();
    if (sum != rows) {
      throw new DamagedFileException(
          input.location(), start, "lists of " + rows + " rows", sum + " rows");
    }
    float[] squaredLengths = new float[lists];
    input.getFloats(squaredLengths, 0, lists);
    return new ListTable(PackedMatrix.read(input, bits, lists), squaredLengths, sizes);
  }

  void writeTo(ChecksummedOutput output) {
    output.putInts(sizes, 0, sizes.length);
    output.putFloats(squaredLengths, 0, sizes.length);
    centroids.writeTo(output);
  }

  int lists() {
    return sizes.length;
  }

  int rows() {
    return firstSlots[sizes.length];
  }

  int size(int list) {
    return sizes[list];
  }

  /** Also of the list after the last. */
  int firstSlot(int list) {
    return firstSlots[list];
  }

  /** Whether the stored length of a list's centroid is its own. */
  boolean hasItsLength(int list, int bits) {
    float length = (float) MetricDistance.squaredLength(centroid(list, bits), 0, bits);
    return Float.compare(length, squaredLengths[list]) == 0;
  }

  float[] centroid(int list, int bits) {
    float[] centroid = new float[bits];
    for (int i = 0; i < bits; i++) {
      centroid[i] = centroids.get(i, list);
    }
    return centroid;
  }

  /**
   * For each list the squared distance of its centroid to a query in the {@link CodeSpace}, or
   * under dot their negated inner product. The array may be longer.
   */
  float[] ranks(float[] query, Metric metric) {
    float[] ranks = new float[centroids.width()];
    centroids.multiply(query, ranks, Kernels.best());
    float squares = Kernels.best().dot(query, 0, query, 0, query.length);
    for (int list = 0; list < sizes.length; list++) {
      ranks[list] =
          metric == Metric.DOT ? -ranks[list] : squares + squaredLengths[list] - 2 * ranks[list];
    }
    return ranks;
  }
}
