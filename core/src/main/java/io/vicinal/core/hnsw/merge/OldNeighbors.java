package io.vicinal.core.hnsw.merge;

import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Chooses where the insertion of a node into the merged graph starts its search: at a former
 * neighbor that is already inserted. Thread safe.
 *
 * <p>The neighbour must be one of the nearer half. The first rows of a cluster may have links to
 * other clusters only among those that came before, and a walk on the ground from there would not
 * find the rows that other parts have of the cluster. Deleted neighbours count as the nearest,
 * since their vectors are gone.
 */
public final class OldNeighbors {
  private final GraphPart part;

  /** A bit for each node of the part: whether its insertion is complete. */
  private final AtomicLongArray inserted;

  /** Prepares the insertion of a part's nodes. */
  public OldNeighbors(GraphPart part) {
    this.part = part;
    this.inserted = new AtomicLongArray(part.size() / Long.SIZE + 1);
  }

  /** Notes that a node of the part is complete, so that a search may start there. */
  public void inserted(int node) {
    inserted.accumulateAndGet(node / Long.SIZE, 1L << node, (bits, bit) -> bits | bit);
  }

  private boolean isInserted(int node) {
    return (inserted.get(node / Long.SIZE) & (1L << node)) != 0;
  }

  /** The number of the nearest such neighbour of a live node; {@link IntTable#NONE} without one. */
  public int nearest(int node, Scratch scratch) {
    int[] list = part.newList();
    long[] candidates = new long[list.length];
    int count = part.graph().neighbors(node, 0, list);
    VectorQuery vector = scratch.vectorQuery.ofRow(part.number(node));
    int live = 0;
    for (int i = 0; i < count; i++) {
      if (part.isLive(list[i])) {
        candidates[live++] = Candidates.of(vector.rank(part.number(list[i])), list[i]);
      }
    }
    scratch.distances += live;
    Arrays.sort(candidates, 0, live);
    int nearer = (count + 1) / 2 - (count - live);
    for (int i = 0; i < nearer; i++) {
      if (isInserted(Candidates.node(candidates[i]))) {
        return part.number(Candidates.node(candidates[i]));
      }
    }
    return IntTable.NONE;
  }
}
