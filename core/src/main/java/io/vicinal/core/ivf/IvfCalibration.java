package io.vicinal.core.ivf;

import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.index.TrialQuery;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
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

  private IvfCalibration() {}

  static IvfRecall run(IvfFile file, IndexVectors vectors, Runnable beforeRow) {
    int rows = vectors.size();
    Random random = new Random(file.space().seed());
    List<TrialQuery> queries = new ArrayList<>();
    for (int i = 0; i < QUERIES; i++) {
      queries.add(TrialQuery.ofRow(vectors, IndexVectors.spread(i, QUERIES, rows)));
    }
    for (int i = 0; i < QUERIES; i++) {
      queries.add(
          TrialQuery.foreign(vectors, () -> random.nextInt(rows), file.space().centre(), random)
              .orElse(queries.get(i)));
    }
    IntPredicate all =
        row -> {
          beforeRow.run();
          return true;
        };
    List<IndexResult> nearest =
        new ExactSearch(vectors, null)
            .nearest(
                queries.stream().map(TrialQuery::vector).toList(),
                KS[KS.length - 1] + TrialQuery.MIXED_ROWS,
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

  /** For each neighbor of a query, the rows of the cells that are probed before its own. */
  private static int[] rowsBefore(IvfFile file, TrialQuery query, IndexResult nearest) {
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
