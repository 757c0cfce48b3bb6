package io.vicinal.core.hnsw.build;

import java.util.Arrays;

/** Finds the rows that are nearest to one row by their {@link Sketches}. One thread. */
final class SketchScan {
  /**
   * A first half may differ in so many bits more than half of the limit. That is about one standard
   * deviation for a row at the limit, and the true neighbors are mostly well within it.
   */
  private static final int MARGIN = 4;

  private final long[] query;
  private final int kept;

  /** Each row that was within the limit when it was compared, followed by its distance. */
  private int[] found;

  private int end;

  /** How many rows were found at each distance. Counting them is cheaper than a heap. */
  private final short[] histogram = new short[Sketches.BITS + 1];

  /** How many of the found rows are below the limit; always fewer than are kept. */
  private int within;

  /** Only a row with a smaller Hamming distance is kept. */
  private int limit = Sketches.BITS + 1;

  /** Begins a scan for the {@code kept} nearest rows to a sketch. */
  SketchScan(long[] query, int kept) {
    this.query = query;
    this.kept = kept;
    this.found = new int[8 * kept];
  }

  /** Compares the first {@code count} rows of a list. */
  void compare(Sketches list, int count) {
    for (int from = 0; from < count; from += Long.SIZE) {
      int to = Math.min(count, from + Long.SIZE);
      long passed = list.screen(from, to, query, limit / 2 + MARGIN);
      for (; passed != 0; passed &= passed - 1) {
        int position = to - 1 - Long.numberOfTrailingZeros(passed);
        int distance = list.distance(position, query);
        if (distance < limit) {
          keep(list.row(position), distance);
        }
      }
    }
  }

  private void keep(int row, int distance) {
    if (end == found.length) {
      found = Arrays.copyOf(found, 2 * end);
    }
    found[end++] = row;
    found[end++] = distance;
    histogram[distance]++;
    within++;
    while (within >= kept) {
      within -= histogram[--limit];
    }
  }

  /** The nearest rows so far, in the order in which they were found. */
  int[] rows() {
    int[] rows = new int[Math.min(kept, end / 2)];
    int count = 0;
    int ties = rows.length - within;
    for (int at = 0; at < end; at += 2) {
      if (found[at + 1] < limit || (found[at + 1] == limit && ties-- > 0)) {
        rows[count++] = found[at];
      }
    }
    return rows;
  }
}
