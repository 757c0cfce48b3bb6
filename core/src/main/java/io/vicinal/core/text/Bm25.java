package io.vicinal.core.text;

import io.vicinal.api.TextField;
import org.apache.lucene.util.SmallFloat;

/**
 * Scores terms as Lucene's {@code BM25Similarity} does (Robertson and Zaragoza, 2009). A row's
 * <em>norm</em> is its number of tokens in one byte. Immutable.
 *
 * <p>A score is {@code weight · x / (1 + x)}, where the <em>density</em> x is the term's frequency
 * over {@code k1 · (1 − b + b · length / mean length)}. Scores are floats and are summed as
 * doubles, so a sum does not depend on the order of its terms.
 */
final class Bm25 {
  private static final int NORMS = 1 << Byte.SIZE;

  private final long documents;
  private final float[] densities = new float[NORMS];

  Bm25(TextField field, TextStatistics statistics) {
    this.documents = statistics.documents();
    // A row may be found that was written after the statistics were taken.
    float mean = documents == 0 ? 1 : (float) (statistics.tokens() / (double) documents);
    float k1 = (float) field.k1();
    float b = (float) field.b();
    for (int norm = 0; norm < NORMS; norm++) {
      densities[norm] = 1 / (k1 * ((1 - b) + b * SmallFloat.byte4ToInt((byte) norm) / mean));
    }
  }

  /** From 0 to 255, rising with the tokens: exact up to 40, and then to within an eighth. */
  static int norm(int tokens) {
    return Byte.toUnsignedInt(SmallFloat.intToByte4(tokens));
  }

  /** The inverse document frequency of a term that so many rows have. */
  float weight(long frequency) {
    return (float) Math.log(1 + (documents - frequency + 0.5) / (frequency + 0.5));
  }

  float density(int frequency, int norm) {
    return frequency * densities[norm & (NORMS - 1)];
  }

  /** Rises with the density, also as floats are rounded. */
  static float score(float weight, float density) {
    return weight - weight / (1 + density);
  }
}
