package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.Arrays;

/**
 * Chooses the lists of one query, and scans them.
 *
 * <p>The ef says how many rows that are. A filter moves the neighbors away from the query, and so
 * into lists that are farther. The search measures how far the last neighbor has moved, and goes on
 * to the centroids that are farther in proportion.
 */
final class ListProbe {

  /** Lists that are loaded together at most, so that they are still cached for their scan. */
  private static final int MOST_LOADED = 128;

  /** The same of a remote file, whose lists wait on the local disk. */
  private static final int MOST_FETCHED = 2048;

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

  /** The accepted rows that this search scans at least. */
  private final double least;

  /** How many of the first lists are sampled. */
  private final int sampled;

  /** The places in the order of the lists that are scanned next. */
  private final int[] chosen;

  private int count;

  /** How many lists were chosen or passed over. */
  private int passed;

  /** About how many accepted rows these lists have. */
  private double expected;

  /** The codes that it would have compared, had nothing been kept for its filter. */
  private long covered;

  /**
   * Chooses the first lists, and announces them.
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
    int lists = file.table().lists();
    int rows = file.table().rows();
    this.file = file;
    this.estimates = estimates;
    this.scan = scan;
    this.filter = filter;
    this.order = new ProbeOrder(estimates.listRanks(), lists);
    this.usual = IvfSearch.scannedRows(ef, rows);
    this.least = IvfSearch.scannedRows(ef, rows, accepted);
    this.sampled = filter.acceptsAll() ? 0 : listsOf(usual / SAMPLED_PART);
    this.chosen = new int[Math.min(lists, file.isRemote() ? MOST_FETCHED : MOST_LOADED)];
    choose(least, Float.POSITIVE_INFINITY);
  }

  /** Scans until the rule above is met, and the scan has enough candidates. */
  ListScan run() {
    RequestMeter meter = RequestMeter.current();
    do {
      meter.requireWanted();
      if (!file.isRemote()) {
        load();
      }
      for (int i = 0; i < count; i++) {
        scan(chosen[i]);
      }
    } while (chooseMore());
    return scan;
  }

  private void load() {
    int[] lists =
        Arrays.stream(chosen, 0, count).filter(this::readsFile).map(order::list).toArray();
    int[] missing = Arrays.stream(lists).filter(list -> !file.isLoaded(list)).toArray();
    ParallelReads.each(missing.length, i -> file.load(missing[i]));
    filter.touch(lists);
  }

  private boolean readsFile(int place) {
    return place < sampled || filter.readsFile(order.list(place));
  }

  private void scan(int place) {
    int list = order.list(place);
    if (place < sampled) {
      covered += file.table().size(list);
      scan.sample(list);
    } else {
      covered += filter.compared(list);
      scan.scan(list);
    }
  }

  private boolean chooseMore() {
    if (expected < least) {
      return choose(least - expected, Float.POSITIVE_INFINITY);
    }
    if (!scan.hasEnough()) {
      return choose(expected, Float.POSITIVE_INFINITY);
    }
    return !filter.acceptsAll() && covered < MOST_WIDENING * usual && choose(expected, reach());
  }

  /** The rank of the farthest centroid whose list is wanted. */
  private float reach() {
    float unfiltered = Math.max(scan.lastUnfilteredRank(), estimates.safeRank(order.list(0)));
    return rankAt(listsOf(usual) - 1) + STRETCH * (scan.lastRank() - unfiltered);
  }

  private float rankAt(int place) {
    return estimates.ofCentroid(order.list(place));
  }

  /** How many of the first lists have so many rows. */
  private int listsOf(double rows) {
    int lists = 0;
    for (long had = 0; had < rows && lists < order.size(); lists++) {
      had += file.table().size(order.list(lists));
    }
    return lists;
  }

  /** Chooses the next lists within a rank, for so many accepted rows; says whether there is any. */
  private boolean choose(double rows, float rank) {
    double wanted = expected + rows;
    count = 0;
    while (expected < wanted
        && count < chosen.length
        && passed < order.size()
        && !(rankAt(passed) > rank)) {
      int list = order.list(passed);
      double accepted = filter.expected(list);
      expected += accepted;
      if (accepted > 0 || (passed < sampled && file.table().size(list) > 0)) {
        if (readsFile(passed)) {
          file.prefetch(list);
        }
        chosen[count++] = passed;
      }
      passed++;
    }
    return count > 0;
  }
}
