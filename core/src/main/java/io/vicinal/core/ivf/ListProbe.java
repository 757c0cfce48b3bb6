package io.vicinal.core.ivf;

import io.vicinal.api.internal.RequestMeter;
import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/** Chooses the lists of one query, and scans them until they have had enough accepted rows. */
final class ListProbe {
  /** Lists that are loaded together at most, so that they are still cached for their scan. */
  private static final int MOST_LOADED = 128;

  /** The same of a remote file, whose lists wait on the local disk. */
  private static final int MOST_FETCHED = 2048;

  /** Accepted rows that are so many times rarer near the query than at large widen a search. */
  private static final double LEAST_RARITY = 1.25;

  private static final double MOST_RARITY = 4;

  /** The nearest rows of a sample are so many that this many of them should be accepted. */
  private static final int EXPECTED_IN_SAMPLE = 16;

  /** The sample is of so small a part of the lists. */
  private static final int SAMPLED_PART = 8;

  /** A filter that accepts more, as one of deleted rows does, is not sampled. */
  private static final double MOST_SAMPLED_SHARE = 0.9;

  /** Less can be chance. */
  private static final double LEAST_SAMPLED_RARITY = 1.5;

  private static final double MOST_WIDENING = 16;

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
    this.chosen =
        new int[Math.min(file.table().lists(), file.isRemote() ? MOST_FETCHED : MOST_LOADED)];
    choose(usual);
  }

  /** Scans; it goes on for as long as the scan has fewer candidates than are needed. */
  ListScan run(int needed) {
    RequestMeter meter = RequestMeter.current();
    load();
    double least = usual * sampledWidening();
    while (true) {
      meter.requireWanted();
      for (int i = 0; i < count; i++) {
        scan.scan(chosen[i]);
      }
      // Where a filter rejects the rows around the query, its neighbors are in many far lists.
      double rarity = share * covered / Math.max(1, filter.passed);
      double wanted =
          Math.max(least, usual * (rarity < LEAST_RARITY ? 1 : Math.min(MOST_RARITY, rarity)));
      if (!order.hasNext() || (filter.passed >= wanted && scan.kept() >= needed)) {
        return scan;
      }
      choose(Math.max(1, wanted - filter.passed));
      load();
    }
  }

  private void load() {
    if (!file.isRemote()) {
      ParallelReads.each(count, i -> file.load(chosen[i]));
    }
  }

  /**
   * A filter may accept its usual share of the nearest lists, and still reject the very nearest
   * rows. The neighbors are then far from the query, where lists say little about distances. This
   * measures how rare accepted rows are among the nearest, and returns how many times more rows to
   * scan.
   */
  private double sampledWidening() {
    if (share > MOST_SAMPLED_SHARE || share * ListFilter.SELECTIVE <= 1) {
      return 1;
    }
    ListScan sample = scan.unfiltered((int) (EXPECTED_IN_SAMPLE / share));
    for (int i = 0; i < count && sample.scanned() < usual / SAMPLED_PART; i++) {
      sample.scan(chosen[i]);
    }
    long[] nearest = sample.finish();
    long accepted =
        Arrays.stream(nearest).mapToInt(Candidates::node).filter(filter::accepts).count();
    double rarity = (share * nearest.length + 1) / (accepted + 1);
    return rarity < LEAST_SAMPLED_RARITY ? 1 : Math.min(MOST_WIDENING, rarity * rarity);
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
