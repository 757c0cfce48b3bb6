package io.vicinal.core.hnsw.build;

import io.vicinal.api.HnswParameters;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.IntTable;
import io.vicinal.core.vector.QueryRanks;
import io.vicinal.core.vector.VectorQuery;
import org.jspecify.annotations.Nullable;

/**
 * Puts nodes into a graph (algorithm 1 of arXiv 1603.09320). Any number of threads, each its own
 * node.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li>The vector of a node is appended before its insertion starts.
 *   <li>The inserting thread allocates the node's rows, searches its neighbours without a lock, and
 *       writes the lists of all its levels. Nobody else knows the node yet.
 *   <li>It chooses the parent and adds the node to the parent's list: from here on the node is
 *       visible, and complete.
 *   <li>It adds the node to the lists of its other neighbours, from the ground up: who meets the
 *       node on a level finds complete lists on that level and below.
 *   <li>A node above the entry's level is inserted under the promotion lock, taken before any lock
 *       of {@link GraphLinks}, and becomes the entry last.
 *   <li>A node whose vector is that of a node it finds becomes a copy: it gets visible when it is
 *       added to the row of its parent, and nothing else is written.
 * </ol>
 *
 * Two nodes inserted at the same time may miss each other as neighbours: with t threads a node
 * misses at most t − 1 others.
 */
public final class HnswInserter {
  /** A shorter row has no room for a parent, children, copies and others. */
  static final int LEAST_WIDTH_FOR_COPIES = 4;

  private final HnswGraph graph;
  private final IndexVectors vectors;
  private final HnswParameters parameters;
  private final GraphSearcher walk;
  private final Shortlist shortlist;
  private final GraphLinks links;
  private final Object promotion = new Object();

  /** The ef of an insertion on each of the two lowest layers. */
  record Breadth(int layer0, int layer1) {
    static Breadth of(int ef) {
      return new Breadth(ef, ef);
    }
  }

  /** Creates an inserter that chooses neighbors by these vectors. */
  public HnswInserter(HnswGraph graph, IndexVectors vectors, GraphLinks links) {
    this.graph = graph;
    this.vectors = vectors;
    this.parameters = graph.parameters();
    this.walk = new GraphSearcher(graph, vectors);
    this.shortlist = new Shortlist(graph);
    this.links = links;
  }

  /**
   * Inserts a node whose vector is stored.
   *
   * @param codes to walk on, which that vector has, too; null to walk on vectors
   */
  public void insert(int node, @Nullable QuantizedVectors codes, Scratch scratch) {
    insert(node, Breadth.of(parameters.efConstruction()), codes, scratch);
  }

  /** Inserts a node, and searches the lowest layers for its neighbors with that breadth. */
  void insert(int node, Breadth breadth, @Nullable QuantizedVectors codes, Scratch scratch) {
    int level = graph.drawLevel(node);
    graph.allocate(node, level);
    if (level > HnswGraph.entryLevel(graph.entry())) {
      insertAndPromote(node, level, breadth, codes, scratch);
    } else {
      connect(node, level, breadth, graph.entry(), codes, scratch);
    }
    graph.countInserted();
  }

  /**
   * Inserts a node whose vector is stored, and near which another one is that is complete. On the
   * ground its neighbours are searched from there, by a walk of half the usual ef: it does not have
   * to find the way.
   *
   * @param codes as for {@link #insert}
   */
  public void insertNear(int node, int near, @Nullable QuantizedVectors codes, Scratch scratch) {
    if (graph.drawLevel(node) > 0) {
      insert(node, codes, scratch);
      return;
    }
    graph.allocate(node, 0);
    int ef = Math.max(parameters.m(), parameters.efConstruction() / 2);
    QueryRanks query = query(node, codes, scratch);
    walk.walkForNeighbors(query, graph.original(near), 0, ef, scratch);
    if (choose(node, 0, codes, scratch)) {
      linkBack(node, 0, scratch);
    }
    graph.countInserted();
  }

  /** Inserts a node whose vector is stored, and is that of a complete node. */
  void insertCopy(int node, int equal, Scratch scratch) {
    graph.allocate(node, 0);
    links.addCopy(node, graph.original(equal), scratch);
    graph.countInserted();
  }

