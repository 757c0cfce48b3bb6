package io.vicinal.core.hnsw.calibration;

import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/**
 * Describes the ground truth of a calibration query. Rows that tie with the farthest true neighbor
 * are interchangeable, and nearer rows are not.
 *
 * @param count how many there are
 * @param farthest the rank of the last one
 * @param nearer how many of them are nearer than that
 */
record TrueNeighbors(int count, float farthest, int nearer) {
  /** Those neighbours, of which there is one at least; nearest first. */
  static TrueNeighbors of(long[] candidates) {
    float farthest = Candidates.rank(candidates[candidates.length - 1]);
    long nearer =
        Arrays.stream(candidates).filter(each -> Candidates.rank(each) < farthest).count();
    return new TrueNeighbors(candidates.length, farthest, (int) nearer);
  }

  /** How many of them are among the first {@code size} candidates, which are sorted. */
  int foundIn(long[] candidates, int size) {
    int found = 0;
    int asFar = 0;
    for (int i = 0; i < Math.min(count, size); i++) {
      float rank = Candidates.rank(candidates[i]);
      found += rank < farthest ? 1 : 0;
      asFar += rank == farthest ? 1 : 0;
    }
    return found + Math.min(asFar, count - nearer);
  }
}
