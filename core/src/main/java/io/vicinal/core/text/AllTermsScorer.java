package io.vicinal.core.text;

import java.util.List;

/** Scores the rows of a window that have all of some terms. For one thread. */
final class AllTermsScorer {
  private final Conjunction rows;
  private final ScoredTerm[] terms;
  private final Window window;

  AllTermsScorer(List<ScoredTerm> terms, Window window) {
    this.rows = new Conjunction(terms, window, this::scoreRow);
    this.terms = rows.terms();
    this.window = window;
  }

  void score() {
    double bound = 0;
    for (ScoredTerm term : terms) {
      bound += term.bound;
    }
    if (window.isCompetitive(bound)) {
      rows.visit();
    }
  }

  private void scoreRow(int row) {
    double score = window.score(terms, 0);
    if (window.isCompetitive(score) && window.mayAccept(row)) {
      window.offer(row, score);
    }
  }
}
