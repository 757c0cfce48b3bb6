package io.vicinal.core.hnsw.search;

import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.QueryRanks;
import java.util.function.IntPredicate;

/**
 * Searches a graph: the descent through the upper layers, and the searches of one layer. Any
 * thread; no locks. The results lie in the pool of the scratch, nearest first.
 *
 * <p>A query is a vector or its code ({@link QueryRanks}), and the ranks are exact or estimated.
 *
 * <p>Every walk first gathers the unseen neighbours of a node and then computes their distances:
 * the loads of the lists do not wait for the arithmetic.
 */
public final class GraphSearcher {
  /**
   * The widest ef that has a slack of its own. A wider search keeps its whole ef, and also all that
   * this ef would keep. Otherwise a hard query would find less at the wider ef.
   */
  static final int MOST_ADAPTIVE_EF = 512;

  /** The most that a walk within a multiple keeps for a hard query, as a multiple of ef. */
  private static final int MOST_TIMES_EF = 4;

  /** The least that it expands for an easy one, as a share of the ef. */
  private static final int LEAST_SHARE = 4;

  /** The part of what a walk for neighbours keeps that it expands, and the least of it. */
  private static final double EXPANDED = 0.7;

  private static final int LEAST_EXPANDED = 64;

  /** The part of an ef that does not widen the search of the upper layers. */
  private static final int GREEDY_EF = 24;

  /** Layer 1 is searched with the ef beyond {@link #GREEDY_EF}, divided by this. */
  private static final int LAYER_1_SHARE = 3;

  /** Higher layers are searched with the ef of layer 1, divided by this. */
  private static final int HIGHER_SHARE = 4;

  private final HnswGraph graph;
  private final IndexVectors vectors;

  /** Creates a searcher of a graph over these vectors. */
  public GraphSearcher(HnswGraph graph, IndexVectors vectors) {
    this.graph = graph;
    this.vectors = vectors;
  }

  /** Goes greedily from the entry down to the layer above {@code target}; returns the nearest. */
  public int descend(QueryRanks query, long entry, int target, Scratch scratch) {
    int nearest = HnswGraph.entryNode(entry);
    float best = rank(query, nearest, scratch);
    // What was seen is not nearer than the nearest, on whatever layer it is met again.
    forgetSeen(scratch);
    for (int level = HnswGraph.entryLevel(entry); level > target; level--) {
      boolean improved = true;
      while (improved) {
        improved = false;
        int count = unseenNeighbors(nearest, level, scratch);
        rankBatch(query, count, scratch);
        for (int i = 0; i < count; i++) {
          if (scratch.ranks[i] < best) {
            best = scratch.ranks[i];
            nearest = scratch.batch[i];
            improved = true;
          }
        }
      }
    }
    return nearest;
  }

  /**
   * Finds the entry points of a search of layer 0, and returns their number; they lie in {@link
   * Scratch#entries}, nearest first. A wide search keeps several candidates in the upper layers
   * too. A greedy descent often leads a query between two topics to the farther one, and few edges
   * of layer 0 lead out of a topic.
   */
  int enter(QueryRanks query, int ef, Scratch scratch) {
    long entry = graph.entry();
    int upperEf = (Math.min(ef, MOST_ADAPTIVE_EF) - GREEDY_EF) / LAYER_1_SHARE;
    if (upperEf <= 1) {
      return enterAt(descend(query, entry, 0, scratch), scratch);
    }
    int entries = enterAt(HnswGraph.entryNode(entry), scratch);
    for (int level = HnswGraph.entryLevel(entry); level > 0; level--) {
      scratch.pool.reset(level == 1 ? upperEf : Math.max(1, upperEf / HIGHER_SHARE));
      expand(query, entries, level, scratch);
      entries = Math.min(scratch.pool.size(), scratch.entries.length);
      for (int i = 0; i < entries; i++) {
        scratch.entries[i] = scratch.pool.node(i);
      }
    }
    return entries;
  }

  /** Makes a node the only entry point, and returns their number. */
  static int enterAt(int node, Scratch scratch) {
    scratch.entries[0] = node;
    return 1;
  }

  /** Finds about the {@code ef} nearest nodes of the ground layer (algorithm 2 of the paper). */
  public void search(QueryRanks query, int ef, Scratch scratch) {
    scratch.pool.reset(ef);
    expand(query, enterAt(descend(query, graph.entry(), 0, scratch), scratch), 0, scratch);
  }

