package io.vicinal.core.hnsw.calibration;

import io.vicinal.core.exact.Centre;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.ForeignQueries;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
 * <p>A held-out row lies inside a cluster, so its search cannot end in the wrong one. {@linkplain
 * ForeignQueries Foreign queries} measure that risk, which is greatest among large groups of near
 * duplicates.
 *
 * <p>Rows may be added after those that are tried. For one caller. The results do not depend on the
 * threads that help.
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

  /** With a smaller share of distinct vectors in a sample, some vectors are frequent. */
  private static final double LEAST_DISTINCT = 0.98;

  private final HnswSearch search;
  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final int rows;
  private final Scratch.Pool scratches;
  private final SharedWork work;
  private final Runnable beforeRow;
  private final List<HeldOut> held;
  private final List<HeldOut> foreign;

  /**
   * How much is tried.
   *
   * @param k the most neighbors that a trial looks for
   */
  record Size(int rows, int foreignQueries, int k) {
    /** What {@link #run} needs. */
    static final Size FULL = new Size(MOST, 128, KS[KS.length - 1]);
  }

  /**
   * Draws the queries, and finds their true neighbors in one scan.
   *
   * @param rows the first so many rows count, all of which are inserted
   */
  HeldOutQueries(
      IndexView index,
      HnswSearch search,
      int rows,
      Size size,
      Scratch.Pool scratches,
      BuildOptions options) {
    this.search = search;
    this.vectors = index.vectors();
    this.graph = index.graph();
    this.rows = rows;
    this.scratches = scratches;
    this.work = options.work();
    this.beforeRow = options.beforeRow();
    IntPredicate accept =
        row -> {
          beforeRow.run();
          return row < rows && (!graph.hasCopies() || graph.original(row) == row);
        };
    int[] sample = sampleRows(size.rows());
    List<float[]> queries =
        Stream.concat(Arrays.stream(sample).mapToObj(vectors::copy), drawForeign(size)).toList();
    List<IndexResult> found =
        index
            .exact()
            .nearest(queries, size.k() + MOST_TWINS, accept, work.executor(), work.threadsNow());
    List<HeldOut> all =
        work.map(
            queries.size(),
            i ->
                scratches.with(scratch ->
                    i < sample.length
                        ? heldOut(sample[i], queries.get(i), found.get(i), scratch)
                        : unhidden(queries.get(i), found.get(i), scratch)));
    this.held = all.subList(0, sample.length).stream().filter(this::canHide).toList();
    this.foreign = all.subList(sample.length, all.size());
  }

  /** A curve for each number of neighbours; none if no row can be held out. */
  List<RecallCurve> run() {
    return held.isEmpty() ? List.of() : Arrays.stream(KS).mapToObj(this::curve).toList();
  }

  /** The rank of the k-th true neighbor of each held-out row, ascending. */
  double[] ranksOfRows(int k) {
    return held.stream().mapToDouble(each -> each.rank(k)).sorted().toArray();
  }

  /** The rank of the nearest row that any foreign query has; 0 without such queries. */
  double leastForeignRank() {
    return foreign.stream().mapToDouble(each -> each.rank(1)).min().orElse(0);
  }

  /**
   * Measures the held-out rows with an ever larger ef until a recall or the widest ef is reached.
   */
  RecallCurve sample(int k, double recall, int widest) {
    return widen(
        held, k, curve -> curve.triedEf(recall).isPresent() || curve.widestEf() * STEP > widest);
  }

  /**
   * Measures foreign queries with an ever larger ef, until they vouch for a recall, miss nothing,
   * or cost as much as a scan.
   */
  RecallCurve sampleForeign(int k, double recall) {
    Predicate<RecallCurve> isEnough =
        curve ->
            curve.ef(recall).isPresent()
                || curve.triedEf(ENOUGH).isPresent()
                || search.scans(rows, curve.widestEf());
    return widen(foreign, k, isEnough);
  }

  /** Whether a sample of the rows has a noticeable share of duplicate vectors. */
  boolean hasFrequentVectors() {
    return sampleRows(MOST).length < LEAST_DISTINCT * Math.min(MOST, rows);
  }

  private RecallCurve widen(List<HeldOut> queries, int k, Predicate<RecallCurve> isEnough) {
    List<Trial> trials = queries.stream().map(each -> each.trial(k)).toList();
    List<RecallCurve.Point> points = new ArrayList<>();
    for (double ef = k; !trials.isEmpty(); ef *= STEP) {
      points.add(point((int) Math.ceil(ef), trials));
      if (isEnough.test(new RecallCurve(k, points))) {
        break;
      }
    }
    return new RecallCurve(k, points);
  }

  /** Distinct originals from all over the index; the first of them are spread as widely. */
  private int[] sampleRows(int count) {
    // An odd number steps through a power of two of places in an irregular order.
    return IntStream.range(0, count)
        .map(i -> graph.original(IndexVectors.spread(i * ODD % MOST, MOST, rows)))
        .distinct()
        .toArray();
  }

  private Stream<float[]> drawForeign(Size size) {
    float[] centre = Centre.median(vectors.dimension(), rows, vectors::copy);
    int[] mixed = ForeignQueries.sample(rows).map(graph::original).distinct().toArray();
    return new ForeignQueries(vectors, centre, graph.seed())
        .draw(size.foreignQueries(), mixed, work).stream();
  }

  private static HeldOut unhidden(float[] vector, IndexResult neighbors, Scratch scratch) {
    return new HeldOut(vector, Scratch.NO_NODES, ranked(load(vector, scratch), neighbors));
  }

  private boolean canHide(HeldOut row) {
    return !row.hides(HnswGraph.entryNode(graph.entry())) && row.hidden.length < row.nearest.length;
  }

  /** Makes a prepared vector the query of the scratch. */
  private static VectorQuery load(float[] vector, Scratch scratch) {
    System.arraycopy(vector, 0, scratch.prepared, 0, vector.length);
    return scratch.vectorQuery.set(scratch.prepared, 0);
  }

  private static long[] ranked(VectorQuery query, IndexResult neighbors) {
    return Arrays.stream(neighbors.ordinals())
        .mapToLong(each -> Candidates.of(query.rank(each), each))
        .sorted()
        .toArray();
  }

  private static HeldOut heldOut(int row, float[] vector, IndexResult neighbors, Scratch scratch) {
    VectorQuery query = load(vector, scratch);
    long[] nearest = ranked(query, neighbors);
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
        vector, IntStream.concat(IntStream.of(row), others).distinct().toArray(), nearest);
  }

  private RecallCurve curve(int k) {
    List<List<Trial>> kinds = new ArrayList<>();
    kinds.add(held.stream().map(row -> row.trial(k)).toList());
    if (k == 1) {
      kinds.add(held.stream().map(row -> row.present().trial(k)).toList());
    }
    List<RecallCurve.Point> points = new ArrayList<>();
    int widest = Math.min(Math.min(WIDEST, WIDEST_OF_ONE * k), rows);
    for (double next = k; next <= widest; next *= STEP) {
      int ef = (int) Math.ceil(next);
      int tried = count(k, ef);
      RecallCurve.Point point =
          kinds.stream()
              .map(trials -> point(ef, trials.subList(0, tried)))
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
  private int count(int k, int ef) {
    int least = Math.max(LEAST, LEAST_NEIGHBORS / k);
    return Math.min(held.size(), Math.max(least, Math.min(MOST, EF_BUDGET / ef)));
  }

  private RecallCurve.Point point(int ef, List<Trial> trials) {
    // A wider search hardly ever loses a neighbor, and most trials are complete at a small ef.
    List<Trial> open = trials.stream().filter(trial -> trial.recall < 1).toList();
    work.eachShare(
        open.size(),
        1,
        (i, end) ->
            open.get(i).recall = scratches.with(scratch -> recall(open.get(i), ef, scratch)));
    double sum = 0;
    double squares = 0;
    for (Trial trial : trials) {
      sum += trial.recall;
      squares += trial.recall * trial.recall;
    }
    double mean = sum / trials.size();
    double variance = Math.max(0, squares / trials.size() - mean * mean);
    return new RecallCurve.Point(
        ef, trials.size(), Math.min(1, mean), Math.sqrt(variance / trials.size()));
  }

  private double recall(Trial trial, int ef, Scratch scratch) {
    beforeRow.run();
    int k = trial.nearest.count();
    load(trial.held.query, scratch);
    scratch.hidden = trial.held.hidden;
    CandidatePool found;
    try {
      found = search.walkOriginals(k, ef, null, scratch);
    } finally {
      scratch.hidden = Scratch.NO_NODES;
    }
    return trial.nearest.foundIn(found.sorted(), found.size()) / (double) k;
  }

  /** A query, the rows that are hidden from its search, and the nearest of all rows. */
  private static final class HeldOut {
    final float[] query;
    final int[] hidden;
    final long[] nearest;

    HeldOut(float[] query, int[] hidden, long[] nearest) {
      this.query = query;
      this.hidden = hidden;
      this.nearest = nearest;
    }

    boolean hides(int node) {
      return Arrays.stream(hidden).anyMatch(each -> each == node);
    }

    /** The same query, with nothing hidden. */
    HeldOut present() {
      return new HeldOut(query, Scratch.NO_NODES, nearest);
    }

    Trial trial(int k) {
      return new Trial(this, TrueNeighbors.of(visible(k)));
    }

    /** The rank of its k-th neighbor, or of its last. */
    float rank(int k) {
      long[] others = visible(k);
      return Candidates.rank(others[others.length - 1]);
    }

    private long[] visible(int k) {
      return Arrays.stream(nearest)
          .filter(each -> !hides(Candidates.node(each)))
          .limit(k)
          .toArray();
    }
  }

  /** A search for a query, and what it is to find. */
  private static final class Trial {
    final HeldOut held;
    final TrueNeighbors nearest;

    /** The share of them that the widest search so far has found. */
    double recall;

    Trial(HeldOut held, TrueNeighbors nearest) {
      this.held = held;
      this.nearest = nearest;
    }
  }
}
