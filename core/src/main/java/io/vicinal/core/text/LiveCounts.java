package io.vicinal.core.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Counts the rows, tokens and terms of an index without its deleted rows. It remembers the counts
 * of common terms, whose postings take long to compare with these rows. Thread safe.
 */
final class LiveCounts {
  private static final int COMMON_ROWS = 1024;
  private static final int MOST_REMEMBERED = 1024;

  private final TextIndex index;
  private final RoaringBitmap dead;
  private final long documents;
  private final long tokens;
  private final Map<Term, Integer> remembered = new ConcurrentHashMap<>();

  /** Keeps a bitmap that nobody changes. */
  LiveCounts(TextIndex index, RoaringBitmap dead) {
    long liveDocuments = index.documents();
    long liveTokens = index.tokens();
    PeekableIntIterator rows = dead.getIntIterator();
    rows.advanceIfNeeded(index.firstRow());
    while (rows.hasNext() && rows.peekNext() < index.endRow()) {
      int length = index.length(rows.next());
      liveDocuments -= Integer.signum(length);
      liveTokens -= length;
    }
    this.index = index;
    this.dead = dead;
    this.documents = liveDocuments;
    this.tokens = liveTokens;
  }

  boolean isWithout(RoaringBitmap rows) {
    return dead.equals(rows);
  }

  TextStatistics of(QueryTerms query) {
    TermDictionary dictionary = index.dictionary();
    List<Long> frequencies = new ArrayList<>();
    for (QueryTerms.QueryTerm term : query.terms()) {
      frequencies.add((long) dictionary.find(term.bytes()).map(this::rows).orElse(0));
    }
    return new TextStatistics(documents, tokens, frequencies);
  }

  private int rows(Term term) {
    if (documents == index.documents()) {
      return term.rows();
    }
    Integer known = remembered.get(term);
    int rows = known == null ? term.rows() - deadRows(term) : known;
    if (term.rows() >= COMMON_ROWS && remembered.size() < MOST_REMEMBERED) {
      remembered.putIfAbsent(term, rows);
    }
    return rows;
  }

  private int deadRows(Term term) {
    PostingCursor cursor = new PostingCursor(index, term);
    int count = 0;
    for (PeekableIntIterator rows = dead.getIntIterator(); rows.hasNext(); ) {
      int row = rows.next();
      if (cursor.advance(row) == row) {
        count++;
      } else {
        rows.advanceIfNeeded(cursor.row());
      }
    }
    return count;
  }
}
