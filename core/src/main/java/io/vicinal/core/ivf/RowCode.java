package io.vicinal.core.ivf;

import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.kmeans.KMeans;
import java.util.List;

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

  private static final float[] SIGNS_OF_BYTES = signsOfBytes();

  private RowCode() {}

  private static float[] signsOfBytes() {
    float[] signs = new float[Byte.SIZE << Byte.SIZE];
    for (int i = 0; i < signs.length; i++) {
      signs[i] = 2 * (((i / Byte.SIZE) >> (i % Byte.SIZE)) & 1) - 1;
    }
    return signs;
  }

  /** The length of a code with so many signs. */
  static int longs(int bits) {
    return bits / Long.SIZE + 2;
  }

  /**
   * The code of a cell's mean, as far as the codes of its rows tell it. The estimate lies halfway
   * between the squared distance of that mean and the mean squared distance of the rows, which
   * predicts the nearest row better than either.
   */
  static long[] ofCell(List<long[]> rows, float[] centroid) {
    int bits = centroid.length;
    float[] mean = centroid.clone();
    float[] signs = new float[bits];
    double squares = 0;
    for (long[] row : rows) {
      float factor = factor(row, row.length);
      signs(row, row.length, signs);
      KMeans.addTo(mean, signs, factor / rows.size());
      // After a random rotation, the components of a residual are about normal.
      squares += (double) factor * factor * bits * (2 / Math.PI) / rows.size();
    }
    // The errors of the codes lengthen their mean by this.
    double noise = (Math.PI / 2 - 1) * squares / rows.size();
    double spread = squares - (CentroidScores.squaredDistance(mean, centroid) - noise);
    long[] code = new long[longs(bits)];
    encode(rows.size(), mean, centroid, spread / 2 - noise, code);
    return code;
  }

  static void encode(int ordinal, float[] vector, float[] centroid, long[] into) {
    encode(ordinal, vector, centroid, 0, into);
  }

  private static void encode(
      int ordinal, float[] vector, float[] centroid, double bias, long[] into) {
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
    int offset = Float.floatToIntBits((float) (squares + 2 * factor * ofCentroid + bias));
    into[words] =
        (long) Float.floatToIntBits((float) factor) << Integer.SIZE
            | Integer.toUnsignedLong(offset);
    into[words + 1] = ordinal;
  }

  /** Of the code that ends before a place in an array, as are the following. */
  static float offset(long[] codes, int end) {
    return Float.intBitsToFloat((int) codes[end - 2]);
  }

  /** Writes the signs as 1 and −1. */
  static void signs(long[] codes, int end, float[] into) {
    int start = end - longs(into.length);
    for (int i = 0; i < into.length; i += Byte.SIZE) {
      int eight = (int) (codes[start + i / Long.SIZE] >>> (i % Long.SIZE)) & 0xff;
      System.arraycopy(SIGNS_OF_BYTES, eight * Byte.SIZE, into, i, Byte.SIZE);
    }
  }

  static float factor(long[] codes, int end) {
    return Float.intBitsToFloat((int) (codes[end - 2] >>> Integer.SIZE));
  }

  static int ordinal(long[] codes, int end) {
    return (int) codes[end - 1];
  }
}
