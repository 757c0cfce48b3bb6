package io.vicinal.core.ivf;

import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Measures the recall of each ef, with rows of the index for queries. No search is run: a true
 * neighbor is found once the search scans more rows than the lists before its own have.
 */
final class IvfCalibration {
  private static final int[] KS = {1, 10, 100};
  private static final int QUERIES = 256;
  private static final double STEP = 1.25;

  private IvfCalibration() {}

  static RecallCurves run(IvfFile file, IndexVectors vectors, Runnable beforeRow) {
    int rows = vectors.size();
    List<float[]> queries = new ArrayList<>();
    for (int i = 0; i < QUERIES; i++) {
      float[] query = new float[vectors.dimension()];
      vectors.copy(IndexVectors.spread(i, QUERIES, rows), query);
      queries.add(query);
    }
    IntPredicate all =
        row -> {
          beforeRow.run();
          return true;
        };
    List<IndexResult> nearest =
        new ExactSearch(vectors, null)
            .nearest(queries, KS[KS.length - 1] + 1, all, Runnable::run, 1);
    List<int[]> trials = new ArrayList<>();
    for (int i = 0; i < QUERIES; i++) {
      int own = IndexVectors.spread(i, QUERIES, rows);
      int[] before = rowsBefore(file, queries.get(i));
      trials.add(
          Arrays.stream(nearest.get(i).ordinals())
              .filter(ordinal -> ordinal != own)
              .map(ordinal -> before[file.table().listOf(file.slot(ordinal))])
              .toArray());
    }
    return new RecallCurves(Arrays.stream(KS).mapToObj(k -> curve(k, trials, rows)).toList());
  }

  /** For each list, the rows of those that a query probes before it. */
  private static int[] rowsBefore(IvfFile file, float[] query) {
    ListTable table = file.table();
    float[] ranks = table.ranks(file.space().ofQuery(query), file.space().metric().metric());
    int[] before = new int[table.lists()];
    int rows = 0;
    ProbeOrder order = new ProbeOrder(ranks, before.length);
    for (int place = 0; place < order.size(); place++) {
      int list = order.list(place);
      before[list] = rows;
      rows += table.size(list);
    }
    return before;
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
