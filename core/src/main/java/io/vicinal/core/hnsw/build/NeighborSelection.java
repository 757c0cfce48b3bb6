package io.vicinal.core.hnsw.build;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;

/**
 * The neighbour selection heuristic (algorithm 4 of arXiv 1603.09320, without its extensions).
 *
 * <p>Candidates are taken nearest first; one is kept if it is nearer to the base node than to every
 * node kept before it. What is dropped can be reached through the one that it is nearer to, and the
 * edges that remain point in different directions. Edges of the parent tree are kept whatever the
 * heuristic says.
 */
public final class NeighborSelection {
  private final HnswGraph graph;

  /** Creates a selection that keeps the parent edges of a graph. */
  public NeighborSelection(HnswGraph graph) {
    this.graph = graph;
  }

  /**
   * Chooses at most {@code limit} candidates for a list.
   *
   * @param candidates sorted, nearest to the base first; the first {@code count} of them
   * @param base the node whose tree edges are among the candidates, or {@link IntTable#NONE} where
   *     there are none: above the ground, and for a node that has no parent yet
   * @param scratch receives the chosen nodes in {@code kept}, nearest first
   * @return how many were chosen
   */
  int select(long[] candidates, int count, int base, int limit, Scratch scratch) {
    int free = limit - treeEdges(candidates, count, base);
    int size = 0;
    for (int i = 0; i < count && size < limit; i++) {
      int node = Candidates.node(candidates[i]);
      if (isTreeEdge(base, node)) {
        scratch.kept[size++] = node;
      } else if (free > 0 && isDiverse(node, Candidates.rank(candidates[i]), size, scratch)) {
        scratch.kept[size++] = node;
        free--;
      }
    }
    int least = Math.min(limit, graph.parameters().m());
    return scratch.keptVectors.areLogPolar() ? fill(candidates, count, size, least, scratch) : size;
  }

  /**
   * Adds the nearest of the dropped candidates until a list has {@code least} nodes. The best rows
   * by inner product lie on the rim of the data, where the heuristic leaves the fewest edges.
   */
  private static int fill(long[] candidates, int count, int chosen, int least, Scratch scratch) {
    int size = chosen;
    int passed = 0;
    for (int i = 0; i < count && size < least; i++) {
      int node = Candidates.node(candidates[i]);
      if (passed < chosen && scratch.kept[passed] == node) {
        passed++;
      } else {
        scratch.kept[size++] = node;
      }
    }
    return size;
  }

  private int treeEdges(long[] candidates, int count, int base) {
    int edges = 0;
    for (int i = 0; i < count; i++) {
      if (isTreeEdge(base, Candidates.node(candidates[i]))) {
        edges++;
      }
    }
    return edges;
  }

  private boolean isTreeEdge(int base, int node) {
    return base != IntTable.NONE && graph.isTreeEdge(base, node);
  }

  /** Whether a node is nearer to the base than to each of the first {@code size} that are kept. */
  public boolean isDiverse(int node, float rankToBase, int size, Scratch scratch) {
    return !scratch.keptVectors.hasNearer(node, rankToBase, size, scratch);
  }
}
