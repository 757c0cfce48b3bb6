package io.vicinal.core.index;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Draws <em>foreign</em> queries, with which an index calibrates its recall. They are random points
 * between the clusters of the rows, where questions and single words lie. Half of a query's
 * variance comes from a sum of rows with random signs, which has the covariance of the rows but
 * none of their clusters. The other half is the same in all directions. For one caller.
 */
public final class ForeignQueries {
  /** A sum of few rows lies near their near duplicates, whose search is too easy. */
  private static final int MIXED_ROWS = 4096;

  /** The rows among which the {@link DominantAxes} are found. */
  private static final int AXIS_ROWS = 512;

  /** Longer rows are shortened to this quantile, so that an outlier does not set every query. */
  private static final double LONGEST = 0.95;

  /** The share of a search's misses that a trial may have, since real queries can be harder. */
  private static final double MISSED = 0.7;

  /** Rows that a thread measures at a time. */
  private static final int SHARE = 256;

  private final IndexVectors vectors;
  private final float[] centre;
  private final Random random;

  /** For vectors that have this centre. */
  public ForeignQueries(IndexVectors vectors, float[] centre, long seed) {
    this.vectors = vectors;
    this.centre = centre;
    this.random = new Random(seed);
  }

  /** The recall that trials of these queries must have, so that real queries reach a target. */
  public static double trialRecall(double target) {
    return Math.max(target, 1 - Math.max(RecallCurve.LEAST_MISSED, MISSED * (1 - target)));
  }

  /** The ordinals of the rows to mix, among so many rows. */
  public static IntStream sample(int rows) {
    return IndexVectors.sample(MIXED_ROWS, rows);
  }

  /**
   * Returns so many queries, prepared for the metric. It leaves out points that are no valid query.
   *
   * @param sample the ordinals of the rows to mix
   * @param work the queries do not depend on its threads
   */
  public List<float[]> draw(int count, int[] sample, SharedWork work) {
    double[] squares = new double[sample.length];
    work.eachShare(
        sample.length,
        SHARE,
        (from, to) ->
            IntStream.range(from, to).forEach(i -> squares[i] = squares(centred(sample[i]))));
    float[] weights = weights(squares);
    boolean[] isAdded = new boolean[sample.length * count];
    for (int i = 0; i < isAdded.length; i++) {
      isAdded[i] = random.nextBoolean();
    }
    float[][] sums = new float[count][vectors.dimension()];
    // A share reads all rows of the sample, so each thread gets one.
    work.eachShare(
        count,
        count / work.threads() + 1,
        (from, to) -> {
          for (int i = 0; i < sample.length; i++) {
            float[] row = centred(sample[i]);
            for (int sum = from; sum < to; sum++) {
              KMeans.addTo(sums[sum], row, isAdded[i * count + sum] ? weights[i] : -weights[i]);
            }
          }
        });
    List<float[]> few =
        IndexVectors.sample(AXIS_ROWS, sample.length).mapToObj(i -> centred(sample[i])).toList();
    Arrays.stream(sums).forEach(new DominantAxes(few, vectors.dimension())::damp);
    return Arrays.stream(sums).map(this::withNoise).flatMap(Optional::stream).toList();
  }

  private float[] centred(int row) {
    float[] vector = vectors.copy(row);
    KMeans.addTo(vector, centre, -1);
    return vector;
  }

  private static float[] weights(double[] squares) {
    double[] ascending = Arrays.stream(squares).filter(each -> each > 0).sorted().toArray();
    double most = ascending.length == 0 ? 0 : ascending[(int) (LONGEST * ascending.length)];
    float[] weights = new float[squares.length];
    for (int i = 0; i < weights.length; i++) {
      double kept = squares[i] > most ? most / squares[i] : 1;
      weights[i] = (float) Math.sqrt(0.5 * kept / weights.length);
    }
    return weights;
  }

  /** Turns a sum of centred rows into a query, in place. */
  private Optional<float[]> withNoise(float[] sum) {
    MetricDistance metric = vectors.metric();
    // Texts on other topics lack the direction that all rows share. They point anywhere instead.
    double shared = MetricDistance.squaredLength(centre, 0, sum.length);
    double varying = squares(sum);
    double replaced = Math.min(shared, varying);
    // Under dot, what is left of a long centre would give all queries the same neighbors.
    if (shared > 0 && metric.metric() != Metric.DOT) {
      KMeans.addTo(sum, centre, (float) (1 - Math.sqrt(replaced / shared)));
    }
    double deviation = Math.sqrt((varying + replaced) / sum.length);
    for (int i = 0; i < sum.length; i++) {
      sum[i] += (float) (deviation * random.nextGaussian());
    }
    double squares = squares(sum);
    if (squares == 0 || !Double.isFinite(squares)) {
      return Optional.empty();
    }
    metric.prepare(sum, 0, sum.length);
    return Optional.of(sum);
  }

  private static double squares(float[] vector) {
    return MetricDistance.squaredLength(vector, 0, vector.length);
  }
}
