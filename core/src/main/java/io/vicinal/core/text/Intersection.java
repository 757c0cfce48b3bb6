package io.vicinal.core.text;

import java.util.function.IntConsumer;

/**
 * Visits the rows of a window that have both of two terms. For one thread.
 *
 * <p>Cursors that leapfrog mispredict a branch at nearly every step. So two blocks are intersected
 * as a whole, without a branch: the commoner term notes its postings in a table by row, and the
 * rarer one looks its own rows up there. Only a much commoner term is cheaper to skip through.
 */
final class Intersection {
  /** The commoner term is skipped through if it has so many times the rows of the rarer. */
  static final int SKIPPING_RATIO = 24;

  private final Window window;

  /** Postings, by their rows modulo its length. Old entries do no harm, since each is checked. */
  private final byte[] table;

  /** The matches of two blocks: a byte for the rarer term's posting, then one for the other's. */
  private final int[] pairs = new int[PostingBlock.POSTINGS];

  Intersection(Window window) {
    this.window = window;
    this.table = new byte[Integer.highestOneBit(2 * window.capacity() - 1)];
  }

  /** Calls an action for each row, while both cursors stand at it. */
  void forEach(PostingCursor one, PostingCursor other, IntConsumer action) {
    PostingCursor rare = one.size() <= other.size() ? one : other;
    PostingCursor common = one.size() <= other.size() ? other : one;
    rare.advance(window.from());
    if (common.size() / SKIPPING_RATIO >= rare.size()) {
      leapfrog(rare, common, action);
      return;
    }
    while (rare.row() < window.to() && common.advance(rare.row()) < window.to()) {
      intersectBlocks(rare, common, action);
    }
  }

  private void leapfrog(PostingCursor rare, PostingCursor common, IntConsumer action) {
    for (int row = rare.row(); row < window.to(); ) {
      int next = common.advance(row);
      if (next == row) {
        action.accept(row);
        row = rare.next();
      } else {
        row = rare.advance(Math.min(next, window.to()));
      }
    }
  }

  /** Visits the matches up to the end of a block or of the window, and takes the cursors there. */
  private void intersectBlocks(PostingCursor rare, PostingCursor common, IntConsumer action) {
    int end = Math.min(window.to(), Math.min(rare.lastOfBlock(), common.lastOfBlock()) + 1);
    int rareEnd = rare.postingFrom(end);
    int commonEnd = common.postingFrom(end);
    note(common.block(), common.posting(), commonEnd);
    int matches = match(rare.block(), rare.posting(), rareEnd, common.block(), commonEnd);
    for (int i = 0; i < matches; i++) {
      common.goTo(Byte.toUnsignedInt((byte) pairs[i]));
      action.accept(rare.goTo(pairs[i] >>> Byte.SIZE));
    }
    rare.goTo(rareEnd);
    common.goTo(commonEnd);
  }

  private void note(int[] rows, int from, int to) {
    byte[] postings = table;
    for (int posting = from; posting < to; posting++) {
      postings[rows[posting] & (postings.length - 1)] = (byte) posting;
    }
  }

  /** Fills {@link #pairs}, and says how many they are. */
  private int match(int[] rows, int from, int to, int[] noted, int notedEnd) {
    byte[] postings = table;
    int matches = 0;
    for (int posting = from; posting < to; posting++) {
      int other = Math.min(postings[rows[posting] & (postings.length - 1)], notedEnd);
      pairs[matches] = posting << Byte.SIZE | other;
      // 1 if the rows are equal, else 0.
      matches += ((noted[other] ^ rows[posting]) - 1) >>> (Integer.SIZE - 1);
    }
    return matches;
  }
}
