package io.vicinal.core.ivf;

import io.vicinal.core.vector.MarkedRows;
import java.util.BitSet;

/** Says where in the lists the few rows of a filter are. Immutable. */
final class MatchedSlots {

  /** Ordinals whose slots are read together, so that their cache misses overlap. */
  private static final int LOOKED_UP = 512;

  /** Ascending. */
  private final int[] slots;

  /** For each list and the one after the last, where its slots begin. */
  private final int[] firsts;

  /** Reads the slots of some rows. */
  MatchedSlots(IvfFile file, MarkedRows rows) {
    if (file.isRemote()) {
      rows.stream().forEach(file::prefetchSlot);
    }
    ListTable table = file.table();
    BitSet found = slotsOf(file, rows);
    slots = new int[found.cardinality()];
    firsts = new int[table.lists() + 1];
    int count = 0;
    int slot = found.nextSetBit(0);
    for (int list = 0; list < table.lists(); list++) {
      for (int end = table.firstSlot(list + 1);
          slot >= 0 && slot < end;
          slot = found.nextSetBit(slot + 1)) {
        slots[count++] = slot;
      }
      firsts[list + 1] = count;
    }
  }

  private static BitSet slotsOf(IvfFile file, MarkedRows rows) {
    BitSet found = new BitSet(file.table().rows());
    int[] some = new int[LOOKED_UP];
    for (int row = rows.next(0); row != Integer.MAX_VALUE; ) {
      int count = 0;
      for (; count < some.length && row != Integer.MAX_VALUE; row = rows.next(row + 1)) {
        some[count++] = row;
      }
      file.toSlots(some, count);
      for (int i = 0; i < count; i++) {
        found.set(some[i]);
      }
    }
    return found;
  }

  /** The heap that those of so many rows take. */
  static long bytes(IvfFile file, int rows) {
    return (rows + file.table().lists() + 1L) * Integer.BYTES;
  }

  /** How many of the rows are in all lists. */
  int count() {
    return slots.length;
  }

  /** How many are in one list. */
  int count(int list) {
    return firsts[list + 1] - firsts[list];
  }

  /** How many are in the lists before one. */
  int before(int list) {
    return firsts[list];
  }

  /** Copies the codes of so many of a list's rows, from one on, to {@code into}. */
  void readCodes(IvfFile file, int list, int from, int count, long[] into, int at) {
    for (int row = 0; row < count; row++) {
      file.readCodes(slots[firsts[list] + from + row], 1, into, at + row * file.codeLongs());
    }
  }

  /** Does {@link IvfFile#touchCodes} for a list's rows. */
  long touchCodes(IvfFile file, int list) {
    return file.touchCodes(slots, firsts[list], firsts[list + 1]);
  }
}
