package io.vicinal.core.attribute;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/** Collects ranges of the entries of runs, and counts them without reading them. For one thread. */
final class RowLists {
  /** Where no more than one row in so many is listed, sorting beats a bit for each row. */
  private static final int SPARSE = 512;

  /** The same for rows that ascend already, as those of one key do. */
  private static final int SPARSE_IF_SORTED = 64;

  private static final int ROWS_AT_ONCE = 1024;

  private final List<Part> parts = new ArrayList<>();
  private long size;

  private record Part(SortedRun run, int from, int to) {}

  void add(SortedRun run, int from, int to) {
    if (from < to) {
      parts.add(new Part(run, from, to));
      size += to - from;
    }
  }

  /** Rows that were added, each as often as it was. */
  long size() {
    return size;
  }

  /** Those below a row, in a bitmap that is the caller's. */
  RoaringBitmap below(int end) {
    if (size > end / SPARSE_IF_SORTED) {
      return byMarking(end);
    }
    int[] rows = new int[(int) size];
    int count = 0;
    for (Part part : parts) {
      part.run().rows(part.from(), rows, count, part.to() - part.from());
      count += part.to() - part.from();
    }
    if (!isSorted(rows)) {
      if (size > end / SPARSE) {
        return byMarking(end);
      }
      Arrays.sort(rows);
    }
    while (count > 0 && rows[count - 1] >= end) {
      count--;
    }
    RoaringBitmap bitmap = new RoaringBitmap();
    bitmap.addN(rows, 0, count);
    return bitmap;
  }

  private static boolean isSorted(int[] rows) {
    for (int i = 1; i < rows.length; i++) {
      if (rows[i - 1] > rows[i]) {
        return false;
      }
    }
    return true;
  }

  private RoaringBitmap byMarking(int end) {
    long[] words = new long[end / Long.SIZE + 1];
    int[] rows = new int[(int) Math.min(ROWS_AT_ONCE, size)];
    for (Part part : parts) {
      for (int from = part.from(); from < part.to(); from += rows.length) {
        int count = Math.min(rows.length, part.to() - from);
        part.run().rows(from, rows, 0, count);
        mark(rows, count, end, words);
      }
    }
    return BitSetUtil.bitmapOf(words);
  }

  private static void mark(int[] rows, int count, int end, long[] words) {
    for (int i = 0; i < count; i++) {
      if (rows[i] < end) {
        words[rows[i] / Long.SIZE] |= 1L << rows[i];
      }
    }
  }
}
