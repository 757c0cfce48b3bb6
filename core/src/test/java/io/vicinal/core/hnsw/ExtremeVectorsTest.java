package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.core.hnsw.calibration.QuantizationChoice;
import io.vicinal.core.vector.ClusteredVectors;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Walks and codes, which small collections never come to, of vectors at the limits. */
class ExtremeVectorsTest {
  private static final long SEED = 71;

  @ParameterizedTest
  @EnumSource(Scheme.class)
  void findsVectorsOfOneComponent(Scheme scheme) {
    ClusteredVectors source = ClusteredVectors.of(SEED, 1, 5);
    assertFinds(scheme, source.next(QuantizationChoice.LEAST_ROWS), source.next(30));
  }

  @ParameterizedTest
  @EnumSource(Scheme.class)
  void aFewHugeAndTinyVectorsDoNotHideTheOthers(Scheme scheme) {
    ClusteredVectors source = ClusteredVectors.of(SEED, 16, 5);
    float[][] base = source.next(QuantizationChoice.LEAST_ROWS);
    for (int row = 0; row < base.length; row += 100) {
      Arrays.fill(base[row], 0, 1 + row % 16, row % 200 == 0 ? 3e38f : -3e38f);
      Arrays.fill(base[row + 1], Float.MIN_VALUE * row);
    }
    assertFinds(scheme, base, source.next(30));
  }

  private static void assertFinds(Scheme scheme, float[][] base, float[][] queries) {
    HnswIndex index = HnswFixture.indexOf(HnswParameters.of(8, 40, 40), Metric.EUCLIDEAN, base);
    index.quantize("v", Quantization.of(scheme));
    index.profile();

    HnswFixture.assertSound(index);
    assertThat(QuantizedIndexTest.recall(index, queries))
        .as("recall, seed %d", SEED)
        .isGreaterThan(0.95);
  }
}
