package io.vicinal.core.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Scores the rows of a window for words that have variants. A word adds the score of its best term
 * in the row, so a row gains nothing from several spellings of one word. The words are intersected
 * where a competitive row needs several of them, and united elsewhere. For one thread.
 */
final class VariantScorer {
  /** The rarest comes first. */
  private final List<VariantWord> words;

  private final boolean needsAll;
  private final Window window;
  private final VariantIntersection intersection;
  private final VariantUnion union;

  /** The words that a competitive row of the present window has. */
  private final List<VariantWord> required = new ArrayList<>();

  VariantScorer(List<List<ScoredTerm>> terms, boolean needsAll, Window window) {
    this.words =
        terms.stream()
            .map(VariantWord::new)
            .sorted(Comparator.comparingLong(word -> word.size))
            .toList();
    this.needsAll = needsAll;
    this.window = window;
    this.intersection = new VariantIntersection(words, needsAll, window);
    this.union = new VariantUnion(words, window);
  }

  /** About the heap that the words and their scouts take. */
  static long bytes(List<List<ScoredTerm>> terms, Window window) {
    return PostingCursor.BYTES * terms.stream().mapToLong(List::size).sum()
        + (Integer.BYTES + Float.BYTES)
            * terms.stream()
                .mapToLong(word -> Math.min(VariantWord.postings(word), window.capacity()))
                .sum();
  }

  void score() {
    double greatest = 0;
    for (VariantWord word : words) {
      word.enterWindow();
      greatest += word.greatest;
    }
    if (!window.isCompetitive(greatest)) {
      return;
    }
    required.clear();
    for (VariantWord word : words) {
      double ofOthers = greatest - word.greatest;
      word.retain(term -> window.isCompetitive(ofOthers + term.bound));
      if (needsAll || !window.isCompetitive(ofOthers)) {
        required.add(word);
      }
    }
    if (required.size() > 1) {
      intersection.score(required, greatest);
    } else {
      union.score();
    }
  }
}
