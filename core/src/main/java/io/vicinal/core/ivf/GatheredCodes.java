package io.vicinal.core.ivf;

import io.vicinal.core.vector.MarkedRows;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Keeps the codes of a filter's few rows side by side, for the searches that come with it again. In
 * the file, each is a cache miss of its own. Those of a list are copied when a search first wants
 * them. Thread safe: searches that race copy the same.
 */
final class GatheredCodes {
  private final MatchedSlots slots;
  private final long[] codes;

  /** For each list, 1 once its codes are here. */
  private final AtomicIntegerArray copied;

  GatheredCodes(IvfFile file, MarkedRows rows) {
    this.slots = new MatchedSlots(file, rows);
    this.codes = new long[Math.multiplyExact(slots.count(), file.codeLongs())];
    this.copied = new AtomicIntegerArray(file.table().lists());
  }

  /** The heap that those of so many rows take. */
  static long bytes(IvfFile file, int rows) {
    return MatchedSlots.bytes(file, rows)
        + (long) rows * file.codeLongs() * Long.BYTES
        + (long) file.table().lists() * Integer.BYTES;
  }

  MatchedSlots slots() {
    return slots;
  }

  boolean has(int list) {
    return copied.get(list) != 0;
  }

  /** As {@link ListFilter#scan}. */
  void scan(IvfFile file, int list, CodeRun run, Runnable step) {
    int longs = file.codeLongs();
    if (!has(list)) {
      slots.readCodes(file, list, 0, slots.count(list), codes, slots.before(list) * longs);
      copied.set(list, 1);
    }
    run.each(codes, slots.before(list) * longs, slots.count(list), step);
  }
}
