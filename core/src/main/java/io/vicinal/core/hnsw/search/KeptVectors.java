package io.vicinal.core.hnsw.search;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.RowPlace;
import java.util.Arrays;

/**
 * Caches the vectors of the {@linkplain Scratch#kept selected neighbors}. Each vector is compared
 * with many candidates, and a mapped vector would otherwise be copied each time. One thread.
 */
public final class KeptVectors {
  /** So many kept nodes are compared with a candidate before it is asked whether one is near. */
  private static final int GROUP = DistanceKernels.ROWS;

  private final IndexVectors vectors;

  /** The node whose vector is at each position. */
  private final int[] nodes;

  private final RowPlace[] places;
  private final float[][] arrays;
  private final int[] group = new int[2 * GROUP];
  private final float[] ranks = new float[GROUP];
  private final RowPlace candidate = new RowPlace();

  KeptVectors(IndexVectors vectors, int maxDegree) {
    this.vectors = vectors;
    this.nodes = new int[maxDegree];
    this.places = new RowPlace[maxDegree];
    this.arrays = new float[maxDegree][];
    Arrays.fill(nodes, IntTable.NONE);
    Arrays.setAll(places, i -> new RowPlace());
  }

  /**
   * Whether one of the first {@code size} kept nodes of a scratch is nearer to a node than that.
   */
  public boolean hasNearer(int node, float rank, int size, Scratch scratch) {
    vectors.locate(node, candidate);
    for (int first = 0; first < size; first += GROUP) {
      // Where there are fewer, the last is compared again.
      for (int i = 0; i < GROUP; i++) {
        int position = Math.min(first + i, size - 1);
        group[2 * i] = position;
        group[2 * i + 1] = locate(scratch.kept[position], position);
      }
      vectors
          .metric()
          .ranks(candidate.array(), candidate.offset(), arrays, group, vectors.width(), ranks);
      scratch.distances += Math.min(GROUP, size - first);
      if (ranks[0] < rank || ranks[1] < rank || ranks[2] < rank || ranks[3] < rank) {
        return true;
      }
    }
    return false;
  }

  /** Whether they are {@link LogPolarVectors}. */
  public boolean areLogPolar() {
    return vectors instanceof LogPolarVectors;
  }

  /** Puts the array of a node at a position, and returns where the vector begins in it. */
  private int locate(int node, int position) {
    RowPlace place = places[position];
    if (nodes[position] != node) {
      vectors.locate(node, place);
      nodes[position] = node;
      arrays[position] = place.array();
    }
    return place.offset();
  }
}
