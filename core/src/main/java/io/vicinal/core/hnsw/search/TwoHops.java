package io.vicinal.core.hnsw.search;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.IntTable;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the neighbors of a node that match a filter. A neighbor that does not match is replaced
 * by its own matching neighbors (ACORN-1, arXiv 2403.04871). One thread.
 *
 * <p>A node gives the first of them that the walk has not seen, as many as a list of the graph
 * holds. They are the same whether they come from the graph or from {@link TwoHopLists}, so earlier
 * searches change only the speed of a walk, unless {@link AcceptedDuplicates} gives up.
 */
final class TwoHops {
  /** The share of matches around a query must be above this part of their share of all rows. */
  private static final double LEAST_PART = 0.1;

  private final int[] near;
  private int[] whole;

  private @Nullable IntPredicate filter;
  private @Nullable TwoHopLists kept;

  /** The share of all rows that match; 0 unless the walk is {@linkplain #guard guarded}. */
  private double share;

  private long scanCost;

  TwoHops(int maxDegree) {
    this.near = new int[maxDegree];
    this.whole = new int[2 * maxDegree];
  }

  /** Makes the next filtered walk go among some matches, by their lists if those are kept. */
  void begin(IntPredicate matches, @Nullable TwoHopLists lists) {
    filter = matches;
    kept = lists;
  }

  /**
   * Lets the walk skip nodes only if there are matches around the query. Where a filter rejects the
   * query's surroundings, the nearest matches lie in islands that two hops do not connect.
   *
   * @param ofRows the share of all rows that match
   * @param ofScan the cost of scanning them, in distances
   */
  void guard(double ofRows, long ofScan) {
    share = ofRows;
    scanCost = ofScan;
  }

  boolean isGuarded() {
    return share > 0;
  }

  /** The share of all rows that match, in a guarded walk. */
  double share() {
    return share;
  }

  /**
   * Ends the use of two hops, since the guard has failed.
   *
   * @return the number of distances after which the walk should give way to a scan
   */
  long abandon() {
    end();
    return scanCost;
  }

  boolean hasMatchesAround(HnswGraph graph, int node, IntPredicate accept, Scratch scratch) {
    int degree = graph.neighbors(node, 0, near);
    touchLists(graph.links(0), degree, scratch);
    int tested = 0;
    int matches = 0;
    for (int i = 0; i < degree; i++) {
      int count = graph.neighbors(near[i], 0, scratch.links);
      for (int j = 0; j < count; j++) {
        if (scratch.links[j] != node) {
          tested++;
          matches += accept.test(scratch.links[j]) ? 1 : 0;
        }
      }
    }
    return matches > LEAST_PART * share * tested;
  }

  boolean isInUse() {
    return filter != null;
  }

  /** Whether the present walk looks through a node, instead of comparing it. */
  boolean skips(int node) {
    return filter != null && !filter.test(node);
  }

  /** Also lets go of the filter, whose memory its cache accounts for. */
  void end() {
    filter = null;
    kept = null;
    share = 0;
  }

  /** Puts the unseen neighbours of a node into the batch, marks them as seen, and counts them. */
  int unseen(HnswGraph graph, int node, Scratch scratch) {
    TwoHopLists lists = kept;
    if (lists != null) {
      int position = lists.position(node);
      if (position == TwoHopLists.ABSENT && lists.takes(node)) {
        position = keep(graph, node, lists, scratch);
      }
      if (position != TwoHopLists.ABSENT) {
        return unseen(lists.lists(), position, scratch);
      }
    }
    return unseenInGraph(graph, node, scratch);
  }

  /** Loads the kept list of a node without waiting for it; likely the next. */
  void touch(int node, Scratch scratch) {
    TwoHopLists lists = kept;
    if (lists != null && node != IntTable.NONE) {
      scratch.touched += lists.lists()[lists.position(node)];
    }
  }

  private int unseen(int[] lists, int position, Scratch scratch) {
    int end = position + 1 + lists[position];
    int count = 0;
    for (int next = position + 1; next < end && count < near.length; ) {
      int step = Math.min(end - next, near.length - count);
      count = scratch.visited.addAll(lists, next, step, scratch.batch, count);
      next += step;
    }
    return count;
  }

  private int unseenInGraph(HnswGraph graph, int node, Scratch scratch) {
    IntPredicate matches = Objects.requireNonNull(filter);
    VisitedNodes visited = scratch.visited;
    int degree = graph.neighbors(node, 0, near);
    int count = 0;
    int rejected = 0;
    for (int i = 0; i < degree; i++) {
      if (matches.test(near[i])) {
        if (visited.add(near[i])) {
          scratch.batch[count++] = near[i];
        }
      } else if (!visited.contains(near[i])) {
        near[rejected++] = near[i];
      }
    }
    touchLists(graph.links(0), rejected, scratch);
    for (int i = 0; i < rejected && count < near.length; i++) {
      count = lookThrough(graph.links(0), near[i], count, scratch);
    }
    return count;
  }

  /** A node that does not match counts as seen once all its matching neighbours are. */
  private int lookThrough(IntTable links, int node, int gathered, Scratch scratch) {
    IntPredicate matches = Objects.requireNonNull(filter);
    int[] chunk = links.chunk(node, scratch.links);
    int start = links.offset(node);
    int count = gathered;
    for (int i = start; i < start + links.width(); i++) {
      int neighbor = IntTable.load(chunk, i);
      if (neighbor < 0) {
        break;
      }
      if (matches.test(neighbor) && scratch.visited.add(neighbor)) {
        scratch.batch[count++] = neighbor;
        if (count == near.length) {
          return count;
        }
      }
    }
    scratch.visited.add(node);
    return count;
  }

  /** Lists all neighbours of a node, seen or not, in the order of {@link #unseenInGraph}. */
  private int keep(HnswGraph graph, int node, TwoHopLists lists, Scratch scratch) {
    IntPredicate matches = Objects.requireNonNull(filter);
    int degree = graph.neighbors(node, 0, near);
    int length = 0;
    int rejected = 0;
    for (int i = 0; i < degree; i++) {
      if (matches.test(near[i])) {
        whole[length++] = near[i];
      } else {
        near[rejected++] = near[i];
      }
    }
    touchLists(graph.links(0), rejected, scratch);
    for (int i = 0; i < rejected; i++) {
      int count = graph.neighbors(near[i], 0, scratch.links);
      for (int j = 0; j < count; j++) {
        int neighbor = scratch.links[j];
        if (neighbor != node && matches.test(neighbor)) {
          length = addIfAbsent(neighbor, length);
        }
      }
    }
    boolean isGuess = matches instanceof AcceptedDuplicates copies && copies.isSpent();
    return isGuess ? TwoHopLists.ABSENT : lists.add(node, whole, length);
  }

  private int addIfAbsent(int node, int length) {
    for (int i = 0; i < length; i++) {
      if (whole[i] == node) {
        return length;
      }
    }
    if (length == whole.length) {
      whole = Arrays.copyOf(whole, 2 * length);
    }
    whole[length] = node;
    return length + 1;
  }

  /** Loads the lists of the first nodes of {@link #near} side by side. */
  private void touchLists(IntTable links, int count, Scratch scratch) {
    if (!links.isMapped()) {
      links.layout().locate(near, count, scratch.places);
      scratch.touched += links.touch(scratch.places, count);
    }
  }
}
