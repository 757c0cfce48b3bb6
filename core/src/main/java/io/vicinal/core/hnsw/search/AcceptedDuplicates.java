package io.vicinal.core.hnsw.search;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.IntTable;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Accepts a graph node if a filter accepts it or one of its duplicate vectors. For one search.
 *
 * <p>A search may test a node many times, and a node may have thousands of duplicates, so recently
 * rejected nodes are cached. After too many rejections the predicate {@link #isSpent}: it accepts
 * every node so that the search ends soon, and the caller discards the result.
 */
final class AcceptedDuplicates implements IntPredicate {
  private static final int REMEMBERED = 64;

  private final HnswGraph graph;
  private final IntPredicate accept;
  private final int[] rejected = new int[REMEMBERED];
  private final int[] list;

  /** Copies to be looked at. */
  private int[] below;

  /** How many more rows may be rejected. */
  private int left;

  AcceptedDuplicates(HnswGraph graph, IntPredicate accept, int most) {
    this.graph = graph;
    this.accept = accept;
    this.left = most;
    this.list = new int[graph.parameters().maxM0()];
    this.below = new int[list.length];
    Arrays.fill(rejected, IntTable.NONE);
  }

  @Override
  public boolean test(int original) {
    if (isSpent() || accept.test(original)) {
      return true;
    }
    if (!graph.hasCopies(original) || rejected[original % REMEMBERED] == original) {
      return false;
    }
    if (hasAccepted(original, 1)) {
      return true;
    }
    rejected[original % REMEMBERED] = original;
    return false;
  }

  /** Whether so many of an original and its copies are accepted. */
  boolean hasAccepted(int original, int wanted) {
    below[0] = original;
    int size = 1;
    int accepted = 0;
    while (size > 0 && accepted < wanted && !isSpent()) {
      int node = below[--size];
      accepted += acceptsRow(node) ? 1 : 0;
      int count = graph.copies(node, list);
      if (below.length < size + count) {
        below = Arrays.copyOf(below, 2 * below.length);
      }
      System.arraycopy(list, 0, below, size, count);
      size += count;
    }
    return accepted == wanted || isSpent();
  }

  /** Whether a row itself is accepted, whatever its copies are. */
  boolean acceptsRow(int row) {
    boolean accepted = accept.test(row);
    left -= accepted ? 0 : 1;
    return accepted;
  }

  /** Whether more rows were rejected than are worth looking at. */
  boolean isSpent() {
    return left < 0;
  }
}
