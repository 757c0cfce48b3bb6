package io.vicinal.core.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Scores the rows of a window for words that have variants. A word adds the score of its best term
 * in the row, so a row gains nothing from several spellings of one word. For one thread.
 *
 * <p>As in {@link AnyTermScorer}, only <em>essential</em> terms propose rows, and the others are
 * looked up in the rows that they could still lift far enough. Where a row needs several words, the
 * rows of these words are intersected instead.
 */
final class VariantScorer {
  /**
   * A required word is looked up, and not intersected, if it has so many times the rarest's rows.
   */
  private static final int SKIPPING_RATIO = 24;

  private static final int NO_NORM = -1;

  private final List<Word> words = new ArrayList<>();
  private final IdentityHashMap<ScoredTerm, Word> wordOf = new IdentityHashMap<>();
  private final boolean needsAll;
  private final Window window;

  /** The words that a competitive row of the present window has, the rarest first. */
  private final List<Word> required = new ArrayList<>();

  /** No row of the present window scores more. */
  private double greatest;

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

  /** The terms of one word, and what they have found in the present window. */
  private static final class Word {
    final List<ScoredTerm> terms;
    final long size;

    /** The terms that the window may have, and the greatest of their bounds. */
    final ScoredTerm[] present;

    int presentCount;
    float greatest;

    final List<ScoredTerm> essential = new ArrayList<>();
    final List<ScoredTerm> others = new ArrayList<>();

    /** The greatest bound of the terms that are not essential. */
    float bound;

    // The rows that have an essential term, ascending, with the best score of these terms.
    final int[] rows;
    final float[] scores;
    int count;

    Word(List<ScoredTerm> terms, Window window) {
      this.terms = terms;
      this.size = postings(terms);
      this.present = new ScoredTerm[terms.size()];
      this.rows = new int[(int) Math.min(size, window.capacity())];
      this.scores = new float[rows.length];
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

    /** The best score of its terms in a row of some norm, or a bound of that without the norm. */
    float score(int row, Window window, int norm) {
      float score = 0;
      for (int i = 0; i < presentCount; i++) {
        PostingCursor cursor = present[i].cursor;
        if (present[i].bound > score && cursor.advance(row) == row) {
          score =
              Math.max(
                  score, window.score(present[i], norm == NO_NORM ? cursor.leastNorm() : norm));
        }
      }
      return score;
    }

    void skip(ScoredTerm term) {
      others.add(term);
      bound = Math.max(bound, term.bound);
    }
  }

  VariantScorer(List<List<ScoredTerm>> terms, boolean needsAll, Window window) {
    for (List<ScoredTerm> each : terms) {
      Word word = new Word(each, window);
      words.add(word);
      each.forEach(term -> wordOf.put(term, word));
    }
    words.sort(Comparator.comparingLong(word -> word.size));
    this.needsAll = needsAll;
    this.window = window;
    this.best = new float[window.capacity()];
    this.gains = new double[best.length];
    this.ofWord = new long[best.length / Long.SIZE + 1];
    this.proposed = new long[ofWord.length];
    this.rows =
        new int[(int) Math.min(best.length, words.stream().mapToLong(word -> word.size).sum())];
    this.bounds = new double[rows.length];
    this.known = new float[rows.length];
  }

  /** About the heap that the words and their scouts take. */
  static long bytes(List<List<ScoredTerm>> terms, Window window) {
    return PostingCursor.BYTES * terms.stream().mapToLong(List::size).sum()
        + (Integer.BYTES + Float.BYTES)
            * terms.stream().mapToLong(word -> Math.min(postings(word), window.capacity())).sum();
  }

  private static long postings(List<ScoredTerm> terms) {
    return terms.stream().mapToLong(term -> term.cursor.size()).sum();
  }

  void score() {
    greatest = 0;
    for (Word word : words) {
      word.enterWindow();
      greatest += word.greatest;
    }
    if (!window.isCompetitive(greatest)) {
      return;
    }
    required.clear();
    for (Word word : words) {
      double ofOthers = greatest - word.greatest;
      word.retain(term -> window.isCompetitive(ofOthers + term.bound));
      if (needsAll || !window.isCompetitive(ofOthers)) {
        required.add(word);
      }
    }
    if (required.size() > 1) {
      intersect();
    } else {
      unite();
    }
  }

  /**
   * Scores the rows that have all required words. Cursors that leapfrog would mispredict a branch
   * at nearly every step, so the words are intersected as bit sets.
   */
  private void intersect() {
    Word rarest = required.get(0);
    mark(rarest, proposed);
    for (Word word : required.subList(1, required.size())) {
      if (word.size / SKIPPING_RATIO < rarest.size) {
        mark(word, ofWord);
        for (int at = 0; at < proposed.length; at++) {
          proposed[at] &= ofWord[at];
        }
        Arrays.fill(ofWord, 0);
      }
    }
    for (int at = 0; at < proposed.length; at++) {
      for (long left = proposed[at]; left != 0; left &= left - 1) {
        scoreRow(window.from() + at * Long.SIZE + Long.numberOfTrailingZeros(left));
      }
      proposed[at] = 0;
    }
  }

  /** Also forgets the terms that turn out to have no row in the window. */
  private void mark(Word word, long[] bits) {
    word.retain(term -> term.scout().mark(window.from(), window.to(), bits));
  }

  /** Bounds come first, word by word. They spare most rows the other words and the norm. */
  private void scoreRow(int row) {
    if (!window.mayAccept(row)) {
      return;
    }
    double bound = greatest;
    for (int i = 0; i < words.size(); i++) {
      float score = words.get(i).score(row, window, NO_NORM);
      bound += (double) score - words.get(i).greatest;
      if (!window.isCompetitive(bound) || (score == 0 && needsAll)) {
        return;
      }
    }
    int norm = window.norm(row);
    double sum = 0;
    for (Word word : words) {
      sum += word.score(row, window, norm);
    }
    window.offer(row, sum);
  }

  /** Scores the rows that the essential terms propose. */
  private void unite() {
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
      present.addAll(Arrays.asList(word.present).subList(0, word.presentCount));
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
