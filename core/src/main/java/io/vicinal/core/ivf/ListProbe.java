package io.vicinal.core.ivf;

import io.vicinal.core.vector.SharedWork;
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

  private final ScanRound first;

  /** How many cells were chosen or passed over. */
  private int passed;

  /** About how many accepted rows these cells have. */
  private double expected;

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
      ProbeOrder order,
      int ef,
      int accepted) {

    int rows = file.table().rows();
    this.file = file;
    this.estimates = estimates;
    this.scan = scan;
    this.filter = filter;
    this.order = order;
    this.usual = IvfSearch.scannedRows(ef, rows);

    this.sampled = filter.acceptsAll() ? 0 : cellsOf(usual / SAMPLED_PART);
    this.first = choose(IvfSearch.scannedRows(ef, rows, accepted), Float.POSITIVE_INFINITY);
  }

  /** Scans until the rule above is met, and the scan has enough candidates. */
  ListScan run(SharedWork threads) {
    long covered = 0;
    for (ScanRound round = first; !round.isEmpty(); ) {
      round.run(scan, threads);
      covered += round.codes();
      if (scan.hasEnough() && (filter.acceptsAll() || covered >= MOST_WIDENING * usual)) {
        break;
      }
      round = choose(expected, scan.hasEnough() ? reach() : Float.POSITIVE_INFINITY);
    }
    return scan;
  }

  /** The rank of the farthest cell that is wanted. */
  private float reach() {
    float unfiltered = Math.max(scan.lastUnfilteredRank(), estimates.safeRank(order.firstList()));
    // The cells of a list that came late may be nearer than those before them.
    float farthest =
        (float) IntStream.range(0, cellsOf(usual)).mapToDouble(order::rank).max().orElseThrow();
    return farthest + STRETCH * (scan.lastRank() - unfiltered);
  }

  /** How many of the first cells have so many rows. */
  private int cellsOf(double rows) {
    int cells = 0;
    for (long had = 0; had < rows && cells < order.size(); cells++) {
      had += file.cells().size(order.cell(cells));
    }
    return cells;
  }

  /** Chooses the next cells within a rank, for so many accepted rows. */
  private ScanRound choose(double rows, float rank) {
    double wanted = expected + rows;
    IntStream.Builder chosen = IntStream.builder();
    BitSet sampledCells = new BitSet();
    while (expected < wanted && passed < order.size() && !(order.rank(passed) > rank)) {
      int cell = order.cell(passed);
      double accepted = filter.expected(cell);
      expected += accepted;
      if (accepted > 0 || (passed < sampled && file.cells().size(cell) > 0)) {
        sampledCells.set(cell, passed < sampled);
        chosen.add(cell);
      }
      passed++;
    }
    return new ScanRound(filter, chosen.build().toArray(), sampledCells);
  }
}
