package io.vicinal.core.ivf;

import io.vicinal.core.distance.Kernels;
import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.vector.Candidates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the list of each row. Where there are many lists, it looks only in the groups that are
 * nearest to the row, so the time for a row does not grow with the segment. Immutable.
 */
final class ListAssignment {
  /** About so many lists are compared with a row. */
  private static final int COMPARED = 512;

  private final float[][] centroids;
  private final CentroidScores groups;
  private final List<CentroidScores> listsOfGroups = new ArrayList<>();
  private final int[] firstLists;
  private final int nearGroups;

  /**
   * For one group or more.
   *
   * @param centroids of the lists of all groups, as the file will have them
   */
  ListAssignment(List<ListTraining.Group> trained, float[][] centroids) {
    List<ListTraining.Group> used =
        centroids.length <= COMPARED
            ? List.of(new ListTraining.Group(centroids[0], centroids))
            : trained;
    this.centroids = centroids;
    this.groups =
        CentroidScores.byDistance(
            used.stream().map(ListTraining.Group::centroid).toArray(float[][]::new));
    this.firstLists = new int[used.size()];
    int first = 0;
    for (int group = 0; group < firstLists.length; group++) {
      int end = first + used.get(group).lists().length;
      firstLists[group] = first;
      listsOfGroups.add(CentroidScores.byDistance(Arrays.copyOfRange(centroids, first, end)));
      first = end;
    }
    this.nearGroups = (COMPARED * used.size() + centroids.length - 1) / centroids.length;
  }

  /** The list of each vector. */
  int[] assign(List<float[]> vectors) {
    List<List<Integer>> members =
        Stream.<List<Integer>>generate(ArrayList::new).limit(firstLists.length).toList();
    int[][] near = groups.best(vectors, nearGroups);
    for (int row = 0; row < near.length; row++) {
      for (int group : near[row]) {
        members.get(group).add(row);
      }
    }
    long[] nearest = new long[vectors.size()];
    Arrays.fill(nearest, Candidates.LAST);
    for (int group = 0; group < firstLists.length; group++) {
      List<Integer> rows = members.get(group);
      int[][] best = listsOfGroups.get(group).best(rows.stream().map(vectors::get).toList(), 1);
      for (int i = 0; i < best.length; i++) {
        int row = rows.get(i);
        int list = firstLists[group] + best[i][0];
        float[] centroid = centroids[list];
        float rank =
            Kernels.best().squaredEuclidean(vectors.get(row), 0, centroid, 0, centroid.length);
        nearest[row] = Math.min(nearest[row], Candidates.of(rank, list));
      }
    }
    return Arrays.stream(nearest).mapToInt(Candidates::node).toArray();
  }
}
