package io.vicinal.core.ivf;

import java.util.ArrayList;
import java.util.List;

/** The recall of sampled queries, with its standard error. For one thread. */
public final class SampledRecall {
  /** With fewer queries, the standard error says too little. */
  public static final int LEAST_QUERIES = 100;

  private static final double STANDARD_ERRORS = 2;

  private record Query(int found, int neighbors) {}

  private final List<Query> queries = new ArrayList<>();
  private int found;
  private int neighbors;

  /** Adds a query that found so many of its true neighbours; one without any is ignored. */
  public void add(int foundByQuery, int neighborsOfQuery) {
    if (neighborsOfQuery > 0) {
      queries.add(new Query(foundByQuery, neighborsOfQuery));
      found += foundByQuery;
      neighbors += neighborsOfQuery;
    }
  }

  /** The true neighbours of all queries. */
  public int neighbors() {
    return neighbors;
  }

  /** How many of them were found. */
  public int found() {
    return found;
  }

  /** Whether enough queries show a recall that is two standard errors above a target. */
  public boolean reaches(double target) {
    // The misses of one query are correlated, so the error is that of a ratio over queries.
    double recall = (double) found / neighbors;
    double squares = 0;
    for (Query query : queries) {
      double residual = query.found() - recall * query.neighbors();
      squares += residual * residual;
    }
    return queries.size() >= LEAST_QUERIES
        && recall - STANDARD_ERRORS * Math.sqrt(squares) / neighbors >= target;
  }
}
