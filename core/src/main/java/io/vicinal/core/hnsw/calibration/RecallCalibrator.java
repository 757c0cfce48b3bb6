package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.Metric;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * Calibrates the recall of one index, and keeps the result. Thread safe: one calibration runs at a
 * time, and its result is dropped if the index was quantized anew meanwhile.
 */
public final class RecallCalibrator {
  /**
   * The share of what a search may miss that a trial may miss: rows that were held out are found a
   * little better than queries, which come from elsewhere.
   */
  private static final double MISSED = 0.8;

  /** The same by inner products: of rows of many lengths, queries found a hundredth less. */
  private static final double DOT_MISSED = 0.5;

  /** Trials say nothing of a graph that has more than so many times their rows. */
  private static final int OUTGROWN = 2;

  /** Scales the {@link #margin}. */
  private static final double MARGIN = 0.38;

  /**
   * A search with a fixed ef does not extend itself for a hard query, so it needs a larger margin.
   */
  private static final double FIXED_EF_MARGIN = 0.5;

  /** A smaller graph has fewer local minima, and needs only a part of the margin. */
  private static final double FULL_MARGIN_ROWS = 40_000;

  /** About twice the widest ef of the trials of one neighbor. */
  private static final int UNTRIED_EF = 400;

  /** With a lower recall in the widest of those trials, that ef would miss the default target. */
  private static final double ALMOST_ENOUGH = 0.92;

  private final IndexView index;
  private final HnswSearch search;
  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final GraphSearcher walk;
  private final Scratch.Pool scratches;
  private final QuickCalibration quick;
  private final Object publishing = new Object();

  private volatile RecallCalibration learnt = RecallCalibration.NONE;

  /** How often the index got other codes; guarded by {@link #publishing}. */
  private int changes;

  /** Creates a calibrator that has measured nothing yet. */
  public RecallCalibrator(
      IndexView index, HnswSearch search, GraphSearcher walk, Scratch.Pool scratches) {
    this.index = index;
    this.search = search;
    this.vectors = index.vectors();
    this.graph = index.graph();
    this.walk = walk;
    this.scratches = scratches;
    this.quick = new QuickCalibration(index, search, scratches);
  }

  /** The latest result, or {@link RecallCalibration#NONE}. */
  public RecallCalibration calibration() {
    return learnt;
  }

  /** Takes what an index with the same graph and codes knows. */
  public void learn(RecallCalibration known) {
    learnt = known;
  }

  /** Forgets what was learnt: the index has got other codes. */
  public void forget() {
    synchronized (publishing) {
      changes++;
      learnt = RecallCalibration.NONE;
    }
  }

  /** Learns how far neighbours are, among the first {@code rows} rows, which are inserted. */
  public synchronized void profile(int rows) {
    int before = changes();
    RecallCalibration found =
        learnt.with(
            RankProfile.of(vectors, rows, walk, scratches, SharedWork.onCaller("a profile")));
    publish(before, found);
  }

  /** Learns besides how much is found. */
  public synchronized void run(int rows, BuildOptions options) {
    int before = changes();
    RankProfile profile = RankProfile.of(vectors, rows, walk, scratches, options.work());
    // The trials go by it, as later searches will.
    publish(before, learnt.with(profile));
    if (rows < QuantizationChoice.LEAST_ROWS) {
      publish(before, new RecallCalibration(rows, profile, List.of(), ForeignRecall.NONE));
      return;
    }
    HeldOutQueries trials =
        new HeldOutQueries(index, search, rows, HeldOutQueries.Size.FULL, scratches, options);
    List<RecallCurve> recall = trials.run();
    ForeignRecall foreign =
        recall.isEmpty()
            ? ForeignRecall.NONE
            : ForeignRecall.measure(trials, vectors.metric(), 1 - RecallCurve.LEAST_MISSED);
    publish(before, new RecallCalibration(rows, profile, recall, foreign));
  }

  /**
   * Prepares the default searches of a graph whose first rows were just linked, before searches
   * count them as linked. What {@code beforeRow} throws ends it.
   */
  public void prepareFor(int rows, Runnable beforeRow) {
    quick.measureAhead(rows, beforeRow);
  }

  /** Whether no search was tried, or when there were less than two thirds as many rows. */
  public boolean isDue(int rows) {
    return rows >= QuantizationChoice.LEAST_ROWS && rows / 3 * 2 >= learnt.rows();
  }

  /** The ef of a search for k neighbours; empty if no ef is known to be enough. */
  public Optional<SearchEf> ef(IndexEffort effort, int k) {
    RecallCalibration known = learnt;
    // One run of linking can outgrow the trials many times, and their ef then finds too little.
    boolean isCalibrated = !known.recall().isEmpty() && graph.size() / OUTGROWN <= known.rows();
    Optional<SearchEf> chosen =
        isCalibrated || effort.asked() instanceof SearchEffort.Width
            ? ef(known, foreign(known, effort), vectors.metric().metric(), effort, k)
            : uncalibratedEf(effort, k);
    return chosen.map(found -> found.withEf(search.ef(k, found.ef())));
  }

