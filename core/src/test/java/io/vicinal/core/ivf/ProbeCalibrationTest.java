package io.vicinal.core.ivf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProbeCalibrationTest {
  /** With p probes the recall is p %, up to 98. */
  private static ProbeCalibration of(int queries) {
    ProbeCalibration calibration = new ProbeCalibration();
    int[] order = IntStream.range(0, 98).toArray();
    IntStream.range(0, queries).forEach(i -> calibration.add(order, new int[] {i % 100, i % 100}));
    return calibration;
  }

  @Test
  void leavesAMarginThatShrinksWithTheSample() {
    // 0.95 − 2 √(0.95 · 0.05 / 100) = 0.906, and 0.92 − 2 √(0.92 · 0.08 / 1000) = 0.903.
    assertThat(of(100).probesFor(0.9)).hasValue(95);
    assertThat(of(1000).probesFor(0.9)).hasValue(92);
  }

  @Test
  void promisesNothingThatTheSampleDoesNotShow() {
    assertThat(of(99).probesFor(0.5)).isEmpty();
    assertThat(of(1000).probesFor(0.99)).isEmpty();
  }

  @Test
  void countsAPairThatEitherRowFinds() {
    ProbeCalibration calibration = new ProbeCalibration();
    int[] mirrored = {3, 1, 2, Integer.MAX_VALUE};
    calibration.add(new int[] {7, 8, 9}, new int[] {7, 9, 5, 6}, neighbor -> mirrored[neighbor]);

    assertThat(IntStream.of(1, 2, 3).map(probes -> calibration.recall(probes).found()))
        .containsExactly(2, 3, 3);
  }
}
