package io.vicinal.core.kmeans;

import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Runs Lloyd's k-means, which is spherical under cosine. The result does not depend on the threads.
 *
 * <p>Two trainers keep their own loops, because this one is slower for them. {@code Centroids} of
 * the bulk linker needs only two rounds, reads rows in place, and can be cancelled. {@code
 * CodebookTraining} clusters very short vectors, and reseeds empty clusters to use all 256 codes.
 */
public final class KMeans {
  /** Runs on the common fork-join pool, and assigns vectors by estimated distances if that pays. */
  public static final KMeans PARALLEL =
      new KMeans(
          IntStream::parallel,
          Kernels.best().tiles().codesPay()
              ? CentroidScores::byEstimatedDistance
              : CentroidScores::byDistance);

  /** Runs on the caller's thread. */
  public static final KMeans SEQUENTIAL =
      new KMeans(IntStream::sequential, CentroidScores::byDistance);

  /** The rounds of assigning vectors and moving centroids. */
  public static final int ITERATIONS = 5;

  /** Vectors that a thread takes at a time. */
  private static final int SHARE = 1024;

  private final UnaryOperator<IntStream> threads;
  private final Function<float[][], CentroidScores> scoring;

  private KMeans(UnaryOperator<IntStream> threads, Function<float[][], CentroidScores> scoring) {
    this.threads = threads;
    this.scoring = scoring;
  }

  /**
   * At most so many centroids. They start at distinct vectors, so a dense region gets more of them,
   * and duplicates get one.
   *
   * @param sample prepared vectors in random order, one at least
   */
  public float[][] centroids(MetricDistance metric, List<float[]> sample, int count) {
    float[][] centroids =
        sample.stream()
            .map(FloatBuffer::wrap)
            .distinct()
            .limit(count)
            .map(FloatBuffer::array)
            .toArray(float[][]::new);
    for (int i = 0; i < ITERATIONS; i++) {
      centroids = means(sample, assign(centroids, sample), centroids.length);
      for (float[] centroid : centroids) {
        if (MetricDistance.squaredLength(centroid, 0, centroid.length) > 0) {
          metric.prepare(centroid, 0, centroid.length);
        }
      }
    }
    return centroids;
  }

  /** The nearest centroid of each vector. */
  public int[] assign(float[][] centroids, List<float[]> vectors) {
    CentroidScores scores = scoring.apply(centroids);
    return threads
        .apply(IntStream.range(0, (vectors.size() + SHARE - 1) / SHARE))
        .mapToObj(i -> vectors.subList(i * SHARE, Math.min(vectors.size(), (i + 1) * SHARE)))
        .flatMap(share -> Arrays.stream(scores.best(share, 1)))
        .mapToInt(best -> best[0])
        .toArray();
  }

  /** Of the clusters that are not empty. */
  private static float[][] means(List<float[]> vectors, int[] clusters, int count) {
    int[] sizes = new int[count];
    for (int cluster : clusters) {
      sizes[cluster]++;
    }
    float[][] means = new float[count][vectors.get(0).length];
    for (int i = 0; i < clusters.length; i++) {
      addTo(means[clusters[i]], vectors.get(i), 1f / sizes[clusters[i]]);
    }
    return IntStream.range(0, count)
        .filter(i -> sizes[i] > 0)
        .mapToObj(i -> means[i])
        .toArray(float[][]::new);
  }

  /** Adds a multiple of a vector to a sum. */
  public static void addTo(float[] sum, float[] vector, float weight) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] += weight * vector[i];
    }
  }
}
