package io.vicinal.core.text;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Counts the rows, tokens and terms of an index without its dead rows. Thread safe.
 *
 * <p>That takes a pass over these rows, and for each term one over its postings. So counts remember
 * the results of common terms, and those after a few more deletes only subtract from earlier ones.
 */
final class LiveCounts implements TermCounts {
  private static final int COMMON_ROWS = 1024;
  private static final int MOST_REMEMBERED = 1024;

  /** After so many more deletes, counting begins anew. */
  private static final int MOST_SUBTRACTED = 1024;

  private final TextIndex index;
  private final RoaringBitmap dead;

  /** The counts that these subtract from; null for those of all rows. */
  private final @Nullable LiveCounts base;

  /** The dead rows that the base counts. */
  private final RoaringBitmap subtracted;

  private final long documents;
  private final long tokens;
  private final Map<Term, Integer> remembered = new ConcurrentHashMap<>();

  /** Keeps a bitmap that nobody changes. */
  LiveCounts(TextIndex index, RoaringBitmap dead) {
    this(index, dead, null, dead);
  }

  private LiveCounts(
      TextIndex index, RoaringBitmap dead, @Nullable LiveCounts base, RoaringBitmap subtracted) {
    long liveDocuments = base == null ? index.documents() : base.documents;
    long liveTokens = base == null ? index.tokens() : base.tokens;
    PeekableIntIterator rows = subtracted.getIntIterator();
    rows.advanceIfNeeded(index.firstRow());
    while (rows.hasNext() && rows.peekNext() < index.endRow()) {
      int length = index.length(rows.next());
      liveDocuments -= Integer.signum(length);
      liveTokens -= length;
    }
    this.index = index;
    this.dead = dead;
    this.base = base;
    this.subtracted = subtracted;
    this.documents = liveDocuments;
    this.tokens = liveTokens;
  }

  /** The counts of the same index without other rows. */
  LiveCounts without(RoaringBitmap rows) {
    if (dead.equals(rows)) {
      return this;
    }
    LiveCounts first = base == null ? this : base;
    RoaringBitmap more = RoaringBitmap.andNot(rows, first.dead);
    boolean hasAllOfThem =
        rows.getCardinality() == first.dead.getCardinality() + more.getCardinality();
    return hasAllOfThem && more.getCardinality() <= MOST_SUBTRACTED
        ? new LiveCounts(index, rows, first, more)
        : new LiveCounts(index, rows);
  }

  @Override
  public long documents() {
    return documents;
  }

  @Override
  public long tokens() {
    return tokens;
  }

  @Override
  public int rows(Term term) {
    if (documents == index.documents()) {
      return term.rows();
    }
    Integer known = remembered.get(term);
    if (known != null) {
      return known;
    }
    int rows = (base == null ? term.rows() : base.rows(term)) - subtractedRows(term);
    if (term.rows() >= COMMON_ROWS && remembered.size() < MOST_REMEMBERED) {
      remembered.putIfAbsent(term, rows);
    }
    return rows;
  }

  private int subtractedRows(Term term) {
    PostingCursor cursor = new PostingCursor(index, term);
    int count = 0;
    for (PeekableIntIterator rows = subtracted.getIntIterator(); rows.hasNext(); ) {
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
