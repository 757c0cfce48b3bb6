package io.vicinal.core.text;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  private @Nullable PostingCursor scout;

  ScoredTerm(PostingCursor cursor, float weight, List<Integer> positions) {
    this.cursor = cursor;
    this.weight = weight;
    this.positions = positions;
  }

  /** A second cursor, which reads the rows of a window before the first one scores some of them. */
  PostingCursor scout() {
    if (scout == null) {
      scout = cursor.fromStart();
    }
    return scout;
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
