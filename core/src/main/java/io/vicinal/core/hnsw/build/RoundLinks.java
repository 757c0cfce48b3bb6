package io.vicinal.core.hnsw.build;

import io.vicinal.core.exact.Reservoirs;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Links the rows of one round of a {@link BulkLinker} to their candidates, while searches go on.
 * The steps are those of {@link HnswInserter}, each for all rows before the next:
 *
 * <ol>
 *   <li>Rows whose candidates cannot be trusted, and copies, are set aside. Nobody links to them.
 *   <li>The others get further candidates from their far cells, if there are sketches.
 *   <li>They choose their neighbours and write their lists, which name nodes and rows of earlier
 *       slots. Nobody else knows them yet.
 *   <li>Slot by slot they are attached to a parent, and so become visible after all that they name.
 *   <li>They are added to the lists of their neighbours; a list that overflows is pruned once.
 * </ol>
 */
final class RoundLinks {
  /** Slots that a thread takes at a time: they have many candidates in common. */
  private static final int SHARE = 64;

  /** Edges that a thread takes at a time. */
  private static final int EDGE_SHARE = 1024;

  /** An estimate that is off by this share of the farthest rank does not order candidates. */
  private static final float MOST_ERROR = 0.01f;

  /** From so many times that error on, an estimate stands for the rank. */
  private static final int PRECISE = 10;

  /**
   * A kept node must be so many times nearer to a candidate, by rank, to drop it (Vamana's α). The
   * edges that this adds make up for those to far candidates, which a walk has and cells have not.
   */
  private static final float RELAXATION = 1.1f;

  private static final long NO_EDGE = Long.MAX_VALUE;

  private final HnswGraph graph;
  private final GraphLinks links;
  private final Scratch.Pool scratches;
  private final CandidateScan scan;
  private final int[] rows;
  private final Reservoirs nearest;

  /** For each slot the node whose vector its row has; the row itself if it is to be walked for. */
  private final int[] aside;

  private final BitSet inRound = new BitSet();
  private final BitSet setAside = new BitSet();

  /** The neighbour, then the new node, of each edge: m places for each slot. */
  private final long[] edges;

  RoundLinks(
      HnswGraph graph,
      GraphLinks links,
      Scratch.Pool scratches,
      CandidateScan scan,
      Reservoirs nearest) {
    this.graph = graph;
    this.links = links;
    this.scratches = scratches;
    this.scan = scan;
    this.rows = scan.rows();
    this.nearest = nearest;
    this.aside = new int[rows.length];
    this.edges = new long[rows.length * graph.parameters().m()];
    Arrays.fill(edges, NO_EDGE);
    Arrays.stream(rows).forEach(inRound::set);
  }

  /** Links all rows but those that it sets aside, and puts them into their cells. */
  void run(SharedWork work, IntConsumer before) {
    eachSlot(work, before, (slot, scratch) -> aside[slot] = examine(slot, scratch));
    IntStream.range(0, rows.length).filter(this::isAside).forEach(i -> setAside.set(rows[i]));
    scan.place(slot -> !isAside(slot), work, before);
    // This is a separate pass, because reading vectors would push the sketches out of the cache.
    int[][] far = new int[rows.length][];
    eachSlot(work, before, (slot, scratch) -> far[slot] = farCandidates(slot));
    eachSlot(work, before, (slot, scratch) -> choose(slot, far[slot], scratch));
    eachSlot(new SharedWork(work.name(), work.executor(), 1), before, this::attach);
    Arrays.sort(edges);
    work.each(0, (edges.length + EDGE_SHARE - 1) / EDGE_SHARE, share -> linkBack(share, before));
  }

  boolean isAside(int slot) {
    return aside[slot] != IntTable.NONE;
  }

  /** The node with the vector of a row that was set aside; the row itself if none is known. */
  int original(int slot) {
    return aside[slot];
  }

  private interface Step {
    void take(int slot, Scratch scratch);
  }

  private void eachSlot(SharedWork work, IntConsumer before, Step step) {
    work.each(
        0,
        (rows.length + SHARE - 1) / SHARE,
        share -> {
          Scratch scratch = scratches.borrow();
          before.accept(rows[share * SHARE]);
          for (int i = share * SHARE; i < Math.min(rows.length, (share + 1) * SHARE); i++) {
            step.take(i, scratch);
          }
          scratches.giveBack(scratch);
        });
  }

