package io.vicinal.spark.ivf;

import io.vicinal.core.join.ProbeCalibration;
import io.vicinal.core.join.ProbeRule;
import io.vicinal.core.join.SampledRecall;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A rule for probes, and what it does for the sampled queries.
 *
 * @param counts for each of them, how many lists it probes if there are so many
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record Probes(ProbeRule rule, int[] counts, SampledRecall.Summary recall) {
  /**
   * A rule by gaps must save this share of the probes, since it has each query sort its lists. On
   * WordNet's self-join the mean falls from 32 lists to 25. On the benchmark's {@code rectified}
   * data the rule saves nothing.
   */
  private static final double LEAST_GAIN = 0.1;

  /** So many for each of so many queries. */
  static Probes fixed(int probes, int queries, ProbeCalibration calibration) {
    ProbeRule rule = ProbeRule.fixed(probes);
    int[] counts = new int[queries];
    Arrays.fill(counts, rule.most());
    return new Probes(rule, counts, calibration.recall(rule.most()).summary());
  }

  /**
   * The rule by gaps that reaches a recall target, if it needs fewer probes than this fixed one.
   *
   * @param orders for each query the lists that it would probe, best first
   * @param gaps of those lists
   */
  Optional<Probes> byGaps(GroundTruth truth, int[][] orders, float[][] gaps, double target) {
    ProbeRule open = rule.byGaps(gaps);
    if (open.isFixed()) {
      return Optional.empty();
    }
    ProbeCalibration calibration = truth.calibrate(orders, gaps, open);
    OptionalInt budget = calibration.probesFor(target);
    if (budget.isEmpty()) {
      return Optional.empty();
    }
    ProbeRule limited = open.withBudget(budget.getAsInt());
    int[] fewer = Arrays.stream(gaps).mapToInt(limited::probes).toArray();
    return Optional.of(new Probes(limited, fewer, calibration.recall(limited.budget()).summary()))
        .filter(other -> other.mean() <= (1 - LEAST_GAIN) * mean());
  }

  /** The number of a query's lists, for people who read a plan. */
  String figures() {
    IntSummaryStatistics each = Arrays.stream(counts).summaryStatistics();
    return rule.isFixed()
        ? Integer.toString(rule.most())
        : each.getMin() + " to " + each.getMax() + " (mean " + Math.round(mean()) + ")";
  }

  private double mean() {
    return Arrays.stream(counts).average().orElse(0);
  }
}
