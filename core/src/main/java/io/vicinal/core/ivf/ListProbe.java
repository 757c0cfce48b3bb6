package io.vicinal.core.ivf;

import io.vicinal.api.internal.RequestMeter;

/** Chooses the lists of one query, and scans them until they have had enough accepted rows. */
final class ListProbe {
  /** Lists that are loaded together at most, so that they are still cached for their scan. */
  private static final int MOST_LOADED = 128;

  /** The same of a remote file, whose lists wait on the local disk. */
  private static final int MOST_FETCHED = 2048;

  /** Accepted rows that are so many times rarer near the query than at large widen a search. */
  private static final double LEAST_RARITY = 1.25;

  private static final double MOST_RARITY = 4;

  private final IvfFile file;
  private final ListScan scan;
  private final ListFilter filter;
  private final ProbeOrder order;
  private final double share;
  private final double usual;
  private final int[] chosen;
  private int count;

  /** The rows of the lists so far, accepted or not. */
  private long covered;

  /**
   * Chooses the first lists, and announces them.
   *
   * @param accepted about how many of the rows are
   */
  ListProbe(IvfFile file, ListScan scan, ListFilter filter, int width, int rows, int accepted) {
    this.file = file;
    this.scan = scan;
    this.filter = filter;
    this.order = new ProbeOrder(scan.listRanks(), file.table().lists());
    this.share = accepted / (double) rows;
    this.usual = IvfSearch.scannedRows(width, rows, accepted);
    this.chosen = new int[file.isRemote() ? MOST_FETCHED : MOST_LOADED];
    choose(usual);
  }

  /** Scans; it goes on for as long as the scan has fewer candidates than are needed. */
  ListScan run(int needed) {
    RequestMeter meter = RequestMeter.current();
    while (true) {
      meter.requireWanted();
      if (!file.isRemote()) {
        ParallelReads.each(count, i -> file.load(chosen[i]));
      }
      for (int i = 0; i < count; i++) {
        scan.scan(chosen[i]);
      }
      // Where a filter rejects the rows around the query, its neighbors are in many far lists.
      double rarity = share * covered / Math.max(1, filter.passed);
      double wanted = usual * (rarity < LEAST_RARITY ? 1 : Math.min(MOST_RARITY, rarity));
      if (!order.hasNext() || (filter.passed >= wanted && scan.kept() >= needed)) {
        return scan;
      }
      choose(Math.max(1, wanted - filter.passed));
    }
  }

  /** Chooses the next lists, which are expected to have so many accepted rows. */
  private void choose(double rows) {
    count = 0;
    for (double missing = rows; missing > 0 && count < chosen.length && order.hasNext(); ) {
      int list = order.next();
      double expected = filter.expected(list);
      covered += file.table().size(list);
      missing -= expected;
      if (expected > 0) {
        file.prefetch(list);
        chosen[count++] = list;
      }
    }
  }
}
