package io.vicinal.core.ivf;

import io.vicinal.core.distance.MetricDistance;

/**
 * Quantizes a query so that its inner product with the signs of a row is a sum of Hamming
 * distances. A component is {@code step · Σ 2^p · t_p}, where each digit t is 1 or −1, and a plane
 * has the same digit of all components. The first plane has the signs, and gives a rough product. A
 * closer one uses as many of the leading planes as it needs, four at a time. For one thread.
 */
final class QueryPlanes {

  private static final int TOGETHER = 4;
  private static final int MOST = 3 * TOGETHER;

  /** The standard deviation of a rough product with a query of length 1: {@code √(π/2 − 1)}. */
  private static final double ROUGH_DEVIATION = 0.756;

  /** The slopes of the tangent and the chord in {@link #roughProduct}, which are as π to 2. */
  private static final int STEEP = 11;

  private static final int FLAT = 7;

  /** For each four planes, their first words side by side, then their second ones, and so on. */
  private final long[] planes;

  private final int[] digits;
  private final int words;
  private final double largest;
  private final double length;
  private final double roughUnit;

  /** The planes that were made so far. */
  private int made;

  QueryPlanes(float[] query) {
    double most = Float.MIN_NORMAL;
    double magnitudes = Float.MIN_NORMAL;
    for (float component : query) {
      double magnitude = Math.abs(component);
      most = magnitude > most ? magnitude : most;
      magnitudes += magnitude;
    }
    double squares = MetricDistance.squaredLength(query, 0, query.length);
    this.largest = most;
    this.length = Math.sqrt(squares);
    this.roughUnit = squares / magnitudes / STEEP;
    this.words = query.length / Long.SIZE;
    this.planes = new long[MOST * words];
    this.digits = new int[query.length];
    int half = 1 << (MOST - 1);
    double scale = half / largest;
    for (int i = 0; i < digits.length; i++) {
      digits[i] = Math.min(2 * half - 1, (int) (query[i] * scale + half));
    }
    makeNext();
  }

  private void makeNext() {
    for (int word = 0; word < words; word++) {
      for (int plane = 0; plane < TOGETHER; plane++) {
        int shift = MOST - 1 - made - plane;
        long bits = 0;
        for (int bit = 0; bit < Long.SIZE; bit++) {
          bits |= (long) (digits[word * Long.SIZE + bit] >>> shift & 1) << bit;
        }
        planes[made * words + word * TOGETHER + plane] = bits;
      }
    }
    made += TOGETHER;
  }

  /** The length of the query. */
  double length() {
    return length;
  }

  /** Makes the fewest planes whose {@link #deviation} is at most that, or all; says how many. */
  int makeFor(double deviation) {
    int count = TOGETHER;
    while (count < MOST && deviation(count) > deviation) {
      count += TOGETHER;
    }
    while (made < count) {
      makeNext();
    }
    return count;
  }

  /** The standard deviation that rounding to so many planes gives a product. */
  double deviation(int count) {
    return step(count) * Math.sqrt(digits.length / 3.0);
  }

  /** The product with a row whose distance is 0. */
  double greatestProduct(int count) {
    return step(count) * digits.length * ((1 << count) - 1);
  }

  /** What the product loses for each unit of distance. */
  double slope(int count) {
    return 2 * step(count);
  }

  private double step(int count) {
    return largest / (1 << count);
  }

  /** The weighted Hamming distance between so many planes and the code that starts at a place. */
  int distance(long[] codes, int start, int count) {
    int sum = 0;
    for (int first = 0; first < count * words; first += TOGETHER * words) {
      sum <<= TOGETHER;
      for (int word = 0; word < words; word++) {
        long signs = codes[start + word];
        int at = first + word * TOGETHER;
        sum +=
            8 * Long.bitCount(signs ^ planes[at])
                + 4 * Long.bitCount(signs ^ planes[at + 1])
                + 2 * Long.bitCount(signs ^ planes[at + 2])
                + Long.bitCount(signs ^ planes[at + 3]);
      }
    }
    return sum;
  }

  /** The standard deviation of a {@link #roughProduct}, as a product. */
  double roughDeviation() {
    return ROUGH_DEVIATION * length;
  }

  /** The product for each unit of a {@link #roughProduct}. */
  double roughUnit() {
    return roughUnit;
  }

  /**
   * Estimates a product from a {@linkplain #signDistance distance of signs}. The product is a sine
   * of that distance. Its tangent and its chord lie above it, so an estimate errs towards nearness.
   */
  int roughProduct(int signDistance) {
    int agreement = digits.length - 2 * signDistance;
    return Math.max(STEEP * agreement, FLAT * agreement);
  }

  /**
   * The Hamming distance between the first plane and the code that starts at a place. The first
   * words are written out, since a loop over so few takes longer to begin than to run.
   */
  int signDistance(long[] codes, int start) {
    int sum = threeWords(codes, start, 0);
    int word = 3;
    if (words >= 6) {
      sum += threeWords(codes, start, 3);
      word = 6;
    }
    for (; word + 3 <= words; word += 3) {
      sum += threeWords(codes, start, word);
    }
    for (; word < words; word++) {
      sum += Long.bitCount(codes[start + word] ^ planes[word * TOGETHER]);
    }
    return sum;
  }

  private int threeWords(long[] codes, int start, int word) {
    return Long.bitCount(codes[start + word] ^ planes[word * TOGETHER])
        + Long.bitCount(codes[start + word + 1] ^ planes[(word + 1) * TOGETHER])
        + Long.bitCount(codes[start + word + 2] ^ planes[(word + 2) * TOGETHER]);
  }
}
