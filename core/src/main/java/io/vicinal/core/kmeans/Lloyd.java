package io.vicinal.core.kmeans;

/**
 * Lloyd's algorithm for k-means (Lloyd, Least squares quantization in PCM). Each round assigns
 * every point to its nearest centroid, and moves each centroid to the mean of its points.
 *
 * <p>The assignment takes nearly all the time, and its fastest kernel depends on how the points are
 * stored and on how long they are. A subclass therefore supplies the points and the assignment.
 */
public abstract class Lloyd {
  /** Returns the nearest centroid of each point, or a negative number for a point without one. */
  protected abstract int[] assign(float[][] centroids);

  /** Adds a multiple of a point to a sum. */
  protected abstract void addTo(float[] sum, int point, float weight);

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
    for (int cluster : clusters) {
      if (cluster >= 0) {
        sizes[cluster]++;
      }
    }
    float[][] means = new float[centroids.length][];
    for (int i = 0; i < means.length; i++) {
      means[i] = sizes[i] == 0 ? centroids[i].clone() : new float[centroids[i].length];
    }
    for (int point = 0; point < clusters.length; point++) {
      if (clusters[point] >= 0) {
        addTo(means[clusters[point]], point, 1f / sizes[clusters[point]]);
      }
    }
    return adjust(means, sizes, clusters);
  }
}
