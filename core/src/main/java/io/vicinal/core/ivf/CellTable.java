package io.vicinal.core.ivf;

import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.DamagedFileException;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Holds the cells of an index on the heap. A <em>cell</em> is a run of similar rows within a list,
 * and is the unit that a search scans. Each cell has a {@link RowCode} of its mean, with the number
 * of its rows in place of an ordinal. Immutable.
 */
final class CellTable {
  private final long[] codes;
  private final int[] lists;

  /** For each cell and the one after the last. */
  private final int[] firstSlots;

  /** For each list and the one after the last. */
  private final int[] firstCells;

  private CellTable(long[] codes, int[] lists, int[] firstSlots, int[] firstCells) {
    this.codes = codes;
    this.lists = lists;
    this.firstSlots = firstSlots;
    this.firstCells = firstCells;
  }

  /** A table in which each list is one cell, which has no code. */
  static CellTable ofWholeLists(ListTable table) {
    int[] numbers = IntStream.rangeClosed(0, table.lists()).toArray();
    int[] firstSlots = Arrays.stream(numbers).map(table::firstSlot).toArray();
    return new CellTable(new long[0], numbers, firstSlots, numbers);
  }

  /** About the heap of a table with codes. */
  static long memoryBytes(int cells, int bits) {
    return cells * ((long) RowCode.longs(bits) * Long.BYTES + 2 * Integer.BYTES);
  }

  /**
   * Reads the codes of the cells.
   *
   * @throws DamagedFileException unless the cells divide the lists
   */
  static CellTable read(ChecksummedInput input, int cells, ListTable table, int codeLongs) {
    long start = input.position();
    input.requireRemaining((long) cells * codeLongs * Long.BYTES);
    long[] codes = new long[cells * codeLongs];
    input.getLongs(codes, 0, codes.length);
    int[] lists = new int[cells];
    int[] firstSlots = new int[cells + 1];
    int[] firstCells = new int[table.lists() + 1];
    int cell = 0;
    for (int list = 0; list < table.lists(); list++) {
      for (int left = table.size(list); left > 0; cell++) {
        int size = cell < cells ? RowCode.ordinal(codes, (cell + 1) * codeLongs) : 0;
        if (size < 1 || size > left) {
          throw new DamagedFileException(
              input.location(), start, "1.." + left + " rows in cell " + cell, size + " rows");
        }
        lists[cell] = list;
        firstSlots[cell + 1] = firstSlots[cell] + size;
        left -= size;
      }
      firstCells[list + 1] = cell;
    }
    if (cell != cells) {
      throw new DamagedFileException(input.location(), start, cell + " cells", cells + " cells");
    }
    return new CellTable(codes, lists, firstSlots, firstCells);
  }

  /** Whether the cells are parts of lists, and so have {@link #codes}. */
  boolean dividesLists() {
    return codes.length > 0;
  }

  /** The codes of all cells, one after the other. They are not copied. */
  long[] codes() {
    return codes;
  }

  int count() {
    return firstSlots.length - 1;
  }

  int size(int cell) {
    return firstSlots[cell + 1] - firstSlots[cell];
  }

  /** Also of the cell after the last. */
  int firstSlot(int cell) {
    return firstSlots[cell];
  }

  /** Also of the list after the last. */
  int firstCell(int list) {
    return firstCells[list];
  }

  int listOf(int cell) {
    return lists[cell];
  }

  /** The cell that has a slot. */
  int cellOf(int slot) {
    int found = Arrays.binarySearch(firstSlots, slot);
    int cell = found >= 0 ? found : -found - 2;
    while (size(cell) == 0) {
      cell++;
    }
    return cell;
  }
}