  /**
   * Finds about {@code ef} near nodes of a layer for a node that is to be inserted. The farthest of
   * them, which are rarely chosen for neighbours, are not expanded: that would cost a third of the
   * work and was not seen in the recall of any graph.
   */
  public void walkForNeighbors(QueryRanks query, int start, int level, int ef, Scratch scratch) {
    scratch.pool.reset(ef);
    scratch.pool.expandAtMost(Math.max(LEAST_EXPANDED, (int) Math.ceil(EXPANDED * ef)));
    expand(query, enterAt(start, scratch), level, scratch);
  }

  /**
   * Finds nodes of the ground layer, about as many as a walk with that {@code ef}, but expands
   * those that are not farther than {@code slack} times the rank of the k-th; see {@code
   * RankProfile}.
   *
   * @param entries the result of {@link #enter}
   * @param slack infinite for a walk of that ef
   */
  void walkWithin(QueryRanks query, int entries, int k, int ef, float slack, Scratch scratch) {
    limit(query, k, ef, slack, scratch.pool);
    expand(query, entries, 0, scratch);
  }

  private void limit(QueryRanks query, int k, int ef, float slack, CandidatePool pool) {
    if (slack == Float.POSITIVE_INFINITY) {
      pool.reset(ef);
    } else {
      int most = Math.max(ef, MOST_TIMES_EF * Math.min(ef, MOST_ADAPTIVE_EF));
      int least = ef > MOST_ADAPTIVE_EF ? ef : Math.max(k, ef / LEAST_SHARE);
      pool.reset(Math.min(most, vectors.size()));
      pool.within(slack, query.origin(), k, least);
    }
  }

  private void expand(QueryRanks query, int entries, int level, Scratch scratch) {
    CandidatePool pool = scratch.pool;
    begin(scratch, entries);
    rankBatch(query, entries, scratch);
    for (int i = 0; i < entries; i++) {
      pool.offer(Candidates.of(scratch.ranks[i], scratch.batch[i]));
    }
    for (int node = pool.expandNearest(); node != IntTable.NONE; node = pool.expandNearest()) {
      int count = unseenNeighbors(node, level, scratch);
      touchList(pool.nearestUnexpanded(), level, scratch);
      rankBatch(query, count, scratch);
      float limit = pool.limit();
      for (int i = 0; i < count; i++) {
        if (scratch.ranks[i] > limit) {
          continue;
        }
        pool.offer(Candidates.of(scratch.ranks[i], scratch.batch[i]));
      }
    }
  }

  /**
   * Finds accepted nodes of the ground layer as {@link #walkWithin} finds nodes. Where too few are
   * accepted it visits all that it can reach; but not where k copies of one node are, which are as
   * good as k nodes.
   *
   * <p>It walks through all nodes, unless the {@link TwoHops} of the scratch are in use. Then it
   * computes distances to matches only, and has too few results where they are too far apart.
   */
  void walkAccepted(
      QueryRanks query,
      int entries,
      int k,
      int ef,
      float slack,
      IntPredicate accept,
      Scratch scratch) {
    CandidatePool pool = scratch.pool;
    CandidateHeap frontier = scratch.frontier;
    TwoHops hops = scratch.twoHops;
    long mostDistances =
        hops.isGuarded() && !hasNearMatches(query, k, accept, scratch)
            ? hops.abandon()
            : scratch.mostDistances;
    limit(query, k, ef, slack, pool);
    frontier.clear();
    beginAccepted(scratch, entries);
    // Two hops from the entry points may not reach the matches that the guard has found.
    int count = hops.isGuarded() ? scratch.gaps.addUnseenMatches(scratch, entries) : entries;
    ExpandedRanks expanded = scratch.expanded;
    expanded.clear();
    float kth = Float.POSITIVE_INFINITY;
    while (true) {
      rankBatch(query, count, scratch);
      float limit = pool.limit();
      for (int i = 0; i < count; i++) {
        int node = scratch.batch[i];
        long candidate = Candidates.of(scratch.ranks[i], node);
        // Kept where either is no number, as in a walk without a filter.
        if (!(scratch.ranks[i] > limit) && candidate < pool.threshold()) {
          frontier.push(candidate);
          if (accept.test(node)) {
            pool.offer(candidate);
            kth = isAsGoodAs(k, node, accept) ? Math.min(kth, scratch.ranks[i]) : kth;
          }
        }
      }
      if (frontier.isEmpty()) {
        return;
      }
      long nearest = frontier.pop();
      float farthest = expanded.size() < ef ? pool.limit() : Math.min(kth, pool.limit());
      if (nearest > pool.threshold() || Candidates.rank(nearest) > farthest) {
        return;
      }
      if (scratch.distances > mostDistances) {
        // Without results, the caller scans.
        pool.truncate(0);
        return;
      }
      expanded.add(Candidates.rank(nearest));
      if (!hops.isInUse()) {
        count = unseenNeighbors(Candidates.node(nearest), 0, scratch);
        touchList(frontier.nearestNode(), 0, scratch);
      } else {
        count = hops.unseen(graph, Candidates.node(nearest), scratch);
        hops.touch(frontier.nearestNode(), scratch);
      }
    }
  }

