package io.vicinal.core.join;

import java.io.Serializable;
import java.util.Arrays;

/**
 * Says how many of its best lists a query probes: those whose <em>price</em> is within a budget.
 *
 * <p>The n-th list costs {@code n · exp(gap / unit)}, where the {@linkplain CoarseQuantizer#gaps
 * gap} is how much farther its centroid is than the nearest. A query that lies deep in one list so
 * probes fewer than one between many, or far from all. A <em>fixed</em> rule gives every query
 * equally many.
 *
 * @param least lists of a query, which are free
 * @param most lists of a query, whatever their price
 */
public record ProbeRule(double unit, int least, int most, int budget) implements Serializable {
  /** So many cost little beside ranking the centroids, and find pairs across a cell's border. */
  public static final int LEAST_PROBES = 3;

  private static final long serialVersionUID = 1L;

  /** Low enough that the binary search for a budget does not overflow. */
  private static final int HIGHEST_PRICE = Integer.MAX_VALUE / 2;

  /** By gaps, a query probes from a third of the fixed number of lists to three times as many. */
  private static final int SPREAD = 3;

  /** Refuses a unit that is not positive, and limits out of order. */
  public ProbeRule {
    if (!(unit > 0) || least < 1 || most < least) {
      throw new IllegalArgumentException(
          "probes " + least + ".." + most + ", unit " + unit + "; expected 1 or more, and above 0");
    }
  }

  /** So many lists for each query, but {@value #LEAST_PROBES} at least. */
  public static ProbeRule fixed(int probes) {
    int most = Math.max(LEAST_PROBES, probes);
    return new ProbeRule(Double.POSITIVE_INFINITY, most, most, most);
  }

  /**
   * A rule by gaps in place of this fixed one, with a budget that is still to be calibrated. Its
   * unit is twice the median rise of the gaps over the last two thirds of the fixed probes. Where
   * they do not rise, or overflow, the rule stays fixed.
   *
   * @param gaps for each of some queries, those of its best lists in ascending order
   */
  public ProbeRule byGaps(float[][] gaps) {
    double[] rises =
        Arrays.stream(gaps)
            .mapToDouble(own -> (double) gap(own, most - 1) - gap(own, most / SPREAD))
            .sorted()
            .toArray();
    double median = rises[rises.length / 2];
    return median > 0 && Double.isFinite(median)
        ? new ProbeRule(
            2 * median, Math.max(LEAST_PROBES, most / SPREAD), mostByGaps(), HIGHEST_PRICE)
        : this;
  }

  /** The most lists of a query under the rule {@link #byGaps}. */
  public int mostByGaps() {
    return Math.max(most, Math.min(IvfCosts.MOST_PROBES, SPREAD * most));
  }

  private static float gap(float[] gaps, int place) {
    return gaps[Math.min(place, gaps.length - 1)];
  }

  /** This rule with another budget. */
  public ProbeRule withBudget(int other) {
    return new ProbeRule(unit, least, most, other);
  }

  /** Whether all queries probe equally many lists, so that their order does not matter. */
  public boolean isFixed() {
    return least == most;
  }

  /** The ascending prices of the lists that a query may probe, from their ascending gaps. */
  public int[] prices(float[] gaps) {
    int[] prices = new int[Math.min(most, gaps.length)];
    Arrays.setAll(prices, place -> price(gaps, place));
    return prices;
  }

  /** How many lists a query probes, from their ascending gaps. */
  public int probes(float[] gaps) {
    int affordable = 0;
    int end = Math.min(most, gaps.length);
    while (affordable < end) {
      int middle = (affordable + end) >>> 1;
      if (price(gaps, middle) <= budget) {
        affordable = middle + 1;
      } else {
        end = middle;
      }
    }
    return affordable;
  }

  private int price(float[] gaps, int place) {
    if (place < least) {
      return 0;
    }
    // StrictMath, since a repeated task must probe the same lists on any executor.
    double price = (place + 1) * StrictMath.exp(gaps[place] / unit);
    // A gap that is no number has the highest price.
    return price < HIGHEST_PRICE ? (int) Math.ceil(price) : HIGHEST_PRICE;
  }
}
