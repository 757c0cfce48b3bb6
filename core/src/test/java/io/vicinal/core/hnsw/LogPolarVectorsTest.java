package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Graphs for inner products of vectors whose lengths are log-normal. */
class LogPolarVectorsTest {
  private static final long SEED = Long.getLong("vicinal.seed", 29L);
  private static final int K = 50;
  private static final int EF = HnswParameters.DEFAULT.efSearch();

  private final Random random = new Random(SEED);

  /** Few rows are inserted one by one, and many are linked in bulk. */
  @ParameterizedTest
  @CsvSource({"1500,32,true", "1500,64,false", "8192,15,true"})
  void findTheBestRowsWithTheDefaults(int count, int dimension, boolean positive) {
    HnswIndex index = index(vectors(count, dimension, positive));
    double recall = 0;
    for (float[] query : vectors(50, dimension, positive)) {
      IndexResult found = index.search(query, K, EF, null, SearchPlan.GRAPH_WALK);
      recall += HnswFixture.recall(found, index.exact().nearest(query, K, null)) / 50;
    }
    assertThat(recall).as("recall, seed %d", SEED).isGreaterThan(0.95);
  }

  @Test
  void findZeroVectorsWhereAllOtherProductsAreNegative() {
    float[][] rows = vectors(1000, 8, true);
    rows[300] = new float[8];
    rows[700] = new float[8];
    float[] query = new float[8];
    Arrays.fill(query, -1);
    assertThat(index(rows).search(query, 2, EF, null, SearchPlan.GRAPH_WALK).ordinals())
        .containsExactly(300, 700);
  }

  @Test
  void countTheirLengthsWhichBeginSmall() {
    float[][] rows = vectors(10, 8, true);
    long lengths =
        builder(Metric.DOT, rows).memoryBytes() - builder(Metric.EUCLIDEAN, rows).memoryBytes();
    assertThat(lengths).isBetween(80L, 8192L);
  }

  private static HnswBuilder builder(Metric metric, float[][] rows) {
    HnswBuilder builder =
        HnswBuilder.create(metric, rows[0].length, HnswParameters.DEFAULT, SEED, 0);
    builder.addAll(VectorSource.of(rows), rows.length, Runnable::run, 1);
    return builder;
  }

  private static HnswIndex index(float[][] rows) {
    HnswIndex index = builder(Metric.DOT, rows).index();
    HnswFixture.assertSound(index);
    return index;
  }

  private float[][] vectors(int count, int dimension, boolean positive) {
    float[][] vectors = new float[count][dimension];
    for (float[] vector : vectors) {
      double length = Math.exp(random.nextGaussian());
      for (int i = 0; i < dimension; i++) {
        double component = random.nextGaussian();
        vector[i] = (float) (length * (positive ? Math.abs(component) : component));
      }
    }
    return vectors;
  }
}
