package io.vicinal.core.text;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Visits the rows of a window that have all of some terms. The two rarest propose them. For one
 * thread.
 */
final class Conjunction {
  private final ScoredTerm[] terms;
  private final Window window;
  private final Intersection intersection;
  private final IntConsumer action;
  private final IntConsumer checkOthers = this::checkOthers;

  /** The action is called while all cursors stand at its row. */
  Conjunction(List<ScoredTerm> terms, Window window, IntConsumer action) {
    this.terms = terms.toArray(ScoredTerm[]::new);
    Arrays.sort(this.terms, Comparator.comparingInt(term -> term.cursor.size()));
    this.window = window;
    this.intersection = new Intersection(window);
    this.action = action;
  }

  /** The terms, the rarest first. */
  ScoredTerm[] terms() {
    return terms;
  }

  void visit() {
    PostingCursor lead = terms[0].cursor;
    if (terms.length > 1) {
      intersection.forEach(lead, terms[1].cursor, checkOthers);
      return;
    }
    window.expect(lead);
    for (int row = lead.advance(window.from()); row < window.to(); row = lead.next()) {
      action.accept(row);
    }
  }

  private void checkOthers(int row) {
    for (int term = 2; term < terms.length; term++) {
      if (terms[term].cursor.advance(row) != row) {
        return;
      }
    }
    action.accept(row);
  }
}
