package io.vicinal.core.kmeans;

import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.vector.SharedWork;
import java.nio.FloatBuffer;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Clusters a list of vectors with {@link Lloyd}'s algorithm, which is spherical under cosine. The
 * result does not depend on the threads.
 */
public final class KMeans {
  /** Runs on the common fork-join pool, and assigns vectors by estimated distances if that pays. */
  public static final KMeans PARALLEL =
      new KMeans(
          new SharedWork(
              "k-means", ForkJoinPool.commonPool(), ForkJoinPool.getCommonPoolParallelism() + 1),
          Kernels.best().tiles().codesPay()
              ? CentroidScores::byEstimatedDistance
              : CentroidScores::byDistance);

  /** The rounds of assigning vectors and moving centroids. */
  public static final int ITERATIONS = 5;

  /** Vectors that a thread takes at a time. */
  private static final int SHARE = 256;

  private final SharedWork work;
  private final Function<float[][], CentroidScores> scoring;

  private KMeans(SharedWork work, Function<float[][], CentroidScores> scoring) {
    this.work = work;
    this.scoring = scoring;
  }

  /** Runs on the threads of some work, and assigns vectors by their exact distances. */
  public static KMeans on(SharedWork work) {
    return new KMeans(work, CentroidScores::byDistance);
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
    return new Training(metric, sample).run(centroids, ITERATIONS);
  }

  /** The nearest centroid of each vector. */
  public int[] assign(float[][] centroids, List<float[]> vectors) {
    CentroidScores scores = scoring.apply(centroids);
    int[] nearest = new int[vectors.size()];
    work.eachShare(
        nearest.length,
        SHARE,
        (from, to) -> {
          int[][] best = scores.best(vectors.subList(from, to), 1);
          for (int i = from; i < to; i++) {
            nearest[i] = best[i - from][0];
          }
        });
    return nearest;
  }

  private final class Training extends Lloyd {
    private final MetricDistance metric;
    private final List<float[]> sample;

    Training(MetricDistance metric, List<float[]> sample) {
      super(work);
      this.metric = metric;
      this.sample = sample;
    }

    @Override
    protected int[] assign(float[][] centroids) {
      return KMeans.this.assign(centroids, sample);
    }

    @Override
    protected void addTo(double[] sum, int point) {
      float[] vector = sample.get(point);
      for (int i = 0; i < sum.length; i++) {
        sum[i] += vector[i];
      }
    }

    /** Drops the empty clusters. */
    @Override
    protected float[][] adjust(float[][] means, int[] sizes, int[] clusters) {
      float[][] kept =
          IntStream.range(0, means.length)
              .filter(i -> sizes[i] > 0)
              .mapToObj(i -> means[i])
              .toArray(float[][]::new);
      for (float[] mean : kept) {
        prepare(metric, mean);
      }
      return kept;
    }
  }

  /** Scales a mean to length 1 under cosine, unless the mean is zero. */
  public static void prepare(MetricDistance metric, float[] mean) {
    if (MetricDistance.squaredLength(mean, 0, mean.length) > 0) {
      metric.prepare(mean, 0, mean.length);
    }
  }

  /** Adds a multiple of a vector to a sum. */
  public static void addTo(float[] sum, float[] vector, float weight) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] += weight * vector[i];
    }
  }
}
