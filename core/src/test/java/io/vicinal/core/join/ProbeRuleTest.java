package io.vicinal.core.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProbeRuleTest {
  /** Of 12 probes, gaps with a step of 1 rise by 7 from the fifth to the last. */
  private static final ProbeRule BY_GAPS = ProbeRule.fixed(12).byGaps(new float[][] {gaps(1)});

  private static float[] gaps(float step) {
    float[] gaps = new float[50];
    IntStream.range(0, gaps.length).forEach(i -> gaps[i] = i * step);
    return gaps;
  }

  @Test
  void aFixedRuleGivesEachQueryAsManyListsAsThereAre() {
    assertThat(ProbeRule.fixed(12).probes(gaps(1000))).isEqualTo(12);
    assertThat(ProbeRule.fixed(1).probes(gaps(1))).isEqualTo(3);
    assertThat(ProbeRule.fixed(80).probes(gaps(1))).isEqualTo(50);
  }

  @Test
  void aQueryWhoseFirstListsStandOutProbesFewer() {
    // The twelfth list costs 12 · exp(11 / 14) = 26.3.
    ProbeRule rule = BY_GAPS.withBudget(27);

    assertThat(rule.probes(gaps(1))).isEqualTo(12);
    assertThat(rule.probes(gaps(2))).isEqualTo(8);
    assertThat(rule.probes(gaps(1000))).as("a third").isEqualTo(4);
    assertThat(rule.probes(gaps(0))).isEqualTo(27);
    assertThat(rule.withBudget(1000).probes(gaps(0))).as("three times").isEqualTo(36);
  }

  /** Otherwise a join would not probe what its calibration has counted. */
  @Test
  void aQueryProbesExactlyTheListsThatItsBudgetPays() {
    float[] overflown = gaps(1);
    Arrays.fill(overflown, 20, 30, Float.POSITIVE_INFINITY);
    Arrays.fill(overflown, 30, 50, Float.NaN);
    for (float[] gaps : new float[][] {gaps(0), gaps(0.3f), gaps(5), overflown, {7, 8}}) {
      int[] prices = BY_GAPS.prices(gaps);
      assertThat(prices).isSorted();
      for (int budget = 0; budget < 400; budget++) {
        int limit = budget;
        assertThat(Arrays.stream(prices).filter(price -> price <= limit))
            .hasSize(BY_GAPS.withBudget(budget).probes(gaps));
      }
    }
  }

  @Test
  void staysFixedWhereRanksDoNotRiseOrOverflow() {
    for (float step : new float[] {0, 1e38f, Float.NaN}) {
      assertThat(ProbeRule.fixed(12).byGaps(new float[][] {gaps(step)}).isFixed()).isTrue();
    }
  }
}
