package io.vicinal.core.hnsw.graph;

import io.vicinal.core.vector.IntTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Checks the invariants of {@link HnswGraph} on a graph that nobody is changing.
 *
 * <p>A list cannot be longer than its row, so the greatest degrees hold by construction.
 */
public final class HnswVerifier {
  private final HnswGraph graph;
  private final int nodes;
  private final List<String> faults = new ArrayList<>();
  private final BitSet copies = new BitSet();

  /** The list at hand. A node that serves searches verifies uploads, so no list makes garbage. */
  private final int[] list;

  private HnswVerifier(HnswGraph graph, int nodes) {
    this.graph = graph;
    this.nodes = nodes;
    this.list = new int[Math.max(graph.links(0).width(), graph.links(1).width())];
  }

  /**
   * The faults of a graph over the nodes 0 to {@code nodes − 1}, each as a sentence that names the
   * node; none if the graph is sound. The first of many is enough to start from: at most a hundred
   * are reported.
   */
  public static List<String> faults(HnswGraph graph, int nodes) {
    HnswVerifier verifier = new HnswVerifier(graph, nodes);
    verifier.check();
    return verifier.faults.subList(0, Math.min(100, verifier.faults.size()));
  }

  /** How many nodes of a kind cannot be reached from the entry; the lists are sound. */
  public static int unreachable(HnswGraph graph, int nodes, IntPredicate wanted) {
    if (nodes == 0) {
      return 0;
    }
    BitSet reached = new HnswVerifier(graph, nodes).reached();
    return (int) IntStream.range(0, nodes).filter(n -> !reached.get(n) && wanted.test(n)).count();
  }

  private void check() {
    if (graph.size() != nodes) {
      fault("graph has %d nodes; expected %d", graph.size(), nodes);
    }
    if (nodes == 0) {
      return;
    }
    checkCopies();
    checkLists();
    if (faults.isEmpty()) {
      checkTree();
      checkEntry();
      checkReachability();
    }
  }

  private void checkLists() {
    for (int node = 0; node < nodes; node++) {
      for (int level = 0; level <= graph.level(node); level++) {
        checkList(node, level);
      }
    }
  }

  /** I4, but for the lists that have copies. */
  private void checkCopies() {
    int[] below = new int[list.length];
    for (int node = 0; node < nodes; node++) {
      int count = graph.copies(node, below);
      for (int i = 0; i < count; i++) {
        int copy = below[i];
        if (copy < 0 || copy >= nodes) {
          fault("node %d: copy %d does not exist", node, copy);
        } else if (copies.get(copy)) {
          fault("node %d: copy %d is below another node, too", node, copy);
        } else if (graph.level(copy) != 0
            || graph.neighbors(copy, 0, list) != 1
            || list[0] != node) {
          fault("node %d: copy %d has other neighbours", node, copy);
        } else {
          copies.set(copy);
        }
      }
    }
  }

  /** I2, I3 and I4. */
  private void checkList(int node, int level) {
    int count = graph.neighbors(node, level, list);
    for (int i = 0; i < count; i++) {
      int neighbor = list[i];
      if (neighbor < 0 || neighbor >= nodes) {
        fault("node %d, level %d: neighbour %d does not exist", node, level, neighbor);
      } else if (neighbor == node) {
        fault("node %d, level %d: is its own neighbour", node, level);
      } else if (graph.level(neighbor) < level) {
        fault("node %d, level %d: neighbour %d is not on the level", node, level, neighbor);
      } else if (isListed(neighbor, i)) {
        fault("node %d, level %d: neighbour %d twice", node, level, neighbor);
      } else if (copies.get(neighbor) && !copies.get(node)) {
        fault("node %d, level %d: neighbour %d is a copy", node, level, neighbor);
      }
    }
  }

  /** One root, and tree edges in both directions. */
  private void checkTree() {
    int roots = 0;
    for (int node = 0; node < nodes; node++) {
      int parent = graph.parent(node);
      if (parent == IntTable.NONE) {
        roots++;
      } else if (!isListed(parent, graph.neighbors(node, 0, list)) || !leadsTo(parent, node)) {
        fault("node %d: the edges with its parent %d are not both there", node, parent);
      }
    }
    if (roots != 1) {
      fault("graph has %d nodes without a parent; expected 1", roots);
    }
  }

  private void checkEntry() {
    int entry = HnswGraph.entryNode(graph.entry());
    int level = HnswGraph.entryLevel(graph.entry());
    if (graph.level(entry) != level) {
      fault("entry %d: has level %d; expected %d", entry, graph.level(entry), level);
    }
    for (int node = 0; node < nodes; node++) {
      if (graph.level(node) > level) {
        fault("node %d: level %d is above the entry's %d", node, graph.level(node), level);
      }
    }
  }

  /** I1, from the entry; from elsewhere it follows, because tree edges go both ways. */
  private void checkReachability() {
    BitSet reached = reached();
    if (reached.cardinality() != nodes) {
      fault(
          "node %d is one of %d that cannot be reached",
          reached.nextClearBit(0), nodes - reached.cardinality());
    }
  }

  private BitSet reached() {
    BitSet reached = new BitSet(graph.size());
    int[] queue = new int[graph.size()];
    queue[0] = HnswGraph.entryNode(graph.entry());
    reached.set(queue[0]);
    int end = 1;
    for (int next = 0; next < end; next++) {
      end = enqueue(graph.neighbors(queue[next], 0, list), reached, queue, end);
      end = enqueue(graph.copies(queue[next], list), reached, queue, end);
    }
    return reached;
  }

  /** Adds those among the first of the list that are new to a queue, and returns its new end. */
  private int enqueue(int count, BitSet reached, int[] queue, int end) {
    for (int i = 0; i < count; i++) {
      if (!reached.get(list[i])) {
        reached.set(list[i]);
        queue[end++] = list[i];
      }
    }
    return end;
  }

  /** Whether a node of the ground has another as a neighbour or as a copy. */
  private boolean leadsTo(int from, int to) {
    return isListed(to, graph.neighbors(from, 0, list)) || isListed(to, graph.copies(from, list));
  }

  /** Whether a node is among the first of the list. */
  private boolean isListed(int node, int count) {
    for (int i = 0; i < count; i++) {
      if (list[i] == node) {
        return true;
      }
    }
    return false;
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency.
  private void fault(String format, Object... values) {
    faults.add(String.format(Locale.ROOT, format, values));
  }
}
