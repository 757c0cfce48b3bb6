package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.hnsw.graph.HnswVerifier;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import io.vicinal.testkit.Seed;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches of an index some of whose rows wait to be linked. */
class TailSearchTest {
  private static final HnswParameters HNSW = HnswParameters.of(8, 40, 40);
  private static final SharedWork ALONE = new SharedWork("a test", Runnable::run, 1);
  private static final int DIMENSION = 40;
  private static final int K = 10;
  private static final int EF = 40;

  /** Data that makes the bounds tight, loose, or void. */
  private enum Shape {
    CLUSTERS,
    FAR_FROM_THE_ORIGIN,
    LENGTHS_OF_ALL_SIZES,
    FEW_VALUES,
    NEARLY_EQUAL,
    TINY,
    OVERFLOWING;

    float[] next(ClusteredVectors clusters, SplittableRandom random) {
      float[] vector = clusters.next();
      float length = (float) Math.exp(random.nextDouble(-12, 12));
      for (int i = 0; i < vector.length; i++) {
        vector[i] =
            switch (this) {
              case CLUSTERS -> vector[i];
              case FAR_FROM_THE_ORIGIN -> vector[i] + 1e4f;
              case LENGTHS_OF_ALL_SIZES -> vector[i] * length;
              case FEW_VALUES -> i < 6 ? 1 + random.nextInt(2) : 0;
              case NEARLY_EQUAL -> 1 + vector[i] * 1e-6f;
              case TINY -> vector[i] * 1e-22f;
              case OVERFLOWING -> vector[i] * 1e19f;
            };
      }
      return vector;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aScanOfCodesFindsWhatAScanOfVectorsFinds(Metric metric) {
    Seed.ofRun()
        .run(random -> {
          for (Shape shape : Shape.values()) {
            compareScans(metric, shape, random);
          }
        });
  }

  private static void compareScans(Metric metric, Shape shape, SplittableRandom random) {
    int dimension = random.nextInt(33, 140);
    ClusteredVectors clusters = ClusteredVectors.of(random.nextLong(), dimension, 20);
    float[][] rows = new float[3 * QuantizedTail.ROWS + 50][];
    Arrays.setAll(rows, row -> shape.next(clusters, random));
    HnswBuilder codedBuilder = HnswBuilder.create(metric, dimension, HNSW, 1, 0);
    HnswIndex coded = codedBuilder.index();
    codedBuilder.append(VectorSource.of(rows), rows.length);
    // Its vectors alone: rows that are linked right away get no codes.
    HnswBuilder plainBuilder = HnswBuilder.create(metric, dimension, HNSW, 1, 0);
    HnswIndex plain = plainBuilder.index();
    ((HeapVectors) plain.vectors()).appendAll(VectorSource.of(rows), rows.length);
    BitSet thirds = new BitSet();
    IntStream.range(0, rows.length / 3).forEach(row -> thirds.set(3 * row));
    RowOrder backwards = (a, b) -> Integer.compare(b, a);
    for (int trial = 0; trial < 12; trial++) {
      float[] query = trial % 4 == 0 ? rows[trial] : shape.next(clusters, random);
      IntPredicate accept =
          Arrays.<IntPredicate>asList(null, MarkedRows.of(thirds), row -> row % 7 > 0)
              .get(trial % 3);
      int k = trial < 6 ? K : 1 + random.nextInt(200);
      IndexResult found = coded.exact().nearest(query, k, backwards, accept);
      IndexResult expected = plain.exact().nearest(query, k, backwards, accept);
      assertThat(found.ordinals()).as("%s", shape).isEqualTo(expected.ordinals());
      assertThat(distances(found)).as("%s", shape).isEqualTo(distances(expected));
      if (shape == Shape.CLUSTERS && metric != Metric.MANHATTAN && trial == 3) {
        assertThat(found.vectorComparisons()).isLessThan(rows.length / 2);
      }
    }
  }

  @Test
  void noRowIsMissedOrDoubledWhileARunIsLinkedAndOthersAreAppended() {
    ClusteredVectors clusters = ClusteredVectors.of(Seed.ofRun().value(), DIMENSION, 20);
    float[][] rows = clusters.next(3600);
    HnswBuilder builder = builder(rows, 1500, 2800);
    HnswIndex index = builder.index();
    AtomicInteger calls = new AtomicInteger();
    builder.link(
        2800,
        ALONE,
        row -> {
          if (calls.incrementAndGet() % 100 == 0 && index.size() < rows.length) {
            append(builder, rows, index.size() + 100);
            assertCovered(index, rows, clusters.next());
            assertCovered(index, rows, rows[row]);
          }
        });
    assertThat(index.linked()).isEqualTo(2800);
    assertThat(index.tail()).isEqualTo(800);
    assertCovered(index, rows, rows[2799]);
  }

  /** The walk may miss linked rows; it has every other that is as near as its last, once. */
  private static void assertCovered(HnswIndex index, float[][] rows, float[] query) {
    IndexResult found = index.search(query, K, EF, null);
    assertThat(found.plan()).isEqualTo(SearchPlan.GRAPH_WALK);
    assertThat(found.ordinals()).hasSize(K).doesNotHaveDuplicates();
    assertThat(distances(found)).isSorted();
    List<Integer> nearest = nearest(rows, index.size(), query, row -> true);
    assertThat(Arrays.stream(found.ordinals()).boxed())
        .containsAll(nearest.stream().filter(row -> row >= index.linked()).toList());
  }

  @Test
  void aFilterThatOnlyTheTailPassesWalksNoGraph() {
    float[][] rows = ClusteredVectors.of(Seed.ofRun().value(), DIMENSION, 20).next(4500);
    HnswIndex index = builder(rows, 1500, rows.length).index();
    IntPredicate newest = row -> row >= 1500;

    IndexResult found = index.search(rows[0], K, EF, newest, 3000);

    assertThat(Arrays.stream(found.ordinals()).boxed())
        .containsExactlyElementsOf(nearest(rows, rows.length, rows[0], newest));
    assertThat(found.distanceComputations()).isLessThanOrEqualTo(rows.length);
    assertThat(found.plan()).isEqualTo(SearchPlan.EXACT_SCAN);
  }

  @Test
  void equalRowsOfGraphAndTailComeInTheGivenOrder() {
    float[][] rows = ClusteredVectors.of(Seed.ofRun().value(), DIMENSION, 20).next(2600);
    IntStream.range(0, 130).forEach(i -> rows[20 * i] = rows[0]);
    HnswIndex index = builder(rows, 1500, rows.length).index();
    RowOrder fromTheBoundary = (a, b) -> Integer.compare(Math.abs(a - 1505), Math.abs(b - 1505));

    IndexResult found =
        index.search(
            rows[0],
            4,
            fromTheBoundary,
            IndexEffort.of(new SearchEffort.Width(EF)),
            null,
            rows.length,
            Float.POSITIVE_INFINITY);

    assertThat(found.plan()).isEqualTo(SearchPlan.GRAPH_WALK);
    assertThat(found.ordinals()).containsExactlyInAnyOrder(1480, 1500, 1520, 1540);
  }

  @Test
  void anIndexWhoseRunFailedIsSearchedOnAndLinkedAnew() {
    float[][] rows = ClusteredVectors.of(Seed.ofRun().value(), DIMENSION, 20).next(2100);
    HnswBuilder builder = builder(rows, 1500, 2000);
    HnswIndex index = builder.index();
    AtomicInteger calls = new AtomicInteger();
    assertThatThrownBy(() ->
            builder.link(
                2000,
                ALONE,
                row -> {
                  if (calls.incrementAndGet() > 200) {
                    throw new OutOfMemoryError("in a test");
                  }
                }))
        .isInstanceOf(OutOfMemoryError.class);
    assertThatThrownBy(() -> builder.link(2000, ALONE, row -> {}))
        .hasMessageContaining("earlier run");
    assertThatThrownBy(index::trimmed).hasMessageContaining("500 rows");

    HnswBuilder restarted = builder.restart();
    HnswIndex again = restarted.index();
    append(builder, rows, rows.length);
    restarted.link(rows.length, ALONE, row -> {});

    assertCovered(index, rows, rows[1600]);
    assertThat(again.tail()).isZero();
    assertThat(again.memory().codes()).isZero();
    assertThat(HnswVerifier.faults(again.graph(), rows.length)).isEmpty();
  }

  @Test
  void trialsAreOfTheLinkedRowsAndEndWhenTheGraphOutgrowsThem() {
    float[][] rows = ClusteredVectors.of(Seed.ofRun().value(), 8, 20).next(4200);
    HnswBuilder builder = builder(rows, 2000, rows.length);
    HnswIndex index = builder.index();
    SearchEffort target = new SearchEffort.RecallTarget(0.9);

    index.calibrate(rows.length, () -> {});
    assertThat(index.calibration().rows()).isEqualTo(2000);
    assertThat(index.isCalibrationDue(rows.length)).isFalse();
    assertThat(index.ef(IndexEffort.of(target), K)).isPresent();

    builder.link(rows.length, ALONE, row -> {});
    assertThat(index.isCalibrationDue(rows.length)).isTrue();
    assertThat(index.ef(IndexEffort.of(target), K)).isEmpty();
  }

  private static HnswBuilder builder(float[][] rows, int linked, int size) {
    HnswBuilder builder = HnswBuilder.create(Metric.EUCLIDEAN, rows[0].length, HNSW, 1, 0);
    append(builder, rows, size);
    builder.link(linked, ALONE, row -> {});
    return builder;
  }

  private static void append(HnswBuilder builder, float[][] rows, int size) {
    float[][] added = Arrays.copyOfRange(rows, builder.index().size(), size);
    builder.append(VectorSource.of(added), added.length);
  }

  private static List<Integer> nearest(
      float[][] rows, int size, float[] query, IntPredicate accept) {
    double[] distances = new double[size];
    Arrays.setAll(distances, row -> ClusteredVectors.distance(Metric.EUCLIDEAN, rows[row], query));
    return IntStream.range(0, size)
        .filter(accept)
        .boxed()
        .sorted(Comparator.comparingDouble(row -> distances[row]))
        .limit(K)
        .toList();
  }

  private static float[] distances(IndexResult found) {
    float[] distances = new float[found.size()];
    IntStream.range(0, distances.length).forEach(i -> distances[i] = found.distance(i));
    return distances;
  }
}
