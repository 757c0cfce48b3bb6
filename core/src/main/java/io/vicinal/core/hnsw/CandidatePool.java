package io.vicinal.core.hnsw;

import io.vicinal.core.distance.DistanceKernels;
import java.util.Arrays;

/**
 * The nearest candidates seen so far, sorted, at most {@code ef} of them. One thread.
 *
 * <p>Implementation note: an insertion moves at most ef longs, which for the usual ef costs less
 * than one distance; and unlike two heaps the pool needs no final sort. Few are moved one by one
 * until the place is found, so that the processor guesses wrong once: a binary search and a copy of
 * the rest, which is what many take, made searches of 32 dimensions a tenth slower.
 */
final class CandidatePool {
  /** From fewer errors their deviation is not estimated. */
  private static final int LEAST_RERANKED = 10;

  /** So many exact ranks are computed for small k, too, unless it ends before. */
  private static final int LEAST_MOST = 64;

  /** Exact ranks are computed in groups, whose vectors come from memory side by side. */
  private static final int GROUP = DistanceKernels.ROWS;

  /** So many are asked for at once where it is known that all are needed. */
  private static final int LARGE_GROUP = 4 * GROUP;

  /** Among more candidates than these, a place is searched for before any is moved. */
  private static final int FEW = 1000;

  private final int[] groupNodes = new int[LARGE_GROUP];
  private final float[] groupRanks = new float[LARGE_GROUP];

  private long[] candidates = new long[64];
  private int capacity;
  private int size;

  /** No candidate before this position is unexpanded. */
  private int cursor;

  /** The limit of a walk within a multiple; see {@link #within}. Infinite otherwise. */
  private float slack = Float.POSITIVE_INFINITY;

  private float origin;
  private int k;
  private int least;

  /** How many candidates may be expanded yet. */
  private int expansions;

  /** Empties the pool and sets how many candidates it keeps; it has no {@link #limit}. */
  void reset(int ef) {
    if (candidates.length < ef) {
      candidates = new long[ef];
    }
    capacity = ef;
    size = 0;
    cursor = 0;
    slack = Float.POSITIVE_INFINITY;
    expansions = Integer.MAX_VALUE;
  }

  /** Expands at most so many candidates from now on. */
  void expandAtMost(int candidates) {
    expansions = candidates;
  }

  /**
   * Expands from now on only candidates that are not farther from the origin than {@code multiple}
   * times the k-th, or than the {@code leastExpanded}-th.
   *
   * @param ofOrigin the {@linkplain QueryRanks#origin rank} that is multiplied from
   */
  void within(float multiple, float ofOrigin, int kth, int leastExpanded) {
    slack = multiple;
    origin = ofOrigin;
    k = kth;
    least = leastExpanded;
  }

  int size() {
    return size;
  }

