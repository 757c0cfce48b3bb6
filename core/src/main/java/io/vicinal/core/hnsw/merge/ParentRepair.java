package io.vicinal.core.hnsw.merge;

import io.vicinal.core.hnsw.build.GraphLinks;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.VectorQuery;

/**
 * Reconnects the parent tree ({@link HnswGraph}) after deleted nodes were left out. Runs on one
 * thread, before the graph is published.
 *
 * <p>Each child of a deleted node is the root of a tree of its own. It becomes the child of a node
 * of another tree, the nearest that has room, until one tree is left. Disjoint sets say which tree
 * a node is in: no path is walked up, which may be long where rows came in the order of a line.
 */
final class ParentRepair {
  private final GraphPart part;
  private final HnswGraph graph;
  private final GraphLinks links;
  private final GraphSearcher walk;

  /** For each node one above it in its tree, a root for itself; counted from the first node. */
  private final int[] above;

  ParentRepair(GraphPart part, HnswGraph graph, IndexVectors vectors, GraphLinks links) {
    this.part = part;
    this.graph = graph;
    this.links = links;
    this.walk = new GraphSearcher(graph, vectors);
    this.above = new int[part.live()];
    for (int old = 0; old < part.size(); old++) {
      if (part.isLinked(old)) {
        int node = part.number(old);
        int parent = graph.parent(node);
        above[node - part.first()] = (parent == IntTable.NONE ? node : parent) - part.first();
      }
    }
  }

  /** Gives all nodes but one a parent. */
  void run(Scratch scratch) {
    int root = IntTable.NONE;
    for (int old = 0; old < part.size(); old++) {
      int node = part.number(old);
      if (part.isLinked(old) && graph.parent(node) == IntTable.NONE) {
        if (root == IntTable.NONE) {
          root = node;
        } else {
          adopt(node, root, scratch);
        }
      }
    }
  }

  private void adopt(int orphan, int root, Scratch scratch) {
    int count = graph.neighbors(orphan, 0, scratch.hop);
    for (int i = 0; i < count; i++) {
      if (join(orphan, scratch.hop[i], scratch)) {
        return;
      }
    }
    VectorQuery query = scratch.vectorQuery.ofRow(orphan);
    walk.walkForNeighbors(query, root, 0, graph.parameters().efConstruction(), scratch);
    for (int i = 0; i < scratch.pool.size(); i++) {
      if (join(orphan, scratch.pool.node(i), scratch)) {
        return;
      }
    }
    // All that is near is below the orphan or full.
    links.parentBelow(root, orphan, parent -> join(orphan, parent, scratch), scratch);
  }

  /** Makes an orphan the child of a node, if that is of another tree and has room for one. */
  private boolean join(int orphan, int parent, Scratch scratch) {
    if (root(parent) == orphan || !links.adopt(orphan, parent, scratch)) {
      return false;
    }
    above[orphan - part.first()] = parent - part.first();
    return true;
  }

  private int root(int node) {
    int at = node - part.first();
    while (above[at] != at) {
      above[at] = above[above[at]];
      at = above[at];
    }
    return part.first() + at;
  }
}
