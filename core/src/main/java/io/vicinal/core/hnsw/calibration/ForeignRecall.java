package io.vicinal.core.hnsw.calibration;

import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import java.util.List;

/**
 * Says how wide a graph search must be for {@linkplain io.vicinal.core.index.TrialQuery#foreign
 * foreign queries}. Such a search fails when it ends in the wrong cluster. The ef that leads out of
 * a cluster hardly depends on k, so one curve serves every k. Immutable.
 *
 * @param curves has that curve; empty if it was not measured, as in releases up to 0.3.0
 */
public record ForeignRecall(RecallCurves curves) {
  /** Asks for no width. */
  public static final ForeignRecall NONE = new ForeignRecall(RecallCurves.NONE);

  private static final int K = 10;

  /**
   * Where the trials do not vouch for a target, a search gets so many times their widest ef. The
   * planner then scans a graph of up to a few hundred thousand rows. A scan of a larger graph would
   * cost too much for queries that may never come.
   */
  private static final int BEYOND_TRIALS = 2;

  /** Tries so many queries with an ever larger ef, for targets up to a recall. */
  static ForeignRecall measure(HeldOutQueries trials, int queries, double recall, Scratch scratch) {
    // A frequent vector can be all neighbors of a query, and a search that misses it finds none.
    int k = trials.hasFrequentVectors() ? 1 : K;
    RecallCurve curve = trials.sampleForeign(queries, k, recall, scratch);
    return curve.points().isEmpty() ? NONE : new ForeignRecall(new RecallCurves(List.of(curve)));
  }

  /** The ef for k neighbors at a recall; 0 if nothing was measured. */
  double ef(int k, double recall) {
    return curves.recall().stream().mapToDouble(curve -> ef(curve, k, recall)).max().orElse(0);
  }

  private static double ef(RecallCurve curve, int k, double recall) {
    double widest = curve.points().stream().mapToInt(RecallCurve.Point::ef).max().orElse(0);
    return curve.ef(recall).orElse(BEYOND_TRIALS * widest) + k - curve.k();
  }
}
