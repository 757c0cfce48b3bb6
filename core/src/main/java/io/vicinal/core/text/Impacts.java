package io.vicinal.core.text;

/**
 * Bounds the scores of a block of postings, whatever k1, b and the mean length will be.
 *
 * <p>Impacts are a long of four pairs of bytes: the greatest frequency and the least norm of the
 * postings with a frequency of 1, 2, 3, and more. A frequency of 0 means none, and 255 any.
 */
final class Impacts {
  private static final int PAIRS = 4;
  private static final int BYTE = 0xff;

  private Impacts() {}

  /** Some impacts, which are 0 at first, with one more posting. */
  static long add(long impacts, int frequency, int norm) {
    int shift = (Math.min(frequency, PAIRS) - 1) * Short.SIZE;
    int known = (int) (impacts >>> shift) & BYTE;
    int least = known == 0 ? norm : Math.min(norm, (int) (impacts >>> (shift + Byte.SIZE)) & BYTE);
    long pair = Math.max(known, Math.min(frequency, BYTE)) | least << Byte.SIZE;
    return (impacts & ~(0xffffL << shift)) | pair << shift;
  }

  /** The least norm that a posting of some frequency may have. */
  static int leastNorm(long impacts, int frequency) {
    return (int) (impacts >>> ((Math.min(frequency, PAIRS) - 1) * Short.SIZE + Byte.SIZE)) & BYTE;
  }

  /** The greatest {@linkplain Bm25#density density} that a posting may have. */
  static float density(long impacts, Bm25 scores) {
    float greatest = 0;
    for (long pairs = impacts; pairs != 0; pairs >>>= Short.SIZE) {
      int frequency = (int) pairs & BYTE;
      float density =
          frequency == BYTE
              ? Float.POSITIVE_INFINITY
              : scores.density(frequency, (int) pairs >>> Byte.SIZE);
      greatest = density > greatest ? density : greatest;
    }
    return greatest;
  }
}
