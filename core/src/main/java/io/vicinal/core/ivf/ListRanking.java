package io.vicinal.core.ivf;

import io.vicinal.api.Metric;

/**
 * Says which lists of an index a search prefers. Immutable.
 *
 * <p>Under cosine, the centroid of a diffuse list is short, and so is fairly near to every query.
 * Lists are therefore ranked by the angle to their centroid. Other metrics use its distance.
 */
final class ListRanking {
  /** The direction of a shorter centroid is mostly rounding. */
  private static final float LEAST_LENGTH = 1e-3f;

  /** Of each centroid before the centre was taken off; empty unless the metric is cosine. */
  private final float[] lengths;

  private final float meanLength;

  ListRanking(CodeSpace space, ListTable table) {
    lengths = new float[space.metric().metric() == Metric.COSINE ? table.lists() : 0];
    float[] squares = table.ranks(space.ofQuery(new float[space.bits()]), Metric.EUCLIDEAN);
    float mean = 0;
    for (int list = 0; list < lengths.length; list++) {
      lengths[list] = (float) Math.sqrt(Math.max(LEAST_LENGTH * LEAST_LENGTH, squares[list]));
      mean += lengths[list] / lengths.length;
    }
    meanLength = mean;
  }

  /** The rank of a list. Differences of these ranks have the scale of those of the centroids. */
  float rank(int list, float ofCentroid) {
    if (lengths.length == 0) {
      return ofCentroid;
    }
    float shortfall = 1 - lengths[list];
    return (ofCentroid - shortfall * shortfall / 2) * meanLength / lengths[list];
  }
}
