package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.exact.TopCandidates;
import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/**
 * Scans lists for one query, and keeps the accepted rows whose rank may be least. A row's bound is
 * its estimated rank less some standard deviations. For one thread.
 */
final class ListScan {

  /** So far above its estimate lies the rank that a near row probably does not exceed. */
  private static final double LIKELY_DEVIATIONS = 0.75;

  /** The error of the query's planes may be this share of that of a row's code. */
  private static final double QUERY_ERROR = 0.5;

  private final IvfFile file;
  private final Metric metric;
  private final float[] listRanks;
  private final QueryPlanes planes;
  private final ListFilter filter;
  private final TopCandidates top = new TopCandidates();

  private final TopCandidates likely = new TopCandidates();
  private final long[] codes;
  private final int[] distances = new int[ListFilter.RUN];

  private final double queryLength;
  private final double deviations;

  /** Under dot, the rank of the centre. */
  private final float origin;

  private float limit;
  private int kept;
  private long scanned;

  // Of the present list: a bound is base + weight · offset − factor · (greatest − slope ·
  // distance).
  private int planeCount;
  private float base;
  private float weight;
  private float greatest;
  private float slope;

  /** A row's likely rank is its bound plus this times its factor. */
  private float spread;

  /**
   * A scan that has seen no row.
   *
   * @param prepared the query as a row of the column's vectors
   * @param width which says how many rows it keeps, and how close its bounds are
   * @param limit a rank beyond which no row is wanted
   */
  ListScan(IvfFile file, float[] prepared, ListFilter filter, int k, int width, float limit) {
    CodeSpace space = file.space();
    float[] query = space.ofQuery(prepared);
    float[] centre = space.centre();
    this.file = file;
    this.metric = space.metric().metric();
    this.listRanks = file.table().ranks(query, metric);
    this.planes = new QueryPlanes(query);
    this.filter = filter;
    this.codes = new long[ListFilter.RUN * file.codeLongs()];
    this.queryLength = Math.sqrt(MetricDistance.squaredLength(query, 0, query.length));
    this.origin = -Kernels.best().dot(prepared, 0, centre, 0, centre.length);
    this.limit = limit;
    this.deviations = IvfSearch.deviations(width);
    top.reset(IvfSearch.mostRescored(width, k));
    likely.reset(k);
  }

  private ListScan(ListScan same, int k) {
    this.file = same.file;
    this.metric = same.metric;
    this.listRanks = same.listRanks;
    this.planes = same.planes;
    this.filter = ListFilter.none(file);
    this.codes = same.codes;
    this.queryLength = same.queryLength;
    this.origin = same.origin;
    this.limit = Float.POSITIVE_INFINITY;
    this.deviations = same.deviations;
    top.reset(k);
    likely.reset(k);
  }

  /** Another scan for the same query and thread, which keeps k rows whatever the filter says. */
  ListScan unfiltered(int k) {
    return new ListScan(this, k);
  }

  /** See {@link ListTable#ranks}. */
  float[] listRanks() {
    return listRanks;
  }

  /** How many rows it has taken for candidates, also if it has dropped them since. */
  int kept() {
    return kept;
  }

  /** How many codes it has compared. */
  long scanned() {
    return scanned;
  }

  /** The ranks that the nearest k rows probably do not exceed, ascending; ends the scan. */
  float[] likelyRanks() {
    int count = likely.finish();
    return Candidates.ranks(likely.sorted(), count);
  }

  /** The {@link Candidates} by ascending bound; ends the scan. */
  long[] finish() {
    int count = top.finish();
    return Arrays.copyOf(top.sorted(), count);
  }

  void scan(int list) {
    begin(list);
    int end = file.table().firstSlot(list + 1);
    for (int slot = file.table().firstSlot(list); slot < end; slot += ListFilter.RUN) {
      scanRun(filter.read(slot, Math.min(ListFilter.RUN, end - slot), codes));
    }
  }

  private void begin(int list) {
    boolean isDot = metric == Metric.DOT;
    double length = isDot ? queryLength : Math.sqrt(Math.max(0, listRanks[list]));
    double ofCodes = RowCode.DEVIATION * length;
    planeCount = planes.countFor(QUERY_ERROR * ofCodes);
    double ofQuery = planes.deviation(planeCount);
    double margin = deviations * Math.sqrt(ofCodes * ofCodes + ofQuery * ofQuery);
    // Under cosine a rank is half the squared distance of the unit vectors.
    weight = isDot ? 0 : metric == Metric.COSINE ? 0.5f : 1;
    double ofProduct = isDot ? 1 : 2 * weight;
    base = isDot ? origin + listRanks[list] : weight * listRanks[list];
    greatest = (float) (ofProduct * (planes.greatestProduct(planeCount) + margin));
    slope = (float) (ofProduct * planes.slope(planeCount));
    spread = (float) (ofProduct * margin * (1 + LIKELY_DEVIATIONS / deviations));
  }

  private void scanRun(int rows) {
    int longs = file.codeLongs();
    scanned += rows;
    planes.distances(codes, rows, planeCount, distances);
    for (int row = 0; row < rows; row++) {
      int end = (row + 1) * longs;
      float product = greatest - slope * distances[row];
      float bound =
          base + weight * RowCode.offset(codes, end) - RowCode.factor(codes, end) * product;
      if (!(bound > limit)) {
        offer(RowCode.ordinal(codes, end), bound, RowCode.factor(codes, end));
      }
    }
  }

  private void offer(int ordinal, float bound, float factor) {
    if (filter.accepts(ordinal)) {
      kept++;
      likely.offer(Candidates.of(bound + spread * factor, ordinal));
      // An estimate that overflowed says nothing against its row.
      top.offer(Candidates.of(Float.isNaN(bound) ? Float.NEGATIVE_INFINITY : bound, ordinal));
      limit = top.farthest() < limit ? top.farthest() : limit;
    }
  }
}
