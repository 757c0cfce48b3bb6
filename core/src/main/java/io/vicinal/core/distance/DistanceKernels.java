package io.vicinal.core.distance;

/**
 * The inner loops over vectors and codes that lie somewhere in arrays.
 *
 * <p>Those that compare float32 vectors read {@code d} numbers of each, as in {@code a[ao .. ao +
 * d)}, and nothing else; {@code d} may be any number from 0, and multiples of 16 are fastest. Sums
 * of floats are accumulated in float32 in an order of the implementation's choice: results of two
 * implementations differ by rounding (relative error about {@code d · 2⁻²⁴} at worst) and rank
 * vectors alike where the exact distances differ by more than that. Infinities and NaN come out as
 * IEEE 754 has them. One implementation always returns the same bits for the same vectors, whether
 * or not it is compiled. Products of codes are exact.
 *
 * <p>Implementations have no state; every method may be called by any thread.
 */
public interface DistanceKernels {
  /** Ints of a row of a matrix that go together in {@link #multiply}. */
  int PAIRS = 16;

  /** Ints of a row that lie side by side there. */
  int BLOCK_PAIRS = 2 * PAIRS;

  /** Vectors that one call of {@link #dots} and its like compares. */
  int ROWS = 4;

  /** A name for logs, as in {@code "vector-512"}. */
  String name();

  /** Kernels for many vectors at once, on the same processor. */
  TileKernels tiles();

  /** The inner product {@code Σ a_i · b_i}. */
  float dot(float[] a, int ao, float[] b, int bo, int d);

  /** The squared L2 distance {@code Σ (a_i − b_i)²}. */
  float squaredEuclidean(float[] a, int ao, float[] b, int bo, int d);

  /** The L1 distance {@code Σ |a_i − b_i|}. */
  float manhattan(float[] a, int ao, float[] b, int bo, int d);

  /**
   * The inner products of {@code a} with {@value #ROWS} vectors, each with the bits that {@link
   * #dot} has. Vectors that lie anywhere in memory come from there side by side, in about half the
   * time of one after the other.
   *
   * @param arrays have the vectors
   * @param places for each vector the number of its array, and its first component there
   * @param into receives {@value #ROWS} numbers
   */
  default void dots(float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    for (int i = 0; i < ROWS; i++) {
      into[i] = dot(a, ao, arrays[places[2 * i]], places[2 * i + 1], d);
    }
  }

  /** The same of {@link #squaredEuclidean}. */
  default void squaredEuclideans(
      float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    for (int i = 0; i < ROWS; i++) {
      into[i] = squaredEuclidean(a, ao, arrays[places[2 * i]], places[2 * i + 1], d);
    }
  }

  /** The same of {@link #manhattan}. */
  default void manhattans(float[] a, int ao, float[][] arrays, int[] places, int d, float[] into) {
    for (int i = 0; i < ROWS; i++) {
      into[i] = manhattan(a, ao, arrays[places[2 * i]], places[2 * i + 1], d);
    }
  }

  /**
   * The inner products of codes of 8 bits with those of a query of 7 bits, exactly. Of each 16
   * ints, or 32 halves of ints, the lower byte of half h goes with number h of the next 64 of the
   * query, and the upper byte with number {@code 32 + h}.
   *
   * @param places for code i, the number of its array at {@code 2i}, its offset there after that
   * @param count codes to compare
   * @param ints of a code; a multiple of 16, at most 16,384
   * @param query {@code 4 · ints} numbers 0..127
   * @param into receives a product for each code
   */
  void dotBytes(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into);

  /**
   * The same of codes of 4 bits: of half h, bits 4n to 4n + 3 go with number {@code 32n + h} of the
   * next 128 of the query.
   *
   * @param query after {@link #toNibbleFactors}
   */
  void dotNibbles(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into);

  /**
   * Rewrites a query so that {@link #dotNibbles} need not mask. Nibble n of an int x is {@code (x
   * >>> 4n) − 16 · (x >>> 4n + 4)}. So the product of its nibbles with numbers q is the sum of
   * {@code (x >>> 4n) · (q[n] − 16 · q[n − 1])}, of which the lowest 16 bits are enough.
   */
  static void toNibbleFactors(short[] query) {
    for (int line = 0; line < query.length; line += 128) {
      for (int first = line; first < line + 32; first += 2) {
        int before = 0;
        for (int nibble = 0; nibble < 8; nibble++) {
          int place = first + (nibble >> 2) + 32 * (nibble & 3);
          int number = query[place];
          query[place] = (short) (number - 16 * before);
          before = number;
        }
      }
    }
  }

  /**
   * The same of codes of one bit: of half h, bit n goes with number {@code 32n + h} of the next 512
   * of the query.
   */
  void dotBits(int[][] arrays, int[] places, int count, short[] query, int ints, int[] into);

  /**
   * Adds the inner products of a query with a block of codes of 8 bits to a sum for each row. The
   * block is stored by columns, so a scan needs no sum across the lanes of a vector.
   *
   * @param codes int j of row r at {@code j · sums.length + r}
   * @param query as many ints as a row has, with a number 0..127 for each byte of its code
   * @param sums a multiple of 16
   */
  void addProducts(int[] codes, int[] query, int[] sums);

  /**
   * The product of a vector with a matrix of short floats: {@code into[k] = Σ_j vector[j] ·
   * row_j[k]} for k below {@code width}.
   *
   * @param matrix blocks of {@code 2 · BLOCK_PAIRS} columns, one after the other, and of each block
   *     row after row. Of each {@value #PAIRS} ints of a row, the lower halves are {@value #PAIRS}
   *     numbers (bfloat16), and the ints themselves the next ones (float32)
   * @param rows of the matrix, and numbers of the vector
   * @param width a multiple of {@code 2 · BLOCK_PAIRS}
   */
  void multiply(int[] matrix, float[] vector, int rows, float[] into, int width);
}
