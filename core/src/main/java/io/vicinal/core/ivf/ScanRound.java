package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads and scans the cells that a search has chosen together.
 *
 * <p>The nearest cells come first, to find a limit that rules out most other rows. The other cells
 * follow in the order of the file. If they are many, they are divided into parts that threads can
 * scan side by side. The parts depend only on the cells, so the result does not depend on the
 * threads.
 */
final class ScanRound {
  /** Cells that are loaded together at most, so that they are still cached for their scan. */
  private static final int MOST_LOADED = 128;

  private static final int MOST_ANNOUNCED_AGAIN = 4 * MOST_LOADED;

  private static final int LEAST_LEADING = 32;

  /** One of so many cells leads. These have most of the neighbors. */
  private static final int CELLS_PER_LEADING = 16;

  /** The most heap of all parts together. */
  private static final long MOST_PART_BYTES = 1 << 20;

  private final RequestMeter meter = RequestMeter.current();
  private final IvfFile file;
  private final ListFilter filter;
  private final BitSet sampled;
  private final int[] cells;
  private final int leading;
  private final long codes;

  /**
   * Announces the cells, if their file is remote.
   *
   * @param cells the nearest first; the array is taken over
   * @param sampled the cells whose rejected rows are estimated too
   */
  ScanRound(ListFilter filter, int[] cells, BitSet sampled) {
    this.file = filter.file;
    this.filter = filter;
    this.sampled = sampled;
    this.cells = cells;
    this.leading =
        Math.min(cells.length, Math.max(LEAST_LEADING, cells.length / CELLS_PER_LEADING));
    this.codes =
        Arrays.stream(cells)
            .mapToLong(
                cell -> sampled.get(cell) ? filter.file.cells().size(cell) : filter.compared(cell))
            .sum();
    sortFrom(cells, leading);
    if (file.isRemote()) {
      announce(0, cells.length);
    }
  }

  private void announce(int from, int to) {
    Arrays.stream(cells, from, to).filter(this::readsFile).forEach(file::prefetch);
  }

  /** Sorts distinct numbers through a bit set, which is faster than comparing them. */
  private static void sortFrom(int[] numbers, int from) {
    BitSet set = new BitSet();
    for (int i = from; i < numbers.length; i++) {
      set.set(numbers[i]);
    }
    for (int i = from, number = -1; i < numbers.length; i++) {
      number = set.nextSetBit(number + 1);
      numbers[i] = number;
    }
  }

  boolean isEmpty() {
    return cells.length == 0;
  }

  /** The codes that the round would compare, had nothing been kept for its filter. */
  long codes() {
    return codes;
  }

  void run(ListScan scan, SharedWork threads) {
    scan(scan, 0, leading);
    int parts =
        (int) Math.min(codes / StagedSearch.CODES_OF_THREAD, MOST_PART_BYTES / scan.forkBytes());
    if (parts < 2 || scan.keepsAll()) {
      scan(scan, leading, cells.length);
      return;
    }
    meter.take(parts * scan.forkBytes());
    List<ListScan> forks = Stream.generate(scan::fork).limit(parts).toList();
    threads
        .atMost(parts)
        .each(0, parts, part -> scan(forks.get(part), start(part, parts), start(part + 1, parts)));
    forks.forEach(scan::join);
    meter.giveBack(parts * scan.forkBytes());
  }

  private int start(int part, int parts) {
    return leading + IndexVectors.spread(part, parts, cells.length - leading);
  }

  private void scan(ListScan scan, int first, int end) {
    for (int from = first; from < end; from += MOST_LOADED) {
      meter.requireWanted();
      int to = Math.min(end, from + MOST_LOADED);
      if (file.isRemote()) {
        fetch(from, to, end);
      } else {
        load(from, to);
      }
      for (int i = from; i < to; i++) {
        if (sampled.get(cells[i])) {
          scan.sample(cells[i]);
        } else {
          scan.scan(cells[i]);
        }
      }
    }
  }

  /**
   * Announces the next remote cells again, since the cache ignores what does not fit into one round
   * of requests. Loading a missing cell first sends the round that is full.
   */
  private void fetch(int from, int to, int end) {
    for (int i = from; i < to; i++) {
      if (isMissing(cells[i])) {
        file.load(cells[i]);
        announce(i, Math.min(end, i + MOST_ANNOUNCED_AGAIN));
        return;
      }
    }
  }

  private boolean isMissing(int cell) {
    return readsFile(cell) && !file.isLoaded(cell);
  }

  private void load(int from, int to) {
    int[] missing = new int[to - from];
    int count = 0;
    for (int i = from; i < to; i++) {
      if (isMissing(cells[i])) {
        missing[count++] = cells[i];
      }
    }
    ParallelReads.each(count, i -> file.load(missing[i]));
    for (int i = from; i < to; i++) {
      filter.touch(cells[i]);
    }
  }

  private boolean readsFile(int cell) {
    return sampled.get(cell) || filter.readsFile(cell);
  }
}
