package io.vicinal.core.hnsw.merge;

import io.vicinal.core.hnsw.build.GraphLinks;
import io.vicinal.core.hnsw.build.NeighborSelection;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;

/**
 * Copies the live nodes of a part into an empty graph, with their levels and neighbor lists.
 * Duplicate vectors are left out. Runs before the graph is published.
 *
 * <p>What was reached through a deleted node is two hops away then. So a list that has lost
 * neighbours gets some of their neighbours, in both directions, as after an insertion. What is left
 * of a list stays as it is: choosing all of it anew made lists shorter by a third, which cost three
 * hundredths of recall.
 */
public final class GraphCopy {
  /** Nodes whose lists a thread repairs at a time. */
  private static final int SHARE = 256;

  private final GraphPart part;
  private final HnswGraph graph;
  private final IndexVectors vectors;
  private final GraphLinks links;
  private final NeighborSelection selection;
  private final Runnable beforeRow;

  /** Prepares to copy a part into an empty graph. */
  public GraphCopy(
      GraphPart part, HnswGraph graph, IndexVectors vectors, GraphLinks links, Runnable beforeRow) {
    this.part = part;
    this.graph = graph;
    this.vectors = vectors;
    this.links = links;
    this.selection = new NeighborSelection(graph);
    this.beforeRow = beforeRow;
  }

  /** Copies the nodes, and repairs their lists and the parent tree. */
  public void run(Scratch.Pool scratches, SharedWork work) {
    int[] list = part.newList();
    for (int node = 0; node < part.size(); node++) {
      if (part.isLinked(node)) {
        copyNode(node, list);
      }
    }
    if (part.live() == part.size()) {
      return;
    }
    work.eachShare(
        part.size(),
        SHARE,
        (from, to) -> {
          Scratch scratch = scratches.borrow();
          new ListRepair().run(from, to, scratch);
          scratches.giveBack(scratch);
        });
    Scratch scratch = scratches.borrow();
    new ParentRepair(part, graph, vectors, links).run(scratch);
    scratches.giveBack(scratch);
  }

  private void copyNode(int node, int[] before) {
    int number = part.number(node);
    int level = part.graph().level(node);
    graph.allocate(number, level);
    graph.adopt(number, part.number(part.graph().parent(node)));
    for (int layer = 0; layer <= level; layer++) {
      int count = part.graph().neighbors(node, layer, before);
      int kept = 0;
      for (int i = 0; i < count; i++) {
        if (part.isLive(before[i])) {
          graph.links(layer).set(graph.row(number, layer), kept++, part.number(before[i]));
        }
      }
    }
    if (level > HnswGraph.entryLevel(graph.entry())) {
      graph.enter(number, level);
    }
    graph.countInserted();
  }

  /** Fills the gaps that deleted nodes leave in lists. One thread, beside others. */
  private final class ListRepair {
    /** A list as it was. */
    private final int[] before = part.newList();

    /** The list of a deleted neighbour. */
    private final int[] beyond = part.newList();

    /** What is left of a list. */
    private final int[] left = part.newList();

    private long[] candidates = new long[256];

    void run(int from, int to, Scratch scratch) {
      for (int node = from; node < to; node++) {
        if (part.isLinked(node)) {
          beforeRow.run();
          for (int level = 0; level <= part.graph().level(node); level++) {
            repair(node, level, scratch);
          }
        }
      }
    }

    private void repair(int node, int level, Scratch scratch) {
      int number = part.number(node);
      int added = links.exclusively(number, () -> fillGaps(node, level, scratch));
      for (int i = 0; i < added; i++) {
        links.linkOnce(scratch.hop[i], level, number, scratch);
      }
    }

    /** Returns the number of neighbours that were added, which are in the scratch's hop. */
    private int fillGaps(int node, int level, Scratch scratch) {
      int number = part.number(node);
      int linked = graph.neighbors(number, level, left);
      int found = beyondDeleted(node, level, linked, scratch);
      if (found == 0) {
        return 0;
      }
      Arrays.sort(candidates, 0, found);
      int free = graph.links(level).width() - linked;
      int kept = 0;
      int added = 0;
      for (int i = 0; i < found; i++) {
        int candidate = Candidates.node(candidates[i]);
        if (isLeft(candidate, linked)) {
          scratch.kept[kept++] = candidate;
        } else if (added < free
            && selection.isDiverse(candidate, Candidates.rank(candidates[i]), kept, scratch)) {
          scratch.kept[kept++] = candidate;
          scratch.hop[added++] = candidate;
        }
      }
      links.write(number, level, scratch.kept, kept);
      return added;
    }

    private boolean isLeft(int neighbor, int linked) {
      for (int i = 0; i < linked; i++) {
        if (left[i] == neighbor) {
          return true;
        }
      }
      return false;
    }

    /**
     * Gathers the live neighbours of the deleted neighbours of a node, and what is left of its
     * list; nothing if there are none of the first.
     */
    private int beyondDeleted(int node, int level, int linked, Scratch scratch) {
      int number = part.number(node);
      scratch.visited.clear(vectors.size());
      scratch.visited.add(number);
      for (int i = 0; i < linked; i++) {
        scratch.visited.add(left[i]);
      }
      VectorQuery vector = scratch.vectorQuery.ofRow(number);
      int found = 0;
      int count = part.graph().neighbors(node, level, before);
      for (int i = 0; i < count; i++) {
        int others = part.isLive(before[i]) ? 0 : part.graph().neighbors(before[i], level, beyond);
        for (int j = 0; j < others; j++) {
          int other = part.number(beyond[j]);
          if (other != IntTable.NONE && scratch.visited.add(other)) {
            add(Candidates.of(vector.rank(other), other), found++);
          }
        }
      }
      for (int i = 0; found > 0 && i < linked; i++) {
        add(Candidates.of(vector.rank(left[i]), left[i]), found++);
      }
      scratch.distances += found;
      return found;
    }

    private void add(long candidate, int at) {
      if (at == candidates.length) {
        candidates = Arrays.copyOf(candidates, 2 * at);
      }
      candidates[at] = candidate;
    }
  }
}
