package io.vicinal.core.hnsw.calibration;

import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.VectorQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Searches for rows that are held out of the graph, to measure the recall at each ef.
 *
 * <p>A row that is searched for is hidden: its own links, which lead to its neighbours, are not
 * there for a query. So are its <em>twins</em>, the rows that are much nearer to it than any other,
 * whose links would do as well; and of rows with one vector only the original counts. On images,
 * texts and clusters, recall was then a little below that of queries that were no rows, at every ef
 * and k (docs/decisions/0009).
 *
 * <p>Queries may be rows, too, as when duplicates are looked for. Their own row is found easily, as
 * a rule; not where most others are equally far, so that none leads there. So for one neighbour the
 * rows are also searched for as they are, and what is found less counts.
 *
 * <p>Rows may be added after those that are tried. One thread.
 */
final class HeldOutQueries {
  /** Neighbours searched for. */
  private static final int[] KS = {1, 10, 100};

  /** How many rows are searched for at most. */
  private static final int MOST = 512;

  /** The number of trials times their ef, unless that would leave too few trials. */
  private static final int EF_BUDGET = 16_384;

  private static final int LEAST = 48;

  /** Neighbours that the trials of one ef look for at least. */
  private static final int LEAST_NEIGHBORS = 512;

  private static final int ODD = 101;

  /** Each ef is that much of the one before. */
  private static final double STEP = 1.5;

  /** Wider searches are not tried, and none so many times wider than k. */
  private static final int WIDEST = 1600;

  private static final int WIDEST_OF_ONE = 256;

  /** With so much found, wider searches are not tried. */
  private static final double ENOUGH = 0.9999;

  /** A row has so many twins at most, itself included; more are a region that queries come to. */
  private static final int MOST_TWINS = 32;

  /** The rank of the next row is so many times that of the farthest twin, or more. */
  private static final int TWIN_GAP = 9;

  private final HnswSearch search;
  private final ExactSearch exact;
  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final int rows;
  private final IntPredicate accept;

  /**
   * Trials of an index.
   *
   * @param rows the first so many rows count, all of which are inserted
   * @param beforeRow is called before a row is looked at; what it throws ends the trials
   */
  HeldOutQueries(IndexView index, HnswSearch search, int rows, Runnable beforeRow) {
    this.search = search;
    this.exact = index.exact();
    this.vectors = index.vectors();
    this.graph = index.graph();
    this.rows = rows;
    this.accept =
        row -> {
          beforeRow.run();
          return row < rows && (!graph.hasCopies() || graph.original(row) == row);
        };
  }

  /** A curve for each number of neighbours that the index has enough rows for; none if small. */
  List<RecallCurve> run(Scratch scratch) {
    List<RecallCurve> curves = new ArrayList<>();
    if (rows < QuantizationChoice.LEAST_ROWS) {
      return curves;
    }
    List<HeldOut> held = heldOut(MOST, KS[KS.length - 1], scratch);
    for (int i = 0; i < KS.length && !held.isEmpty(); i++) {
      curves.add(curve(KS[i], held, scratch));
    }
    return curves;
  }

  /** Measures on a few rows, with an ever larger ef until a recall or the widest ef is reached. */
  RecallCurve sample(int count, int k, double recall, int widest, Scratch scratch) {
    List<Trial> trials = heldOut(count, k, scratch).stream().map(row -> row.trial(k)).toList();
    List<RecallCurve.Point> points = new ArrayList<>();
    double found = 0;
    for (double ef = k; ef <= widest && found < recall && !trials.isEmpty(); ef *= STEP) {
      RecallCurve.Point point = point((int) Math.ceil(ef), trials, scratch);
      points.add(point);
      found = point.recall();
    }
    return new RecallCurve(k, points);
  }

  /** Rows all over the index, and so are the first of them; none that cannot be hidden. */
  private List<HeldOut> heldOut(int count, int k, Scratch scratch) {
    // An odd number steps through a power of two of places in an irregular order.
    int[] sample =
        IntStream.range(0, count)
            .map(i -> graph.original(IndexVectors.spread(i * ODD % MOST, MOST, rows)))
            .distinct()
            .toArray();
    List<float[]> queries = Arrays.stream(sample).mapToObj(this::vector).toList();
    List<IndexResult> found = exact.nearest(queries, k + MOST_TWINS, accept, Runnable::run, 1);
    int entry = HnswGraph.entryNode(graph.entry());
    return IntStream.range(0, sample.length)
        .mapToObj(i -> heldOut(sample[i], found.get(i).ordinals(), scratch))
        .filter(row -> !row.isTwin(entry) && row.twins.length < row.nearest.length)
        .toList();
  }

  private float[] vector(int row) {
    float[] vector = new float[vectors.dimension()];
    vectors.copy(row, vector);
    return vector;
  }

