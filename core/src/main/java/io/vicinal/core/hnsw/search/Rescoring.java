package io.vicinal.core.hnsw.search;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.QueryRanks;
import java.util.Arrays;

/** Ranks the candidates of a search on quantized vectors by their full vectors. One thread. */
public final class Rescoring {
  /** From fewer errors their deviation is not estimated. */
  private static final int LEAST_RERANKED = 10;

  /** So many exact ranks are computed for small k, too, unless it ends before. */
  private static final int LEAST_MOST = 64;

  /** No estimate is taken to be wrong by more deviations: five and six find hardly more. */
  private static final double MOST_DEVIATIONS = 4;

  /** Exact ranks are computed in groups, whose vectors come from memory side by side. */
  private static final int GROUP = DistanceKernels.ROWS;

  /** So many are asked for at once where it is known that all are needed. */
  private static final int LARGE_GROUP = 4 * GROUP;

  private final CandidatePool pool;
  private final int[] nodes = new int[LARGE_GROUP];
  private final float[] ranks = new float[LARGE_GROUP];

  Rescoring(CandidatePool pool) {
    this.pool = pool;
  }

  /**
   * Fills another pool with the k nearest candidates by exact ranks, of which {@code most} are
   * computed, or {@value #LEAST_MOST} if that is more. Ends early when the rest will hardly have
   * one of them: when the k-th exact rank is far below the next estimate, in terms of how much
   * estimates were wrong until then. They may all be wrong by the same, which is no error.
   *
   * @param ef of the walk. A walk with a small ef misses much anyway: it does not pay to look for
   *     what estimates rarely hide
   * @return how many exact ranks were computed
   */
  int nearest(QueryRanks exact, int k, int ef, int most, CandidatePool into) {
    long[] candidates = pool.sorted();
    double deviations = Math.min(MOST_DEVIATIONS, 1 + (double) ef / k);
    int end = Math.min(pool.size(), Math.max(most, LEAST_MOST));
    int needed = (Math.max(k, LEAST_RERANKED) + GROUP - 1) / GROUP * GROUP;
    into.reset(k);
    double sum = 0;
    double squares = 0;
    int count = 0;
    while (count < end) {
      if (count >= needed) {
        double mean = sum / count;
        double deviation = Math.sqrt(Math.max(0, squares / count - mean * mean));
        float estimate = Candidates.rank(candidates[count]);
        if (estimate + mean - deviations * deviation > Candidates.rank(into.threshold())) {
          break;
        }
      }
      int group = rankGroup(exact, count, Math.min(end, Math.max(needed, count + GROUP)));
      for (int i = 0; i < group; i++) {
        double error = (double) ranks[i] - Candidates.rank(candidates[count + i]);
        sum += error;
        squares += error * error;
        into.offer(Candidates.of(ranks[i], nodes[i]));
      }
      count += group;
    }
    return count;
  }

  /**
   * Replaces the ranks of some candidates by exact ones, and sorts them among those before them,
   * whose ranks are exact already. Returns how many they are.
   */
  public int rankExactly(QueryRanks exact, int from, int to) {
    long[] candidates = pool.sorted();
    for (int first = from; first < to; first += LARGE_GROUP) {
      int group = rankGroup(exact, first, to);
      for (int i = 0; i < group; i++) {
        candidates[first + i] = Candidates.of(ranks[i], nodes[i]);
      }
    }
    Arrays.sort(candidates, 0, to);
    return to - from;
  }

  /**
   * Drops the candidates from a position on that are nearer to another query than to their own.
   *
   * @param ownOrigin the {@linkplain QueryRanks#origin origin} of their ranks
   * @return how many were compared
   */
  public int dropNearerTo(QueryRanks other, float ownOrigin, int from) {
    long[] candidates = pool.sorted();
    float shift = ownOrigin - other.origin();
    int end = pool.size();
    int kept = from;
    for (int first = from; first < end; first += LARGE_GROUP) {
      int group = rankGroup(other, first, end);
      for (int i = 0; i < group; i++) {
        long candidate = candidates[first + i];
        candidates[kept] = candidate;
        kept += ranks[i] + shift < Candidates.rank(candidate) ? 0 : 1;
      }
    }
    pool.truncate(kept);
    return end - from;
  }

  /** Computes the ranks of a group of candidates; returns how many there are. */
  private int rankGroup(QueryRanks query, int first, int end) {
    int group = Math.min(LARGE_GROUP, end - first);
    for (int i = 0; i < group; i++) {
      nodes[i] = pool.node(first + i);
    }
    query.ranks(nodes, group, ranks);
    return group;
  }
}
