package io.vicinal.core.hnsw.calibration;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.VectorSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantizationChoiceTest {
  private static final int ROWS = QuantizationChoice.LEAST_ROWS;
  private static final int DIMENSION = 16;

  @ParameterizedTest
  @CsvSource({
    "128,8191,false",
    "128,8192,true",
    "64,100000,false",
    "1024,2047,false",
    "1024,2048,true"
  })
  void codesVectorsInMemoryFromTheSizeWhereItPays(int dimension, int rows, boolean due) {
    assertThat(QuantizationChoice.isDue(VectorField.of("v", dimension, Metric.COSINE), rows))
        .isEqualTo(due);
  }

  @Test
  void rulesOutShortCodesWithoutQuantizingAllRows() {
    int rows = QuantizationChoice.LEAST_SCREENED_ROWS;
    VectorField field = new VectorField("v", 256, Metric.EUCLIDEAN, HnswParameters.of(8, 16, 20));
    ClusteredVectors source = ClusteredVectors.of(31, field.dimension(), 100);
    HnswBuilder builder = HnswBuilder.create(field, 1, 0);
    builder.addAll(
        VectorSource.of(Stream.generate(source::next).limit(rows).toArray(float[][]::new)),
        rows,
        Runnable::run,
        1);
    AtomicInteger steps = new AtomicInteger();

    builder.index().quantize(field, steps::incrementAndGet);

    assertThat(builder.index().memory().codes()).isGreaterThan(256L * rows);
    assertThat(steps).hasValueBetween(rows, 3 * rows);
  }

  /** Refused codes stayed on the heap as long as the index, in the scratches of its searches. */
  @Test
  void leavesNothingInTheScratchesOfSearches() {
    HnswBuilder builder =
        HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, HnswParameters.of(4, 20, 20), 1, ROWS);
    HnswIndex index = builder.index();
    Scratch.Pool scratches = new Scratch.Pool(1, 8, index.vectors());
    ClusteredVectors source = ClusteredVectors.of(31, DIMENSION, 20);
    for (int row = 0; row < ROWS; row++) {
      float[] vector = source.next();
      // Far apart in one component: codes of the others have no range left.
      vector[0] = row % 2 == 0 ? 1e5f : -1e5f;
      builder.add(vector);
    }
    Scratch scratch = scratches.borrow();
    scratches.giveBack(scratch);
    Quantization wanted = Quantization.of(Quantization.Scheme.SQ7);
    GraphSearcher walk = new GraphSearcher(index.graph(), index.vectors());

    QuantizationChoice choice =
        new QuantizationChoice(
            "v", wanted, index, null, walk, scratches, BuildOptions.onCaller(() -> {}));
    assertThat(choice.choose()).isNull();

    assertThat(scratch.distances).isZero();
  }
}
