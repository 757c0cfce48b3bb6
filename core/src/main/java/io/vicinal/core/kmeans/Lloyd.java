package io.vicinal.core.kmeans;

import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;

/**
 * Lloyd's algorithm for k-means (Lloyd, Least squares quantization in PCM). Each round assigns
 * every point to its nearest centroid, and moves each centroid to the mean of its points.
 *
 * <p>The assignment takes nearly all the time, and its fastest kernel depends on how the points are
 * stored and on how long they are. A subclass therefore supplies the points and the assignment.
 */
public abstract class Lloyd {
  /** Clusters whose means a thread computes at a time. */
  private static final int SHARE = 4;

  private final SharedWork work;

  /** Computes the means on the caller's thread. */
  protected Lloyd() {
    this(SharedWork.onCaller("k-means"));
  }

  /** Computes the means on several threads, all of which call {@link #addTo}. */
  protected Lloyd(SharedWork work) {
    this.work = work;
  }

  /** Returns the nearest centroid of each point, or a negative number for a point without one. */
  protected abstract int[] assign(float[][] centroids);

  /** Adds a point to a sum. A sum of floats would be too coarse for points far from the origin. */
  protected abstract void addTo(double[] sum, int point);

  /**
   * Makes the centroids of the next round from the means, which it may change in place.
   *
   * @param means the mean of each cluster; an empty cluster has a copy of its former centroid
   * @param sizes the number of points in each cluster
   * @param clusters the cluster of each point
   */
  protected abstract float[][] adjust(float[][] means, int[] sizes, int[] clusters);

  /** Returns the centroids after some rounds. The first centroids are not changed. */
  public final float[][] run(float[][] first, int rounds) {
    float[][] centroids = first;
    for (int round = 0; round < rounds; round++) {
      centroids = improve(centroids);
    }
    return centroids;
  }

  private float[][] improve(float[][] centroids) {
    int[] clusters = assign(centroids);
    int[] sizes = new int[centroids.length];
    // Each cluster is a linked list of its points, so that one sum serves all clusters in turn.
    int[] first = new int[centroids.length];
    int[] next = new int[clusters.length];
    for (int point = 0; point < clusters.length; point++) {
      if (clusters[point] >= 0) {
        next[point] = first[clusters[point]];
        first[clusters[point]] = point;
        sizes[clusters[point]]++;
      }
    }
    float[][] means = new float[centroids.length][];
    work.eachShare(
        means.length,
        SHARE,
        (from, to) -> {
          double[] sum = new double[centroids[0].length];
          for (int cluster = from; cluster < to; cluster++) {
            Arrays.fill(sum, 0);
            for (int i = 0, point = first[cluster]; i < sizes[cluster]; i++, point = next[point]) {
              addTo(sum, point);
            }
            means[cluster] = centroids[cluster].clone();
            for (int i = 0; sizes[cluster] > 0 && i < sum.length; i++) {
              means[cluster][i] = (float) (sum[i] / sizes[cluster]);
            }
          }
        });
    return adjust(means, sizes, clusters);
  }
}
