package io.vicinal.core.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Scores the rows that need at most one of the words. As in {@link AnyTermScorer}, only
 * <em>essential</em> terms propose rows, and the others are looked up in the rows that they could
 * still lift far enough. For one thread.
 */
final class VariantUnion {
  private final List<Word> words = new ArrayList<>();
  private final IdentityHashMap<ScoredTerm, Word> wordOf = new IdentityHashMap<>();
  private final Window window;

  /** By the rows of the window, for the word that proposes; 0 between two words. */
  private final float[] best;

  private final long[] ofWord;

  /** By the rows of the window, what the essential terms add to the others' bounds. */
  private final double[] gains;

  private final long[] proposed;

  // The candidates, each with a bound of its score, and the score of the word that is looked up.
  private final int[] rows;
  private final double[] bounds;
  private final float[] known;
  private int count;

  /** Says which terms of a word are essential in the present window, and what they have found. */
  private static final class Word {
    final VariantWord terms;
    final List<ScoredTerm> essential = new ArrayList<>();
    final List<ScoredTerm> others = new ArrayList<>();

    /** The greatest bound of the terms that are not essential. */
    float bound;

    // The rows that have an essential term, ascending, with the best score of these terms.
    final int[] rows;
    final float[] scores;
    int count;

    Word(VariantWord terms, Window window) {
      this.terms = terms;
      this.rows = new int[(int) Math.min(terms.size, window.capacity())];
      this.scores = new float[rows.length];
    }

    void skip(ScoredTerm term) {
      others.add(term);
      bound = Math.max(bound, term.bound);
    }
  }

  VariantUnion(List<VariantWord> rarestFirst, Window window) {
    for (VariantWord each : rarestFirst) {
      Word word = new Word(each, window);
      words.add(word);
      each.terms.forEach(term -> wordOf.put(term, word));
    }
    this.window = window;
    this.best = new float[window.capacity()];
    this.gains = new double[best.length];
    this.ofWord = new long[best.length / Long.SIZE + 1];
    this.proposed = new long[ofWord.length];
    this.rows =
        new int
            [(int) Math.min(best.length, rarestFirst.stream().mapToLong(word -> word.size).sum())];
    this.bounds = new double[rows.length];
    this.known = new float[rows.length];
  }

  /** Scores the present window. */
  void score() {
    double skipped = partition();
    for (Word word : words) {
      if (!word.essential.isEmpty()) {
        propose(word);
      }
    }
    collectCandidates(skipped);
    for (int i = 0; i < words.size() && count > 0; i++) {
      if (!words.get(i).others.isEmpty()) {
        lookUp(words.get(i));
      }
    }
    for (int i = 0; i < count; i++) {
      window.offer(rows[i], bounds[i]);
    }
  }

  /** Skips as many terms as cannot make a row competitive, and returns what they can add. */
  private double partition() {
    List<ScoredTerm> present = new ArrayList<>();
    for (Word word : words) {
      word.essential.clear();
      word.others.clear();
      word.bound = 0;
      word.count = 0;
      present.addAll(Arrays.asList(word.terms.present).subList(0, word.terms.presentCount));
    }
    present.sort(ScoredTerm.CHEAPEST_TO_SKIP);
    double skipped = 0;
    for (ScoredTerm term : present) {
      Word word = Objects.requireNonNull(wordOf.get(term));
      double withTerm = skipped - word.bound + Math.max(word.bound, term.bound);
      if (window.isCompetitive(withTerm)) {
        word.essential.add(term);
      } else {
        word.skip(term);
        skipped = withTerm;
      }
    }
    return skipped;
  }

  private void propose(Word word) {
    int from = window.from();
    for (ScoredTerm term : word.essential) {
      PostingCursor cursor = term.cursor;
      window.expect(cursor);
      for (int row = cursor.advance(from); row < window.to(); row = cursor.next()) {
        int place = row - from;
        best[place] = Math.max(best[place], window.score(term, window.norm(row)));
        ofWord[place >>> 6] |= 1L << place;
      }
    }
    for (int at = 0; at < ofWord.length; at++) {
      for (long left = ofWord[at]; left != 0; left &= left - 1) {
        int place = at * Long.SIZE + Long.numberOfTrailingZeros(left);
        word.rows[word.count] = from + place;
        word.scores[word.count++] = best[place];
        gains[place] += (double) Math.max(best[place], word.bound) - word.bound;
        best[place] = 0;
      }
      proposed[at] |= ofWord[at];
      ofWord[at] = 0;
    }
  }

  private void collectCandidates(double skipped) {
    count = 0;
    for (int at = 0; at < proposed.length; at++) {
      for (long left = proposed[at]; left != 0; left &= left - 1) {
        int place = at * Long.SIZE + Long.numberOfTrailingZeros(left);
        double bound = skipped + gains[place];
        gains[place] = 0;
        if (window.isCompetitive(bound) && window.mayAccept(window.from() + place)) {
          rows[count] = window.from() + place;
          bounds[count++] = bound;
        }
      }
      proposed[at] = 0;
    }
  }

  /** Replaces the bound of a word by its score, and keeps the candidates that stay competitive. */
  private void lookUp(Word word) {
    for (int i = 0, at = 0; i < count; i++) {
      while (at < word.count && word.rows[at] < rows[i]) {
        at++;
      }
      known[i] = at < word.count && word.rows[at] == rows[i] ? word.scores[at] : 0;
      bounds[i] -= Math.max(known[i], word.bound);
    }
    word.others.forEach(this::lookUp);
    int kept = 0;
    for (int i = 0; i < count; i++) {
      double bound = bounds[i] + known[i];
      rows[kept] = rows[i];
      bounds[kept] = bound;
      kept += window.isCompetitive(bound) ? 1 : 0;
    }
    count = kept;
  }

  /** Leaves out the candidates whose fate or score the term cannot change. */
  private void lookUp(ScoredTerm term) {
    PostingCursor cursor = term.cursor;
    for (int i = 0; i < count && cursor.row() < window.to(); i++) {
      int row = rows[i];
      if (cursor.row() <= row
          && term.bound > known[i]
          && window.isCompetitive(bounds[i] + term.bound)
          && cursor.advance(row) == row) {
        known[i] = Math.max(known[i], window.score(term, window.norm(row)));
      }
    }
  }
}
