package io.vicinal.core.text;

import java.util.List;
import java.util.function.IntConsumer;

/** Scores the rows of a window that have all of some terms. For one thread. */
final class AllTermsScorer {
  private final Conjunction rows;
  private final ScoredTerm[] terms;
  private final Window window;
  private final IntConsumer scoreRow = this::scoreRow;

  AllTermsScorer(List<ScoredTerm> terms, Window window) {
    this.rows = new Conjunction(terms, window);
    this.terms = rows.terms();
    this.window = window;
  }

  void score() {
    double bound = 0;
    for (ScoredTerm term : terms) {
      bound += term.bound;
    }
    if (window.isCompetitive(bound)) {
      rows.forEach(scoreRow);
    }
  }

  private void scoreRow(int row) {
    double score = 0;
    for (ScoredTerm term : terms) {
      score += window.score(term);
    }
    if (window.isCompetitive(score) && window.mayAccept(row)) {
      window.offer(row, score);
    }
  }
}
