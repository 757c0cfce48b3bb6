package io.vicinal.core.text;

/** Counts the occurrences of a phrase by the positions of its terms. For one thread. */
final class PhraseCounter {
  private final ScoredTerm[] terms;

  /** The positions of a term in the present row. */
  private int[] positions = new int[0];

  /** Where the phrase may begin in that row. */
  private int[] starts = new int[0];

  PhraseCounter(ScoredTerm[] terms) {
    this.terms = terms;
  }

  /** Those in the row that all cursors stand at; once for a row. */
  int count() {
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
