package io.vicinal.core.hnsw.build;

import io.vicinal.api.HnswParameters;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/**
 * Changes the lists and the parent tree of a graph so that its invariants hold ({@link HnswGraph}).
 *
 * <p>Any number of threads; what one thread must do alone says so. A list of a visible node is
 * changed only under the lock of the node's stripe. A thread holds one stripe at a time, so there
 * is no order to break.
 */
public final class GraphLinks {
  private static final int STRIPES = 1 << 10;

  private final HnswGraph graph;
  private final HnswParameters parameters;
  private final NeighborSelection selection;
  private final Object[] stripes = new Object[STRIPES];

  /** Creates the locks that all writers of a graph must share. */
  public GraphLinks(HnswGraph graph) {
    this.graph = graph;
    this.parameters = graph.parameters();
    this.selection = new NeighborSelection(graph);
    Arrays.setAll(stripes, i -> new Object());
  }

  /** Writes the list of a node that nobody else knows yet: the best of what a walk has found. */
  void choose(int node, int level, CandidatePool found, Scratch scratch) {
    int count =
        selection.select(found.sorted(), found.size(), IntTable.NONE, parameters.m(), scratch);
    write(node, level, scratch.kept, count);
  }

  /** Makes {@code parent} the node's parent if it has room for a child; the node gets visible. */
  boolean attach(int node, int parent, Scratch scratch) {
    synchronized (stripe(parent)) {
      if (!hasRoom(parent, scratch)) {
        return false;
      }
      graph.adopt(node, parent);
      include(node, parent, scratch);
      link(parent, 0, node, scratch);
      return true;
    }
  }

  /**
   * Makes {@code parent} the parent of a node that has lost its own, if it has room for a child.
   * One thread, while nobody else knows the graph.
   *
   * @param parent not below the node in the tree
   */
  public boolean adopt(int orphan, int parent, Scratch scratch) {
    if (!hasRoom(parent, scratch)) {
      return false;
    }
    graph.adopt(orphan, parent);
    linkOnce(parent, 0, orphan, scratch);
    linkOnce(orphan, 0, parent, scratch);
    return true;
  }

  private boolean hasRoom(int parent, Scratch scratch) {
    return children(parent, scratch) < Math.max(1, parameters.maxM0() / 2);
  }

  /** Sees to it that the parent is in the ground list of a node that nobody else knows yet. */
  private void include(int node, int parent, Scratch scratch) {
    int[] own = scratch.batch;
    int count = graph.neighbors(node, 0, own);
    for (int i = 0; i < count; i++) {
      if (own[i] == parent) {
        return;
      }
    }
    graph.links(0).set(node, Math.min(count, parameters.maxM0() - 1), parent);
  }

  /** Puts the children of a node into the batch and returns how many it has. */
  private int children(int node, Scratch scratch) {
    int[] batch = scratch.batch;
    int count = graph.neighbors(node, 0, batch);
    int children = 0;
    for (int i = 0; i < count; i++) {
      if (graph.parent(batch[i]) == node) {
        batch[children++] = batch[i];
      }
    }
    return children;
  }

  /**
   * Goes down the parent tree to a node that takes another for a child, and returns it. The tree is
   * finite and its leaves have room. The digits of the other's number lead down, so that many that
   * come the same way spread over a tree and do not make a line.
   *
   * @param top where it begins
   * @param takes makes a node the other's parent, unless it is full
   */
  public int parentBelow(int top, int node, IntPredicate takes, Scratch scratch) {
    int parent = top;
    int digits = node;
    while (!takes.test(parent)) {
      synchronized (stripe(parent)) {
        int children = children(parent, scratch);
        // Lists are put in another order at times; the children of a full node stay the same.
        Arrays.sort(scratch.batch, 0, children);
        parent = scratch.batch[digits % children];
        digits /= children;
      }
    }
    return parent;
  }

  /** As {@link #link}, where the list may have the node already. */
  public void linkOnce(int node, int level, int added, Scratch scratch) {
    synchronized (stripe(node)) {
      int count = graph.neighbors(node, level, scratch.batch);
      for (int i = 0; i < count; i++) {
        if (scratch.batch[i] == added) {
          return;
        }
      }
      link(node, level, added, scratch);
    }
  }

