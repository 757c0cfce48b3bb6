package io.vicinal.core.text;

import io.vicinal.core.sparse.NearestRows;
import io.vicinal.core.vector.MarkedRows;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Moves over the rows of an index for one query, and takes their scores. For one thread. */
final class Window {
  /** Their scores fit the processor's first cache. */
  static final int ROWS = 2048;

  /** Up to so many norms of a window are read singly, each from one line of memory. */
  private static final int SINGLE_NORMS = 12;

  private final TextIndex index;
  private final Bm25 scores;
  private final IntPredicate accept;
  private final NearestRows best;

  /** The rows that pass a filter. They are cheap to test, and to skip to. */
  private final @Nullable MarkedRows marked;

  private final byte[] norms;
  private int normsRead;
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
    normsRead = 0;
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

  /** The density of a term that one of its rows has so often. */
  float density(int row, int frequency) {
    if (normsRead <= SINGLE_NORMS) {
      if (normsRead++ < SINGLE_NORMS) {
        return scores.density(frequency, index.norm(row));
      }
      index.readNorms(from, to, norms);
    }
    return scores.density(frequency, norms[row - from]);
  }

  /** The score of a term in the row that its cursor stands at. */
  float score(ScoredTerm term) {
    return Bm25.score(term.weight, density(term.cursor.row(), term.cursor.frequency()));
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
