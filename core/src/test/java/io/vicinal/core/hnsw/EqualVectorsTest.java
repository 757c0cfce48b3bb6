package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Thousands of rows with one vector, which once hid the others from searches. */
class EqualVectorsTest {
  private static final long SEED = 77;
  private static final int DIMENSION = 24;
  private static final int EQUAL = 5000;
  private static final int EF = 64;
  private static final HnswParameters PARAMETERS = HnswParameters.of(16, 100, EF);

  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 8);

  private static Stream<Arguments> others() {
    return Stream.of(Metric.EUCLIDEAN, Metric.COSINE, Metric.DOT)
        .flatMap(metric ->
            IntStream.of(1, 10, 100)
                .boxed()
                .flatMap(others ->
                    IntStream.of(0, EQUAL / 2, EQUAL)
                        .mapToObj(before -> Arguments.of(metric, others, before))));
  }

  @ParameterizedTest(name = "{0}: {1} after {2} of 5000 equal ones")
  @MethodSource("others")
  void doNotHideOthers(Metric metric, int others, int before) {
    float[][] base = new float[EQUAL + others][];
    Arrays.fill(base, source.next());
    for (int i = before; i < before + others; i++) {
      base[i] = source.next();
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, metric, base);
    HnswFixture.assertSound(index);
    assertFound(index, base, before, others);
    index.quantize("v", Quantization.of(Scheme.SQ8));
    assertThat(index.isQuantized()).isTrue();
    assertFound(index, base, before, others);
  }

  /** Recall is that of the vectors that differ, as if there were no others. */
  @Test
  @Tag("slow") // doNotHideOthers also searches among thousands of equal rows.
  void inHalfOfTheRowsCostNoRecall() {
    float[][] different = source.next(4000);
    float[][] queries = source.next(200);
    double expected = recall(HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, different), queries);
    float[][] base = Arrays.copyOf(different, 2 * different.length);
    for (int i = 0; i < different.length; i++) {
      // Some twice or thrice, some hundreds of times.
      base[different.length + i] = different[i % 2 == 0 ? i : i % 7];
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    HnswFixture.assertSound(index);
    assertThat(recall(index, queries)).as("recall, seed %d", SEED).isGreaterThan(expected - 0.01);
    index.calibrate(base.length, () -> {});
    assertThat(recall(index, queries)).as("recall, seed %d", SEED).isGreaterThan(expected - 0.01);
  }

  @Test
  void aPairDoesNotEndSearchesForTheNearestEarly() {
    float[][] base = source.next(5000);
    base[1] = base[0];
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    IntPredicate accept = row -> row % 10 == 0;
    double recall = 0;
    for (float[] query : source.next(300)) {
      IndexResult found = index.search(query, 1, EF, accept, SearchPlan.FILTERED_WALK);
      recall += HnswFixture.recall(found, index.exact().nearest(query, 1, accept)) / 300;
    }
    assertThat(recall).as("recall, seed %d", SEED).isGreaterThan(0.995);
  }

  private static double recall(HnswIndex index, float[][] queries) {
    double recall = 0;
    for (float[] query : queries) {
      IndexResult found = index.search(query, 10, 32, null, SearchPlan.GRAPH_WALK);
      recall += HnswFixture.recall(found, index.exact().nearest(query, 10, null)) / queries.length;
    }
    return recall;
  }

  @ParameterizedTest
  @EnumSource(SearchPlan.class)
  void areAllFoundInTheOrderOfTheirRows(SearchPlan plan) {
    HnswIndex index = groups(3, 1000, 200);
    float[] query = source.next();
    for (int k : new int[] {1, 10, 999, 1001, 3199, 3200, 5000}) {
      IndexResult found = index.search(query, k, EF, row -> true, plan);
      assertThat(found.ordinals()).isEqualTo(index.exact().nearest(query, k, null).ordinals());
    }
  }

  /** The first of the equal rows, through which the others are found, is deleted, too. */
  @ParameterizedTest
  @EnumSource(SearchPlan.class)
  void areFoundIfTheyAreAcceptedAndNoOthers(SearchPlan plan) {
    HnswIndex index = groups(3, 1000, 200);
    for (IntPredicate accept :
        List.<IntPredicate>of(row -> row > 2500, row -> row % 100 == 99, row -> row == 2999)) {
      for (float[] query : source.next(5)) {
        for (int k : new int[] {1, 10, 100}) {
          IndexResult found = index.search(query, k, EF, accept, plan);
          assertThat(found.ordinals())
              .isEqualTo(index.exact().nearest(query, k, accept).ordinals());
        }
      }
    }
  }

  /** The walk looked for more rows that differ, through the whole graph. */
  @Test
  void endAWalkWhenAFilterAcceptsNoOthers() {
    float[][] base = base(1, 2000, 4000);
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    IndexResult found = index.search(base[0], 10, EF, row -> row < 2000, SearchPlan.FILTERED_WALK);
    assertThat(found.ordinals()).isEqualTo(IntStream.range(0, 10).toArray());
    assertThat(found.distanceComputations()).isLessThan(2000);
  }

  /** A search went through all of them, one by one. */
  @ParameterizedTest
  @EnumSource(names = {"FILTERED_WALK", "TWO_HOP_WALK"})
  void areScannedWhereAFilterRejectsMostOfThem(SearchPlan plan) {
    float[][] base = base(1, 4000, 1000);
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    IntPredicate accept = row -> row == 3999 || row >= 4000;
    for (int k : new int[] {1, 10}) {
      IndexResult found = index.search(base[0], k, EF, accept, plan);
      assertThat(found.plan()).isEqualTo(SearchPlan.EXACT_SCAN);
      assertThat(found.ordinals()).isEqualTo(index.exact().nearest(base[0], k, accept).ordinals());
    }
  }

  @Test
  void areFoundInAnIndexThatWasStoredAndInOneThatGrowsOn() {
    float[][] base = base(3, 1000, 200);
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    FaultyDirectory directory = FaultyDirectory.create();
    UUID owner = new UUID(1, 2);
    HnswFixture.writeGraph(index, directory, "v.hnsw", owner);
    for (Storage storage : Storage.values()) {
      VectorField field =
          new VectorField("v", DIMENSION, Metric.EUCLIDEAN, PARAMETERS).with(storage);
      HnswIndex read = HnswFixture.open(directory, owner, field, base);
      HnswFixture.assertSound(read);
      for (float[] query : source.next(10)) {
        assertThat(read.search(query, 1500, EF, null, SearchPlan.GRAPH_WALK).ordinals())
            .isEqualTo(index.exact().nearest(query, 1500, null).ordinals());
      }
    }
    HnswIndex mapped = index.mapped(VectorSource.of(base));
    assertThat(mapped.search(base[0], 1500, EF, null, SearchPlan.GRAPH_WALK).ordinals())
        .isEqualTo(index.exact().nearest(base[0], 1500, null).ordinals());
  }

  @Test
  void areFoundWhenThreadsInsertThemTogether() {
    float[][] base = base(3, 1000, 200);
    HnswBuilder builder =
        HnswBuilder.create(Metric.EUCLIDEAN, DIMENSION, PARAMETERS, SEED, base.length);
    HnswIndex index = builder.index();
    builder.addAll(VectorSource.of(base), base.length, ForkJoinPool.commonPool(), 4);
    HnswFixture.assertSound(index);
    IndexResult found = index.search(base[0], base.length, EF, null, SearchPlan.GRAPH_WALK);
    assertThat(found.ordinals())
        .isEqualTo(index.exact().nearest(base[0], base.length, null).ordinals());
    for (int row = 3000; row < base.length; row++) {
      assertThat(index.search(base[row], 1, EF, null, SearchPlan.GRAPH_WALK).ordinals())
          .containsExactly(row);
    }
  }

  /** A node's lists have room for few rows below it, or for none. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void areFoundInNarrowGraphs(int maxM0) {
    float[][] base = base(2, 500, 100);
    HnswIndex index =
        HnswFixture.indexOf(new HnswParameters(2, 50, 50, 2, maxM0, 1), Metric.EUCLIDEAN, base);
    HnswFixture.assertSound(index);
    IndexResult found = index.search(base[0], base.length, EF, null, SearchPlan.GRAPH_WALK);
    assertThat(found.ordinals())
        .isEqualTo(index.exact().nearest(base[0], base.length, null).ordinals());
  }

  private HnswIndex groups(int groups, int equal, int others) {
    return HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base(groups, equal, others));
  }

  /** Groups of equal vectors, one after the other, and then others. */
  private float[][] base(int groups, int equal, int others) {
    float[][] base = source.next(groups * equal + others);
    for (int group = 0; group < groups; group++) {
      Arrays.fill(base, group * equal, (group + 1) * equal, base[group * equal]);
    }
    return base;
  }

  private static void assertFound(HnswIndex index, float[][] base, int first, int count) {
    for (int row = first; row < first + count; row++) {
      IndexResult found = index.search(base[row], 3, EF, null, SearchPlan.GRAPH_WALK);
      IndexResult nearest = index.exact().nearest(base[row], 3, null);
      assertThat(found.ordinals())
          .as("near row %d, seed %d", row, SEED)
          .isEqualTo(nearest.ordinals());
    }
  }
}
