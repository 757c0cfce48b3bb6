package io.vicinal.core.ivf;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.kmeans.KMeans;

/**
 * Clusters the signs of some codes by spherical k-means. For one thread.
 *
 * <p>It moves one row at a time, as Hartigan's method does. Lloyd's method would hardly move any,
 * because a row has a large share in the centroid of so small a cluster. All products are of small
 * integers, so the result does not depend on the order in which a kernel adds them.
 */
final class SignClusters {
  private static final int PASSES = 3;

  private final DistanceKernels kernels = Kernels.best();

  /** The sum of each cluster's signs. */
  private final float[][] sums;

  private final double[] squaredLengths;
  private final double[] lengths;

  private SignClusters(int clusters, int bits) {
    this.sums = new float[clusters][bits];
    this.squaredLengths = new double[clusters];
    this.lengths = new double[clusters];
  }

  /** Returns the cluster of each of the first so many codes. Some clusters may be empty. */
  static int[] assign(long[] codes, int rows, int bits, int clusters) {
    SignClusters all = new SignClusters(clusters, bits);
    int[] assigned = new int[rows];
    float[] signs = new float[bits];
    for (int pass = 0; pass < PASSES && clusters > 1; pass++) {
      for (int row = 0; row < rows; row++) {
        RowCode.signs(codes, (row + 1) * RowCode.longs(bits), signs);
        if (pass > 0) {
          all.add(assigned[row], signs, -1);
        }
        assigned[row] = all.best(signs);
        all.add(assigned[row], signs, 1);
      }
    }
    return assigned;
  }

  /** The cluster whose sum a row would lengthen most. */
  private int best(float[] signs) {
    int best = 0;
    double most = Double.NEGATIVE_INFINITY;
    for (int cluster = 0; cluster < sums.length; cluster++) {
      double gain = Math.sqrt(squaredLengthWith(cluster, signs, 1)) - lengths[cluster];
      if (gain > most) {
        most = gain;
        best = cluster;
      }
    }
    return best;
  }

  private void add(int cluster, float[] signs, float sign) {
    squaredLengths[cluster] = squaredLengthWith(cluster, signs, sign);
    lengths[cluster] = Math.sqrt(squaredLengths[cluster]);
    KMeans.addTo(sums[cluster], signs, sign);
  }

  private double squaredLengthWith(int cluster, float[] signs, float sign) {
    double product = kernels.dot(signs, 0, sums[cluster], 0, signs.length);
    return squaredLengths[cluster] + 2 * sign * product + signs.length;
  }
}
