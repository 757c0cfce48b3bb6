package io.vicinal.core.ivf;

/**
 * Shows a scan some consecutive {@linkplain RowCode codes}, where they lie or in a copy. It is
 * filled again for each run. For one thread.
 */
final class CodeRun {

  /** The rows of a run at most. */
  static final int MOST_ROWS = 256;

  private final int codeLongs;

  /** Grows as needed: most cells have few rows. */
  private long[] copy = {};

  private long[] longs = copy;
  private int start;
  private int rows;

  CodeRun(int codeLongs) {
    this.codeLongs = codeLongs;
  }

  /** Shows the first of so many codes of an array, which nobody changes meanwhile. */
  void show(long[] codes, int from, int count) {
    longs = codes;
    start = from;
    rows = Math.min(MOST_ROWS, count);
  }

  /** Shows all of so many codes of an array, and takes a step for each run. */
  void each(long[] codes, int from, int count, Runnable step) {
    for (int done = 0; done < count; done += rows) {
      show(codes, from + done * codeLongs, count - done);
      step.run();
    }
  }

  /** Shows the first of so many codes in a copy, whose start the caller then fills. */
  long[] showCopy(int count) {
    int length = Math.min(MOST_ROWS, count) * codeLongs;
    if (copy.length < length) {
      copy = new long[Math.min(MOST_ROWS * codeLongs, 2 * length)];
    }
    show(copy, 0, count);
    return copy;
  }

  long[] longs() {
    return longs;
  }

  /** Where the code of a row ends in {@link #longs}. */
  int end(int row) {
    return start + (row + 1) * codeLongs;
  }

  int rows() {
    return rows;
  }
}