  /**
   * Lets a step read and {@link #write} the lists of a node while no other thread changes them. The
   * step must change no other node's lists. Returns the step's result.
   */
  public int exclusively(int node, IntSupplier step) {
    synchronized (stripe(node)) {
      return step.getAsInt();
    }
  }

  /** Adds {@code added} to the list of a visible node, dropping others if it is full. */
  void link(int node, int level, int added, Scratch scratch) {
    synchronized (stripe(node)) {
      int count = graph.neighbors(node, level, scratch.batch);
      int room = graph.room(node, level);
      if (count < room) {
        graph.links(level).set(graph.row(node, level), count, added);
        return;
      }
      scratch.batch[count] = added;
      rankList(node, count + 1, scratch);
      shorten(node, level, count + 1, room, scratch);
    }
  }

  /** As {@link #link} on the ground, for up to a list of nodes, with one selection at most. */
  void linkAll(int node, int[] added, int more, Scratch scratch) {
    synchronized (stripe(node)) {
      int count = graph.neighbors(node, 0, scratch.batch);
      int room = graph.room(node, 0);
      if (count + more <= room) {
        for (int i = 0; i < more; i++) {
          graph.links(0).set(node, count + i, added[i]);
        }
        return;
      }
      System.arraycopy(added, 0, scratch.batch, count, more);
      rankList(node, count + more, scratch);
      shorten(node, 0, count + more, room, scratch);
    }
  }

  /** Makes candidates of the first nodes of the batch, by their distance to a node. */
  private void rankList(int node, int count, Scratch scratch) {
    VectorQuery query = scratch.vectorQuery.ofRow(node);
    query.ranks(scratch.batch, count, scratch.ranks);
    for (int i = 0; i < count; i++) {
      scratch.list[i] = Candidates.of(scratch.ranks[i], scratch.batch[i]);
    }
    scratch.distances += count;
  }

  /** Replaces the list of a visible node by the best of some candidates. */
  private void shorten(int node, int level, int count, int room, Scratch scratch) {
    Arrays.sort(scratch.list, 0, count);
    int base = level == 0 ? node : IntTable.NONE;
    int kept = selection.select(scratch.list, count, base, room, scratch);
    write(node, level, scratch.kept, kept);
  }

  /**
   * Writes a list of neighbours, and leaves copies where they are. For a node that nobody else
   * knows, under the lock of its stripe, or one thread while nobody else knows the graph.
   */
  public void write(int node, int level, int[] list, int count) {
    IntTable links = graph.links(level);
    int row = graph.row(node, level);
    int[] chunk = links.chunk(row);
    int start = links.offset(row);
    int room = graph.room(node, level);
    for (int i = 0; i < room; i++) {
      IntTable.store(chunk, start + i, i < count ? list[i] : IntTable.NONE);
    }
  }

  /**
   * Makes a node that nobody else knows yet a copy of one with its vector; it gets visible. Where a
   * row is full, the digits of the node's number lead down: no path is longer than they are.
   */
  void addCopy(int node, int original, Scratch scratch) {
    int parent = original;
    int digits = node;
    int most = 1;
    while (!addBelow(parent, most, node, scratch)) {
      int copies = graph.copies(parent, scratch.hop);
      parent = scratch.hop[digits % copies];
      digits /= copies;
      most = parameters.maxM0() - 1;
    }
  }

  /** Puts the node below another, unless that has {@code most} copies already. */
  private boolean addBelow(int parent, int most, int node, Scratch scratch) {
    synchronized (stripe(parent)) {
      int copies = graph.copies(parent, scratch.hop);
      if (copies == most) {
        return false;
      }
      int width = parameters.maxM0();
      int neighbors = graph.neighbors(parent, 0, scratch.batch);
      if (neighbors == width) {
        rankList(parent, neighbors, scratch);
        shorten(parent, 0, neighbors, width - 1, scratch);
      }
      graph.isolate(node, parent);
      graph.addCopy(parent, copies, node);
      return true;
    }
  }

  private Object stripe(int node) {
    return stripes[node & (STRIPES - 1)];
  }
}
