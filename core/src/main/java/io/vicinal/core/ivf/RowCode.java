package io.vicinal.core.ivf;

/**
 * Codes the residual r of a row to the centroid c of its list, by RaBitQ (Gao and Long, SIGMOD
 * 2024).
 *
 * <p>With s the signs of r and {@code f = |r|² / ⟨s, r⟩}, {@code f · ⟨s, v⟩} estimates {@code ⟨r,
 * v⟩} for any v, without bias. So the squared distance to a query q is about {@code |q − c|² +
 * offset − 2 · f · ⟨s, q⟩}, where {@code offset = |r|² + 2 · f · ⟨s, c⟩}. The query is the same for
 * all lists.
 *
 * <p>A code is some longs: the signs, with a bit set for a positive component; the offset in the
 * lower half of a long and f in the upper; and the row's ordinal. Every JVM computes the same.
 */
final class RowCode {
  /** The standard deviation of that estimate, for f = 1 and |v| = 1: {@code √(1 − 2/π)}. */
  static final double DEVIATION = 0.603;

  private RowCode() {}

  /** The length of a code with so many signs. */
  static int longs(int bits) {
    return bits / Long.SIZE + 2;
  }

  static void encode(int ordinal, float[] vector, float[] centroid, long[] into) {
    double squares = 0;
    double magnitudes = 0;
    double ofCentroid = 0;
    int words = vector.length / Long.SIZE;
    for (int word = 0; word < words; word++) {
      long signs = 0;
      for (int bit = 0; bit < Long.SIZE; bit++) {
        int i = word * Long.SIZE + bit;
        float residual = vector[i] - centroid[i];
        // Without a branch, which would be mispredicted half of the time.
        int negative = Float.floatToIntBits(residual) & Integer.MIN_VALUE;
        signs |= (long) (~negative >>> (Integer.SIZE - 1)) << bit;
        squares += (double) residual * residual;
        magnitudes += Math.abs(residual);
        ofCentroid += Float.intBitsToFloat(Float.floatToRawIntBits(centroid[i]) ^ negative);
      }
      into[word] = signs;
    }
    double factor = magnitudes == 0 ? 0 : squares / magnitudes;
    int offset = Float.floatToIntBits((float) (squares + 2 * factor * ofCentroid));
    into[words] =
        (long) Float.floatToIntBits((float) factor) << Integer.SIZE
            | Integer.toUnsignedLong(offset);
    into[words + 1] = ordinal;
  }

  /** Of the code that ends before a place in an array, as are the following. */
  static float offset(long[] codes, int end) {
    return Float.intBitsToFloat((int) codes[end - 2]);
  }

  static float factor(long[] codes, int end) {
    return Float.intBitsToFloat((int) (codes[end - 2] >>> Integer.SIZE));
  }

  static int ordinal(long[] codes, int end) {
    return (int) codes[end - 1];
  }
}
