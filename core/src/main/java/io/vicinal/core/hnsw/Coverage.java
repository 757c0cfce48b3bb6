package io.vicinal.core.hnsw;

import org.jspecify.annotations.Nullable;

/**
 * The rows that a search chooses from: a range that is scanned, and what a walk has found outside
 * it. Mutable, so that a search allocates none. One thread.
 */
final class Coverage {
  private SearchPlan plan = SearchPlan.EXACT_SCAN;
  private @Nullable CandidatePool walked;
  private int from;
  private int to;

  /** The first rows, without a walk. */
  Coverage all(int rows) {
    return set(SearchPlan.EXACT_SCAN, null, 0, rows);
  }

  /** What a walk by a plan has found, and the rows {@code first} to {@code end − 1}. */
  Coverage set(SearchPlan by, @Nullable CandidatePool found, int first, int end) {
    plan = by;
    walked = found;
    from = first;
    to = end;
    return this;
  }

  SearchPlan plan() {
    return plan;
  }

  int from() {
    return from;
  }

  int to() {
    return to;
  }

  /** Offers what the walk has found and the scan will not. */
  void offerWalked(RankSink sink) {
    CandidatePool found = walked;
    for (int i = 0; found != null && i < found.size(); i++) {
      int row = found.node(i);
      if (row < from || row >= to) {
        sink.offer(Candidates.of(Candidates.rank(found.sorted()[i]), row));
      }
    }
  }
}
