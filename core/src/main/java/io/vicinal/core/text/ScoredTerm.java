package io.vicinal.core.text;

import java.util.Comparator;
import java.util.List;

/** Holds one term of a query during the search of an index. For one thread. */
final class ScoredTerm {
  /** A term that has many rows for what it can add is the first to become non-essential. */
  static final Comparator<ScoredTerm> CHEAPEST_TO_SKIP =
      Comparator.comparingDouble(term -> term.bound / term.cursor.size());

  final PostingCursor cursor;
  final float weight;

  /** Its positions in the query. */
  final List<Integer> positions;

  /** The greatest {@linkplain Bm25#density density} that it may have in the present window. */
  float density;

  /** The greatest score, likewise. */
  float bound;

  ScoredTerm(PostingCursor cursor, float weight, List<Integer> positions) {
    this.cursor = cursor;
    this.weight = weight;
    this.positions = positions;
  }

  /** The least norm that a row may have at which the cursors of some terms all stand. */
  static int leastNorm(ScoredTerm[] terms) {
    int least = 0;
    for (ScoredTerm term : terms) {
      least = Math.max(least, term.cursor.leastNorm());
    }
    return least;
  }
}
