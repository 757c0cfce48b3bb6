package io.vicinal.core.text;

import io.vicinal.core.sparse.NearestRows;
import io.vicinal.core.vector.MarkedRows;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Moves over the rows of an index for one query, and takes their scores. For one thread. */
final class Window {
  /** Enough to spread the cost of the bounds; their sums fit the processor's second cache. */
  static final int ROWS = 8192;

  /** A term that is in one of so many rows has the norms of a window read together. */
  private static final int DENSE = 128;

  private final TextIndex index;
  private final Bm25 scores;
  private final IntPredicate accept;
  private final NearestRows best;

  /** The rows that pass a filter. They are cheap to test, and to skip to. */
  private final @Nullable MarkedRows marked;

  private final byte[] norms;
  private boolean hasNorms;
  private int from;
  private int to;

  /** Of a competitive row. */
  private float least;

  Window(TextIndex index, Bm25 scores, IntPredicate accept, NearestRows best) {
    this.index = index;
    this.scores = scores;
    this.accept = accept;
    this.best = best;
    this.marked = accept instanceof MarkedRows rows ? rows : null;
    this.norms = new byte[Math.min(ROWS, index.endRow() - index.firstRow())];
    this.to = index.firstRow();
    this.least = leastScore();
  }

  private float leastScore() {
    return Math.max(0, -best.bound());
  }

  /**
   * Goes to the next rows that may match, and bounds the terms there; says whether there are any.
   */
  boolean advance(List<ScoredTerm> terms, boolean needsAll) {
    int next = terms.get(0).cursor.row();
    for (ScoredTerm term : terms) {
      next = needsAll ? Math.max(next, term.cursor.row()) : Math.min(next, term.cursor.row());
    }
    from = Math.max(to, next);
    from = marked == null || from >= index.endRow() ? from : marked.next(from);
    if (from >= index.endRow()) {
      return false;
    }
    to = from + Math.min(ROWS, index.endRow() - from);
    hasNorms = false;
    for (ScoredTerm term : terms) {
      term.density = term.cursor.greatestDensity(from, to, scores);
      term.bound = Bm25.score(term.weight, term.density);
    }
    return true;
  }

  /** The most rows that it has at a time. */
  int capacity() {
    return norms.length;
  }

  int from() {
    return from;
  }

  /** The row after the last. */
  int to() {
    return to;
  }

  /** Prepares for the norms of all its rows that have a term. */
  void expect(PostingCursor term) {
    if (!hasNorms && term.size() > (index.endRow() - index.firstRow()) / DENSE) {
      index.readNorms(from, to, norms);
      hasNorms = true;
    }
  }

  /** Of one of its rows, in the lowest byte. */
  int norm(int row) {
    return hasNorms ? norms[row - from] : index.norm(row);
  }

  /** Of a term that a row of some norm has so often. */
  float density(int frequency, int norm) {
    return scores.density(frequency, norm);
  }

  /** The score of a term in the row that its cursor stands at, which has some norm. */
  float score(ScoredTerm term, int norm) {
    return Bm25.score(term.weight, density(term.cursor.frequency(), norm));
  }

  /**
   * The score of some terms in the row that all their cursors stand at. Where their impacts show
   * that so much more would not make the row competitive, a bound that shows it: that spares the
   * read of a norm, which is seldom in a cache.
   */
  double score(ScoredTerm[] terms, double rest) {
    double bound = sum(terms, ScoredTerm.leastNorm(terms));
    return isCompetitive(bound + rest) ? sum(terms, norm(terms[0].cursor.row())) : bound;
  }

  private double sum(ScoredTerm[] terms, int norm) {
    double sum = 0;
    for (ScoredTerm term : terms) {
      sum += score(term, norm);
    }
    return sum;
  }

  /** Whether a row of that score may be among the best. */
  boolean isCompetitive(double score) {
    return (float) score >= least;
  }

  /** False for a row that a filter rejects. */
  boolean mayAccept(int row) {
    return marked == null || marked.test(row);
  }

  /** Takes the score of a row that it {@link #mayAccept}. */
  void offer(int row, double score) {
    if (isCompetitive(score) && (marked != null || accept.test(row))) {
      best.offer(row, score);
      least = leastScore();
    }
  }
}
