package io.vicinal.core.text;

import java.util.Comparator;
import java.util.List;

/** Scores the rows of a window that have a phrase. The rarest term leads. For one thread. */
final class PhraseScorer {
  private final ScoredTerm[] terms;
  private final Window window;

  /** A phrase counts as one term, whose weight is that of all its tokens. */
  private final float phraseWeight;

  /** The positions of a term in the present row. */
  private int[] positions = new int[0];

  /** Where the phrase may begin in that row. */
  private int[] starts = new int[0];

  PhraseScorer(List<ScoredTerm> terms, Window window) {
    this.terms =
        terms.stream()
            .sorted(Comparator.comparingInt(term -> term.cursor.size()))
            .toArray(ScoredTerm[]::new);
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
      int occurrences = countPhrases();
      if (occurrences > 0) {
        window.offer(row, phraseScore(row, occurrences));
      }
    }
  }

  private float phraseScore(int row, int occurrences) {
    return Bm25.score(phraseWeight, window.density(row, occurrences));
  }

  private int countPhrases() {
    int count = -1;
    for (int i = 0; i < terms.length && count != 0; i++) {
      int frequency = readPositions(terms[i].cursor);
      for (int offset : terms[i].positions) {
        count = count < 0 ? begin(frequency, offset) : intersect(count, frequency, offset);
      }
    }
    return count;
  }

  private int readPositions(PostingCursor cursor) {
    int frequency = cursor.frequency();
    positions = frequency > positions.length ? new int[frequency] : positions;
    ByteInput distances = cursor.positions();
    for (int i = 0, position = 0; i < frequency; i++) {
      position += distances.getVarint();
      positions[i] = position;
    }
    return frequency;
  }

  private int begin(int frequency, int offset) {
    starts = frequency > starts.length ? new int[frequency] : starts;
    for (int i = 0; i < frequency; i++) {
      starts[i] = positions[i] - offset;
    }
    return frequency;
  }

  /** Keeps the starts from which the term is at an offset, and says how many they are. */
  private int intersect(int count, int frequency, int offset) {
    int kept = 0;
    for (int i = 0, at = 0; i < count; i++) {
      while (at < frequency && positions[at] - offset < starts[i]) {
        at++;
      }
      if (at < frequency && positions[at] - offset == starts[i]) {
        starts[kept++] = starts[i];
      }
    }
    return kept;
  }
}
