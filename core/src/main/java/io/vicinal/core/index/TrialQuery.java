package io.vicinal.core.index;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.vector.IndexVectors;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * Holds a query with which an index calibrates its recall.
 *
 * @param vector prepared for the metric
 * @param origins the rows that the query was made of, which do not count as its neighbors
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
public record TrialQuery(float[] vector, Set<Integer> origins) {
  /** A foreign query is made of so many rows. */
  public static final int MIXED_ROWS = 8;

  /** Returns the query that equals a row. */
  public static TrialQuery ofRow(IndexVectors vectors, int ordinal) {
    float[] vector = new float[vectors.dimension()];
    vectors.copy(ordinal, vector);
    return new TrialQuery(vector, Set.of(ordinal));
  }

  /**
   * Returns a <em>foreign</em> query: a random point between the clusters of the rows, where
   * questions and single words lie. Half of its variance comes from a sum of rows with alternating
   * signs, which has the covariance of the rows but none of their clusters. The other half is the
   * same in all directions.
   *
   * @param rows draws a random ordinal
   * @param centre of the vectors
   * @return empty if the point is no valid query
   */
  public static Optional<TrialQuery> foreign(
      IndexVectors vectors, IntSupplier rows, float[] centre, Random random) {
    float[] sum = new float[vectors.dimension()];
    Set<Integer> origins = new HashSet<>();
    float weight = (float) Math.sqrt(0.5 / MIXED_ROWS);
    for (int i = 0; i < MIXED_ROWS; i++) {
      TrialQuery row = ofRow(vectors, rows.getAsInt());
      KMeans.addTo(sum, row.vector(), i % 2 == 0 ? weight : -weight);
      origins.addAll(row.origins());
    }
    // Texts on other topics lack the direction that all rows share. They point anywhere instead.
    double shared = MetricDistance.squaredLength(centre, 0, sum.length);
    double varying = MetricDistance.squaredLength(sum, 0, sum.length);
    double replaced = Math.min(shared, varying);
    // Under dot, what is left of a long centre would give all queries the same neighbors.
    if (shared > 0 && vectors.metric().metric() != Metric.DOT) {
      KMeans.addTo(sum, centre, (float) (1 - Math.sqrt(replaced / shared)));
    }
    double deviation = Math.sqrt((varying + replaced) / sum.length);
    for (int i = 0; i < sum.length; i++) {
      sum[i] += (float) (deviation * random.nextGaussian());
    }
    double squares = MetricDistance.squaredLength(sum, 0, sum.length);
    if (squares == 0 || !Double.isFinite(squares)) {
      return Optional.empty();
    }
    vectors.metric().prepare(sum, 0, sum.length);
    return Optional.of(new TrialQuery(sum, origins));
  }
}
