package io.vicinal.core.ivf;

import java.util.Arrays;

/**
 * Quantizes a query so that its inner product with the signs of a row is a sum of Hamming
 * distances. A component is {@code step · Σ 2^p · t_p}, where each digit t is 1 or −1, and a plane
 * has the same digit of all components. A scan uses as many of the leading planes as it needs, four
 * at a time. Immutable.
 */
final class QueryPlanes {
  private static final int TOGETHER = 4;
  private static final int MOST = 3 * TOGETHER;

  /** For each four planes, their first words side by side, then their second ones, and so on. */
  private final long[][] planes;

  private final int bits;
  private final double largest;

  QueryPlanes(float[] query) {
    this.bits = query.length;
    this.planes = new long[MOST / TOGETHER][TOGETHER * bits / Long.SIZE];
    float most = Float.MIN_NORMAL;
    for (float component : query) {
      most = Math.max(most, Math.abs(component));
    }
    this.largest = most;
    int half = 1 << (MOST - 1);
    double scale = half / largest;
    for (int i = 0; i < bits; i++) {
      long code = Math.min(2 * half - 1, (int) (query[i] * scale + half));
      for (int plane = 0; plane < MOST; plane++) {
        long digit = code >>> (MOST - 1 - plane) & 1;
        planes[plane / TOGETHER][i / Long.SIZE * TOGETHER + plane % TOGETHER] |= digit << i;
      }
    }
  }

  /** The fewest planes whose {@link #deviation} is at most that; all if none is. */
  int countFor(double deviation) {
    int count = TOGETHER;
    while (count < MOST && deviation(count) > deviation) {
      count += TOGETHER;
    }
    return count;
  }

  /** The standard deviation that rounding to so many planes gives a product. */
  double deviation(int count) {
    return step(count) * Math.sqrt(bits / 3.0);
  }

  /** The product with a row whose distance is 0. */
  double greatestProduct(int count) {
    return step(count) * bits * ((1 << count) - 1);
  }

  /** What the product loses for each unit of distance. */
  double slope(int count) {
    return 2 * step(count);
  }

  private double step(int count) {
    return largest / (1 << count);
  }

  /** The weighted Hamming distances between so many planes and the first rows of some codes. */
  void distances(long[] codes, int rows, int count, int[] into) {
    int longs = RowCode.longs(bits);
    Arrays.fill(into, 0, rows, 0);
    for (int group = 0; group < count / TOGETHER; group++) {
      for (int word = 0; word < bits / Long.SIZE; word++) {
        addWord(codes, word, longs, rows, planes[group], into);
      }
      for (int row = 0; row < rows && (group + 1) * TOGETHER < count; row++) {
        into[row] <<= TOGETHER;
      }
    }
  }

  /** Word by word, since a loop over the few words of a row takes longer to begin than to run. */
  private static void addWord(
      long[] codes, int word, int longs, int rows, long[] four, int[] sums) {
    long first = four[word * TOGETHER];
    long second = four[word * TOGETHER + 1];
    long third = four[word * TOGETHER + 2];
    long fourth = four[word * TOGETHER + 3];
    for (int row = 0; row < rows; row++) {
      long signs = codes[row * longs + word];
      sums[row] +=
          8 * Long.bitCount(signs ^ first)
              + 4 * Long.bitCount(signs ^ second)
              + 2 * Long.bitCount(signs ^ third)
              + Long.bitCount(signs ^ fourth);
    }
  }
}
