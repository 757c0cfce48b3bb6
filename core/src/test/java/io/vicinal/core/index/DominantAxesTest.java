package io.vicinal.core.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DominantAxesTest {
  private static final int DIMENSION = 256;

  private final Random random = new Random(9);

  @Test
  void dampsTheDirectionBetweenTwoTopicsAndNoOther() {
    float[] ones = ones();

    new DominantAxes(rows(10), DIMENSION).damp(ones);

    // The first component has 100 of 356 parts of the variance, and a usual axis 11.
    assertThat(ones[0]).isBetween(0.2f, 0.45f);
    assertThat(IntStream.range(1, DIMENSION).mapToDouble(i -> ones[i]).min().orElseThrow())
        .isGreaterThan(0.95);
  }

  @Test
  void leavesAVectorAloneIfTheRowsHaveOneTopicOrAreAllEqual() {
    float[] ones = ones();

    new DominantAxes(rows(0), DIMENSION).damp(ones);
    new DominantAxes(List.of(new float[DIMENSION]), DIMENSION).damp(ones);

    assertThat(ones).containsOnly(1);
  }

  /** Gaussian rows, whose first component is moved by so much to either side. */
  private List<float[]> rows(float apart) {
    return IntStream.range(0, 512)
        .mapToObj(row -> {
          float[] vector = new float[DIMENSION];
          for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) random.nextGaussian();
          }
          vector[0] += random.nextBoolean() ? apart : -apart;
          return vector;
        })
        .toList();
  }

  private static float[] ones() {
    float[] ones = new float[DIMENSION];
    Arrays.fill(ones, 1);
    return ones;
  }
}
