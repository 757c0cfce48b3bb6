package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.RecallCurve;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Estimates how wide the default search of an uncalibrated graph must be, once for each doubling of
 * the graph. That costs one batch of exact searches and several hundred graph searches. While the
 * graph is being searched, the thread that links its rows measures, and otherwise the next search
 * does. A full calibration would come too late for the first queries, and would slow the writes of
 * a growing segment. Thread safe.
 */
final class QuickCalibration {
  /** A smaller graph is scanned, or searched almost in full. */
  private static final int LEAST_ROWS = 512;

  static final int K = 10;
  private static final HeldOutQueries.Size TRIALS = new HeldOutQueries.Size(64, 64, K);

  /** The recall that held-out rows must have. */
  private static final double ENOUGH = 0.97;

  private static final int WIDEST = 400;

  /** The ef grows with these powers of k, below and above {@link #K}, as on text embeddings. */
  private static final double POWER_BELOW = 1 / 3.0;

  private static final double POWER_ABOVE = 2 / 3.0;

  private static final Estimate NONE = new Estimate(LEAST_ROWS / 2, 1, ForeignRecall.NONE);

  private final IndexView index;
  private final HnswSearch search;
  private final Scratch.Pool scratches;
  private final Lock measuring = new ReentrantLock();
  private volatile Estimate last = NONE;
  private volatile boolean isSearched;

  /** What a graph of so many rows needed: an ef for held-out rows, and more for foreign queries. */
  record Estimate(int rows, double ef, ForeignRecall foreign) {
    /** The ef of held-out rows for k neighbors; infinite if none that was tried is enough. */
    double ef(int k) {
      return ef * Math.pow(k / (double) K, k < K ? POWER_BELOW : POWER_ABOVE);
    }
  }

  QuickCalibration(IndexView index, HnswSearch search, Scratch.Pool scratches) {
    this.index = index;
    this.search = search;
    this.scratches = scratches;
  }

  /** Notes a default search, which will need an estimate as the graph grows. */
  void searched() {
    if (!isSearched) {
      isSearched = true;
    }
  }

  /** Returns the latest estimate, and first measures if that is due. */
  Estimate estimate() {
    int rows = index.linked();
    if (isDue(rows) && lock()) {
      measureAndUnlock(rows, () -> {});
    }
    return last;
  }

  /** Measures a graph that has just got so many rows, if a search would otherwise have to. */
  void measureAhead(int rows, Runnable beforeRow) {
    if (isSearched && isDue(rows) && measuring.tryLock()) {
      isSearched = false;
      measureAndUnlock(rows, beforeRow);
    }
  }

  /** Waits for another thread's measurement only if there is no earlier estimate to use. */
  private boolean lock() {
    if (!last.equals(NONE)) {
      return measuring.tryLock();
    }
    measuring.lock();
    return true;
  }

  private boolean isDue(int rows) {
    return rows / 2 >= last.rows();
  }

  private void measureAndUnlock(int rows, Runnable beforeRow) {
    try {
      if (isDue(rows)) {
        last = measure(rows, beforeRow);
      }
    } finally {
      measuring.unlock();
    }
  }

  private Estimate measure(int rows, Runnable beforeRow) {
    HeldOutQueries trials =
        new HeldOutQueries(
            index, search, rows, TRIALS, scratches, BuildOptions.onCaller(beforeRow));
    RecallCurve curve = trials.sample(K, ENOUGH, WIDEST);
    // No row can be held out where almost all are duplicates of the entry, which every search
    // finds.
    double ef =
        curve.points().isEmpty() ? K : curve.triedEf(ENOUGH).orElse(Double.POSITIVE_INFINITY);
    ForeignRecall foreign =
        Double.isFinite(ef)
            ? ForeignRecall.measure(trials, index.vectors().metric(), RecallTarget.DEFAULT.recall())
            : ForeignRecall.NONE;
    return new Estimate(rows, ef, foreign);
  }
}