  private HeldOut heldOut(int row, int[] neighbors, Scratch scratch) {
    vectors.copy(row, scratch.prepared);
    VectorQuery query = scratch.vectorQuery.set(scratch.prepared, 0);
    long[] nearest =
        Arrays.stream(neighbors)
            .mapToLong(each -> Candidates.of(query.rank(each), each))
            .sorted()
            .toArray();
    // Inner products have no 0 that others are near to; the row's own rank stands for it.
    float own = query.rank(row);
    int twins = 0;
    for (int i = 1; i < Math.min(MOST_TWINS, nearest.length); i++) {
      float spread =
          Math.max(own - Candidates.rank(nearest[0]), Candidates.rank(nearest[i - 1]) - own);
      twins = Candidates.rank(nearest[i]) - own > TWIN_GAP * spread ? i : twins;
    }
    // It need not be one of the nearest: longer rows may displace it by their inner product.
    IntStream others = Arrays.stream(nearest, 0, twins).mapToInt(Candidates::node);
    return new HeldOut(
        row, IntStream.concat(IntStream.of(row), others).distinct().toArray(), nearest);
  }

  private RecallCurve curve(int k, List<HeldOut> held, Scratch scratch) {
    List<List<Trial>> kinds = new ArrayList<>();
    kinds.add(held.stream().map(row -> row.trial(k)).toList());
    if (k == 1) {
      kinds.add(held.stream().map(row -> row.present().trial(k)).toList());
    }
    List<RecallCurve.Point> points = new ArrayList<>();
    int widest = Math.min(Math.min(WIDEST, WIDEST_OF_ONE * k), rows);
    for (double next = k; next <= widest; next *= STEP) {
      int ef = (int) Math.ceil(next);
      int tried = count(k, ef, held);
      RecallCurve.Point point =
          kinds.stream()
              .map(trials -> point(ef, trials.subList(0, tried), scratch))
              .min(Comparator.comparingDouble(RecallCurve.Point::recall))
              .orElseThrow();
      points.add(point);
      if (point.recall() >= ENOUGH) {
        break;
      }
    }
    return new RecallCurve(k, points);
  }

  /** How many trials an ef has. */
  private static int count(int k, int ef, List<HeldOut> held) {
    int least = Math.max(LEAST, LEAST_NEIGHBORS / k);
    return Math.min(held.size(), Math.max(least, Math.min(MOST, EF_BUDGET / ef)));
  }

  private RecallCurve.Point point(int ef, List<Trial> trials, Scratch scratch) {
    double sum = 0;
    double squares = 0;
    for (Trial trial : trials) {
      // A wider search hardly ever loses a neighbor, and most trials are complete at a small ef.
      double recall = trial.isComplete ? 1 : recall(trial, ef, scratch);
      trial.isComplete = recall == 1;
      sum += recall;
      squares += recall * recall;
    }
    double mean = sum / trials.size();
    double variance = Math.max(0, squares / trials.size() - mean * mean);
    return new RecallCurve.Point(
        ef, trials.size(), Math.min(1, mean), Math.sqrt(variance / trials.size()));
  }

  private double recall(Trial trial, int ef, Scratch scratch) {
    int k = trial.nearest.count();
    vectors.copy(trial.held.row, scratch.prepared);
    scratch.hidden = trial.held.twins;
    CandidatePool found;
    try {
      found = search.walkOriginals(k, ef, null, scratch);
    } finally {
      scratch.hidden = Scratch.NO_NODES;
    }
    return trial.nearest.foundIn(found.sorted(), found.size()) / (double) k;
  }

  /** A row that is searched for, those that are hidden meanwhile, and the nearest of all. */
  private static final class HeldOut {
    final int row;
    final int[] twins;
    final long[] nearest;

    HeldOut(int row, int[] twins, long[] nearest) {
      this.row = row;
      this.twins = twins;
      this.nearest = nearest;
    }

    boolean isTwin(int node) {
      return Arrays.stream(twins).anyMatch(twin -> twin == node);
    }

    /** The same row, with nothing hidden. */
    HeldOut present() {
      return new HeldOut(row, Scratch.NO_NODES, nearest);
    }

    Trial trial(int k) {
      long[] others =
          Arrays.stream(nearest).filter(each -> !isTwin(Candidates.node(each))).limit(k).toArray();
      return new Trial(this, TrueNeighbors.of(others));
    }
  }

  /** A search for a row, and what it is to find. */
  private static final class Trial {
    final HeldOut held;
    final TrueNeighbors nearest;

    /** Whether a narrower search has found all of them. */
    boolean isComplete;

    Trial(HeldOut held, TrueNeighbors nearest) {
      this.held = held;
      this.nearest = nearest;
    }
  }
}
