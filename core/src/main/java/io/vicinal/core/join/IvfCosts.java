package io.vicinal.core.join;

import io.vicinal.core.kmeans.KMeans;
import java.io.Serializable;

/**
 * The sizes and the CPU seconds of an IVF join. The constants are rounded from {@code bin/bench
 * join}; only their ratios decide a plan.
 *
 * @param queries rows of the query side
 * @param targets rows of the target side
 * @param dimension of the vectors
 */
public record IvfCosts(double queries, double targets, int dimension) implements Serializable {
  /** Sampled targets for each list, if memory allows. */
  public static final int SAMPLED_PER_LIST = 40;

  /** The queries whose true neighbours calibrate the probes. */
  public static final int CALIBRATION_QUERIES = 1000;

  /** More are not calibrated. */
  public static final int MOST_PROBES = 2048;

  private static final long serialVersionUID = 1L;
  private static final int LEAST_SAMPLED_PER_LIST = 8;
  private static final int LEAST_LIST_ROWS = 128;
  private static final int LEAST_LISTS = 8;

  /** Gives 2 √n lists if both sides have n rows. */
  private static final double LISTS_FACTOR = 2.83;

  private static final double PAIR = 2e-10;
  private static final double PAIR_COMPONENT = 1.1e-11;
  private static final double RESCORE = 4.5e-8;
  private static final double RESCORE_COMPONENT = 1.5e-10;
  private static final double SHUFFLE_ROW = 2e-6;
  private static final double SHUFFLE_COMPONENT = 2e-8;
  private static final double PASS_ROW = 5e-7;
  private static final double PASS_COMPONENT = 8e-9;
  private static final double PLANNING_JOBS = 0.3;

  /** A radius shrinks during a scan: so many times more targets pass it than the final one. */
  private static final int RESCORED_FACTOR = 5;

  /** Fetching a query for a list costs as much as so many pairs. */
  private static final int PROBE_PAIRS = 200;

  /** A symmetric join shuffles each row with its bound, and then sorts its partial result twice. */
  private static final double SYMMETRIC_SHUFFLES = 4;

  /** The share of a plan's time that is lost at most on the trial of a better one. */
  static final double STAKE = 0.15;

  /** The number of lists that balances ranking centroids against scanning lists; 0 for too few. */
  public int lists() {
    return lists(Integer.MAX_VALUE);
  }

  /** The number of lists, if only so many sampled targets are there to train them. */
  public int lists(int sampled) {
    double best = LISTS_FACTOR * Math.sqrt(queries * targets / (queries + targets));
    int lists =
        Math.min((int) Math.min(best, targets / LEAST_LIST_ROWS), sampled / LEAST_SAMPLED_PER_LIST);
    return lists < LEAST_LISTS ? 0 : lists;
  }

  /** Whether training, listing the targets and calibration are cheap beside the exact scan. */
  public boolean isWorthTraining() {
    return isWorthTraining(queries * targets);
  }

  /** Whether training pays, if join keys leave the exact scan only so many pairs. */
  public boolean isWorthTraining(double exactPairs) {
    double lists = lists();
    double training = (KMeans.ITERATIONS + 1) * SAMPLED_PER_LIST * lists * lists;
    double pairs = training + targets * (lists + CALIBRATION_QUERIES);
    return lists > 0
        && PLANNING_JOBS + compare(pairs) + shuffle(2 * targets) <= STAKE * compare(exactPairs);
  }

  /** Of one query that ranks so many lists, and probes some that hold so many targets together. */
  public double probe(int lists, int probes, double probedTargets) {
    return compare(2.0 * lists + (double) probes * PROBE_PAIRS + probedTargets);
  }

  /**
   * What symmetry adds for one row of a self-join: it ranks so many lists again, searches its own
   * of so many rows for a bound, and gets so many partial results from other rows' probes.
   */
  public double symmetry(int lists, double listRows, double partialResults) {
    return probe(lists, 1, listRows) + shuffle(SYMMETRIC_SHUFFLES + 2 * partialResults);
  }

  /** Whether {@link NearestLists} are cheap to shuffle beside ranking so many lists again. */
  public boolean isWorthKeepingRanks(int lists) {
    return 2 * NearestLists.COUNT * SHUFFLE_COMPONENT <= STAKE * compare(lists);
  }

  /** Of comparing so many pairs. */
  public double compare(double pairs) {
    return compare(pairs, dimension);
  }

  double compare(double pairs, int components) {
    return pairs * (PAIR + PAIR_COMPONENT * components);
  }

  /** Of one query with so many false positives within the distance of its last neighbour. */
  double rescore(double falsePositives) {
    return RESCORED_FACTOR * falsePositives * (RESCORE + RESCORE_COMPONENT * dimension);
  }

  /** Of reading so many targets for one block of queries, and packing them into tiles. */
  public double pass(double rows) {
    return rows * (PASS_ROW + PASS_COMPONENT * dimension);
  }

  /** Of writing so many rows to a shuffle and reading them. */
  public double shuffle(double rows) {
    return rows * (SHUFFLE_ROW + SHUFFLE_COMPONENT * dimension);
  }
}
