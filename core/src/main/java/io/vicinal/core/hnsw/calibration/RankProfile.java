package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.Metric;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the average ratio between the distances of a row's ef-th and k-th neighbors.
 *
 * <p>A graph search expands what is nearer than the ef-th of what it has found: much or little, as
 * the neighbourhood of the query is dense or not. A walk that expands what is within a constant
 * multiple of the distance of the k-th instead costs as much on average, spends less on easy
 * queries and more on hard ones, and finds more (Al-Jazzazi and others, "Distance Adaptive Beam
 * Search for Provably Accurate Graph-Based Nearest Neighbor Search", arXiv 2505.15636). The profile
 * translates an ef into that multiple. Immutable.
 */
public final class RankProfile {
  /** The neighbours that are looked at, by their place; between them the line of logarithms. */
  private static final int[] PLACES = {
    1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512
  };

  /** A greater ef is not translated. */
  private static final int WIDEST = PLACES[PLACES.length - 1];

  /** Rows whose neighbours are looked at. */
  private static final int ROWS = 64;

  /**
   * Of so few different ranks, as those of vectors of bits, many values of ef have the same
   * multiple, and a little more makes a walk much longer.
   */
  private static final int LEAST_DIFFERENT = WIDEST / 4;

  /** Knows no multiple. */
  public static final RankProfile UNKNOWN = new RankProfile(new double[0]);

  /** The mean logarithm of the rank of the neighbour at each of the places. */
  private final double[] logarithms;

  private RankProfile(double[] logarithms) {
    this.logarithms = logarithms;
  }

  /**
   * The profile of rows all over the first rows of an index, which are inserted. It knows no
   * multiple of ranks that may be negative, and none for a small index or one where most of a row's
   * neighbours are as far as others.
   */
  static RankProfile of(
      IndexVectors vectors,
      int inserted,
      GraphSearcher walk,
      Scratch.Pool scratches,
      SharedWork work) {
    if (inserted < QuantizationChoice.LEAST_ROWS || vectors.metric().metric() == Metric.DOT) {
      return UNKNOWN;
    }
    double[] sums = new double[PLACES.length];
    int rows = 0;
    int different = 0;
    List<long[]> surroundings =
        work.map(
            ROWS,
            i ->
                scratches.with(scratch -> {
                  vectors.copy(IndexVectors.spread(i, ROWS, inserted), scratch.prepared);
                  walk.search(scratch.vectorQuery.set(scratch.prepared, 0), WIDEST + 1, scratch);
                  return Arrays.copyOf(scratch.pool.sorted(), scratch.pool.size());
                }));
    for (long[] found : surroundings) {
      // The nearest is the row itself.
      // Where vectors are so far that their ranks overflow, there is no multiple.
      if (found.length > WIDEST
          && Candidates.rank(found[1]) > 0
          && Candidates.rank(found[WIDEST]) < Float.POSITIVE_INFINITY) {
        rows++;
        different += different(found);
        for (int i = 0; i < PLACES.length; i++) {
          sums[i] += Math.log(Candidates.rank(found[PLACES[i]]));
        }
      }
    }
    for (int i = 0; i < PLACES.length; i++) {
      sums[i] /= rows;
    }
    return different <= rows * LEAST_DIFFERENT ? UNKNOWN : new RankProfile(sums);
  }

  /** How many of the neighbours are farther than the one before. */
  private static int different(long[] sorted) {
    int different = 0;
    for (int i = 1; i <= WIDEST; i++) {
      different += Candidates.rank(sorted[i]) > Candidates.rank(sorted[i - 1]) ? 1 : 0;
    }
    return different;
  }

  /**
   * The inverse of {@link #logarithms}.
   *
   * @throws IllegalArgumentException for another number of them, and for one that is not finite
   */
  public static RankProfile of(List<Double> logarithms) {
    if (!logarithms.isEmpty() && logarithms.size() != PLACES.length) {
      throw new IllegalArgumentException(
          logarithms.size() + " logarithms of ranks; expected none or " + PLACES.length);
    }
    if (!logarithms.stream().allMatch(Double::isFinite)) {
      throw new IllegalArgumentException("logarithms of ranks that are not finite");
    }
    return new RankProfile(logarithms.stream().mapToDouble(Double::doubleValue).toArray());
  }

  /** The mean logarithms of the ranks of neighbours at some places; none if they are unknown. */
  public List<Double> logarithms() {
    return Arrays.stream(logarithms).boxed().toList();
  }

  /**
   * The multiple of the k-th rank within which a walk of that ef expands; infinite where it is not
   * known.
   */
  float slack(int k, int ef) {
    return k < ef && ef <= WIDEST && logarithms.length > 0
        ? (float) Math.exp(logarithm(ef) - logarithm(k))
        : Float.POSITIVE_INFINITY;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RankProfile profile && Arrays.equals(logarithms, profile.logarithms);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(logarithms);
  }

  private double logarithm(int place) {
    int next = Arrays.binarySearch(PLACES, place);
    if (next >= 0) {
      return logarithms[next];
    }
    int after = -next - 1;
    double part =
        Math.log(place / (double) PLACES[after - 1])
            / Math.log(PLACES[after] / (double) PLACES[after - 1]);
    return logarithms[after - 1] + part * (logarithms[after] - logarithms[after - 1]);
  }
}
