package io.vicinal.core.text;

import java.util.List;

/** Holds one term of a query during the search of an index. For one thread. */
final class ScoredTerm {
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
}
