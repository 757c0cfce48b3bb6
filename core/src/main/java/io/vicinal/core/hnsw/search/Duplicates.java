package io.vicinal.core.hnsw.search;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.Candidates;
import org.jspecify.annotations.Nullable;

/**
 * Adds duplicate vectors to the results of a graph search, which finds only one row for each vector
 * ({@link HnswGraph}). Thread safe if each thread has its own scratch.
 */
final class Duplicates {
  private final HnswGraph graph;

  Duplicates(HnswGraph graph) {
    this.graph = graph;
  }

  /**
   * The k nearest accepted rows of what a walk has found and of their copies, and at most {@code
   * tied} more that are as near as the last of them.
   *
   * @param found originals that are accepted, or have a copy that is
   * @param accept ends it when it is spent
   * @return a pool of the scratch
   */
  CandidatePool spread(
      CandidatePool found, int k, int tied, @Nullable AcceptedDuplicates accept, Scratch scratch) {
    CandidatePool rows = scratch.rows;
    rows.reset(Math.addExact(k, tied));
    for (int i = 0; i < found.size(); i++) {
      float rank = Candidates.rank(found.sorted()[i]);
      long original = Candidates.of(rank, found.node(i));
      boolean enough = rows.size() >= k && rank > Candidates.rank(rows.sorted()[k - 1]);
      if (enough || original >= rows.threshold()) {
        break;
      }
      offer(original, rank, accept, rows, scratch);
    }
    return rows;
  }

  /**
   * Offers an original and its copies, and ends when there are enough. One thread that adds rows
   * puts a copy below rows that came before it: then these are the first of them.
   */
  private void offer(
      long original,
      float rank,
      @Nullable AcceptedDuplicates accept,
      CandidatePool rows,
      Scratch scratch) {
    CandidateHeap frontier = scratch.frontier;
    frontier.clear();
    frontier.push(original);
    while (!frontier.isEmpty()) {
      long nearest = frontier.pop();
      if (nearest >= rows.threshold() || (accept != null && accept.isSpent())) {
        return;
      }
      int node = Candidates.node(nearest);
      if (accept == null || accept.acceptsRow(node)) {
        rows.offer(nearest);
      }
      int count = graph.copies(node, scratch.hop);
      for (int i = 0; i < count; i++) {
        frontier.push(Candidates.of(rank, scratch.hop[i]));
      }
    }
  }
}
