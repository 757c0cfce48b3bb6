package io.vicinal.core.ivf;

import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.ForeignQueries;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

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

  static IvfRecall run(IvfFile file, IndexVectors vectors, BuildOptions options) {
    SharedWork work = options.work();
    Runnable beforeRow = options.beforeRow();
    int rows = vectors.size();
    List<float[]> queries = new ArrayList<>();
    for (int i = 0; i < QUERIES; i++) {
      queries.add(vectors.copy(IndexVectors.spread(i, QUERIES, rows)));
    }
    queries.addAll(
        new ForeignQueries(vectors, file.space().centre(), file.space().seed())
            .draw(QUERIES, ForeignQueries.sample(rows).toArray(), work));
    IntPredicate all =
        row -> {
          beforeRow.run();
          return true;
        };
    List<IndexResult> nearest =
        new ExactSearch(vectors, null)
            .nearest(queries, KS[KS.length - 1] + 1, all, work.executor(), work.threadsNow());
    List<int[]> trials =
        work.map(
            queries.size(),
            i -> {
              beforeRow.run();
              int own = i < QUERIES ? IndexVectors.spread(i, QUERIES, rows) : -1;
              int[] neighbors = nearest.get(i).ordinals();
              return rowsBefore(
                  file, queries.get(i), Arrays.stream(neighbors).filter(row -> row != own));
            });
    RecallCurves ofRows = curves(trials.subList(0, QUERIES), rows, work);
    List<int[]> foreign = fartherHalf(nearest).mapToObj(trials::get).toList();
    return new IvfRecall(ofRows, foreign.isEmpty() ? ofRows : curves(foreign, rows, work));
  }

  /**
   * The foreign queries with the farthest neighbors. The others have met a dense topic, where
   * neighbors are easy to find, and which a single word rarely meets.
   */
  private static IntStream fartherHalf(List<IndexResult> nearest) {
    return IntStream.range(QUERIES, nearest.size())
        .boxed()
        .sorted(Comparator.comparingDouble(i -> -nearest.get(i).distance(IvfRecall.USUAL_K - 1)))
        .limit((nearest.size() - QUERIES + 1) / 2)
        .mapToInt(Integer::intValue);
  }

  /** For each neighbor of a query, the rows of the cells that are probed before its own. */
  private static int[] rowsBefore(IvfFile file, float[] query, IntStream neighbors) {
    CellTable table = file.cells();
    int[] cells = neighbors.map(ordinal -> table.cellOf(file.slot(ordinal))).toArray();
    BitSet missing = new BitSet();
    Arrays.stream(cells).forEach(missing::set);
    ProbeOrder order = new ProbeOrder(file, new RankEstimates(file, query, 0), ProbeOrder.CHOICE);
    int[] before = new int[table.count()];
    for (int place = 0, rows = 0; !missing.isEmpty(); place++) {
      int cell = order.cell(place);
      missing.clear(cell);
      before[cell] = rows;
      rows += table.size(cell);
    }
    return Arrays.stream(cells).map(cell -> before[cell]).toArray();
  }

  private static RecallCurves curves(List<int[]> trials, int rows, SharedWork work) {
    return new RecallCurves(List.copyOf(work.map(KS.length, i -> curve(KS[i], trials, rows))));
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
