package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches a quantized graph under filters that reject the rows nearest to each query. */
class RejectedSurroundingsTest {
  private static final int ROWS = 30_000;
  private static final int DIMENSION = 8;
  private static final float[][] QUERIES = uniform(60, 1);
  private static final HnswIndex INDEX = quantized();
  private static final IndexEffort DEFAULT =
      IndexEffort.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN));

  private static float[][] uniform(int count, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    float[][] vectors = new float[count][DIMENSION];
    for (float[] vector : vectors) {
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = random.nextFloat();
      }
    }
    return vectors;
  }

  private static HnswIndex quantized() {
    HnswIndex index =
        HnswFixture.indexOf(HnswParameters.of(16, 24, 64), Metric.EUCLIDEAN, uniform(ROWS, 2));
    HnswFixture.quantize(index, Quantization.of(Quantization.Scheme.SQ4));
    return index;
  }

  private static IntPredicate withoutNearest(float[] query, int count) {
    BitSet near = new BitSet();
    Arrays.stream(INDEX.exact().nearest(query, count, null).ordinals()).forEach(near::set);
    return row -> !near.get(row);
  }

  private static IndexResult search(float[] query, int k, IntPredicate filter, int accepted) {
    return INDEX.search(
        query, k, RowOrder.BY_ORDINAL, DEFAULT, filter, accepted, Float.POSITIVE_INFINITY);
  }

  @ParameterizedTest
  @CsvSource({"1, 40", "1, 300", "10, 300", "10, 3000", "500, 1000"})
  void findsTheNearestOfTheOtherRows(int k, int rejected) {
    double sum = 0;

    for (float[] query : QUERIES) {
      IntPredicate filter = withoutNearest(query, rejected);
      IndexResult found = search(query, k, filter, ROWS - rejected);
      sum += HnswFixture.recall(found, INDEX.exact().nearest(query, k, filter));
    }

    assertThat(sum / QUERIES.length).isGreaterThan(0.94);
  }

  @Test
  void walksAgainInsteadOfScanningWhereEfIsCloseToK() {
    HnswIndex index =
        HnswFixture.indexOf(HnswParameters.of(16, 24, 64), Metric.EUCLIDEAN, uniform(ROWS, 2));
    int k = 100;
    int rejected = 80;
    IndexEffort narrow = new IndexEffort(DEFAULT.asked(), 1, k + 2, false);

    for (float[] query : QUERIES) {
      IntPredicate filter = withoutNearest(query, rejected);
      IndexResult found =
          index.search(
              query,
              k,
              RowOrder.BY_ORDINAL,
              narrow,
              filter,
              ROWS - rejected,
              Float.POSITIVE_INFINITY);

      assertThat(found.plan()).isEqualTo(SearchPlan.FILTERED_WALK);
      assertThat(HnswFixture.recall(found, index.exact().nearest(query, k, filter)))
          .isGreaterThan(0.94);
    }
  }

  @Test
  void spendsNothingMoreOnAFilterThatIsUnrelatedToTheQuery() {
    IntPredicate filter = row -> row % 4 > 0;
    int ef = INDEX.ef(DEFAULT, 10).orElseThrow();

    for (float[] query : QUERIES) {
      IndexResult plain = INDEX.search(query, 10, ef, filter, SearchPlan.FILTERED_WALK);

      assertThat(search(query, 10, filter, ROWS / 4 * 3).distanceComputations())
          .isEqualTo(plain.distanceComputations());
    }
  }
}
