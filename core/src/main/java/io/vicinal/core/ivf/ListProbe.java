package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Chooses the cells of one query, and scans them.
 *
 * <p>The ef says how many rows that are. A filter moves the neighbors away from the query, and so
 * into cells that are farther. The search measures how far the last neighbor has moved, and goes on
 * to the cells that are farther in proportion.
 */
final class ListProbe {

  /** Cells that are loaded together at most, so that they are still cached for their scan. */
  private static final int MOST_LOADED = 128;

  /**
   * The nearest so many cells of a round are scanned first, to find a bound that rules out most
   * other rows. The others are scanned in the order of the file.
   */
  private static final int LEADING = 32;

  /** So small a part of the usual rows shows where the neighbors would be without the filter. */
  private static final int SAMPLED_PART = 4;

  /** A search that has enough candidates begins no round beyond so many times the usual rows. */
  private static final int MOST_WIDENING = 128;

  /** The search goes farther by so many times what the filter has moved the last neighbor. */
  private static final float STRETCH = 2.5f;

  private final IvfFile file;
  private final RankEstimates estimates;
  private final ListScan scan;
  private final ListFilter filter;
  private final ProbeOrder order;

  /** The rows that a search without a filter scans. */
  private final double usual;

  /** How many of the first cells are sampled. */
  private final int sampled;

  /** Those cells. */
  private final BitSet sampledCells = new BitSet();

  /** The cells that are scanned next. */
  private int[] chosen = {};

  /** How many cells were chosen or passed over. */
  private int passed;

  /** About how many accepted rows these cells have. */
  private double expected;

  /** The codes that it would have compared, had nothing been kept for its filter. */
  private long covered;

  /**
   * Chooses the first cells, and announces them.
   *
   * @param accepted about how many rows pass the filter
   */
  ListProbe(
      IvfFile file,
      RankEstimates estimates,
      ListScan scan,
      ListFilter filter,
      int ef,
      int accepted) {

    int rows = file.table().rows();
    this.file = file;
    this.estimates = estimates;
    this.scan = scan;
    this.filter = filter;
    this.order = new ProbeOrder(file, estimates);
    this.usual = IvfSearch.scannedRows(ef, rows);

    this.sampled = filter.acceptsAll() ? 0 : cellsOf(usual / SAMPLED_PART);
    choose(IvfSearch.scannedRows(ef, rows, accepted), Float.POSITIVE_INFINITY);
  }

  /** Scans until the rule above is met, and the scan has enough candidates. */
  ListScan run() {
    RequestMeter meter = RequestMeter.current();
    do {
      for (int from = 0; from < chosen.length; from += MOST_LOADED) {
        meter.requireWanted();
        int to = Math.min(chosen.length, from + MOST_LOADED);
        if (!file.isRemote()) {
          load(from, to);
        }
        for (int i = from; i < to; i++) {
          scan(chosen[i]);
        }
      }
    } while (chooseMore());
    return scan;
  }

  private void load(int from, int to) {
    int[] missing = new int[to - from];
    int count = 0;
    for (int i = from; i < to; i++) {
      if (readsFile(chosen[i]) && !file.isLoaded(chosen[i])) {
        missing[count++] = chosen[i];
      }
    }
    ParallelReads.each(count, i -> file.load(missing[i]));
    for (int i = from; i < to; i++) {
      filter.touch(chosen[i]);
    }
  }

  private boolean readsFile(int cell) {
    return sampledCells.get(cell) || filter.readsFile(cell);
  }

  private void scan(int cell) {
    if (sampledCells.get(cell)) {
      covered += file.cells().size(cell);
      scan.sample(cell);
    } else {
      covered += filter.compared(cell);
      scan.scan(cell);
    }
  }

  private boolean chooseMore() {

    if (!scan.hasEnough()) {
      return choose(expected, Float.POSITIVE_INFINITY);
    }
    return !filter.acceptsAll() && covered < MOST_WIDENING * usual && choose(expected, reach());
  }

  /** The rank of the farthest cell that is wanted. */
  private float reach() {
    float unfiltered = Math.max(scan.lastUnfilteredRank(), estimates.safeRank(order.firstList()));
    return order.rank(cellsOf(usual) - 1) + STRETCH * (scan.lastRank() - unfiltered);
  }

  /** How many of the first cells have so many rows. */
  private int cellsOf(double rows) {
    int cells = 0;
    for (long had = 0; had < rows && cells < order.size(); cells++) {
      had += file.cells().size(order.cell(cells));
    }
    return cells;
  }

  /** Chooses the next cells within a rank, for so many accepted rows; says whether there is any. */
  private boolean choose(double rows, float rank) {
    double wanted = expected + rows;
    int[] leading = new int[LEADING];
    int count = 0;
    BitSet others = new BitSet();
    while (expected < wanted && passed < order.size() && !(order.rank(passed) > rank)) {
      int cell = order.cell(passed);
      double accepted = filter.expected(cell);
      expected += accepted;
      if (accepted > 0 || (passed < sampled && file.cells().size(cell) > 0)) {
        sampledCells.set(cell, passed < sampled);
        if (count < LEADING) {
          leading[count++] = cell;
        } else {
          others.set(cell);
        }
      }
      passed++;
    }
    chosen = IntStream.concat(Arrays.stream(leading, 0, count), others.stream()).toArray();
    if (file.isRemote()) {
      Arrays.stream(chosen).filter(this::readsFile).forEach(file::prefetch);
    }
    return count > 0;
  }
}
