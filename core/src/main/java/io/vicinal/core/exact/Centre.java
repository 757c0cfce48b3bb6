package io.vicinal.core.exact;

import io.vicinal.core.vector.IndexVectors;
import java.util.Arrays;

/**
 * Computes the point that a scan subtracts from queries and rows, so that scores keep their
 * precision when all vectors are far from the origin.
 *
 * <p>Implementation note: it is the median of a sample, component by component; a mean would follow
 * a single vector that is very far away.
 */
public final class Centre {
  private static final int SAMPLE = 31;

  private Centre() {}

  /** Copies a vector, by its number, to an array of its dimension. */
  public interface Vectors {
    void copy(int number, float[] into);
  }

  /** The padded centre of one vector or more; the origin where the bounds use none. */
  public static float[] of(RankBounds bounds, int dimension, int count, Vectors vectors) {
    return bounds.usesCentre()
        ? median(dimension, count, vectors)
        : new float[IndexVectors.width(dimension)];
  }

  /** The padded centre of one vector or more, whatever the metric. */
  public static float[] median(int dimension, int count, Vectors vectors) {
    float[] centre = new float[IndexVectors.width(dimension)];
    int sampled = Math.min(SAMPLE, count);
    float[][] sample = new float[sampled][dimension];
    for (int j = 0; j < sampled; j++) {
      vectors.copy(IndexVectors.spread(j, sampled, count), sample[j]);
    }
    float[] components = new float[sampled];
    for (int i = 0; i < dimension; i++) {
      for (int j = 0; j < sampled; j++) {
        components[j] = sample[j][i];
      }
      Arrays.sort(components);
      centre[i] = components[sampled / 2];
    }
    return centre;
  }
}
