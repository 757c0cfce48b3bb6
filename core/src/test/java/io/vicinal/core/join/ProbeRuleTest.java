package io.vicinal.core.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProbeRuleTest {
  /** Of 12 probes, ranks with a step of 1 rise by 7 from the fifth to the last. */
  private static final ProbeRule BY_GAPS = ProbeRule.fixed(12).byGaps(new float[][] {ranks(1)});

  private static float[] ranks(float step) {
    float[] ranks = new float[50];
    IntStream.range(0, ranks.length).forEach(i -> ranks[i] = -20 + i * step);
    return ranks;
  }

  @Test
  void aFixedRuleGivesEachQueryAsManyListsAsThereAre() {
    assertThat(ProbeRule.fixed(12).probes(ranks(1000))).isEqualTo(12);
    assertThat(ProbeRule.fixed(1).probes(ranks(1))).isEqualTo(3);
    assertThat(ProbeRule.fixed(80).probes(ranks(1))).isEqualTo(50);
  }

  @Test
  void aQueryWhoseFirstListsStandOutProbesFewer() {
    // The twelfth list costs 12 · exp(11 / 7) = 57.8.
    ProbeRule rule = BY_GAPS.withBudget(58);

    assertThat(rule.probes(ranks(1))).isEqualTo(12);
    assertThat(rule.probes(ranks(2))).isEqualTo(7);
    assertThat(rule.probes(ranks(1000))).as("a third").isEqualTo(4);
    assertThat(rule.probes(ranks(0))).as("three times").isEqualTo(36);
  }

  /** Otherwise a join would not probe what its calibration has counted. */
  @Test
  void aQueryProbesExactlyTheListsThatItsBudgetPays() {
    float[] overflown = ranks(1);
    Arrays.fill(overflown, 20, 30, Float.POSITIVE_INFINITY);
    Arrays.fill(overflown, 30, 50, Float.NaN);
    for (float[] ranks : new float[][] {ranks(0), ranks(0.3f), ranks(5), overflown, {7, 8}}) {
      int[] prices = BY_GAPS.prices(ranks);
      assertThat(prices).isSorted();
      for (int budget = 0; budget < 400; budget++) {
        int limit = budget;
        assertThat(Arrays.stream(prices).filter(price -> price <= limit))
            .hasSize(BY_GAPS.withBudget(budget).probes(ranks));
      }
    }
  }

  @Test
  void staysFixedWhereRanksDoNotRiseOrOverflow() {
    for (float step : new float[] {0, 1e38f, Float.NaN}) {
      assertThat(ProbeRule.fixed(12).byGaps(new float[][] {ranks(step)}).isFixed()).isTrue();
    }
  }
}
