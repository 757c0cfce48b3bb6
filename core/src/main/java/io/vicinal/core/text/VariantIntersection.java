package io.vicinal.core.text;

import java.util.Arrays;
import java.util.List;

/**
 * Scores the rows that have several required words. Cursors that leapfrog would mispredict a branch
 * at nearly every step, so the words are intersected as bit sets. For one thread.
 */
final class VariantIntersection {
  private final List<VariantWord> words;
  private final boolean needsAll;
  private final Window window;

  // By the rows of the window. Both are empty between two windows.
  private final long[] proposed;
  private final long[] ofWord;

  VariantIntersection(List<VariantWord> words, boolean needsAll, Window window) {
    this.words = words;
    this.needsAll = needsAll;
    this.window = window;
    this.proposed = new long[window.capacity() / Long.SIZE + 1];
    this.ofWord = new long[proposed.length];
  }

  /**
   * Scores the present window.
   *
   * @param required at least two words, the rarest first
   * @param greatest no row of the window scores more
   */
  void score(List<VariantWord> required, double greatest) {
    VariantWord rarest = required.get(0);
    mark(rarest, proposed);
    for (VariantWord word : required.subList(1, required.size())) {
      if (word.size / Intersection.SKIPPING_RATIO < rarest.size) {
        mark(word, ofWord);
        for (int at = 0; at < proposed.length; at++) {
          proposed[at] &= ofWord[at];
        }
        Arrays.fill(ofWord, 0);
      }
    }
    for (int at = 0; at < proposed.length; at++) {
      for (long left = proposed[at]; left != 0; left &= left - 1) {
        scoreRow(window.from() + at * Long.SIZE + Long.numberOfTrailingZeros(left), greatest);
      }
      proposed[at] = 0;
    }
  }

  /** Also forgets the terms that turn out to have no row in the window. */
  private void mark(VariantWord word, long[] bits) {
    word.retain(term -> term.scout().mark(window.from(), window.to(), bits));
  }

  /** Bounds come first, word by word. They spare most rows the other words and the norm. */
  private void scoreRow(int row, double greatest) {
    if (!window.mayAccept(row)) {
      return;
    }
    double bound = greatest;
    for (int i = 0; i < words.size(); i++) {
      float score = words.get(i).bound(row, window);
      bound += (double) score - words.get(i).greatest;
      if (!window.isCompetitive(bound) || (score == 0 && needsAll)) {
        return;
      }
    }
    int norm = window.norm(row);
    double sum = 0;
    for (VariantWord word : words) {
      sum += word.score(row, window, norm);
    }
    window.offer(row, sum);
  }
}
