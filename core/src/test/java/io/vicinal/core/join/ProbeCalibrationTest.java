package io.vicinal.core.join;

import static io.vicinal.core.join.SampledRecall.Difficulty.ORDINARY;
import static io.vicinal.core.join.SampledRecall.Difficulty.TRIVIAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProbeCalibrationTest {
  /** With p probes the recall is p %, up to 98. */
  private static ProbeCalibration of(int queries) {
    ProbeCalibration calibration = new ProbeCalibration();
    int[] order = IntStream.range(0, 98).toArray();
    IntStream.range(0, queries)
        .forEach(i -> calibration.add(order, new int[] {i % 100, i % 100}, ORDINARY));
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
    calibration.add(
        new int[] {7, 8, 9}, new int[] {7, 9, 5, 6}, ORDINARY, neighbor -> mirrored[neighbor]);

    assertThat(IntStream.of(1, 2, 3).map(probes -> calibration.recall(probes).summary().found()))
        .containsExactly(2, 3, 3);
  }

  @Test
  void findsTheBudgetThatPaysForEnoughLists() {
    ProbeCalibration calibration = new ProbeCalibration();
    int[] order = {7, 8, 9, 6};
    IntStream.range(0, 100)
        .forEach(i -> calibration.add(order, new int[] {0, 40, 900}, order, ORDINARY));

    assertThat(calibration.probesFor(0.5)).hasValue(40);
    assertThat(calibration.probesFor(0.75)).hasValue(900);
    assertThat(calibration.probesFor(0.8)).as("the last list has no price").isEmpty();
  }

  @Test
  void weighsAQueryWithManyNeighborsLikeAnyOther() {
    ProbeCalibration calibration = new ProbeCalibration();
    calibration.add(new int[] {0, 1}, new int[9], ORDINARY);
    calibration.add(new int[] {0, 1}, new int[] {1}, ORDINARY);

    assertThat(calibration.recall(1).mean()).isEqualTo(0.5);
  }

  @Test
  void nearCopiesDoNotHideTheMissesOfOtherQueries() {
    ProbeCalibration calibration = of(100);
    IntStream.range(0, 900).forEach(i -> calibration.add(new int[] {0}, new int[9], TRIVIAL));

    assertThat(calibration.probesFor(0.9)).hasValue(90);
  }
}
