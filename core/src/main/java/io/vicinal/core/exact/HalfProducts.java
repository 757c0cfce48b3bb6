package io.vicinal.core.exact;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Workspace;
import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.vector.Candidates;
import java.util.Arrays;

/**
 * Turns the float16 products of a {@link Workspace} into lower bounds of float32 ranks. For one
 * thread.
 *
 * <p>Let a and b be a query and a row less the centre. Each query, and all rows together, are
 * scaled by a power of two, which rounds nothing. The device's product p of a and b is then off by
 * at most {@code ε·|a|·|b|}, with these parts of ε and with γ as in {@link RankBounds}:
 *
 * <ul>
 *   <li>2⁻¹¹ for each of three roundings to float16: of a, of b, and of the sum;
 *   <li>4γ for summing in float32, which leaves room for tensor cores that truncate;
 *   <li>γ for components of a that are too small for a normal float16.
 * </ul>
 *
 * <p>With 5γ more for the CPU's own roundings, ε becomes the <em>error</em> e. Since {@code 2|a||b|
 * ≤ |a|² + |b|²}, the error falls into a part of the query and a part of the row, and so one long
 * row loosens no other row's bound:
 *
 * <pre>
 * squared Euclidean:  rank ≥ (1 − e)|a|² + key,  key = (1 − e)|b|² − 2p
 * dot:                rank ≥ |a| · key,          key = −e|b| − p/|a|
 * </pre>
 *
 * <p>Rows that are far shorter than the longest have components and products below the normal
 * float16. That takes away at most {@code width · 2⁻²⁴} more from a scaled product.
 */
final class HalfProducts {
  private static final double HALF_ROUNDINGS = 3.01 * 0x1p-11;

  /** Shorter vectors count as this long, so that no scale or weight leaves the range of a float. */
  private static final double SHORTEST = 0x1p-40;

  private static final int ROW_EXPONENT = 14;
  private static final int QUERY_EXPONENT = -1;

  private final DistanceKernels kernels = Kernels.best();
  private final Workspace workspace;
  private final RankBounds bounds;
  private final boolean euclidean;
  private final float[] centre;
  private final float[] centred;
  private final double error;
  private final double longest;
  private final float rowScale;

  // Of each query of the batch: a rank is at least its base plus its unit times a key.
  private double[] bases = {};
  private double[] units = {};
  private float[] bars = {};
  private int queries;
  private int kept;

  /**
   * Starts without rows.
   *
   * @param metric {@code EUCLIDEAN} or {@code DOT}
   * @param centre padded; the origin under dot
   * @param mostSquares the squared length of the longest row, with the centre not taken away
   */
  HalfProducts(Workspace workspace, Metric metric, float[] centre, float mostSquares) {
    this.workspace = workspace;
    this.bounds = new RankBounds(metric, centre.length);
    this.euclidean = metric == Metric.EUCLIDEAN;
    this.centre = centre;
    this.centred = new float[centre.length];
    this.error = HALF_ROUNDINGS + 10 * bounds.gamma();
    this.longest = length(mostSquares) + length(kernels.dot(centre, 0, centre, 0, centre.length));
    this.rowScale = scale(longest, ROW_EXPONENT);
  }

  private double length(float squares) {
    return Math.max(SHORTEST, bounds.length(squares));
  }

  /** The power of two that gives a length this exponent. */
  private static float scale(double length, int exponent) {
    return Math.scalb(1f, exponent - Math.getExponent(length));
  }

  /** Whether the rows are short enough for the bounds to hold. */
  boolean holdsRows() {
    return longest <= RankBounds.LONGEST;
  }

  /** Adds a prepared, padded row. */
  void addRow(float[] array, int offset) {
    float squares = kernels.tiles().centre(array, offset, centre, centred, 0);
    double bias = euclidean ? (1 - error) * squares : -error * bounds.length(squares);
    workspace.addRow(centred, rowScale, (float) bias);
  }

  /** Has the next batches keep so many rows for each query, and returns their most queries. */
  int keep(int rows) {
    kept = rows;
    int room = workspace.queryRoom(rows);
    bases = new double[room];
    units = new double[room];
    bars = new float[room];
    return room;
  }

  /**
   * Adds a prepared, padded query to the batch, unless it is too long for the bounds to hold.
   *
   * @param farthest the greatest rank that is wanted
   * @param visible how many rows, from the first on, count for the query
   * @return whether the query was added
   */
  boolean addQuery(float[] array, int offset, float farthest, int visible) {
    float squares = kernels.tiles().centre(array, offset, centre, centred, 0);
    double length = length(squares);
    boolean holds = length + longest <= RankBounds.LONGEST; // No for NaN, too.
    if (holds) {
      float scale = scale(length, QUERY_EXPONENT);
      double unit = euclidean ? 1 : length;
      double weight = (euclidean ? 2 : 1 / length) / scale / rowScale;
      double base = euclidean ? squares - error * length * length : 0;
      bases[queries] = base - unit * weight * centre.length * 0x1p-24;
      units[queries] = unit;
      bars[queries] = Math.nextUp((float) ((farthest - bases[queries]) / unit));
      workspace.addQuery(centred, scale, (float) weight, bars[queries++], visible);
    }
    return holds;
  }

  /** Finds the candidates of the batch, whose queries are numbered from 0. */
  void select() {
    if (queries > 0) {
      workspace.select(kept);
    }
    queries = 0;
  }

  /** Copies the candidates of a query in the order of their bounds, and returns their count. */
  int candidates(int query, long[] into) {
    int count = workspace.candidates(query, into);
    Arrays.sort(into, 0, count);
    return count;
  }

  /** The least rank that a candidate of a query can have. */
  double leastRank(int query, long candidate) {
    return bases[query] + units[query] * Candidates.rank(candidate);
  }

  /** The rank below which every row is a candidate, or infinity if every wanted row is one. */
  double coveredRank(int query) {
    float bar = workspace.bar(query);
    return bar < bars[query] ? bases[query] + units[query] * bar : Double.POSITIVE_INFINITY;
  }
}
