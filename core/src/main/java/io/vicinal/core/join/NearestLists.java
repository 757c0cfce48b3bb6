package io.vicinal.core.join;

import java.util.Arrays;

/**
 * Encodes the few nearest lists of a vector with their gaps. A self-join keeps them from the
 * assignment of a target, so that the same row need not rank the centroids again as a query.
 */
public final class NearestLists {
  /** A query that probes more lists spends little of its time on ranking them. */
  public static final int COUNT = 15;

  private NearestLists() {}

  /** The lists, nearest first, and then the bits of their gaps. */
  static int[] encode(int[] lists, float[] gaps) {
    int[] encoded = Arrays.copyOf(lists, 2 * lists.length);
    for (int i = 0; i < lists.length; i++) {
      encoded[lists.length + i] = Float.floatToIntBits(gaps[i]);
    }
    return encoded;
  }

  /** Whether a rule never probes other lists than the encoded ones. */
  public static boolean suffice(ProbeRule rule) {
    return rule.most() <= COUNT;
  }

  /** Returns the list that {@link CoarseQuantizer#assign} gives the vector. */
  public static int first(int[] encoded) {
    return encoded[0];
  }

  /** Returns the lists that {@link CoarseQuantizer#probe} gives it, if they {@link #suffice}. */
  public static int[] probe(int[] encoded, ProbeRule rule) {
    float[] gaps = new float[encoded.length / 2];
    for (int i = 0; i < gaps.length; i++) {
      gaps[i] = Float.intBitsToFloat(encoded[gaps.length + i]);
    }
    return Arrays.copyOf(encoded, rule.probes(gaps));
  }
}
