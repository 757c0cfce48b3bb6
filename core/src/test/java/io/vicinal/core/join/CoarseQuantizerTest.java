package io.vicinal.core.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.kmeans.Ranking;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CoarseQuantizerTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 150, 151})
  void ranksCentroidsAsSortingDoesInAnyBatch(int count) {
    // Small whole numbers have exact ranks, and ties. They span several slices.
    float[][] centroids = vectors(150, 300, 5).toArray(float[][]::new);
    List<float[]> queries = vectors(35, 300, 5);
    for (Metric metric : List.of(Metric.EUCLIDEAN, Metric.DOT)) {
      CentroidScores scores =
          metric == Metric.DOT
              ? CentroidScores.byProduct(centroids)
              : CentroidScores.byDistance(centroids);
      List<Ranking> best = scores.ranked(queries, count);
      for (int i = 0; i < best.size(); i++) {
        float[] query = queries.get(i);
        List<Float> ranks =
            Arrays.stream(centroids)
                .map(centroid -> MetricDistance.of(metric).rank(query, 0, centroid, 0, 300))
                .toList();
        int[] sorted =
            IntStream.range(0, 150)
                .boxed()
                .sorted(Comparator.comparing(ranks::get))
                .limit(count)
                .mapToInt(list -> list)
                .toArray();
        assertThat(best.get(i).ranks()).hasSameSizeAs(sorted).isSorted();
        assertThat(best.get(i).centroids())
            .isEqualTo(sorted)
            .containsExactlyInAnyOrder(scores.best(List.of(query), count)[0]);
      }
    }
  }

  /** Codes cannot tell the centroids of a far, dense region apart, so floats have to. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100_000})
  void estimatesNearlyAlwaysFindTheNearestCentroid(int apart) {
    List<float[]> all = vectors(600, 70, 100);
    IntStream.range(0, all.size()).forEach(i -> all.get(i)[0] += i % 4 == 0 ? apart : 0);
    float[][] centroids = all.subList(0, 100).toArray(float[][]::new);
    int[][] exact = CentroidScores.byDistance(centroids).best(all, 1);
    int[][] estimated = CentroidScores.byEstimatedDistance(centroids).best(all, 1);
    assertThat(IntStream.range(0, all.size()).filter(i -> exact[i][0] != estimated[i][0]))
        .hasSizeLessThan(all.size() / 20);
  }

  @Test
  void nearestListsStandForAssignmentsAndProbes() {
    List<float[]> rows = vectors(900, 70, 5);
    CoarseQuantizer quantizer = CoarseQuantizer.train(Metric.EUCLIDEAN, rows, 40);
    int[][] nearest = quantizer.nearestLists(rows);
    int[][] assigned = quantizer.assign(rows);
    ProbeRule byGaps = ProbeRule.fixed(5).byGaps(quantizer.gaps(rows, 15)).withBudget(20);
    for (ProbeRule rule : List.of(ProbeRule.fixed(3), ProbeRule.fixed(15), byGaps)) {
      int[][] probed = quantizer.probe(rows, rule);
      assertThat(NearestLists.suffice(rule)).isTrue();
      for (int i = 0; i < rows.size(); i++) {
        assertThat(NearestLists.first(nearest[i])).isEqualTo(assigned[i][0]);
        assertThat(NearestLists.probe(nearest[i], rule)).containsExactlyInAnyOrder(probed[i]);
      }
    }
    assertThat(NearestLists.suffice(ProbeRule.fixed(16))).isFalse();
  }

  @Test
  void givesADenseRegionMoreListsAndDuplicatesOne() {
    List<float[]> sample = new ArrayList<>(vectors(300, 4, 1000));
    sample.addAll(vectors(2700, 4, 20));
    Collections.shuffle(sample, random);
    CoarseQuantizer skewed = CoarseQuantizer.train(Metric.EUCLIDEAN, sample, 64);

    assertThat(IntStream.range(0, skewed.lists())).allMatch(list -> skewed.share(list) < 3.0 / 64);
    assertThat(CoarseQuantizer.train(Metric.EUCLIDEAN, vectors(500, 2, 2), 64).lists())
        .isEqualTo(4);
  }

  @Test
  void keepsTheListsOfAQueryInFewRanges() {
    CoarseQuantizer quantizer =
        CoarseQuantizer.train(Metric.EUCLIDEAN, vectors(3000, 3, 1000), 256);
    long ranges =
        Arrays.stream(quantizer.probe(vectors(100, 3, 1000), ProbeRule.fixed(8)))
            .mapToLong(lists -> Arrays.stream(lists).map(list -> list / 32).distinct().count())
            .sum();

    assertThat(ranges).as("525 in random order").isLessThan(280);
  }

  @Test
  void anOutlierProbesMoreListsThanAQueryAmongTheTargets() {
    List<float[]> sample = vectors(3000, 8, 100);
    CoarseQuantizer quantizer = CoarseQuantizer.train(Metric.EUCLIDEAN, sample, 100);
    ProbeRule rule = ProbeRule.fixed(12).byGaps(quantizer.gaps(sample, 36)).withBudget(30);
    List<float[]> outliers = vectors(50, 8, 5000);
    int most =
        Arrays.stream(quantizer.probe(sample.subList(0, 50), rule))
            .mapToInt(lists -> lists.length)
            .max()
            .orElseThrow();

    assertThat(Arrays.stream(quantizer.probe(outliers, rule)).map(lists -> lists.length))
        .allMatch(probes -> probes > most);
  }

  @Test
  void findsListsForVectorsWhoseProductsOverflow() {
    List<float[]> sample = new ArrayList<>(vectors(200, 2, 100));
    sample.add(0, new float[] {3e38f, -3e38f});

    for (int[] lists :
        CoarseQuantizer.train(Metric.EUCLIDEAN, sample, 16).probe(sample, ProbeRule.fixed(3))) {
      assertThat(lists).hasSize(3).doesNotHaveDuplicates();
    }
  }

  private List<float[]> vectors(int count, int dimension, int bound) {
    float[][] vectors = new float[count][dimension];
    for (float[] vector : vectors) {
      IntStream.range(0, dimension).forEach(i -> vector[i] = (float) random.nextInt(bound));
    }
    return List.of(vectors);
  }
}
