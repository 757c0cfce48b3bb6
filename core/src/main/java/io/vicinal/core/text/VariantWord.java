package io.vicinal.core.text;

import java.util.List;
import java.util.function.Predicate;

/** Holds the terms of one word, and what they have found in the present window. */
final class VariantWord {
  private static final int NO_NORM = -1;

  final List<ScoredTerm> terms;
  final long size;

  /** The terms that the window may have, and the greatest of their bounds. */
  final ScoredTerm[] present;

  int presentCount;
  float greatest;

  VariantWord(List<ScoredTerm> terms) {
    this.terms = terms;
    this.size = postings(terms);
    this.present = new ScoredTerm[terms.size()];
  }

  void enterWindow() {
    presentCount = 0;
    greatest = 0;
    for (ScoredTerm term : terms) {
      if (term.density > 0) {
        present[presentCount++] = term;
        greatest = Math.max(greatest, term.bound);
      }
    }
  }

  void retain(Predicate<ScoredTerm> isWanted) {
    int kept = 0;
    for (int i = 0; i < presentCount; i++) {
      present[kept] = present[i];
      kept += isWanted.test(present[i]) ? 1 : 0;
    }
    presentCount = kept;
  }

  /** The best score of its terms in a row of some norm. */
  float score(int row, Window window, int norm) {
    float score = 0;
    for (int i = 0; i < presentCount; i++) {
      PostingCursor cursor = present[i].cursor;
      if (present[i].bound > score && cursor.advance(row) == row) {
        score =
            Math.max(score, window.score(present[i], norm == NO_NORM ? cursor.leastNorm() : norm));
      }
    }
    return score;
  }

  /** A bound of {@link #score} that spares reading the row's norm. */
  float bound(int row, Window window) {
    return score(row, window, NO_NORM);
  }

  static long postings(List<ScoredTerm> terms) {
    return terms.stream().mapToLong(term -> term.cursor.size()).sum();
  }
}
