package io.vicinal.core.hnsw.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.VectorQuery;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GraphSearcherTest {
  private static final int NODES = 9;

  /** The second rejected node had more accepted neighbours than there was room for. */
  @Test
  void twoHopsLeadToAllNeighboursOfARejectedNode() {
    HnswGraph graph = new HnswGraph(new HnswParameters(2, 8, 8, 2, 4, 1), 1, NODES);
    HeapVectors vectors = new HeapVectors(MetricDistance.of(Metric.EUCLIDEAN), 1, NODES);
    for (int node = 0; node < NODES; node++) {
      vectors.append((row, into, at) -> into[at] = row, node);
      graph.allocate(node, 0);
    }
    link(graph, 1, 0, 3, 4, 5);
    link(graph, 2, 0, 6, 7, 8);

    Scratch scratch = new Scratch.Pool(1, 4, vectors).borrow();
    VectorQuery query = scratch.vectorQuery.set(vectors.chunk(0), vectors.offset(0));
    IntPredicate accept = node -> node != 1 && node != 2;
    scratch.twoHops.begin(accept, null);
    new GraphSearcher(graph, vectors)
        .walkAccepted(query, 0, 8, 8, Float.POSITIVE_INFINITY, accept, scratch);

    assertThat(IntStream.range(0, scratch.pool.size()).map(scratch.pool::node))
        .containsExactly(0, 3, 4, 5, 6, 7, 8);
  }

  /** Links a node to neighbours that have no others, or few. */
  private static void link(HnswGraph graph, int node, int... neighbors) {
    for (int i = 0; i < neighbors.length; i++) {
      graph.links(0).set(node, i, neighbors[i]);
      int[] list = new int[graph.parameters().maxM0()];
      graph.links(0).set(neighbors[i], graph.neighbors(neighbors[i], 0, list), node);
    }
  }
}