  /** What {@link #aside} has for a slot. */
  private int examine(int slot, Scratch scratch) {
    int count = nearest.finish(slot);
    long farthest = farthest(slot);
    boolean nodes = false;
    for (int i = 0; i < count; i++) {
      nodes |= !inRound.get(nearest.node(slot, i));
    }
    if (!nodes || count < graph.parameters().m()) {
      return rows[slot];
    }
    VectorQuery vector = scratch.vectorQuery.ofRow(rows[slot]);
    float error = MOST_ERROR * Candidates.rank(farthest);
    for (int i = 0; i < count; i++) {
      int node = nearest.node(slot, i);
      if (Candidates.rank(nearest.candidate(slot, i)) <= error
          && !inRound.get(node)
          && vector.isEqualTo(node)) {
        return node;
      }
    }
    float exact = vector.rank(Candidates.node(farthest));
    return Math.abs(exact - Candidates.rank(farthest)) < error ? IntTable.NONE : rows[slot];
  }

  private long farthest(int slot) {
    long farthest = 0;
    for (int i = 0; i < nearest.size(slot); i++) {
      farthest = Math.max(farthest, nearest.candidate(slot, i));
    }
    return farthest;
  }

  private int[] farCandidates(int slot) {
    return isAside(slot) ? Scratch.NO_NODES : scan.farCandidates(slot, nearest.kept());
  }

  private void choose(int slot, int[] far, Scratch scratch) {
    if (isAside(slot)) {
      return;
    }
    int row = rows[slot];
    int count = nearest.size(slot);
    VectorQuery vector = scratch.vectorQuery.ofRow(row);
    float error = MOST_ERROR * Candidates.rank(farthest(slot));
    CandidatePool found = scratch.pool;
    found.reset(nearest.kept());
    for (int i = 0; i < count; i++) {
      int node = nearest.node(slot, i);
      if (!setAside.get(node)) {
        float estimate = Candidates.rank(nearest.candidate(slot, i));
        float rank = estimate > PRECISE * error ? estimate : vector.rank(node);
        found.offer(Candidates.of(rank / RELAXATION, node));
      }
    }
    float[] ranks = new float[far.length];
    vector.ranks(far, far.length, ranks);
    for (int i = 0; i < far.length; i++) {
      found.offer(Candidates.of(ranks[i] / RELAXATION, far[i]));
    }
    graph.allocate(row, 0);
    links.choose(row, 0, found, scratch);
  }

  private void attach(int slot, Scratch scratch) {
    if (isAside(slot)) {
      return;
    }
    int row = rows[slot];
    int[] chosen = scratch.hop;
    int count = graph.neighbors(row, 0, chosen);
    int parent = IntTable.NONE;
    for (int i = 0; i < count; i++) {
      if (parent == IntTable.NONE && links.attach(row, chosen[i], scratch)) {
        parent = chosen[i];
      }
    }
    if (parent == IntTable.NONE) {
      parent = links.parentBelow(chosen[0], row, node -> links.attach(row, node, scratch), scratch);
    }
    for (int i = 0; i < count; i++) {
      if (chosen[i] != parent) {
        edges[slot * graph.parameters().m() + i] = ((long) chosen[i] << Integer.SIZE) | row;
      }
    }
    graph.countInserted();
  }

  private void linkBack(int share, IntConsumer before) {
    int end = Math.min(edges.length, (share + 1) * EDGE_SHARE);
    Scratch scratch = scratches.borrow();
    int[] added = scratch.hop;
    int next = share * EDGE_SHARE;
    while (next < end && edges[next] != NO_EDGE) {
      before.accept((int) edges[next]);
      int node = (int) (edges[next] >> Integer.SIZE);
      int count = 0;
      while (next < end && (edges[next] >> Integer.SIZE) == node && count < added.length) {
        added[count++] = (int) edges[next++];
      }
      links.linkAll(node, added, count, scratch);
    }
    scratches.giveBack(scratch);
  }
}
