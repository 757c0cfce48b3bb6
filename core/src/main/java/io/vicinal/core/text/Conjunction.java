package io.vicinal.core.text;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the rows of a window that have all of some terms. For one thread.
 *
 * <p>Cursors that leapfrog mispredict a branch at nearly every step. So the rarest term marks the
 * rows of its block in a table, and the next term runs through its own until it meets a mark. Only
 * a much commoner term is cheaper to skip through.
 */
final class Conjunction {
  /** The second term is skipped through if it has so many times the rows of the first. */
  private static final int SKIPPING_RATIO = 24;

  private final ScoredTerm[] terms;
  private final Window window;

  /** See {@link PostingCursor#mark}; null where the second term is skipped through. */
  private final int @Nullable [] marks;

  Conjunction(List<ScoredTerm> terms, Window window) {
    this.terms = terms.toArray(ScoredTerm[]::new);
    Arrays.sort(this.terms, Comparator.comparingInt(term -> term.cursor.size()));
    this.window = window;
    this.marks =
        terms.size() > 1 && cursor(1).size() / SKIPPING_RATIO < cursor(0).size()
            ? new int[Window.ROWS]
            : null;
  }

  /** The terms, the rarest first. */
  ScoredTerm[] terms() {
    return terms;
  }

  /** Calls an action for each row, while all cursors stand at it. */
  void forEach(IntConsumer action) {
    if (marks == null) {
      leapfrog(action);
      return;
    }
    PostingCursor lead = cursor(0);
    PostingCursor second = cursor(1);
    for (int first = lead.advance(window.from()); first < window.to(); ) {
      int end = lead.mark(marks, window.to());
      for (int row = second.advanceToMark(marks, first, end);
          row < end;
          row = second.advanceToMark(marks, row + 1, end)) {
        if (advanceFrom(2, row) == row) {
          lead.advance(row);
          action.accept(row);
        }
      }
      first = lead.advance(end);
    }
  }

  private void leapfrog(IntConsumer action) {
    PostingCursor lead = cursor(0);
    for (int row = lead.advance(window.from()); row < window.to(); ) {
      int next = advanceFrom(1, row);
      if (next == row) {
        action.accept(row);
        row = lead.next();
      } else {
        row = lead.advance(next);
      }
    }
  }

  /**
   * Advances the terms from one on to a row, until one passes it; returns where that one stands.
   */
  private int advanceFrom(int term, int row) {
    int next = row;
    for (int i = term; i < terms.length && next == row; i++) {
      next = cursor(i).advance(row);
    }
    return next;
  }

  private PostingCursor cursor(int term) {
    return terms[term].cursor;
  }
}
