package io.vicinal.core.ivf;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IvfRecallTest {
  private static final int K = 10;

  @ParameterizedTest
  @CsvSource({"0.998, 1, 1", "0.998, 10, 1", "0.998, 32, 3", "0.998, 64, 6", "0.9, 10, 6"})
  void narrowsTheChoiceOfCellsOnlyForASmallEfOnClusteredRows(double recall, int ef, int choice) {
    IndexEffort effort = IndexEffort.of(new SearchEffort.Width(ef));

    assertThat(withLeastRecall(recall).remoteChoice(effort, K)).isEqualTo(choice);
  }

  @Test
  void keepsTheCalibratedChoiceForARecallTarget() {
    IndexEffort effort = IndexEffort.of(new SearchEffort.RecallTarget(0.5));

    assertThat(withLeastRecall(1).remoteChoice(effort, K)).isEqualTo(ProbeOrder.CHOICE);
  }

  @ParameterizedTest
  @CsvSource({"0.95, 64, true, 384", "0.9, 0, true, 192", "0.95, 64, false, 384"})
  void doesNotTrustTheEasyRowsOfAFileWithoutForeignTrials(
      double target, int leastEf, boolean hasMargin, int ef) {
    IvfRecall released = new IvfRecall(withLeastRecall(1).ofRows(), RecallCurves.NONE);
    IndexEffort effort =
        new IndexEffort(new SearchEffort.RecallTarget(target), 1, leastEf, hasMargin);

    assertThat(released.ef(effort, K, 1)).isEqualTo(ef);
  }

  @ParameterizedTest
  @CsvSource({"10, 69", "1, 34"})
  void widensForeignTrialsByAFactorThatOneHardTrialDoesNotSet(int k, int ef) {
    RecallCurve one = new RecallCurve(1, List.of(point(20, 127.0 / 128), point(5000, 1)));
    RecallCurve ten = new RecallCurve(K, List.of(point(40, 0.97), point(80, 0.98)));
    IvfRecall recall =
        new IvfRecall(withLeastRecall(1).ofRows(), new RecallCurves(List.of(one, ten)));

    assertThat(recall.ef(IndexEffort.of(SearchEffort.RecallTarget.DEFAULT), k, 1)).isEqualTo(ef);
  }

  private static RecallCurve.Point point(int ef, double recall) {
    return new RecallCurve.Point(ef, 128, recall, 0);
  }

  private static IvfRecall withLeastRecall(double recall) {
    RecallCurve curve = new RecallCurve(K, List.of(new RecallCurve.Point(K, 256, recall, 0)));
    RecallCurves curves = new RecallCurves(List.of(curve));
    return new IvfRecall(curves, curves);
  }
}
