package io.vicinal.core.join;

import java.io.Serializable;

/**
 * The CPU seconds of a join whose tasks each build an HNSW graph of all targets, in the units of
 * {@link IvfCosts}.
 *
 * @param tasks how many run at a time
 */
public record GraphCosts(IvfCosts sides, int k, int tasks) implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * Linking and quantizing take about 90 µs a target. On 100,000 WordNet targets and shared cores,
   * a search then takes 58 µs at recall 0.96, against 72 µs in lists.
   */
  private static final double BUILD_ROW = 8e-5;

  private static final double BUILD_COMPONENT = 3e-8;
  private static final double QUERY_COMPONENT = 2e-8;
  private static final double DISTANCE = 8e-8;
  private static final double DISTANCE_COMPONENT = 8e-11;
  private static final double CONDITION_TEST = 3e-8;

  /** Of the narrowest search that reaches a useful recall. */
  private static final int LEAST_EF = 16;

  private static final int DISTANCES_PER_EF = 25;

  /** A task spends so many times longer on searching than on building, if it has the queries. */
  private static final int SEARCH_PER_BUILD = 20;

  /** Of one graph for each task. A trial counts as much, since the other cores wait for it. */
  private double builds() {
    return tasks * sides.targets() * (BUILD_ROW + BUILD_COMPONENT * sides.dimension());
  }

  /** Of the join, if a query computes so many distances and tests the condition so often. */
  public double seconds(double distances, double conditionTests) {
    double query =
        QUERY_COMPONENT * sides.dimension()
            + distances * (DISTANCE + DISTANCE_COMPONENT * sides.dimension())
            + conditionTests * CONDITION_TEST;
    return builds() + sides.queries() * query;
  }

  /** Of the trial and the join, on easy data. */
  public double atBest() {
    return builds() + seconds((double) DISTANCES_PER_EF * Math.max(k, LEAST_EF), 0);
  }

  /** Whether graphs may beat a plan of so many seconds, and a trial is cheap beside it. */
  public boolean isWorthTrying(double otherSeconds) {
    return atBest() < otherSeconds && builds() <= IvfCosts.STAKE * otherSeconds;
  }

  /** Into how many tasks a join of so many seconds is split: whole waves. */
  public int parts(double seconds) {
    return (int) (tasks * Math.max(1, Math.floor(seconds / builds() / SEARCH_PER_BUILD)));
  }
}
