package io.vicinal.core.ivf;

import io.vicinal.core.vector.MarkedRows;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the matching codes of those cells in which a broad filter has few matches. Where a filter
 * goes with the vectors, these are the cells between a query and its neighbors. A cell is examined
 * when a search first reads it. Thread safe.
 */
final class FilteredCells {

  /** It has room for the codes of one of so many rows. */
  private static final int KEPT = 20;

  /** Of an array and its reference. */
  private static final int CELL_BYTES = 24;

  /** Stands for a cell that is read from the file. */
  private static final long[] WHOLE = {};

  /** Null for a cell that was not examined. */
  private final AtomicReferenceArray<long @Nullable []> cells;

  /** The codes for which there is still room. */
  private final AtomicLong room;

  FilteredCells(IvfFile file) {
    this.cells = new AtomicReferenceArray<>(file.cells().count());
    this.room = new AtomicLong(file.table().rows() / KEPT);
  }

  /** The heap that those of a file take at most. */
  static long bytes(IvfFile file) {
    return (long) file.table().rows() / KEPT * file.codeLongs() * Long.BYTES
        + (long) file.cells().count() * CELL_BYTES;
  }

  /** The matching codes of a cell; null if it has too many, or was not examined. */
  @SuppressWarnings("ReferenceEquality") // WHOLE is a marker, whatever it contains.
  long @Nullable [] codes(int cell) {
    long[] codes = cells.get(cell);
    return codes == WHOLE ? null : codes;
  }

  /** Reads a cell unless that was done before, and keeps its matching codes if they are few. */
  void examine(IvfFile file, int cell, MarkedRows matches) {
    if (cells.get(cell) == null) {
      long[] codes = matching(file, cell, matches);
      boolean isKept = codes != null && room.addAndGet(-codes.length / file.codeLongs()) >= 0;
      cells.set(cell, isKept ? codes : WHOLE);
    }
  }

  private static long @Nullable [] matching(IvfFile file, int cell, MarkedRows matches) {
    int size = file.cells().size(cell);
    int longs = file.codeLongs();
    long[] found = {};
    int length = 0;
    CodeRun run = new CodeRun(longs);
    for (int from = 0; from < size; from += run.rows()) {
      file.showCodes(cell, from, run);
      for (int row = 0; row < run.rows(); row++) {
        if (matches.test(RowCode.ordinal(run.longs(), run.end(row)))) {
          if (!ListFilter.hasFew(length / longs + 1, size)) {
            return null;
          }
          found = length < found.length ? found : Arrays.copyOf(found, 2 * length + longs);
          System.arraycopy(run.longs(), run.end(row) - longs, found, length, longs);
          length += longs;
        }
      }
    }
    return Arrays.copyOf(found, length);
  }
}
