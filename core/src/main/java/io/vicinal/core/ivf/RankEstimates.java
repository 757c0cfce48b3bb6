package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.Kernels;

/**
 * Estimates the ranks of an index's lists and codes for one query. A row's <em>bound</em> is its
 * estimated rank less some standard deviations. For one thread.
 */
final class RankEstimates {

  /** The error of the query's planes may be this share of that of a row's code. */
  private static final double QUERY_ERROR = 0.5;

  /** A rough bound lies so many deviations lower, so that it hardly adds to what bounds lose. */
  private static final double ROUGH_CAUTION = 1;

  private final boolean isDot;
  private final float[] query;
  private final float[] listRanks;
  private final QueryPlanes planes;
  private final int longs;
  private final double deviations;

  /** Under dot, the rank of the centre. */
  private final float origin;

  /** Of a squared distance in a rank. Under cosine that is half of it, and under dot none. */
  private final float weight;

  private int present = -1;

  // Of the present list. A bound is base + weight · offset − factor · (greatest − slope ·
  // distance).
  private int planeCount;
  private float base;
  private float greatest;
  private float slope;
  private float deviation;
  private float roughMargin;
  private float roughUnit;

  /**
   * Ranks the lists.
   *
   * @param prepared the query as a row of the column's vectors
   * @param deviations by which a bound lies below its estimate
   */
  RankEstimates(IvfFile file, float[] prepared, double deviations) {
    CodeSpace space = file.space();
    Metric metric = space.metric().metric();
    this.query = space.ofQuery(prepared);
    float[] centre = space.centre();
    this.isDot = metric == Metric.DOT;
    this.listRanks = file.table().ranks(query, metric);
    this.planes = new QueryPlanes(query);
    this.longs = file.codeLongs();
    this.deviations = deviations;
    this.origin = -Kernels.best().dot(prepared, 0, centre, 0, centre.length);
    this.weight = isDot ? 0 : metric == Metric.COSINE ? 0.5f : 1;
  }

  /** A copy for another thread, which shares the ranks of the lists. */
  RankEstimates(RankEstimates same) {
    this.isDot = same.isDot;
    this.query = same.query;
    this.listRanks = same.listRanks;
    this.planes = new QueryPlanes(query);
    this.longs = same.longs;
    this.deviations = same.deviations;
    this.origin = same.origin;
    this.weight = same.weight;
  }

  /** The rank that a row at the centroid of a list would have. */
  float ofCentroid(int list) {
    return isDot ? origin + listRanks[list] : weight * listRanks[list];
  }

  /**
   * The rank below which neighbors lie in the first lists, however near they are. That is the rank
   * of the nearest centroid, which is nearer than most of its rows. Under dot it is just their
   * mean, and says nothing.
   */
  float safeRank(int nearestList) {
    return isDot ? Float.NEGATIVE_INFINITY : ofCentroid(nearestList);
  }

  /** Makes a list the present one, whose codes the following methods take. */
  void begin(int list) {
    if (list == present) {
      return;
    }
    present = list;
    double length = isDot ? planes.length() : Math.sqrt(Math.max(0, listRanks[list]));
    double ofCodes = RowCode.DEVIATION * length;
    double ofProduct = isDot ? 1 : 2 * weight;
    planeCount = planes.makeFor(QUERY_ERROR * ofCodes);
    double close = ofProduct * together(ofCodes, planes.deviation(planeCount));
    double rough = ofProduct * together(ofCodes, planes.roughDeviation());
    base = ofCentroid(list);
    greatest = (float) (ofProduct * planes.greatestProduct(planeCount) + deviations * close);
    slope = (float) (ofProduct * planes.slope(planeCount));
    deviation = (float) close;
    roughMargin = (float) ((deviations + ROUGH_CAUTION) * rough);
    roughUnit = (float) (ofProduct * planes.roughUnit());
  }

  private static double together(double deviation, double other) {
    return Math.sqrt(deviation * deviation + other * other);
  }

  /**
   * Finds the rows of a run that may be within a rank, by the query's signs alone. That takes a
   * quarter of the work of their bounds.
   *
   * @param into receives their numbers
   * @return how many they are
   */
  int select(CodeRun run, float rank, int[] into) {
    long[] codes = run.longs();
    int rows = run.rows();
    int count = 0;
    for (int row = 0, end = run.end(0); row < rows; row++, end += longs) {
      float product =
          roughMargin + roughUnit * planes.roughProduct(planes.signDistance(codes, end - longs));
      // Without a branch: a foreign query selects too many rows for it to be predicted.
      into[count] = row;
      count += rank(codes, end, product) > rank ? 0 : 1;
    }
    return count;
  }

  /** The bound of the code that ends before a place. */
  float bound(long[] codes, int end) {
    return rank(codes, end, greatest - slope * planes.distance(codes, end - longs, planeCount));
  }

  /** The estimated rank of that code. */
  float estimate(long[] codes, int end) {
    return bound(codes, end) + lift(codes, end, 0);
  }

  /** The standard deviation of that estimate. */
  float deviation(long[] codes, int end) {
    return deviation * RowCode.factor(codes, end);
  }

  /** What lifts the bound of that code to so many standard deviations above its estimate. */
  float lift(long[] codes, int end, double above) {
    return (float) (deviations + above) * deviation * RowCode.factor(codes, end);
  }

  /** What lifts it as far above its estimate as it lies below. */
  float span(long[] codes, int end) {
    return lift(codes, end, deviations);
  }

  private float rank(long[] codes, int end, float product) {
    return base + weight * RowCode.offset(codes, end) - RowCode.factor(codes, end) * product;
  }
}
