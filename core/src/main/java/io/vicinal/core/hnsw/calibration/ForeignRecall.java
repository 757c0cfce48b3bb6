package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.index.ForeignQueries;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.vector.IndexResult;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Says how wide a graph search must be for {@linkplain ForeignQueries foreign queries}. Such a
 * search fails when it ends in the wrong cluster. The ef that leads out of a cluster hardly depends
 * on k, so one curve serves every k. A graph with frequent vectors has a second curve for k = 1,
 * because many equal rows hide a miss at a larger k. Immutable.
 *
 * @param curves has those curves; empty if none was measured, as in releases up to 0.3.0
 * @param radius a query whose hits all lie within this distance is inside a cluster, as the rows
 *     are, and so is not foreign; 0 if distances do not tell
 */
public record ForeignRecall(RecallCurves curves, float radius) {
  /** Asks for no ef. */
  public static final ForeignRecall NONE = new ForeignRecall(RecallCurves.NONE, 0);

  private static final int K = 10;

  /**
   * Where the trials do not vouch for a target, a search gets so many times their widest ef. Trials
   * with a low recall end only at an ef for which the planner scans, so this search is a scan, even
   * if the graph has doubled since.
   */
  private static final int BEYOND_TRIALS = 2;

  /** The radius is a little more than the rank within which most rows have their neighbors. */
  private static final double MOST_ROWS = 0.9;

  private static final double BEYOND_ROWS = 1.25;

  /** It stays well below the rank of any neighbor of a foreign query. */
  private static final double BELOW_FOREIGN = 0.8;

  /** Refuses a radius that no trials find. */
  public ForeignRecall {
    if (!(radius >= 0 && Float.isFinite(radius))) {
      throw new IllegalArgumentException("a radius of " + radius + "; expected 0 or more");
    }
  }

  /** Tries the foreign queries with an ever larger ef, for targets up to a recall. */
  static ForeignRecall measure(HeldOutQueries trials, MetricDistance metric, double recall) {
    // A frequent vector can be all neighbors of a query, and a search that misses it finds none.
    IntStream ks = trials.hasFrequentVectors() ? IntStream.of(1, K) : IntStream.of(K);
    double ofTrials = ForeignQueries.trialRecall(recall);
    List<RecallCurve> curves = ks.mapToObj(k -> trials.sampleForeign(k, ofTrials)).toList();
    return curves.get(0).points().isEmpty()
        ? NONE
        : new ForeignRecall(new RecallCurves(curves), radius(trials, metric));
  }

  private static float radius(HeldOutQueries trials, MetricDistance metric) {
    double[] ranks = trials.ranksOfRows(K);
    // An inner product grows with the length of the query, wherever the query lies.
    if (ranks.length == 0 || metric.metric() == Metric.DOT) {
      return 0;
    }
    double ofRows = BEYOND_ROWS * ranks[(int) (MOST_ROWS * ranks.length)];
    float rank = (float) Math.min(ofRows, BELOW_FOREIGN * trials.leastForeignRank());
    // With a smaller radius, most queries would be searched twice.
    return rank >= ranks[ranks.length / 2] && Float.isFinite(rank) ? metric.toDistance(rank) : 0;
  }

  /**
   * Whether the hits of a search show that its query may be foreign.
   *
   * @param farthest the distance beyond which no hit is wanted
   */
  boolean isForeign(IndexResult found, float farthest) {
    int hits = found.size();
    return hits > 0 && Math.min(found.distance(hits - 1), farthest) > radius;
  }

  boolean isMeasured() {
    return !curves.recall().isEmpty();
  }

  /** The ef for k neighbors at a recall; 0 if nothing was measured. */
  double ef(int k, double recall) {
    return curves.recall().stream().mapToDouble(curve -> ef(curve, k, recall)).max().orElse(0);
  }

  private static double ef(RecallCurve curve, int k, double target) {
    // A few trials can vouch for the target, but not for more, even if they miss nothing.
    int untried = (curve.ef(target).isPresent() ? 1 : BEYOND_TRIALS) * curve.widestEf();
    return curve.ef(ForeignQueries.trialRecall(target)).orElse(untried) + k - curve.k();
  }
}
