package io.vicinal.core.hnsw.build;

import io.vicinal.core.quantization.Hadamard;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.RowPlace;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Computes the projections whose signs are the {@linkplain Sketches sketch} of a row: it subtracts
 * a centre, and rotates the result. One thread.
 *
 * <p>The rotation flips signs at random and applies a Walsh-Hadamard transform. Before that, a
 * short vector is repeated and a long one is folded, so that all sketches have the same size.
 */
final class Sketcher {
  private static final int BITS = Sketches.BITS;

  private static final long SEED = 1;

  private final IndexVectors vectors;
  private final float[] centre;
  private final float[] centred;
  private final float[] signs;
  private final float[] spread = new float[BITS];

  private final RowPlace place = new RowPlace();

  /** Prepares for rows around a padded centre. Only sketches of one centre can be compared. */
  Sketcher(IndexVectors vectors, float[] centre) {
    this.vectors = vectors;
    this.centre = centre;
    this.centred = new float[Math.max(1, BITS / centre.length) * centre.length];
    this.signs = new float[centred.length];
    SplittableRandom random = new SplittableRandom(SEED);
    for (int i = 0; i < signs.length; i++) {
      signs[i] = random.nextBoolean() ? 1 : -1;
    }
  }

  /** The projections of a row, which are valid until the next call. */
  float[] project(int row) {
    vectors.locate(row, place);
    vectors.metric().tiles().centre(place.array(), place.offset(), centre, centred, 0);
    for (int at = centre.length; at < centred.length; at += centre.length) {
      System.arraycopy(centred, 0, centred, at, centre.length);
    }
    Arrays.fill(spread, 0);
    for (int i = 0; i < centred.length; i++) {
      spread[i & (BITS - 1)] += signs[i] * centred[i];
    }
    Hadamard.transform(spread, 0, BITS);
    return spread;
  }
}
