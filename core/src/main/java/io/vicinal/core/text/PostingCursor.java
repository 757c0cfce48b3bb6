package io.vicinal.core.text;

import org.jspecify.annotations.Nullable;

/** Goes forward through the rows that have a term. For one thread. */
final class PostingCursor {
  /** The row after the last. */
  static final int END = Integer.MAX_VALUE;

  /** About the heap of a cursor with its buffers. */
  static final long BYTES = 4096;

  private final TextIndex index;
  private final Term term;
  private final int blocks;
  private final @Nullable SkipTable skips;
  private final PostingBlock decoded;

  /** Those of the present block, and then {@link #END}. */
  private final int[] rows;

  private int block = -1;
  private int count;
  private long impacts;
  private int posting;
  private int row = -1;

  /** No block before this one reaches the rows that bounds are asked for. */
  private int bounded;

  private @Nullable ByteInput positions;

  /** The posting of the present block at whose positions that input stands; −1 if at none. */
  private int positioned;

  /** Stands before the first row. */
  PostingCursor(TextIndex index, Term term) {
    int most = Math.min(PostingBlock.POSTINGS, term.rows());
    this.index = index;
    this.term = term;
    this.blocks = term.blocks();
    this.skips = blocks > 1 ? new SkipTable(index.terms().input(), term) : null;
    this.decoded = new PostingBlock(most);
    this.rows = new int[most + 1];
  }

  /** A new cursor of the same term. */
  PostingCursor fromStart() {
    return new PostingCursor(index, term);
  }

  /** How many rows have the term. */
  int size() {
    return term.rows();
  }

  int row() {
    return row;
  }

  /** Goes to the next row, from one that it stands at. */
  int next() {
    return goTo(posting + 1);
  }

  /** Goes to the first row from one on, unless it is there or beyond. */
  int advance(int target) {
    if (row >= target) {
      return row;
    }
    if (count == 0 || rows[count - 1] < target) {
      int next = skips == null ? block + 1 : skips.reaching(target, Math.max(block + 1, bounded));
      if (load(next) == END || rows[count - 1] < target) {
        return load(blocks);
      }
    }
    int at = posting;
    while (at + 8 < count && rows[at + 8] < target) {
      at += 8;
    }
    while (rows[at] < target) {
      at++;
    }
    posting = at;
    row = rows[at];
    return row;
  }

  /**
   * Sets the bit {@code row − from} of each row from {@code from} on and before {@code to}, and
   * says whether there is any.
   */
  boolean mark(int from, int to, long[] bits) {
    boolean hasAny = advance(from) < to;
    while (row < to) {
      int end = postingFrom(to);
      for (int at = posting; at < end; at++) {
        int place = rows[at] - from;
        bits[place >>> 6] |= 1L << place;
      }
      goTo(end);
    }
    return hasAny;
  }

  /** The rows of the present block, and then {@link #END}. The caller does not change them. */
  int[] block() {
    return rows;
  }

  int lastOfBlock() {
    return rows[count - 1];
  }

  /** Where it stands in the present block. */
  int posting() {
    return posting;
  }

  /** The first posting of the present block that is not before a row, found without a branch. */
  int postingFrom(int target) {
    if (lastOfBlock() < target) {
      return count;
    }
    int found = 0;
    for (int step = PostingBlock.POSTINGS / 2; step > 0; step /= 2) {
      found += step & ((rows[Math.min(found + step, count) - 1] - target) >> (Integer.SIZE - 1));
    }
    return found;
  }

  /** Goes forward to a posting of the present block, or past its last to the next block. */
  int goTo(int place) {
    posting = place;
    row = rows[place];
    return row == END ? load(block + 1) : row;
  }

  private int load(int next) {
    block = next;
    if (next >= blocks) {
      row = END;
      return row;
    }
    int from = skips == null || next == 0 ? 0 : skips.end(next - 1);
    int before = skips == null || next == 0 ? index.firstRow() - 1 : skips.lastRow(next - 1);
    int to = skips == null ? term.bytes() : skips.end(next);
    count = Math.min(PostingBlock.POSTINGS, term.rows() - next * PostingBlock.POSTINGS);
    decoded.read(index.terms().input(), term.start() + from, to - from, before, rows, count);
    rows[count] = END;
    impacts = skips == null ? 0 : skips.impacts(next);
    posting = 0;
    positioned = -1;
    row = rows[0];
    return row;
  }

  /** How often the present row has the term. */
  int frequency() {
    return decoded.frequency(posting);
  }

  /** The least norm that the present row may have. */
  int leastNorm() {
    return Impacts.leastNorm(impacts, frequency());
  }

  /**
   * The greatest {@linkplain Bm25#density density} that the term may have in the rows {@code from}
   * to {@code to − 1}; 0 only if it is in none. The cursor may no longer go to earlier rows.
   */
  float greatestDensity(int from, int to, Bm25 scores) {
    if (row >= to) {
      return 0;
    }
    if (skips == null) {
      return advance(from) < to ? Float.POSITIVE_INFINITY : 0;
    }
    bounded = skips.reaching(from, Math.max(bounded, block));
    float greatest = 0;
    for (int each = bounded; each < blocks; each++) {
      greatest = Math.max(greatest, Impacts.density(skips.impacts(each), scores));
      if (skips.lastRow(each) >= to - 1) {
        break;
      }
    }
    return greatest;
  }

  /**
   * The input at the present row's positions, each as its distance from the one before. The caller
   * reads all {@link #frequency} varints, and asks once for a row.
   */
  ByteInput positions() {
    ByteInput input = positions == null ? new ByteInput(index.positions()) : positions;
    positions = input;
    if (positioned < 0) {
      input.seek(skips == null ? term.positions() : skips.positions(block));
      positioned = 0;
    }
    input.skipVarints(decoded.occurrences(positioned, posting));
    positioned = posting + 1;
    return input;
  }
}
