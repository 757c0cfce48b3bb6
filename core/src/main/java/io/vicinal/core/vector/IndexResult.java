package io.vicinal.core.vector;

import io.vicinal.core.distance.MetricDistance;
import java.util.OptionalInt;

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
  private final OptionalInt secondEf;

  private IndexResult(
      int[] ordinals,
      float[] distances,
      long distanceComputations,
      long vectorComparisons,
      SearchPlan plan,
      OptionalInt secondEf) {
    this.ordinals = ordinals;
    this.distances = distances;
    this.distanceComputations = distanceComputations;
    this.vectorComparisons = vectorComparisons;
    this.plan = plan;
    this.secondEf = secondEf;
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
    return new IndexResult(
        ordinals, distances, computations, computations - ofCodes, plan, OptionalInt.empty());
  }

  /** This result as that of a second search with a larger ef. It counts the work of both. */
  public IndexResult asSecondTo(IndexResult first, int ef) {
    return new IndexResult(
        ordinals,
        distances,
        distanceComputations + first.distanceComputations,
        vectorComparisons + first.vectorComparisons,
        plan,
        OptionalInt.of(ef));
  }

  /** The ef with which the search was repeated; empty if the ef of its effort was enough. */
  public OptionalInt secondEf() {
    return secondEf;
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
