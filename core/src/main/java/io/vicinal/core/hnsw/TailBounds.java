package io.vicinal.core.hnsw;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.TailCodes.Block;
import io.vicinal.core.hnsw.TailCodes.Rounding;

/**
 * The least rank that a row can have for a query, by its {@linkplain TailCodes codes}. One thread.
 *
 * <p>With the centre c, a row is {@code c + u}. Let v be the query, less c if the metric is
 * Euclidean. The rank is then {@code |v|² + |u|² − 2 v·u}, or {@code base − v·c − v·u}. Both are
 * rounded, {@code u = û + e} and {@code v = v̂ + f}, and the kernel has {@code v̂·û} exactly. By
 * Cauchy and Schwarz
 *
 * <pre>v·u = v̂·û + v̂·e + f·u ≤ v̂·û + (|v| + |f|) |e| + |f| |u|</pre>
 *
 * <p>{@link RankBounds#slack} covers what float32 loses in the rank that is computed from the
 * vectors, and the far smaller roundings here. So a scan that skips the rows whose bound is beyond
 * its farthest candidate finds what one of all vectors finds, bit for bit.
 */
final class TailBounds {
  /** The code of 0 in a query, which has 7 bits. */
  private static final int ZERO = 64;

  private final DistanceKernels kernels = Kernels.best();
  private final RankBounds bounds;
  private final int dimension;
  private final int ints;
  private final Rounding query;
  private final float[] origin;

  /** The codes of the query, in the order of {@link DistanceKernels#dotBytes}. */
  private final short[] codes;

  /** Rows of one block, which the caller puts here. */
  final int[] rows = new int[TailCodes.ROWS];

  private final int[][] arrays = new int[1][];
  private final int[] places = new int[2 * TailCodes.ROWS];
  private final int[] products = new int[TailCodes.ROWS];
  private final double[] least = new double[TailCodes.ROWS];

  /** The part of each rank that does not depend on the row. */
  private double base;

  /** How much longer than {@code |u|} a row can be, as the rank is computed. */
  private double reach;

  TailBounds(IndexVectors vectors) {
    this.bounds = new RankBounds(vectors.metric().metric(), vectors.width());
    this.dimension = vectors.dimension();
    this.ints = TailCodes.ints(dimension);
    this.query = new Rounding(dimension);
    this.origin = new float[dimension];
    this.codes = new short[query.codes.length];
  }

  /** Takes a prepared query, for blocks with that centre. */
  void set(float[] prepared, float[] centre) {
    query.round(prepared, 0, bounds.usesCentre() ? centre : origin, ZERO);
    for (int i = 0; i < codes.length; i++) {
      int inLine = i % TailCodes.LINE;
      codes[i - inLine + inLine / 2 + inLine % 2 * TailCodes.LINE / 2] = (short) query.codes[i];
    }
    base = bounds.base(query.length * query.length);
    reach = 0;
    if (!bounds.usesCentre()) {
      for (int i = 0; i < dimension; i++) {
        base -= (double) prepared[i] * centre[i];
      }
      reach = Math.sqrt(MetricDistance.squaredLength(centre, 0, dimension));
    }
  }

  /** Whether the ranks of a block's rows have bounds: not where float32 may overflow. */
  boolean holdFor(Block block) {
    return query.length + reach + block.longest() <= RankBounds.LONGEST;
  }

  /** The least ranks of the first {@code count} of {@link #rows}; until the next call. */
  double[] of(Block block, int count) {
    for (int i = 0; i < count; i++) {
      places[2 * i + 1] = (rows[i] & (TailCodes.ROWS - 1)) * ints;
    }
    arrays[0] = block.codes();
    kernels.dotBytes(arrays, places, count, codes, ints, products);
    long shift = (long) TailCodes.ZERO * (query.sum - ZERO * dimension);
    double lowest = base - bounds.slack(query.length, reach + block.longest());
    double halfSquare = bounds.usesCentre() ? 0.5 : 0;
    double rounded = query.length + query.error;
    for (int i = 0; i < count; i++) {
      int row = rows[i] & (TailCodes.ROWS - 1);
      long product = products[i] - shift - (long) ZERO * block.sums()[row];
      double length = block.lengths()[row];
      double score =
          query.step * block.steps()[row] * (double) product
              + rounded * block.errors()[row]
              + (query.error - halfSquare * length) * length;
      least[i] = bounds.rank(score, lowest);
    }
    return least;
  }
}
