package io.vicinal.core.hnsw;

import io.vicinal.core.quantization.LinearCoder;

/**
 * Turns what a walk on codes has found for a new node into candidates with exact ranks, and reads
 * few vectors for it. Any thread.
 *
 * <p>Of 200 candidates a dozen become neighbours. {@link NeighborSelection} drops the others
 * because they are nearer to one of these than to the node, and as a rule their codes say so, too,
 * in a twentieth of the time. So neighbours are chosen among the nearest candidates first; of the
 * far ones only those are ranked exactly that are, by their codes, behind none of them. At 784
 * dimensions that takes a third off a build, and searches find as much for the same work.
 */
final class Shortlist {
  /** So many candidates for each neighbour that is wanted stay, whatever codes say. */
  private static final int NEAR = 2;

  /** Two codes of fewer bits say too little of how far apart their vectors are. */
  private static final int LEAST_BITS = 4;

  private final NeighborSelection selection;
  private final int wanted;

  Shortlist(HnswGraph graph, VectorStorage vectors) {
    this.selection = new NeighborSelection(graph, vectors);
    this.wanted = graph.parameters().m();
  }

  /**
   * Leaves the candidates in the pool of the scratch, sorted by exact ranks.
   *
   * @param vector of the node
   * @param layer that was walked. On the ground, which is the last, the coded query of the scratch
   *     is used up; above, where few nodes are, all candidates stay
   */
  void make(QueryRanks vector, int layer, CodeStorage codes, Scratch scratch) {
    CandidatePool found = scratch.pool;
    int near = Math.min(found.size(), NEAR * wanted);
    scratch.distances += found.rankExactly(vector, 0, near);
    if (layer == 0
        && codes.coder() instanceof LinearCoder coder
        && coder.shape().bits() >= LEAST_BITS) {
      int kept = selection.select(found.sorted(), near, IntTable.NONE, wanted, scratch);
      CodedQuery query = scratch.codedQuery(codes);
      float origin = query.origin();
      for (int i = 0; i < kept && found.size() > near; i++) {
        int neighbor = scratch.kept[i];
        coder.codeAgain(codes.chunk(neighbor), codes.offset(neighbor), query.code());
        scratch.distances += found.dropNearerTo(query, origin, near);
      }
    }
    scratch.distances += found.rankExactly(vector, near, found.size());
  }
}
