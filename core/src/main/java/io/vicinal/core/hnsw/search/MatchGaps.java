package io.vicinal.core.hnsw.search;

import io.vicinal.core.vector.Candidates;
import java.util.function.IntPredicate;

/**
 * Tests whether a filter rejects more nodes between a query's nearest matches than chance explains.
 * Two hops do not connect the matches beyond such a gap. One thread.
 *
 * <p>It is given all nodes that an unfiltered walk compares, which are many more than the walk
 * keeps. In the order of their distances, each rejected node adds the filter's share to a count of
 * missing matches, and each match lowers that count, but not below zero (a CUSUM test). So a few
 * matches among rejected rows do not hide the gap, wherever they lie.
 */
final class MatchGaps {
  /** The gaps before the k nearest matches count, and at least before so many. */
  private static final int LEAST_MATCHES = 10;

  /** The walk keeps as many nodes as have so many matches on average, and a few more. */
  private static final double KEPT_MATCHES = 2.5;

  /** A match makes up for so many missing ones, so the count grows below 0.4 of the share. */
  private static final double CREDIT = 2.5;

  /** Chance exceeds this count before the tenth match for about 0.3 % of the queries. */
  private static final double MOST_MISSING = 9;

  private final CandidatePool matches = new CandidatePool();
  private final ExpandedRanks rejected = new ExpandedRanks();
  private int k;
  private double share;

  /** Starts the test of a search for so many neighbors, where that share of all rows matches. */
  void begin(int neighbors, double ofRows) {
    k = neighbors;
    share = ofRows;
    matches.reset(Math.max(k, LEAST_MATCHES));
    rejected.clear();
  }

  /** The ef of a walk that usually compares {@linkplain #hasEnoughMatches enough} nodes. */
  static int firstEf(int k, double share) {
    return Math.min(k, LEAST_MATCHES) + (int) (KEPT_MATCHES / share);
  }

  /** Notes a node with its rank; each node once. */
  void add(long candidate, IntPredicate accept) {
    if (candidate < matches.threshold()) {
      if (accept.test(Candidates.node(candidate))) {
        matches.offer(candidate);
      } else {
        rejected.add(Candidates.rank(candidate));
      }
    }
  }

  /** Whether the walk has compared k matches, or ten. Otherwise a gap may lie beyond it. */
  boolean hasEnoughMatches() {
    return matches.size() >= Math.min(k, LEAST_MATCHES);
  }

  /** Adds the nearest matches to a batch of so many nodes, marks them as seen, and counts all. */
  int addUnseenMatches(Scratch scratch, int gathered) {
    int count = gathered;
    for (int i = 0; i < matches.size() && count < scratch.batch.length; i++) {
      if (scratch.visited.add(matches.node(i))) {
        scratch.batch[count++] = matches.node(i);
      }
    }
    return count;
  }

  /** Whether chance explains the gaps between the matches that were compared. */
  boolean areByChance() {
    boolean isFull = matches.threshold() != Candidates.LAST;
    // While there is room for matches, the nodes beyond the last one are a gap too.
    int gaps = isFull ? matches.size() : matches.size() + 1;
    double missing = 0;
    int passed = 0;
    for (int i = 0; i < gaps && missing <= MOST_MISSING; i++) {
      int nearer =
          i < matches.size()
              ? rejected.countBelow(Candidates.rank(matches.sorted()[i]))
              : rejected.size();
      missing = Math.max(0, missing - CREDIT) + share * (nearer - passed);
      passed = nearer;
    }
    return missing <= MOST_MISSING;
  }
}
