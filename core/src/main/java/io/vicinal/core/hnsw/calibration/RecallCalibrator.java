package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.Metric;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.vector.IndexVectors;
import java.util.List;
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

  private final IndexView index;
  private final HnswSearch search;
  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final GraphSearcher walk;
  private final Scratch.Pool scratches;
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
    RecallCalibration found = learnt.with(RankProfile.of(vectors, rows, walk, scratches));
    publish(before, found);
  }

  /** Learns besides how much is found; what {@code beforeRow} throws ends it. */
  public synchronized void run(int rows, Runnable beforeRow) {
    int before = changes();
    RankProfile profile = RankProfile.of(vectors, rows, walk, scratches);
    // The trials go by it, as later searches will.
    publish(before, learnt.with(profile));
    Scratch scratch = scratches.borrow();
    List<RecallCurve> recall = new HeldOutQueries(index, search, rows, beforeRow).run(scratch);
    scratches.giveBack(scratch);
    publish(before, new RecallCalibration(rows, profile, recall));
  }

  /** Whether no search was tried, or when there were less than two thirds as many rows. */
  public boolean isDue(int rows) {
    return rows >= QuantizationChoice.LEAST_ROWS && rows / 3 * 2 >= learnt.rows();
  }

  /** The ef of a search for k neighbours; empty if none is known to do. */
  public OptionalInt ef(SearchEffort effort, int k) {
    OptionalInt asked =
        effort instanceof SearchEffort.RecallTarget target
            ? ef(target, k)
            : OptionalInt.of(((SearchEffort.Width) effort).ef());
    return asked.isPresent() ? OptionalInt.of(search.ef(k, asked.getAsInt())) : asked;
  }

  /**
   * One run of linking can outgrow the trials many times, and the calibrated ef then finds too
   * little.
   */
  private OptionalInt ef(SearchEffort.RecallTarget target, int k) {
    RecallCalibration known = learnt;
    return graph.size() / OUTGROWN > known.rows()
        ? OptionalInt.empty()
        : ef(known, vectors.metric().metric(), target, k);
  }

  /** The recall of searches that try so hard; 1 where they compare all rows. */
  public OptionalDouble recall(SearchEffort effort, int k) {
    RecallCalibration known = learnt;
    if (known.recall().isEmpty()) {
      return OptionalDouble.empty();
    }
    OptionalInt ef = ef(effort, k);
    return ef.isPresent() ? known.recall(k, ef.getAsInt()) : OptionalDouble.of(1);
  }

  /** The same as far as a calibration alone can tell. */
  public static OptionalDouble recall(
      RecallCalibration known, Metric metric, SearchEffort effort, int k) {
    OptionalInt ef =
        effort instanceof SearchEffort.RecallTarget target
            ? ef(known, metric, target, k)
            : OptionalInt.of(Math.max(k, ((SearchEffort.Width) effort).ef()));
    return ef.isPresent() ? known.recall(k, ef.getAsInt()) : OptionalDouble.of(1);
  }

  /** Trials must find more than the target, so that queries find that much. */
  private static OptionalInt ef(
      RecallCalibration known, Metric metric, SearchEffort.RecallTarget target, int k) {
    double missed = metric == Metric.DOT ? DOT_MISSED : MISSED;
    return known.ef(k, 1 - missed * (1 - target.recall()));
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
