package io.vicinal.core.hnsw.calibration;

import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * Holds what a recall calibration measured: how far neighbors are, and the recall at each ef.
 * Immutable.
 *
 * <p>Recall is measured for k = 1, 10 and 100, and interpolated for other k. A segment is
 * calibrated when it is sealed. A growing one is calibrated in the background after its first
 * search with a recall target, and again after growing by half.
 *
 * @param rows rows of the index then; 0 if searches were not tried
 * @param profile how far neighbours are
 * @param recall curves by growing k; empty if not known
 * @param foreign the recall of queries that lie between the rows
 */
public record RecallCalibration(
    int rows, RankProfile profile, List<RecallCurve> recall, ForeignRecall foreign) {

  /** No trials. */
  public static final RecallCalibration NONE =
      new RecallCalibration(0, RankProfile.UNKNOWN, List.of(), ForeignRecall.NONE);

  /** Copies the list, and refuses one that is not by growing k. */
  public RecallCalibration {
    recall = new RecallCurves(recall).recall();
  }

  /** These with another profile. */
  RecallCalibration with(RankProfile other) {
    return new RecallCalibration(rows, other, recall, foreign);
  }

  /** These with other trials of foreign queries. */
  RecallCalibration with(ForeignRecall other) {
    return new RecallCalibration(rows, profile, recall, other);
  }

  /** See {@link RankProfile#slack}. */
  public float slack(int k, int ef) {
    return profile.slack(k, ef);
  }

  /** See {@link RecallCurves#ef}. */
  OptionalInt ef(int k, double target) {
    return new RecallCurves(recall).ef(k, target);
  }

  /** See {@link RecallCurves#recall(int, int)}. */
  public OptionalDouble recall(int k, int ef) {
    return new RecallCurves(recall).recall(k, ef);
  }
}
