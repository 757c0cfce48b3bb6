package io.vicinal.core.text;

import java.util.Comparator;
import java.util.List;

/** Scores the rows of a window that have a phrase. The rarest term leads. For one thread. */
final class PhraseScorer {
  private final ScoredTerm[] terms;
  private final PhraseCounter phrases;
  private final Window window;

  /** A phrase counts as one term, whose weight is that of all its tokens. */
  private final float phraseWeight;

  PhraseScorer(List<ScoredTerm> terms, Window window) {
    this.terms =
        terms.stream()
            .sorted(Comparator.comparingInt(term -> term.cursor.size()))
            .toArray(ScoredTerm[]::new);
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
    if (!window.isCompetitive(Bm25.score(phraseWeight, density))) {
      return;
    }
    PostingCursor lead = terms[0].cursor;
    int row = lead.advance(window.from());
    while (row < window.to()) {
      int next = row;
      for (int i = 1; i < terms.length && next == row; i++) {
        next = terms[i].cursor.advance(row);
      }
      if (next == row) {
        scoreRow(row);
        row = lead.next();
      } else {
        row = lead.advance(next);
      }
    }
  }

  /** Scores the row that all cursors stand at. */
  private void scoreRow(int row) {
    int most = Integer.MAX_VALUE;
    for (ScoredTerm term : terms) {
      most = Math.min(most, term.cursor.frequency());
    }
    if (window.isCompetitive(phraseScore(row, most)) && window.mayAccept(row)) {
      int occurrences = phrases.count();
      if (occurrences > 0) {
        window.offer(row, phraseScore(row, occurrences));
      }
    }
  }

  private float phraseScore(int row, int occurrences) {
    return Bm25.score(phraseWeight, window.density(row, occurrences));
  }
}
