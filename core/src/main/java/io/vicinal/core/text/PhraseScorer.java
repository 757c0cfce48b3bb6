package io.vicinal.core.text;

import java.util.List;

/** Scores the rows of a window that have a phrase. For one thread. */
final class PhraseScorer {
  private final Conjunction rows;
  private final ScoredTerm[] terms;
  private final PhraseCounter phrases;
  private final Window window;

  /** A phrase counts as one term, whose weight is that of all its tokens. */
  private final float phraseWeight;

  PhraseScorer(List<ScoredTerm> terms, Window window) {
    this.rows = new Conjunction(terms, window, this::scoreRow);
    this.terms = rows.terms();
    this.phrases = new PhraseCounter(this.terms);
    this.window = window;
    this.phraseWeight = (float) terms.stream().mapToDouble(term -> term.weight).sum();
  }

  /** A row has a phrase no more often than any of its terms. */
  void score() {
    float density = Float.POSITIVE_INFINITY;
    for (ScoredTerm term : terms) {
      density = Math.min(density, term.density);
    }
    if (window.isCompetitive(Bm25.score(phraseWeight, density))) {
      rows.visit();
    }
  }

  /** Scores the row that all cursors stand at. */
  private void scoreRow(int row) {
    int most = Integer.MAX_VALUE;
    for (ScoredTerm term : terms) {
      most = Math.min(most, term.cursor.frequency());
    }
    if (!window.isCompetitive(phraseScore(ScoredTerm.leastNorm(terms), most))) {
      return;
    }
    int norm = window.norm(row);
    if (window.isCompetitive(phraseScore(norm, most)) && window.mayAccept(row)) {
      int occurrences = phrases.count();
      if (occurrences > 0) {
        window.offer(row, phraseScore(norm, occurrences));
      }
    }
  }

  private float phraseScore(int norm, int occurrences) {
    return Bm25.score(phraseWeight, window.density(occurrences, norm));
  }
}
