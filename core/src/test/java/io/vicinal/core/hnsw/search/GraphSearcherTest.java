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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        .walkAccepted(
            query,
            GraphSearcher.enterAt(0, scratch),
            8,
            8,
            Float.POSITIVE_INFINITY,
            accept,
            scratch);

    assertThat(IntStream.range(0, scratch.pool.size()).map(scratch.pool::node))
        .containsExactly(0, 3, 4, 5, 6, 7, 8);
  }

  /** Entry point 1 is too far to be expanded, and is the only way from node 0 to node 2. */
  @Test
  void twoHopsLeadThroughARejectedEntryPoint() {
    HnswGraph graph = new HnswGraph(new HnswParameters(2, 8, 8, 2, 4, 1), 1, NODES);
    HeapVectors vectors = line(graph, 0, 2, 3, 1);
    link(graph, 1, 0, 2);

    Scratch scratch = new Scratch.Pool(1, 4, vectors).borrow();
    VectorQuery query = scratch.vectorQuery.set(new float[vectors.width()], 0);
    IntPredicate accept = node -> node != 1;
    scratch.twoHops.begin(accept, null);
    scratch.entries[0] = 0;
    scratch.entries[1] = 1;
    new GraphSearcher(graph, vectors)
        .walkAccepted(query, 2, 1, 1, Float.POSITIVE_INFINITY, accept, scratch);

    assertThat(scratch.pool.node(0)).isEqualTo(2);
  }

  /** Node 2 is nearest to the query. Only layer 1 leads there, through the farthest node. */
  @ParameterizedTest
  @CsvSource({"24, false, 0", "64, false, 2", "64, true, 2"})
  void onlyAWideSearchLeavesALocalMinimumOfLayer1(int ef, boolean isFiltered, int nearest) {
    HnswGraph graph = new HnswGraph(new HnswParameters(2, 8, 8, 2, 4, 1), 1, NODES);
    HeapVectors vectors = line(graph, 1, 2, 3, 1);
    graph.enter(0, 1);
    graph.links(1).set(graph.row(0, 1), 0, 1);
    graph.links(1).set(graph.row(1, 1), 0, 2);

    Scratch scratch = new Scratch.Pool(1, 4, vectors).borrow();
    VectorQuery query = scratch.vectorQuery.set(new float[vectors.width()], 0);
    GraphSearcher searcher = new GraphSearcher(graph, vectors);
    int entries = searcher.enter(query, ef, scratch);
    if (isFiltered) {
      searcher.walkAccepted(query, entries, 1, ef, Float.POSITIVE_INFINITY, n -> n != 1, scratch);
    } else {
      searcher.walkWithin(query, entries, 1, ef, Float.POSITIVE_INFINITY, scratch);
    }

    assertThat(scratch.pool.node(0)).isEqualTo(nearest);
  }

  /** Gives a graph nodes of one level, which lie at some places of a line. */
  private static HeapVectors line(HnswGraph graph, int level, float... places) {
    HeapVectors vectors = new HeapVectors(MetricDistance.of(Metric.EUCLIDEAN), 1, NODES);
    for (int node = 0; node < places.length; node++) {
      vectors.append((row, into, at) -> into[at] = places[row], node);
      graph.allocate(node, level);
    }
    return vectors;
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