  /**
   * Fills another pool with the k nearest of these candidates by exact ranks, of which {@code most}
   * are computed, or {@value #LEAST_MOST} if that is more. Ends early when the rest will hardly
   * have one of them: when the k-th exact rank is far below the next estimate, in terms of how much
   * estimates were wrong until then. They may all be wrong by the same, which is no error.
   *
   * @param deviations by more of them than these no estimate is taken to be wrong
   * @return how many exact ranks were computed
   */
  int rerank(QueryRanks exact, int k, int most, double deviations, CandidatePool into) {
    into.reset(k);
    double sum = 0;
    double squares = 0;
    int count = 0;
    int end = Math.min(size, Math.max(most, LEAST_MOST));
    int needed = (Math.max(k, LEAST_RERANKED) + GROUP - 1) / GROUP * GROUP;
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
        double error = (double) groupRanks[i] - Candidates.rank(candidates[count + i]);
        sum += error;
        squares += error * error;
        into.offer(Candidates.of(groupRanks[i], groupNodes[i]));
      }
      count += group;
    }
    return count;
  }

  /** Computes the exact ranks of a group of candidates; returns how many there are. */
  private int rankGroup(QueryRanks exact, int first, int end) {
    int group = Math.min(LARGE_GROUP, end - first);
    for (int i = 0; i < group; i++) {
      groupNodes[i] = node(first + i);
    }
    exact.ranks(groupNodes, group, groupRanks);
    return group;
  }

  /**
   * Replaces the ranks of some candidates by exact ones, and sorts them among those before them,
   * whose ranks are exact already. Returns how many they are.
   */
  int rankExactly(QueryRanks exact, int from, int to) {
    for (int first = from; first < to; first += LARGE_GROUP) {
      int group = rankGroup(exact, first, to);
      for (int i = 0; i < group; i++) {
        candidates[first + i] = Candidates.of(groupRanks[i], groupNodes[i]);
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
  int dropNearerTo(QueryRanks other, float ownOrigin, int from) {
    float shift = ownOrigin - other.origin();
    int end = size;
    size = from;
    for (int first = from; first < end; first += LARGE_GROUP) {
      int group = rankGroup(other, first, end);
      for (int i = 0; i < group; i++) {
        long candidate = candidates[first + i];
        candidates[size] = candidate;
        size += groupRanks[i] + shift < Candidates.rank(candidate) ? 0 : 1;
      }
    }
    return end - from;
  }

  /** The node of the i-th nearest. */
  int node(int i) {
    return Candidates.node(candidates[i]);
  }

  /** The candidates, nearest first; the first {@link #size} of the array, until the next reset. */
  long[] sorted() {
    return candidates;
  }

  /** The farthest kept, or {@link Candidates#LAST} while there is room. */
  long threshold() {
    return size == capacity ? candidates[size - 1] : Candidates.LAST;
  }

  /** Keeps the candidate if it is among the nearest; it must not be in the pool. */
  void offer(long candidate) {
    if (candidate >= threshold()) {
      return;
    }
    int last = size == capacity ? size - 1 : size;
    int position = last > FEW ? makeRoomAmongMany(candidate, last) : makeRoom(candidate, last);
    candidates[position] = candidate;
    size = Math.min(size + 1, capacity);
    cursor = Math.min(cursor, position);
  }

  /** Moves farther candidates to the next place, the last of them to {@code last}. */
  private int makeRoom(long candidate, int last) {
    long[] sorted = candidates;
    int position = last;
    while (position > 0 && sorted[position - 1] > candidate) {
      sorted[position] = sorted[position - 1];
      position--;
    }
    return position;
  }

  private int makeRoomAmongMany(long candidate, int last) {
    int found = Arrays.binarySearch(candidates, 0, last, candidate);
    int position = found < 0 ? ~found : found;
    System.arraycopy(candidates, position, candidates, position + 1, last - position);
    return position;
  }

  /** The nearest unexpanded candidate's node, or {@link IntTable#NONE}; it stays unexpanded. */
  int nearestUnexpanded() {
    for (; cursor < size; cursor++) {
      if (!Candidates.isExpanded(candidates[cursor])) {
        return node(cursor);
      }
    }
    return IntTable.NONE;
  }

  /** The rank above which no candidate is expanded, however much room there is. */
  float limit() {
    if (slack == Float.POSITIVE_INFINITY || size < least) {
      return Float.POSITIVE_INFINITY;
    }
    float kth = Candidates.rank(candidates[k - 1]);
    return Math.max(Candidates.rank(candidates[least - 1]), origin + slack * (kth - origin));
  }

  /**
   * Marks the nearest unexpanded candidate and returns its node, or {@link IntTable#NONE} if there
   * is none up to the limit, or enough are expanded.
   */
  int expandNearest() {
    int node = nearestUnexpanded();
    if (node == IntTable.NONE || expansions == 0 || Candidates.rank(candidates[cursor]) > limit()) {
      return IntTable.NONE;
    }
    expansions--;
    candidates[cursor] = Candidates.expanded(candidates[cursor]);
    return node;
  }
}
