package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.exact.Centre;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.quantization.Rotation;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;

/**
 * Maps vectors to the space in which lists and codes are made: prepared for their metric, less a
 * centre, padded with zeros to the length of a code, and rotated at random. Distances stay what
 * they are. Immutable.
 */
final class CodeSpace {

  /** The error of an estimate falls with the root of the bits, so short vectors get spare ones. */
  private static final int LEAST_BITS = 192;

  private final MetricDistance metric;
  private final float[] centre;
  private final long seed;
  private final Rotation rotation;

  CodeSpace(Metric metric, float[] centre, long seed) {
    this.metric = MetricDistance.of(metric);
    this.centre = centre;
    this.seed = seed;
    this.rotation = new Rotation(new float[bits(centre.length)], seed);
  }

  /** The space whose centre is amid the vectors of a column. */
  static CodeSpace around(DenseColumn column, long seed) {
    Metric metric = column.field().metric();
    int dimension = column.field().dimension();
    Centre.Vectors prepared =
        (ordinal, into) -> {
          column.vectors().read(ordinal, into, 0);
          MetricDistance.of(metric).prepare(into, 0, dimension);
        };
    float[] centre =
        column.size() == 0 ? new float[0] : Centre.median(dimension, column.size(), prepared);
    return new CodeSpace(metric, Arrays.copyOf(centre, dimension), seed);
  }

  /** The length of the codes of a dimension. */
  static int bits(int dimension) {
    return Math.max(LEAST_BITS, (dimension + Long.SIZE - 1) / Long.SIZE * Long.SIZE);
  }

  int bits() {
    return rotation.width();
  }

  MetricDistance metric() {
    return metric;
  }

  /** Not copied. */
  float[] centre() {
    return centre;
  }

  long seed() {
    return seed;
  }

  /** A row of a column in this space. */
  float[] read(VectorSource vectors, int ordinal) {
    float[] vector = new float[bits()];
    vectors.read(ordinal, vector, 0);
    metric.prepare(vector, 0, centre.length);
    return rotated(centred(vector));
  }

  /**
   * A prepared query in this space. An inner product changes with the origin, so under dot the
   * query keeps its own.
   */
  float[] ofQuery(float[] prepared) {
    float[] vector = new float[bits()];
    System.arraycopy(prepared, 0, vector, 0, centre.length);
    return rotated(metric.metric() == Metric.DOT ? vector : centred(vector));
  }

  private float[] centred(float[] vector) {
    for (int i = 0; i < centre.length; i++) {
      vector[i] -= centre[i];
    }
    return vector;
  }

  private float[] rotated(float[] vector) {
    rotation.rotate(vector);
    return vector;
  }
}