  private void insertAndPromote(
      int node, int level, Breadth breadth, @Nullable QuantizedVectors codes, Scratch scratch) {
    synchronized (promotion) {
      long entry = graph.entry();
      boolean original =
          entry == HnswGraph.NO_ENTRY || connect(node, level, breadth, entry, codes, scratch);
      if (original && level > HnswGraph.entryLevel(entry)) {
        graph.enter(node, level);
      }
    }
  }

  /**
   * Links a node to its neighbours, found by walks on codes or, where there are none, on vectors;
   * or, and then returns false, puts it below one with its vector.
   */
  private boolean connect(
      int node,
      int level,
      Breadth breadth,
      long entry,
      @Nullable QuantizedVectors codes,
      Scratch scratch) {
    QueryRanks query = query(node, codes, scratch);
    int top = Math.min(level, HnswGraph.entryLevel(entry));
    int nearest = walk.descend(query, entry, top, scratch);
    for (int layer = top; layer >= 0; layer--) {
      int ef =
          switch (layer) {
            case 0 -> breadth.layer0();
            case 1 -> breadth.layer1();
            default -> parameters.efConstruction();
          };
      walk.walkForNeighbors(query, nearest, layer, ef, scratch);
      if (!choose(node, layer, codes, scratch)) {
        return false;
      }
      nearest = scratch.pool.node(0);
    }
    linkBack(node, top, scratch);
    return true;
  }

  /** The first node found that has the vector of another; {@link IntTable#NONE} if none has. */
  private int original(int node, CandidatePool found, Scratch scratch) {
    if (parameters.maxM0() < LEAST_WIDTH_FOR_COPIES) {
      return IntTable.NONE;
    }
    VectorQuery vector = vector(node, scratch);
    float own = vector.rank(node);
    for (int i = 0; i < found.size() && Candidates.rank(found.sorted()[i]) <= own; i++) {
      if (Candidates.rank(found.sorted()[i]) == own && vector.isEqualTo(found.node(i))) {
        return found.node(i);
      }
    }
    return IntTable.NONE;
  }

  private QueryRanks query(int node, @Nullable QuantizedVectors codes, Scratch scratch) {
    return codes == null
        ? vector(node, scratch)
        : scratch.codedQuery(codes).ofVector(vectors, node);
  }

  private VectorQuery vector(int node, Scratch scratch) {
    return scratch.vectorQuery.ofRow(node);
  }

  /**
   * Chooses the neighbours of a node that nobody else knows yet from what a walk has found; or, and
   * then returns false, puts it below one with its vector.
   */
  private boolean choose(int node, int layer, @Nullable QuantizedVectors codes, Scratch scratch) {
    CandidatePool found = scratch.pool;
    if (codes != null && layer > 0) {
      // Few nodes are up here, and all searches go by their far edges.
      scratch.distances += scratch.reranking.rankExactly(vector(node, scratch), 0, found.size());
    } else if (codes != null) {
      shortlist.make(node, vector(node, scratch), scratch.codedQuery(codes), scratch);
    }
    int original = original(node, found, scratch);
    if (original != IntTable.NONE) {
      links.addCopy(node, original, scratch);
      return false;
    }
    links.choose(node, layer, found, scratch);
    return true;
  }

  /** Makes the node visible: first to its parent, then to its neighbours from the ground up. */
  private void linkBack(int node, int top, Scratch scratch) {
    int[] selected = scratch.hop;
    // Each list is read before the node is visible on its layer: later it may hold nodes that
    // linked themselves, and they have the node already.
    int count = graph.neighbors(node, 0, selected);
    int parent = chooseParent(node, count, scratch);
    for (int i = 0; i < count; i++) {
      if (selected[i] != parent) {
        links.link(selected[i], 0, node, scratch);
      }
    }
    for (int layer = 1; layer <= top; layer++) {
      count = graph.neighbors(node, layer, selected);
      for (int i = 0; i < count; i++) {
        links.link(selected[i], layer, node, scratch);
      }
    }
  }

  /** Attaches the node to its nearest candidate that has room for a child. */
  private int chooseParent(int node, int count, Scratch scratch) {
    CandidatePool found = scratch.pool;
    int[] selected = scratch.hop;
    for (int i = 0; i < count; i++) {
      if (links.attach(node, selected[i], scratch)) {
        return selected[i];
      }
    }
    for (int i = 0; i < found.size(); i++) {
      if (links.attach(node, found.node(i), scratch)) {
        return found.node(i);
      }
    }
    return links.parentBelow(
        found.node(0), node, parent -> links.attach(node, parent, scratch), scratch);
  }
}
