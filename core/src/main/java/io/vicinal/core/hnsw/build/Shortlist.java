package io.vicinal.core.hnsw.build;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.quantization.QuantizedQuery;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.QueryRanks;

/**
 * Rescores the candidate neighbors that a search on quantized vectors has found for a new node, and
 * reads as few full vectors as possible. Thread safe.
 *
 * <p>Of 200 candidates a dozen become neighbours. {@link NeighborSelection} drops the others
 * because they are nearer to one of these than to the node, and as a rule their codes say so, too,
 * in a fraction of the time. So neighbours are chosen among the nearest candidates first; of the
 * far ones only those are ranked exactly that are, by their codes, behind none of them. Searches
 * find as much for the same work (docs/decisions/0013).
 */
final class Shortlist {
  /** So many candidates for each neighbour that is wanted stay, whatever codes say. */
  private static final int NEAR = 2;

  private final NeighborSelection selection;
  private final int wanted;

  Shortlist(HnswGraph graph) {
    this.selection = new NeighborSelection(graph);
    this.wanted = graph.parameters().m();
  }

  /**
   * Leaves the candidates of a node in the pool of the scratch, sorted by exact ranks.
   *
   * @param vector of the node
   * @param walked the query of the walk, which stays as it is
   */
  void make(int node, QueryRanks vector, QuantizedQuery walked, Scratch scratch) {
    CandidatePool found = scratch.pool;
    int near = near(found, walked.rank(node));
    scratch.distances += scratch.reranking.rankExactly(vector, 0, near);
    int kept = selection.select(found.sorted(), near, IntTable.NONE, wanted, scratch);
    for (int i = 0; i < kept && found.size() > near; i++) {
      QueryRanks neighbor = walked.ofRow(scratch.kept[i]);
      if (neighbor != null) {
        scratch.distances += scratch.reranking.dropNearerTo(neighbor, walked.origin(), near);
      }
    }
    scratch.distances += scratch.reranking.rankExactly(vector, near, found.size());
  }

  /**
   * How many candidates stay in any case. Codes cannot tell from the node those that seem as near
   * as it does itself, and one of these may be its original.
   */
  private int near(CandidatePool found, float ownEstimate) {
    int near = Math.min(found.size(), NEAR * wanted);
    while (near < found.size() && Candidates.rank(found.sorted()[near]) <= ownEstimate) {
      near++;
    }
    return near;
  }
}
