package io.vicinal.core.hnsw.merge;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.IntTable;
import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Maps the live nodes of one source graph to their numbers in the merged graph. The nodes keep
 * their order, and the numbers have gaps only if no node is deleted. Immutable.
 */
public final class GraphPart {
  private final HnswGraph graph;
  private final int[] numbers;
  private final int first;
  private final int live;

  /** Nodes that are copies of others ({@link HnswGraph}). */
  private final BitSet copies;

  private GraphPart(HnswGraph graph, int[] numbers, int first, int live) {
    this.graph = graph;
    this.numbers = numbers;
    this.first = first;
    this.live = live;
    this.copies = graph.hasCopies() ? copiesOf(graph) : new BitSet();
  }

  private static BitSet copiesOf(HnswGraph graph) {
    BitSet copies = new BitSet(graph.size());
    int[] list = new int[graph.parameters().maxM0()];
    for (int node = 0; node < graph.size(); node++) {
      int count = graph.copies(node, list);
      for (int i = 0; i < count; i++) {
        copies.set(list[i]);
      }
    }
    return copies;
  }

  /** A part whose first live node has the number {@code first} in the merged graph. */
  public static GraphPart of(HnswGraph graph, IntPredicate isLive, int first) {
    int[] numbers = new int[graph.size()];
    int next = first;
    for (int node = 0; node < numbers.length; node++) {
      numbers[node] = isLive.test(node) ? next++ : IntTable.NONE;
    }
    return new GraphPart(graph, numbers, first, next - first);
  }

  /** A part without deleted nodes, between which the merged graph has other rows. */
  public static GraphPart renumbered(HnswGraph graph, IntUnaryOperator number) {
    int[] numbers = IntStream.range(0, graph.size()).map(number).toArray();
    return new GraphPart(graph, numbers, numbers.length == 0 ? 0 : numbers[0], numbers.length);
  }

  /** The graph as it was. */
  public HnswGraph graph() {
    return graph;
  }

  /** Nodes of the graph as it was. */
  public int size() {
    return numbers.length;
  }

  /** The number of the first live node in the merged graph. */
  int first() {
    return first;
  }

  /** How many nodes are live. */
  public int live() {
    return live;
  }

  /** Whether the merged graph gets this node. */
  public boolean isLive(int node) {
    return numbers[node] != IntTable.NONE;
  }

  /** Whether a node is a copy of another, which may be deleted. */
  public boolean isCopy(int node) {
    return copies.get(node);
  }

  /** Whether a node is live and linked to others: no copy. */
  public boolean isLinked(int node) {
    return isLive(node) && !isCopy(node);
  }

  /**
   * A node's number in the merged graph; {@link IntTable#NONE} for a deleted node, and for none.
   */
  public int number(int node) {
    return node == IntTable.NONE ? IntTable.NONE : numbers[node];
  }

  /** Room for any list of the graph as it was. */
  int[] newList() {
    return new int[Math.max(graph.parameters().maxM(), graph.parameters().maxM0())];
  }
}
