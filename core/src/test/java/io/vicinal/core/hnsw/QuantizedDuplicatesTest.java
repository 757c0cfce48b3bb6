package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.core.quantization.CodeShape;
import io.vicinal.core.quantization.QuantizedVectors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QuantizedDuplicatesTest {
  private static final int DIMENSION = 160;
  private static final int DISTINCT = 2000;

  /** Copies of one row filled the sample and passed the trials, so too short codes were chosen. */
  @Test
  void manyCopiesOfOneVectorDoNotShortenTheCodes() {
    Random random = new Random(3);
    List<float[]> distinct = new ArrayList<>();
    List<float[]> withCopies = new ArrayList<>();
    for (int row = 0; row < DISTINCT; row++) {
      float[] vector = new float[DIMENSION];
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      distinct.add(vector);
      withCopies.add(vector);
      for (int copies = random.nextInt(24); copies > 0; copies--) {
        withCopies.add(distinct.get(0));
      }
    }

    assertThat(codes(withCopies)).isEqualTo(codes(distinct));
  }

  private static Optional<CodeShape> codes(List<float[]> rows) {
    HnswBuilder builder =
        HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, HnswParameters.of(8, 40, 40), 1, 0);
    builder.addAll(
        (row, into, at) -> System.arraycopy(rows.get(row), 0, into, at, DIMENSION),
        rows.size(),
        Runnable::run,
        1);
    builder.index().quantize("v", Quantization.of(Quantization.Scheme.AUTO));
    Optional<QuantizedVectors> codes = Optional.ofNullable(builder.index().codes());
    return codes.map(some -> some.coder().shape());
  }
}
