package io.vicinal.core.vector;

import io.vicinal.core.distance.MetricDistance;

/**
 * Holds the rows that a search of an index found, nearest first. Immutable.
 *
 * <p>A class over two arrays, not a list of pairs: an answer of k rows is three objects.
 */
public final class IndexResult {
  private final int[] ordinals;
  private final float[] distances;
  private final long distanceComputations;
  private final long vectorComparisons;
  private final SearchPlan plan;

  private IndexResult(
      int[] ordinals,
      float[] distances,
      long distanceComputations,
      long vectorComparisons,
      SearchPlan plan) {
    this.ordinals = ordinals;
    this.distances = distances;
    this.distanceComputations = distanceComputations;
    this.vectorComparisons = vectorComparisons;
    this.plan = plan;
  }

  /** The first {@code count} candidates, which are sorted, where all distances are of vectors. */
  public static IndexResult of(
      long[] candidates, int count, MetricDistance metric, long computations, SearchPlan plan) {
    return of(candidates, count, metric, computations, 0, plan);
  }

  /** The first {@code count} candidates, where so many of the distances are of codes. */
  public static IndexResult of(
      long[] candidates,
      int count,
      MetricDistance metric,
      long computations,
      long ofCodes,
      SearchPlan plan) {
    int[] ordinals = new int[count];
    float[] distances = new float[count];
    for (int i = 0; i < count; i++) {
      ordinals[i] = Candidates.node(candidates[i]);
      distances[i] = metric.toDistance(Candidates.rank(candidates[i]));
    }
    return new IndexResult(ordinals, distances, computations, computations - ofCodes, plan);
  }

  /** The same rows, with the distances that an earlier search of the query has computed too. */
  public IndexResult plusWorkOf(IndexResult earlier) {
    return new IndexResult(
        ordinals,
        distances,
        distanceComputations + earlier.distanceComputations,
        vectorComparisons + earlier.vectorComparisons,
        plan);
  }

  /** Rows found. */
  public int size() {
    return ordinals.length;
  }

  /** The ordinal of the i-th nearest row, from 0. */
  public int ordinal(int i) {
    return ordinals[i];
  }

  /** The distance of the i-th nearest row as its metric defines it. */
  public float distance(int i) {
    return distances[i];
  }

  /** The ordinals, nearest first, copied. */
  public int[] ordinals() {
    return ordinals.clone();
  }

  /** Distances computed. */
  public long distanceComputations() {
    return distanceComputations;
  }

  /** How many of them are of vectors; the others are of codes. */
  public long vectorComparisons() {
    return vectorComparisons;
  }

  /** How the index was searched in the end. */
  public SearchPlan plan() {
    return plan;
  }
}
