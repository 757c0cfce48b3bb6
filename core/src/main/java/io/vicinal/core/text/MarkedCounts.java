package io.vicinal.core.text;

import io.vicinal.core.vector.MarkedRows;

/** Counts the tokens and terms of some rows of an index, such as those of one tenant. */
record MarkedCounts(TextIndex index, MarkedRows marked, long documents, long tokens)
    implements TermCounts {
  /** Takes a pass over the rows. */
  static MarkedCounts of(TextIndex index, MarkedRows marked) {
    long documents = 0;
    long tokens = 0;
    for (int row = marked.next(index.firstRow());
        row < index.endRow();
        row = marked.next(row + 1)) {
      int length = index.length(row);
      documents += Integer.signum(length);
      tokens += length;
    }
    return new MarkedCounts(index, marked, documents, tokens);
  }

  @Override
  public int rows(Term term) {
    PostingCursor cursor = new PostingCursor(index, term);
    int count = 0;
    int row = marked.next(index.firstRow());
    while (row < index.endRow() && cursor.advance(row) != PostingCursor.END) {
      boolean hasTerm = cursor.row() == row;
      count += hasTerm ? 1 : 0;
      row = marked.next(hasTerm ? row + 1 : cursor.row());
    }
    return count;
  }
}
