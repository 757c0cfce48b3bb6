package io.vicinal.core.index;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.KMeans;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the few directions that hold an outsize share of the rows' variance, by power iteration.
 * They separate the topics of a mixed collection. A random query with that variance would fall into
 * one topic, whereas a single word is about equally far from all of them. Immutable.
 */
final class DominantAxes {
  /** The first axis of text embeddings on one topic has about this share. */
  private static final double USUAL_SHARE = 0.02;

  /** Among few dimensions, a usual axis has up to so many times an equal share. */
  private static final double USUAL_MULTIPLE = 8;

  private static final int MOST_AXES = 8;
  private static final int ROUNDS = 8;

  private final DistanceKernels kernels = Kernels.best();
  private final List<Axis> axes = new ArrayList<>();

  /** A direction of length 1, and the factor that gives it a usual variance. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Axis(float[] direction, double damping) {}

  /** The axes of some centred rows, which it overwrites. */
  DominantAxes(List<float[]> rows, int dimension) {
    double total = rows.stream().mapToDouble(DominantAxes::squares).sum();
    double usual = total * Math.max(USUAL_SHARE, USUAL_MULTIPLE / dimension);
    while (axes.size() < MOST_AXES && total > 0 && Double.isFinite(total)) {
      float[] direction = leading(rows, dimension);
      double variance = 0;
      for (float[] row : rows) {
        float along = dot(row, direction);
        variance += (double) along * along;
        KMeans.addTo(row, direction, -along);
      }
      if (!(variance > usual)) {
        break;
      }
      axes.add(new Axis(direction, Math.sqrt(usual / variance)));
    }
  }

  private float[] leading(List<float[]> rows, int dimension) {
    float[] direction = new float[dimension];
    for (int i = 0; i < rows.size(); i++) {
      KMeans.addTo(direction, rows.get(i), i % 2 == 0 ? 1 : -1);
    }
    for (int round = 0; round < ROUNDS; round++) {
      float[] unit = unit(direction);
      direction = new float[dimension];
      for (float[] row : rows) {
        KMeans.addTo(direction, row, dot(row, unit));
      }
    }
    return unit(direction);
  }

  /** Reduces a vector's components along the axes, in place. */
  void damp(float[] vector) {
    for (Axis axis : axes) {
      double along = dot(vector, axis.direction);
      KMeans.addTo(vector, axis.direction, (float) (along * (axis.damping - 1)));
    }
  }

  private float dot(float[] one, float[] other) {
    return kernels.dot(one, 0, other, 0, one.length);
  }

  /** Zero where the length is zero or overflows. */
  private static float[] unit(float[] vector) {
    double length = Math.sqrt(squares(vector));
    float[] unit = new float[vector.length];
    if (length > 0 && Double.isFinite(length)) {
      for (int i = 0; i < unit.length; i++) {
        unit[i] = (float) (vector[i] / length);
      }
    }
    return unit;
  }

  private static double squares(float[] vector) {
    return MetricDistance.squaredLength(vector, 0, vector.length);
  }
}