  /**
   * Releases up to 0.3.0 stored no trials of foreign queries, so the first search that needs them
   * runs them. The trials scan all vectors, which a search must not wait for if they are mapped.
   */
  private ForeignRecall foreign(RecallCalibration known, IndexEffort effort) {
    boolean isMissing =
        effort.hasTarget() && effort.allowsForForeignQueries() && !known.foreign().isMeasured();
    if (!isMissing || !(vectors instanceof HeapVectors)) {
      return known.foreign();
    }
    ForeignRecall measured = quick.estimate().foreign();
    if (measured.isMeasured()) {
      // The calibration follows the graph when the graph leaves the heap.
      synchronized (publishing) {
        learnt = learnt.equals(known) ? known.with(measured) : learnt;
      }
    }
    return measured;
  }

  private Optional<SearchEf> uncalibratedEf(IndexEffort effort, int k) {
    if (!effort.isDefault()) {
      return Optional.empty();
    }
    quick.searched();
    // A graph that is scanned at the least ef is scanned whatever a calibration would find.
    if (search.scans(index.linked(), effort.leastEf())) {
      return forQueries(1, ForeignRecall.NONE, index.linked(), learnt, effort, k);
    }
    QuickCalibration.Estimate found = quick.estimate();
    return forQueries(found.ef(k), found.foreign(), index.linked(), learnt, effort, k);
  }

  /** The recall of searches that try so hard; 1 where they compare all rows. */
  public OptionalDouble recall(IndexEffort effort, int k) {
    RecallCalibration known = learnt;
    if (known.recall().isEmpty()) {
      return OptionalDouble.empty();
    }
    // Statistics do not wait for trials.
    Optional<SearchEf> chosen = ef(known, known.foreign(), vectors.metric().metric(), effort, k);
    return recall(known, k, chosen.map(found -> found.withEf(search.ef(k, found.ef()))));
  }

  /** The same as far as a calibration alone can tell. */
  public static OptionalDouble recall(
      RecallCalibration known, Metric metric, IndexEffort effort, int k) {
    return recall(known, k, ef(known, known.foreign(), metric, effort, k));
  }

  private static OptionalDouble recall(RecallCalibration known, int k, Optional<SearchEf> chosen) {
    return chosen.map(found -> known.recall(k, found.ef())).orElse(OptionalDouble.of(1));
  }

  /** Trials must find more than the target, so that queries find that much. */
  private static Optional<SearchEf> ef(
      RecallCalibration known, ForeignRecall foreign, Metric metric, IndexEffort effort, int k) {
    if (!(effort.asked() instanceof SearchEffort.RecallTarget target)) {
      return Optional.of(SearchEf.of(Math.max(k, ((SearchEffort.Width) effort.asked()).ef())));
    }
    double missed = metric == Metric.DOT ? DOT_MISSED : MISSED;
    double recall = 1 - missed * (1 - target.recall());
    OptionalInt ofRows = known.ef(k, recall);
    if (ofRows.isEmpty()
        && effort.isDefault()
        && (k > 1 || known.recall(1, UNTRIED_EF).orElse(0) >= ALMOST_ENOUGH)) {
      // The trials of one neighbor end at a small ef. The ef of more neighbors spares a scan.
      int least = k == 1 ? UNTRIED_EF : 0;
      ofRows =
          known.ef(Math.max(k, QuickCalibration.K), recall).stream()
              .map(ef -> Math.max(least, ef))
              .findAny();
    }
    return ofRows.isEmpty()
        ? Optional.empty()
        : forQueries(ofRows.getAsInt(), foreign, known.rows(), known, effort, k);
  }

  /** The ef for real queries under a recall target, given the one that held-out rows need. */
  private static Optional<SearchEf> forQueries(
      double ofRows,
      ForeignRecall foreign,
      int rows,
      RecallCalibration known,
      IndexEffort effort,
      int k) {
    double ef = ofRows * effort.widening();
    double foreignEf = 0;
    if (effort.allowsForForeignQueries()
        && effort.asked() instanceof SearchEffort.RecallTarget target) {
      double weight = Math.min(1, Math.sqrt(rows / FULL_MARGIN_ROWS));
      ef *= 1 + weight * margin(target, k);
      ef *= Float.isFinite(known.slack(k, (int) Math.ceil(ef))) ? 1 : 1 + weight * FIXED_EF_MARGIN;
      foreignEf = foreign.ef(k, target.recall()) * effort.widening();
    }
    return SearchEf.of(Math.max(effort.leastEf(), ef), foreignEf, foreign);
  }

  /**
   * The share by which queries of another kind need a larger ef than held-out rows. It is fitted to
   * single words that search definitions, which are harder than questions. For k = 10, it is 0.6 at
   * recall 0.9, 0.8 at 0.95 and 1.8 at 0.99.
   */
  private static double margin(SearchEffort.RecallTarget target, int k) {
    return MARGIN
        / Math.sqrt(Math.max(RecallCurve.LEAST_MISSED, 1 - target.recall()))
        / Math.cbrt(k);
  }

  private int changes() {
    synchronized (publishing) {
      return changes;
    }
  }

  private void publish(int before, RecallCalibration found) {
    synchronized (publishing) {
      if (changes == before) {
        learnt = found;
      }
    }
  }
}