  /**
   * Whether a filter has matches around the first node, and all along the nodes that a short
   * unfiltered walk compares. In many dimensions, the former lie far beyond the rows nearest to the
   * query.
   */
  private boolean hasNearMatches(QueryRanks query, int k, IntPredicate accept, Scratch scratch) {
    int start = scratch.entries[0];
    if (!scratch.twoHops.hasMatchesAround(graph, start, accept, scratch)) {
      return false;
    }
    MatchGaps gaps = scratch.gaps;
    double share = scratch.twoHops.share();
    for (int ef = MatchGaps.firstEf(k, share); ; ef *= 2) {
      gaps.begin(k, share);
      probe(query, start, ef, accept, scratch);
      if (!gaps.areByChance()) {
        return false;
      }
      if (gaps.hasEnoughMatches() || scratch.pool.size() < ef) {
        return gaps.hasEnoughMatches();
      }
    }
  }

  /** Walks without a filter, and gives each node that it compares to the {@link MatchGaps}. */
  private void probe(QueryRanks query, int start, int ef, IntPredicate accept, Scratch scratch) {
    CandidatePool pool = scratch.pool;
    MatchGaps gaps = scratch.gaps;
    pool.reset(ef);
    begin(scratch, 1);
    pool.offer(Candidates.of(rank(query, start, scratch), start));
    gaps.add(pool.sorted()[0], accept);
    for (int node = pool.expandNearest(); node != IntTable.NONE; node = pool.expandNearest()) {
      int count = unseenNeighbors(node, 0, scratch);
      touchList(pool.nearestUnexpanded(), 0, scratch);
      rankBatch(query, count, scratch);
      for (int i = 0; i < count; i++) {
        long candidate = Candidates.of(scratch.ranks[i], scratch.batch[i]);
        pool.offer(candidate);
        gaps.add(candidate, accept);
      }
    }
  }

  /** Whether a node has copies, and k of them and itself are accepted. */
  private boolean isAsGoodAs(int k, int node, IntPredicate accept) {
    return accept instanceof AcceptedDuplicates copies
        && graph.hasCopies(node)
        && copies.hasAccepted(node, k);
  }

  /** Puts the first entry points into the batch, and makes them the only nodes seen. */
  private void begin(Scratch scratch, int entries) {
    forgetSeen(scratch);
    for (int i = 0; i < entries; i++) {
      scratch.batch[i] = scratch.entries[i];
      scratch.visited.add(scratch.entries[i]);
    }
  }

  /** The same for a filtered walk, in which two hops lead through no node that counts as seen. */
  private void beginAccepted(Scratch scratch, int entries) {
    forgetSeen(scratch);
    for (int i = 0; i < entries; i++) {
      scratch.batch[i] = scratch.entries[i];
      if (!scratch.twoHops.skips(scratch.entries[i])) {
        scratch.visited.add(scratch.entries[i]);
      }
    }
  }

  private void forgetSeen(Scratch scratch) {
    scratch.visited.clear(vectors.size());
    for (int node : scratch.hidden) {
      scratch.visited.add(node);
    }
  }

  /** Loads of a list what lies in other cache lines, without waiting for it; likely the next. */
  private void touchList(int node, int level, Scratch scratch) {
    if (node != IntTable.NONE && !graph.links(level).isMapped()) {
      IntTable links = graph.links(level);
      int row = graph.row(node, level);
      int[] chunk = links.chunk(row);
      int start = links.offset(row);
      scratch.touched += chunk[start] + chunk[start + links.width() / 2];
    }
  }

  private int unseenNeighbors(int node, int level, Scratch scratch) {
    IntTable links = graph.links(level);
    int row = graph.row(node, level);
    return scratch.visited.addAll(
        links.chunk(row, scratch.links), links.offset(row), links.width(), scratch.batch, 0);
  }

  private void rankBatch(QueryRanks query, int count, Scratch scratch) {
    query.ranks(scratch.batch, count, scratch.ranks);
    scratch.distances += count;
  }

  private float rank(QueryRanks query, int node, Scratch scratch) {
    scratch.distances++;
    return query.rank(node);
  }
}
