package io.vicinal.spark.neighbors;

import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.execution.metric.SQLMetrics;

/**
 * What a k-NN join counts, as Spark's user interface shows it.
 *
 * @param named all metrics, by the names that programs find them by
 */
public record JoinMetrics(Map<String, SQLMetric> named) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** New metrics. */
  public static JoinMetrics create(SparkContext spark) {
    return new JoinMetrics(
        Map.of(
            "numQueries",
            SQLMetrics.createMetric(spark, "number of query vectors"),
            "numOutputRows",
            SQLMetrics.createMetric(spark, "number of output rows"),
            "numPartialRows",
            SQLMetrics.createMetric(spark, "number of partial results merged"),
            "numRescans",
            SQLMetrics.createMetric(spark, "number of queries rescanned exactly"),
            "numDistanceComputations",
            SQLMetrics.createMetric(spark, "number of distances computed"),
            "waitingTime",
            SQLMetrics.createNanoTimingMetric(spark, "time waiting for the index", -1),
            "peakMemory",
            SQLMetrics.createSizeMetric(spark, "largest block of queries", -1),
            "numTrueNeighbors",
            SQLMetrics.createMetric(spark, "true neighbours of sampled queries"),
            "numTrueNeighborsFound",
            SQLMetrics.createMetric(spark, "true neighbours found"),
            "recall",
            SQLMetrics.createAverageMetric(spark, "recall in percent")));
  }

  /** New metrics for a step before the join, whose distances count among these. */
  public JoinMetrics sharingDistances(SparkContext spark) {
    Map<String, SQLMetric> own = new HashMap<>(create(spark).named());
    own.put("numDistanceComputations", distances());
    return new JoinMetrics(Map.copyOf(own));
  }

  /** The rows that come out. */
  public SQLMetric rows() {
    return metric("numOutputRows");
  }

  /** The results of one shard for one query. */
  public SQLMetric partialRows() {
    return metric("numPartialRows");
  }

  /** The metrics that {@link #recalled} sets. */
  public List<SQLMetric> ofRecall() {
    return List.of(metric("numTrueNeighborsFound"), metric("numTrueNeighbors"), metric("recall"));
  }

  public SQLMetric rescans() {
    return metric("numRescans");
  }

  public SQLMetric queries() {
    return metric("numQueries");
  }

  public SQLMetric distances() {
    return metric("numDistanceComputations");
  }

  public SQLMetric waitingNanos() {
    return metric("waitingTime");
  }

  /** Notes the bytes of a block of queries. */
  public void held(long bytes) {
    SQLMetric peak = metric("peakMemory");
    peak.set(Math.max(peak.value(), bytes));
  }

  /** Adds true neighbours of sampled queries, and sets the mean recall of all queries so far. */
  public void recalled(int found, int wanted, double mean) {
    metric("numTrueNeighborsFound").add(found);
    metric("numTrueNeighbors").add(wanted);
    metric("recall").set(100 * mean);
  }

  private SQLMetric metric(String name) {
    return Objects.requireNonNull(named.get(name), name);
  }
}
