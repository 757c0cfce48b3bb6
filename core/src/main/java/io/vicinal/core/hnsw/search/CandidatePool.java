package io.vicinal.core.hnsw.search;

import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.QueryRanks;
import java.util.Arrays;

/**
 * The nearest candidates seen so far, sorted, at most {@code ef} of them. One thread.
 *
 * <p>Implementation note: an insertion moves at most ef longs, which for the usual ef costs less
 * than one distance; and unlike two heaps the pool needs no final sort. Few are moved one by one
 * until the place is found, so that the processor guesses wrong once: a binary search and a copy of
 * the rest, which is what many take, made searches of 32 dimensions a tenth slower.
 */
public final class CandidatePool {
  /** Among more candidates than these, a place is searched for before any is moved. */
  private static final int FEW = 1000;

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
  public void reset(int ef) {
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

  /** The number of candidates. */
  public int size() {
    return size;
  }

  /** Keeps the first candidates only, when the walk is over. */
  void truncate(int count) {
    size = count;
  }

  /** The node of the i-th nearest. */
  public int node(int i) {
    return Candidates.node(candidates[i]);
  }

  /** The candidates, nearest first; the first {@link #size} of the array, until the next reset. */
  public long[] sorted() {
    return candidates;
  }

  /** The farthest kept, or {@link Candidates#LAST} while there is room. */
  long threshold() {
    return size == capacity ? candidates[size - 1] : Candidates.LAST;
  }

  /** Keeps the candidate if it is among the nearest; it must not be in the pool. */
  public void offer(long candidate) {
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
