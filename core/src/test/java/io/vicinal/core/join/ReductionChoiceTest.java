package io.vicinal.core.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReductionChoiceTest {
  private static final int DIMENSION = 64;
  private static final int TARGETS = 1000;

  private final Random random = new Random(1);

  @Test
  void reducesVectorsToTheDirectionsThatTheyVaryIn() {
    assertThat(chosen(Metric.EUCLIDEAN, 12, 1e8)).isEqualTo(16);
    assertThat(chosen(Metric.EUCLIDEAN, 32, 1e8)).isEqualTo(32);
  }

  @Test
  void keepsFullVectorsForNoiseFewQueriesAndOtherMetrics() {
    assertThat(chosen(Metric.EUCLIDEAN, DIMENSION, 1e8)).isEqualTo(DIMENSION);
    assertThat(chosen(Metric.EUCLIDEAN, 12, 1e4)).isEqualTo(DIMENSION);
    assertThat(chosen(Metric.MANHATTAN, 12, 1e8)).isEqualTo(DIMENSION);
  }

  private int chosen(Metric metric, int directions, double queries) {
    List<float[]> targets = Stream.generate(() -> vector(directions)).limit(TARGETS).toList();
    ReductionChoice choice =
        new ReductionChoice(metric, new IvfCosts(queries, TARGETS, DIMENSION), targets, TARGETS);
    MetricDistance distance = MetricDistance.of(metric);
    for (int i = 0; i < 20; i++) {
      float[] query = vector(directions);
      List<Float> ranks =
          targets.stream().map(target -> distance.rank(query, 0, target, 0, DIMENSION)).toList();
      choice.addQuery(query, distance.toDistance(Collections.min(ranks)));
    }
    return choice
        .choose(TARGETS, 0)
        .map(chosen -> chosen.reduction().dimension())
        .orElse(DIMENSION);
  }

  private float[] vector(int directions) {
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = i < directions ? (float) random.nextGaussian() : vector[i - directions];
    }
    return vector;
  }
}
