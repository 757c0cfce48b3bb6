package io.vicinal.core.hnsw.calibration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.testkit.FullRunSource;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches that are asked for a recall. */
class RecallCalibrationTest {
  private static final long SEED = 47;
  private static final int DIMENSION = 24;
  private static final int K = 10;

  /** So few links that a narrow search misses much. */
  private static final HnswParameters PARAMETERS = HnswParameters.of(4, 20, 10);

  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 20);

  @ParameterizedTest
  @CsvSource({"EUCLIDEAN, false", "DOT, true"})
  @FullRunSource({"COSINE, true", "MANHATTAN, false", "EUCLIDEAN, true", "DOT, false"})
  void findWhatIsAskedFor(Metric metric, boolean coded) {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, metric, source.next(4000));
    if (coded) {
      HnswFixture.quantize(index, Quantization.AUTO);
    }
    index.calibrate(index.size(), () -> {});
    float[][] queries = source.next(200);
    BitSet even = new BitSet();
    for (int row = 0; row < index.size(); row += 2) {
      even.set(row);
    }
    for (double target : new double[] {0.8, 0.9, 0.95, 0.99}) {
      assertThat(recall(index, queries, target, null))
          .as("%s, seed %d", metric, SEED)
          .isGreaterThanOrEqualTo(target - 0.005);
      assertThat(recall(index, queries, target, even::get))
          .as("%s, filtered, seed %d", metric, SEED)
          .isGreaterThanOrEqualTo(target - 0.005);
    }
  }

  /** A twin that was not hidden led straight to the neighbours, and narrow walks seemed to do. */
  @ParameterizedTest
  @CsvSource({"2, 0", "2, 0.001"})
  @FullRunSource({"6, 0", "4, 0.001"})
  void findWhatIsAskedForWhereEveryVectorIsThereSeveralTimes(int times, float noise) {
    Random random = new Random(SEED);
    int different = 1500;
    float[][] base = Arrays.copyOf(source.next(different), times * different);
    for (int row = different; row < base.length; row++) {
      base[row] = base[row % different].clone();
      base[row][row % DIMENSION] += noise * random.nextFloat();
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    index.calibrate(index.size(), () -> {});
    float[][] queries = source.next(300);

    for (int k : new int[] {1, K}) {
      double recall = 0;
      for (float[] query : queries) {
        IndexResult found = index.search(query, k, new RecallTarget(0.9), null);
        recall += HnswFixture.recall(found, index.exact().nearest(query, k, null)) / queries.length;
      }
      assertThat(recall).as("k = %d, seed %d", k, SEED).isGreaterThanOrEqualTo(0.895);
    }
  }

  @Test
  void takeWiderSearchesForMore() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(4000));
    index.calibrate(index.size(), () -> {});
    int narrow = index.ef(IndexEffort.of(new RecallTarget(0.8)), K).orElseThrow();
    int wide = index.ef(IndexEffort.of(new RecallTarget(0.97)), K).orElseThrow();
    assertThat(narrow).isLessThan(wide);
    assertThat(index.ef(new IndexEffort(new RecallTarget(0.97), 1, 0, false), K).orElseThrow())
        .as("without the margin for other queries than rows")
        .isBetween(wide / 2, wide * 4 / 5);
    assertThat(wide).isLessThan(index.size());
    assertThat(index.ef(IndexEffort.of(new RecallTarget(0.8)), 3 * K).orElseThrow())
        .isGreaterThan(narrow);
    assertThat(index.ef(IndexEffort.of(new SearchEffort.Width(17)), K)).hasValue(17);
  }

  @Test
  void compareAllRowsUntilSearchesWereTried() {
    HnswBuilder builder = HnswFixture.builderOf(PARAMETERS, Metric.EUCLIDEAN, source.next(3000));
    HnswIndex index = builder.index();
    assertThat(index.isCalibrationDue(index.size())).isTrue();
    float[] query = source.next();
    RecallTarget target = new RecallTarget(0.8);
    assertThat(index.search(query, K, target, null).plan()).isEqualTo(SearchPlan.EXACT_SCAN);
    index.calibrate(index.size(), () -> {});
    assertThat(index.isCalibrationDue(index.size())).isFalse();
    assertThat(index.search(query, K, target, null).plan()).isEqualTo(SearchPlan.GRAPH_WALK);
    for (float[] vector : source.next(3000)) {
      builder.add(vector);
    }
    assertThat(index.isCalibrationDue(index.size())).isTrue();
  }

  /** A walk over the whole graph would compare codes only. */
  @Test
  void compareAllRowsWhereNoWidthFindsEnough() {
    HnswIndex index =
        HnswFixture.indexOf(
            PARAMETERS, Metric.EUCLIDEAN, ClusteredVectors.of(SEED, 1024, 20).next(2000));
    HnswFixture.quantize(index, Quantization.of(Quantization.Scheme.SQ8));
    RecallCurve low = curve(K, point(10, 0.5, 0), point(1600, 0.6, 0));
    HnswFixture.readCalibration(
        index, new RecallCalibration(2000, RankProfile.UNKNOWN, List.of(low), ForeignRecall.NONE));
    float[] query = ClusteredVectors.of(SEED, 1024, 20).next();
    RecallTarget target = new RecallTarget(0.9);
    assertThat(index.search(query, K, target, null).plan()).isEqualTo(SearchPlan.EXACT_SCAN);
    assertThat(index.search(query, K, target, row -> row != 7).plan())
        .isEqualTo(SearchPlan.EXACT_SCAN);
    assertThat(index.statistics(target).triedRecall()).isEqualTo(1);
    assertThat(index.statistics(new SearchEffort.Width(10)).triedRecall()).isEqualTo(0.5);
  }

  /** A segment's share of ten neighbors is three or more, and it must not be scanned for that. */
  @Test
  void searchTheGraphByDefaultWhereOnlyTheTrialsOfOneNeighborFallShort() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(100));
    List<RecallCurve> curves =
        List.of(curve(1, point(195, 0.95, 0)), curve(K, point(385, 0.97, 0)));
    HnswFixture.readCalibration(
        index, new RecallCalibration(100, RankProfile.UNKNOWN, curves, ForeignRecall.NONE));
    IndexEffort effort = new IndexEffort(RecallTarget.DEFAULT, 1, 64, true);
    // These are 385 and 400, each with the margin of so small a graph.
    assertThat(index.ef(effort, 3)).hasValue(418);
    assertThat(index.ef(effort, 1)).hasValue(445);

    List<RecallCurve> poor = List.of(curve(1, point(195, 0.8, 0)), curves.get(1));
    HnswFixture.readCalibration(
        index, new RecallCalibration(100, RankProfile.UNKNOWN, poor, ForeignRecall.NONE));
    assertThat(index.ef(effort, 1)).isEmpty();
  }

  /** By their inner product long rows are nearer to a row than the row itself. */
  @Test
  void findWhatIsAskedForAmongRowsOfManyLengths() {
    Random random = new Random(SEED);
    float[][] rows = source.next(6000);
    float[][] queries = source.next(400);
    for (float[] row : rows) {
      float length = (float) Math.exp(random.nextGaussian());
      for (int i = 0; i < DIMENSION; i++) {
        row[i] *= length;
      }
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.DOT, rows);
    index.calibrate(index.size(), () -> {});
    assertThat(recall(index, queries, 0.95, null))
        .as("seed %d", SEED)
        .isGreaterThanOrEqualTo(0.945);
  }

  @Test
  void areMadeAmongTheFirstRowsWhileOthersAreAdded() throws InterruptedException {
    int first = 2500;
    float[][] rows = ClusteredVectors.of(SEED, 4, 20).next(40_000);
    HnswBuilder builder =
        HnswFixture.builderOf(PARAMETERS, Metric.EUCLIDEAN, Arrays.copyOf(rows, first));
    HnswIndex index = builder.index();
    Thread writer =
        new Thread(() ->
            builder.addAll(
                (row, into, at) -> System.arraycopy(rows[first + row], 0, into, at, 4),
                rows.length - first,
                Runnable::run,
                1));
    writer.start();
    index.calibrate(first, () -> {});
    writer.join();
    assertThat(index.size()).isEqualTo(rows.length);
    assertThat(index.calibration().rows()).isEqualTo(first);
    assertThat(index.calibration().ef(K, 0.9)).isPresent();
    assertThat(index.isCalibrationDue(first)).isFalse();
    assertThat(index.isCalibrationDue(2 * first)).isTrue();
  }

  @Test
  void areForgottenWithTheCodesThatTheyWereMadeOn() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(2500));
    index.calibrate(index.size(), () -> {});
    HnswFixture.quantize(index, Quantization.AUTO);
    assertThat(index.calibration()).isEqualTo(RecallCalibration.NONE);
  }

  @Test
  void areNotSureOfWhatTheyNeverSawMissing() {
    RecallCurve few = new RecallCurve(1, List.of(new RecallCurve.Point(9, 48, 1, 0)));
    assertThat(few.ef(0.9)).isPresent();
    assertThat(few.ef(0.95)).isEmpty();
    RecallCurve many = new RecallCurve(100, List.of(new RecallCurve.Point(150, 48, 1, 0)));
    assertThat(many.ef(0.999)).isPresent();
  }

  @Test
  void areNotDueInSmallIndexes() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(500));
    assertThat(index.isCalibrationDue(index.size())).isFalse();
    index.calibrate(index.size(), () -> {});
    assertThat(index.calibration().recall()).isEmpty();
    assertThat(index.ef(IndexEffort.of(new RecallTarget(0.6)), 3)).isEmpty();
  }

  @Test
  void findAllAmongEqualRows() {
    float[][] rows = source.next(2500);
    for (int row = 0; row < 2400; row++) {
      rows[row] = rows[0];
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, rows);
    index.calibrate(index.size(), () -> {});
    IndexResult found = index.search(rows[0], K, new RecallTarget(0.99), null);
    assertThat(found.distance(K - 1)).isZero();
  }

  /** Codes lost the row itself, and the others, which are all as far, passed for as good. */
  @Test
  void findARowAmongManyThatAreEquallyFarFromIt() {
    Random random = new Random(SEED);
    float[][] rows = new float[6000][120];
    for (float[] row : rows) {
      row[random.nextInt(row.length)] = 1;
      row[random.nextInt(row.length)] += 1;
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, rows);
    HnswFixture.quantize(index, Quantization.AUTO);
    index.calibrate(index.size(), () -> {});
    int found = 0;
    for (int row = 0; row < 500; row++) {
      IndexResult nearest = index.search(rows[row], 1, new RecallTarget(0.95), null);
      found += nearest.distance(0) == 0 ? 1 : 0;
    }
    assertThat(found).as("seed %d", SEED).isGreaterThanOrEqualTo(470);
  }

  @Test
  void interpolateBetweenWidthsAndNumbersOfNeighbors() {
    RecallCalibration trials =
        new RecallCalibration(
            0,
            RankProfile.UNKNOWN,
            List.of(
                curve(1, point(1, 0.5, 0), point(4, 0.9, 0)),
                curve(100, point(100, 0.7, 0), point(400, 0.9, 0))),
            ForeignRecall.NONE);
    assertThat(trials.ef(1, 0.4999)).hasValue(1);
    assertThat(trials.ef(1, 0.6999)).hasValue(2);
    assertThat(trials.ef(1, 0.95)).isEmpty();
    assertThat(trials.ef(100, 0.7999)).hasValue(200);
    assertThat(trials.ef(10, 0.8).orElseThrow()).isBetween(15, 30);
    assertThat(trials.ef(10, 0.95)).isEmpty();
    assertThat(trials.ef(1000, 0.7999).orElseThrow()).isBetween(1990, 2000);
    assertThat(trials.recall(1, 2).orElseThrow()).isCloseTo(0.7, within(1e-9));
    assertThat(trials.recall(1, 50)).hasValue(0.9);
    assertThat(trials.recall(100, 50)).isEmpty();
    assertThat(trials.recall(10, 20).orElseThrow()).isCloseTo(0.7667, within(1e-4));
    assertThat(trials.recall(1000, 2000).orElseThrow()).isCloseTo(0.8, within(1e-9));
    assertThat(RecallCalibration.NONE.recall(10, 20)).isEmpty();
    assertThatThrownBy(() -> RankProfile.of(List.of(1.0)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static RecallCurve curve(int k, RecallCurve.Point... points) {
    return new RecallCurve(k, List.of(points));
  }

  private static RecallCurve.Point point(int ef, double recall, double error) {
    return new RecallCurve.Point(ef, 1_000_000_000, recall, error);
  }

  private static double recall(
      HnswIndex index, float[][] queries, double target, @Nullable IntPredicate accept) {
    double recall = 0;
    for (float[] query : queries) {
      IndexResult found = index.search(query, K, new RecallTarget(target), accept);
      recall += HnswFixture.recall(found, index.exact().nearest(query, K, accept)) / queries.length;
    }
    return recall;
  }
}
