package io.vicinal.core.join;

import io.vicinal.core.index.SampleMean;

/** Averages the recall of sampled queries, each with the same weight. For one thread. */
public final class SampledRecall {
  /** With fewer queries, the standard error says too little. */
  public static final int LEAST_QUERIES = 100;

  /** A sample's mean must be this far above the target, since the mean is only an estimate. */
  private static final double STANDARD_ERRORS = 2;

  /** With fewer, a single miss would decide the plan. */
  private static final int LEAST_ORDINARY_QUERIES = 20;

  private final SampleMean all = new SampleMean();
  private int ordinaryQueries;
  private double ordinarySum;
  private int found;
  private int neighbors;

  /** Tells how hard the neighbours of a query are to find. */
  public enum Difficulty {
    /** Most are near copies of the query, which almost any plan finds. */
    TRIVIAL,
    ORDINARY
  }

  /** Holds the mean recall, and the true neighbours of all queries: those found, and all. */
  public record Summary(double mean, int found, int neighbors) {}

  /** Adds a query that found so many of its true neighbours; one without any is ignored. */
  public void add(int foundByQuery, int neighborsOfQuery, Difficulty difficulty) {
    if (neighborsOfQuery == 0) {
      return;
    }
    double recall = (double) foundByQuery / neighborsOfQuery;
    all.add(recall);
    found += foundByQuery;
    neighbors += neighborsOfQuery;
    if (difficulty == Difficulty.ORDINARY) {
      ordinaryQueries++;
      ordinarySum += recall;
    }
  }

  /** The figures so far. */
  public Summary summary() {
    return new Summary(mean(), found, neighbors);
  }

  /** The mean over queries; 1 if there was nothing to find. */
  public double mean() {
    return all.count() == 0 ? 1 : all.mean();
  }

  /**
   * Whether enough queries show a mean that is two standard errors above a target. The ordinary
   * queries must also reach the target by themselves, or trivial ones could hide their misses.
   */
  public boolean reaches(double target) {
    return all.count() >= LEAST_QUERIES
        && mean() - STANDARD_ERRORS * all.standardError() >= target
        && (ordinaryQueries < LEAST_ORDINARY_QUERIES || ordinarySum >= target * ordinaryQueries);
  }
}
