package io.vicinal.core.hnsw.merge;

import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;

/**
 * Chooses where the insertion of a node into the merged graph starts its search: at a former
 * neighbor that is already inserted. For one thread, which inserts the part's nodes in order.
 *
 * <p>The neighbour must be one of the nearer half. The first rows of a cluster may have links to
 * other clusters only among those that came before, and a walk on the ground from there would not
 * find the rows that other parts have of the cluster. Deleted neighbours count as the nearest,
 * since their vectors are gone.
 */
public final class OldNeighbors {
  private final GraphPart part;
  private final int[] list;
  private final long[] candidates;

  /** Prepares the insertion of a part's nodes. */
  public OldNeighbors(GraphPart part) {
    this.part = part;
    this.list = part.newList();
    this.candidates = new long[list.length];
  }

  /** The number of the nearest such neighbour of a live node; {@link IntTable#NONE} without one. */
  public int nearest(int node, Scratch scratch) {
    int number = part.number(node);
    int count = part.graph().neighbors(node, 0, list);
    VectorQuery vector = scratch.vectorQuery.ofRow(number);
    int live = 0;
    for (int i = 0; i < count; i++) {
      if (part.isLive(list[i])) {
        int neighbor = part.number(list[i]);
        candidates[live++] = Candidates.of(vector.rank(neighbor), neighbor);
      }
    }
    scratch.distances += live;
    Arrays.sort(candidates, 0, live);
    int nearer = (count + 1) / 2 - (count - live);
    for (int i = 0; i < nearer; i++) {
      if (Candidates.node(candidates[i]) < number) {
        return Candidates.node(candidates[i]);
      }
    }
    return IntTable.NONE;
  }
}
