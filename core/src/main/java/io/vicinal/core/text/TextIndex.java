package io.vicinal.core.text;

import io.vicinal.core.io.BlockFile;
import io.vicinal.core.vector.MarkedRows;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Reads the postings of consecutive rows, from files or from the heap. Thread safe.
 *
 * <p>The files are described in docs/format/text.md:
 *
 * <pre>
 * terms     = rows, those with a token (int) | tokens (long) | the tokens of each row (int)
 *           | the norm of each row (byte) | for each term: {@link PostingBlock}s, {@link SkipTable}
 *           | between and after these, the {@link TermDictionary}
 * positions = for each term and row, the distances between its positions (varint)
 * </pre>
 */
public final class TextIndex {
  private static final int DOCUMENTS_OFFSET = Integer.BYTES;
  private static final int TOKENS_OFFSET = 2 * Integer.BYTES;

  /** Before the lengths. */
  static final int HEAD_BYTES = TOKENS_OFFSET + Long.BYTES;

  private final ByteInput.Region terms;
  private final ByteInput.Region positions;
  private final int firstRow;
  private final int rows;
  private final @Nullable TextIndex inPlace;
  private volatile @Nullable LiveCounts lastCounts;

  TextIndex(ByteInput.Region terms, ByteInput.Region positions, int firstRow) {
    this(terms, positions, firstRow, null);
  }

  TextIndex(
      ByteInput.Region terms,
      ByteInput.Region positions,
      int firstRow,
      @Nullable TextIndex inPlace) {
    this.inPlace = inPlace;
    this.terms = terms;
    this.positions = positions;
    this.firstRow = firstRow;
    this.rows = terms.input().getInt(terms.start());
  }

  /** Writes all before the postings, for rows of so many tokens. */
  static void writeHead(ByteOutput output, int[] lengths) {
    output.putInt(lengths.length);
    output.putInt((int) Arrays.stream(lengths).filter(tokens -> tokens > 0).count());
    output.putLong(Arrays.stream(lengths).asLongStream().sum());
    Arrays.stream(lengths).forEach(output::putInt);
    Arrays.stream(lengths).forEach(tokens -> output.putByte(Bm25.norm(tokens)));
  }

  /**
   * The same index for rankings, which read its files {@linkplain BlockFile#inPlace in place}.
   * Merges and filters decide about data, so they read verified copies.
   */
  public TextIndex forRanking() {
    return inPlace == null ? this : inPlace;
  }

  ByteInput.Region terms() {
    return terms;
  }

  ByteInput.Region positions() {
    return positions;
  }

  int firstRow() {
    return firstRow;
  }

  int endRow() {
    return firstRow + rows;
  }

  long bytes() {
    return terms.length() + positions.length();
  }

  /** The rows that have a token. */
  int documents() {
    return terms.input().getInt(terms.start() + DOCUMENTS_OFFSET);
  }

  long tokens() {
    return terms.input().getLong(terms.start() + TOKENS_OFFSET);
  }

  /** The tokens of a row. */
  int length(int row) {
    return terms
        .input()
        .getInt(terms.start() + HEAD_BYTES + (long) (row - firstRow) * Integer.BYTES);
  }

  /** Copies the norms of the rows {@code from} to {@code to − 1}. */
  void readNorms(int from, int to, byte[] into) {
    terms.input().getBytes(normPosition(from), into, to - from);
  }

  /** The norm of a row, in the lowest byte. */
  int norm(int row) {
    long position = normPosition(row);
    return terms.input().getInt(position & -Integer.BYTES)
        >>> (position % Integer.BYTES * Byte.SIZE);
  }

  private long normPosition(int row) {
    return terms.start() + HEAD_BYTES + (long) rows * Integer.BYTES + row - firstRow;
  }

  TermDictionary dictionary() {
    return new TermDictionary(terms);
  }

  /** The statistics of a query's tokens in those of a segment's first rows that are not deleted. */
  public TextStatistics statistics(QueryTerms query, int visibleRows, RoaringBitmap deleted) {
    RoaringBitmap dead =
        visibleRows >= endRow()
            ? deleted
            : RoaringBitmap.add(deleted, (long) visibleRows, endRow());
    LiveCounts last = lastCounts;
    LiveCounts counts = last == null ? new LiveCounts(this, dead) : last.without(dead);
    lastCounts = counts;
    return counts.of(query, dictionary());
  }

  /** The statistics of a query's tokens in some rows of a segment. */
  public TextStatistics statistics(QueryTerms query, MarkedRows rows) {
    MarkedCounts counts = MarkedCounts.of(this, rows);
    return counts.documents() == 0 ? TextStatistics.NONE : counts.of(query, dictionary());
  }

  /** Its terms for a merge, which gives each row a new number, or −1 to leave it out. */
  TermSource source(IntUnaryOperator renumbering) {
    TermDictionary dictionary = dictionary();
    return new TermSource() {
      @Override
      public byte @Nullable [] next() {
        return dictionary.next() ? dictionary.bytes() : null;
      }

      @Override
      public void addTo(TokenSink sink) {
        PostingCursor cursor = new PostingCursor(TextIndex.this, dictionary.term());
        for (int row = cursor.advance(firstRow); row != PostingCursor.END; row = cursor.next()) {
          int renumbered = renumbering.applyAsInt(row);
          if (renumbered >= 0) {
            ByteInput distances = cursor.positions();
            for (int left = cursor.frequency(), position = 0; left > 0; left--) {
              position += distances.getVarint();
              sink.accept(renumbered, position);
            }
          }
        }
      }
    };
  }
}
