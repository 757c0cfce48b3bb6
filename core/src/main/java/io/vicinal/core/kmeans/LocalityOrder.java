package io.vicinal.core.kmeans;

import io.vicinal.core.distance.FloatOrder;
import io.vicinal.core.distance.Kernels;
import java.util.Arrays;
import java.util.List;

/**
 * Orders centroids by recursive balanced bisection, so that each range of them is a compact region.
 * The lists that a query probes then fall into few ranges.
 */
public final class LocalityOrder {
  private static final int LEAF = 8;
  private static final int ROUNDS = 3;

  private LocalityOrder() {}

  /** Sorts them in place. */
  public static void sort(List<float[]> centroids) {
    if (centroids.size() <= LEAF) {
      return;
    }
    int half = centroids.size() / 2;
    for (int round = 0; round < ROUNDS; round++) {
      float[] direction = new float[centroids.get(0).length];
      for (int i = 0; i < half; i++) {
        // The first round starts afresh: the halves are still those of the parent's direction.
        KMeans.addTo(direction, centroids.get(round == 0 ? 2 * i : i), -1);
        KMeans.addTo(direction, centroids.get(round == 0 ? 2 * i + 1 : half + i), 1);
      }
      sortAlong(centroids, direction);
    }
    sort(centroids.subList(0, half));
    sort(centroids.subList(half, centroids.size()));
  }

  private static void sortAlong(List<float[]> centroids, float[] direction) {
    List<float[]> before = List.copyOf(centroids);
    long[] order = new long[before.size()];
    for (int i = 0; i < order.length; i++) {
      float position = Kernels.scalar().dot(before.get(i), 0, direction, 0, direction.length);
      order[i] = (long) FloatOrder.sortable(position) << Integer.SIZE | i;
    }
    Arrays.sort(order);
    for (int i = 0; i < order.length; i++) {
      centroids.set(i, before.get((int) order[i]));
    }
  }
}
