package io.vicinal.core.text;

import java.util.Arrays;
import java.util.List;

/**
 * Scores the rows of a window that have any of some terms. For one thread.
 *
 * <p>Terms whose bounds together cannot make a row competitive are <em>non-essential</em>. Only the
 * others propose rows. The non-essential ones are looked up in those rows that they could still
 * lift far enough. Where a row needs one of them besides the only essential term, the two are
 * intersected.
 */
final class AnyTermScorer {
  private final ScoredTerm[] terms;
  private final Window window;
  private final Intersection intersection;

  /** Of the non-essential terms before each place. */
  private final double[] bounds;

  // By the rows of the window; 0 between two windows. Empty until two terms are essential.
  private double[] sums = new double[0];
  private long[] matched = new long[0];

  // The candidates.
  private int[] rows = new int[PostingBlock.POSTINGS];
  private double[] scores = new double[PostingBlock.POSTINGS];
  private int count;

  AnyTermScorer(List<ScoredTerm> terms, Window window) {
    this.terms = terms.toArray(ScoredTerm[]::new);
    this.window = window;
    this.bounds = new double[terms.size() + 1];
    this.intersection = new Intersection(window);
  }

  void score() {
    int skipped = partition();
    count = 0;
    if (skipped == terms.length - 1 && needsLastOf(skipped)) {
      skipped--;
      proposeBoth(Arrays.copyOfRange(terms, skipped, terms.length), bounds[skipped]);
    } else if (skipped == terms.length - 1) {
      propose(terms[skipped], bounds[skipped]);
    } else if (skipped < terms.length) {
      for (int term = skipped; term < terms.length; term++) {
        accumulate(terms[term]);
      }
      proposeAccumulated(bounds[skipped]);
    }
    finish(skipped);
  }

  /** Looks up so many of the first terms, and offers the candidates that remain. */
  private void finish(int skipped) {
    for (int term = skipped - 1; term >= 0 && count > 0; term--) {
      if (terms[term].density > 0) {
        lookUp(terms[term], bounds[term]);
      }
    }
    for (int i = 0; i < count; i++) {
      window.offer(rows[i], scores[i]);
    }
  }

  /** Puts the non-essential terms first, and says how many they are. */
  private int partition() {
    Arrays.sort(terms, ScoredTerm.CHEAPEST_TO_SKIP);
    int skipped = 0;
    for (int i = 0; i < terms.length; i++) {
      ScoredTerm term = terms[i];
      if (term.density == 0 || !window.isCompetitive(bounds[skipped] + term.bound)) {
        terms[i] = terms[skipped];
        terms[skipped] = term;
        bounds[skipped + 1] = bounds[skipped] + term.bound;
        skipped++;
      }
    }
    return skipped;
  }

  /** Whether no row is competitive without the last of so many non-essential terms. */
  private boolean needsLastOf(int skipped) {
    return skipped > 0 && !window.isCompetitive(bounds[skipped - 1] + terms[skipped].bound);
  }

  private void proposeBoth(ScoredTerm[] two, double rest) {
    intersection.forEach(
        two[0].cursor, two[1].cursor, row -> keep(row, window.score(two, rest), rest));
  }

  private void propose(ScoredTerm only, double rest) {
    PostingCursor cursor = only.cursor;
    window.expect(cursor);
    for (int row = cursor.advance(window.from()); row < window.to(); row = cursor.next()) {
      keep(row, window.score(only, window.norm(row)), rest);
    }
  }

  private void accumulate(ScoredTerm term) {
    PostingCursor cursor = term.cursor;
    if (sums.length == 0) {
      sums = new double[window.capacity()];
      matched = new long[window.capacity() / Long.SIZE + 1];
    }
    window.expect(cursor);
    int from = window.from();
    for (int row = cursor.advance(from); row < window.to(); row = cursor.next()) {
      int place = row - from;
      sums[place] += window.score(term, window.norm(row));
      matched[place >>> 6] |= 1L << place;
    }
  }

  private void proposeAccumulated(double rest) {
    for (int word = 0; word < matched.length; word++) {
      for (long left = matched[word]; left != 0; left &= left - 1) {
        int place = word * Long.SIZE + Long.numberOfTrailingZeros(left);
        keep(window.from() + place, sums[place], rest);
        sums[place] = 0;
      }
      matched[word] = 0;
    }
  }

  /** Makes a row a candidate if so much more could make it competitive. */
  private void keep(int row, double score, double rest) {
    if (count == rows.length) {
      rows = Arrays.copyOf(rows, 2 * count);
      scores = Arrays.copyOf(scores, 2 * count);
    }
    rows[count] = row;
    scores[count] = score;
    int step = window.isCompetitive(score + rest) ? 1 : 0;
    count += window.mayAccept(row) ? step : 0;
  }

  private void lookUp(ScoredTerm term, double rest) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      boolean hasTerm = term.cursor.advance(row) == row;
      double score = scores[i] + (hasTerm ? window.score(term, window.norm(row)) : 0);
      rows[kept] = row;
      scores[kept] = score;
      kept += window.isCompetitive(score + rest) ? 1 : 0;
    }
    count = kept;
  }
}
