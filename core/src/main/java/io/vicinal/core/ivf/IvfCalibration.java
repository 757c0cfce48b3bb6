package io.vicinal.core.ivf;

import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Measures the recall of each ef. No search is run: a true neighbor is found once the search scans
 * more rows than the cells before its own have.
 *
 * <p>One set of trials has rows for queries. Questions and single words lie between the clusters of
 * the rows, and their neighbors are scattered over many more cells. The <em>foreign</em> queries of
 * the other set stand for them.
 */
final class IvfCalibration {
  private static final int[] KS = {1, 10, 100};
  private static final int QUERIES = 256;
  private static final double STEP = 1.25;

  /** A foreign query is made of so many rows. */
  private static final int MIXED_ROWS = 8;

  /** A prepared query, and the rows that it was made of, which do not count as its neighbors. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Query(float[] vector, Set<Integer> origins) {}

  private IvfCalibration() {}

  static IvfRecall run(IvfFile file, IndexVectors vectors, Runnable beforeRow) {
    int rows = vectors.size();
    Random random = new Random(file.space().seed());
    List<Query> queries = new ArrayList<>();
    for (int i = 0; i < QUERIES; i++) {
      queries.add(ofRow(vectors, IndexVectors.spread(i, QUERIES, rows)));
    }
    for (int i = 0; i < QUERIES; i++) {
      queries.add(foreign(file.space(), vectors, random).orElse(queries.get(i)));
    }
    IntPredicate all =
        row -> {
          beforeRow.run();
          return true;
        };
    List<IndexResult> nearest =
        new ExactSearch(vectors, null)
            .nearest(
                queries.stream().map(Query::vector).toList(),
                KS[KS.length - 1] + MIXED_ROWS,
                all,
                Runnable::run,
                1);
    List<int[]> trials = new ArrayList<>();
    for (int i = 0; i < queries.size(); i++) {
      beforeRow.run();
      trials.add(rowsBefore(file, queries.get(i), nearest.get(i)));
    }
    return new IvfRecall(
        curves(trials.subList(0, QUERIES), rows),
        curves(trials.subList(QUERIES, trials.size()), rows));
  }

  private static Query ofRow(IndexVectors vectors, int ordinal) {
    float[] vector = new float[vectors.dimension()];
    vectors.copy(ordinal, vector);
    return new Query(vector, Set.of(ordinal));
  }

  /**
   * A random point among the rows. Half of its variance comes from a sum of rows with alternating
   * signs, which has the covariance of the rows but none of their clusters. The other half is the
   * same in all directions. Empty if the point is no valid query.
   */
  private static Optional<Query> foreign(CodeSpace space, IndexVectors vectors, Random random) {
    float[] sum = new float[vectors.dimension()];
    Set<Integer> origins = new HashSet<>();
    float weight = (float) Math.sqrt(0.5 / MIXED_ROWS);
    for (int i = 0; i < MIXED_ROWS; i++) {
      Query row = ofRow(vectors, random.nextInt(vectors.size()));
      KMeans.addTo(sum, row.vector(), i % 2 == 0 ? weight : -weight);
      origins.addAll(row.origins());
    }
    // Texts on other topics lack the direction that all rows share. They point anywhere instead.
    double shared = MetricDistance.squaredLength(space.centre(), 0, sum.length);
    double varying = MetricDistance.squaredLength(sum, 0, sum.length);
    double replaced = Math.min(shared, varying);
    KMeans.addTo(sum, space.centre(), shared == 0 ? 0 : (float) (1 - Math.sqrt(replaced / shared)));
    double deviation = Math.sqrt((varying + replaced) / sum.length);
    for (int i = 0; i < sum.length; i++) {
      sum[i] += (float) (deviation * random.nextGaussian());
    }
    double squares = MetricDistance.squaredLength(sum, 0, sum.length);
    if (squares == 0 || !Double.isFinite(squares)) {
      return Optional.empty();
    }
    space.metric().prepare(sum, 0, sum.length);
    return Optional.of(new Query(sum, origins));
  }

  /** For each neighbor of a query, the rows of the cells that are probed before its own. */
  private static int[] rowsBefore(IvfFile file, Query query, IndexResult nearest) {
    CellTable table = file.cells();
    int[] cells =
        Arrays.stream(nearest.ordinals())
            .filter(ordinal -> !query.origins().contains(ordinal))
            .map(ordinal -> table.cellOf(file.slot(ordinal)))
            .toArray();
    BitSet missing = new BitSet();
    Arrays.stream(cells).forEach(missing::set);
    ProbeOrder order =
        new ProbeOrder(file, new RankEstimates(file, query.vector(), 0), ProbeOrder.CHOICE);
    int[] before = new int[table.count()];
    for (int place = 0, rows = 0; !missing.isEmpty(); place++) {
      int cell = order.cell(place);
      missing.clear(cell);
      before[cell] = rows;
      rows += table.size(cell);
    }
    return Arrays.stream(cells).map(cell -> before[cell]).toArray();
  }

  private static RecallCurves curves(List<int[]> trials, int rows) {
    return new RecallCurves(Arrays.stream(KS).mapToObj(k -> curve(k, trials, rows)).toList());
  }

  private static RecallCurve curve(int k, List<int[]> trials, int rows) {
    List<RecallCurve.Point> points = new ArrayList<>();
    double mean = 0;
    for (int ef = k; mean < 1; ef = (int) Math.ceil(ef * STEP)) {
      double scanned = IvfSearch.scannedRows(ef, rows);
      SampleMean recall = new SampleMean();
      for (int[] trial : trials) {
        recall.add(
            Arrays.stream(trial, 0, k).filter(before -> before < scanned).count() / (double) k);
      }
      mean = recall.mean();
      points.add(new RecallCurve.Point(ef, trials.size(), mean, recall.standardError()));
    }
    return new RecallCurve(k, points);
  }
}
