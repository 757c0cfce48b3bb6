package io.vicinal.core.text;

import io.vicinal.core.io.RandomInput;
import java.util.List;

/**
 * Finds the blocks of a term without reading them. A term with one block has no table. For one
 * thread.
 *
 * <pre>
 * entry = last row (int) | end of the block, from the start of the first (int)
 *       | start of its positions (long) | {@link Impacts} (long)
 * </pre>
 */
final class SkipTable {
  private static final int LAST_ROW = 0;
  private static final int END = 1;
  private static final int POSITIONS = 2;
  private static final int IMPACTS = 4;
  private static final int ENTRY_INTS = 6;

  /** So many entries are read together. */
  private static final int RUN = 64;

  private final RandomInput input;
  private final long start;
  private final int blocks;
  private final int[] entries;
  private int first;
  private int end;

  /** One entry, as it is written. */
  record Entry(int lastRow, int end, long positions, long impacts) {}

  SkipTable(RandomInput input, Term term) {
    this.input = input;
    this.start = (term.start() + term.bytes() + Long.BYTES - 1) & -Long.BYTES;
    this.blocks = term.blocks();
    this.entries = new int[Math.min(RUN, blocks) * ENTRY_INTS];
  }

  /** Writes the table after the blocks. */
  static void write(ByteOutput output, List<Entry> entries) {
    output.align();
    for (Entry entry : entries) {
      output.putInt(entry.lastRow());
      output.putInt(entry.end());
      output.putLong(entry.positions());
      output.putLong(entry.impacts());
    }
  }

  /** The first block from one on that reaches a row; the number of blocks if none does. */
  int reaching(int row, int from) {
    int block = from;
    while (block < blocks && lastRow(block) < row) {
      block++;
    }
    return block;
  }

  int lastRow(int block) {
    return entries[place(block) + LAST_ROW];
  }

  int end(int block) {
    return entries[place(block) + END];
  }

  long positions(int block) {
    return longAt(place(block) + POSITIONS);
  }

  long impacts(int block) {
    return longAt(place(block) + IMPACTS);
  }

  private long longAt(int place) {
    return (long) entries[place + 1] << Integer.SIZE | Integer.toUnsignedLong(entries[place]);
  }

  private int place(int block) {
    if (block < first || block >= end) {
      // Readers look ahead for bounds, and then come back for the blocks.
      first = Math.max(0, Math.min(block - RUN / 2, blocks - RUN));
      end = Math.min(blocks, first + RUN);
      long position = start + (long) first * ENTRY_INTS * Integer.BYTES;
      input.getInts(position, entries, 0, (end - first) * ENTRY_INTS);
    }
    return (block - first) * ENTRY_INTS;
  }
}
