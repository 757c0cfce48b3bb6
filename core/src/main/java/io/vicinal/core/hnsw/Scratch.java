package io.vicinal.core.hnsw;

import io.vicinal.core.exact.NearestSelection;
import io.vicinal.core.quantization.QuantizedQuery;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.QueryRanks;
import io.vicinal.core.vector.ScratchPool;
import io.vicinal.core.vector.VectorQuery;
import org.jspecify.annotations.Nullable;

/** The working memory of one search or insert; used by one thread at a time. */
final class Scratch {
  static final int[] NO_NODES = {};

  /** These take a byte a row, so all indexes share a few. */
  private static final ScratchPool<VisitedNodes> IDLE_VISITED =
      new ScratchPool<>(ScratchPool.sharedSlots(), VisitedNodes::new);

  private static final VisitedNodes WHILE_IDLE = new VisitedNodes();

  VisitedNodes visited = WHILE_IDLE;
  final CandidatePool pool = new CandidatePool();
  final Rescoring reranking = new Rescoring(pool);
  private final CandidatePool reranked = new CandidatePool();

  /** What a walk found, with copies. */
  final CandidatePool rows = new CandidatePool();

  final NearestSelection selection;
  final CandidateHeap frontier = new CandidateHeap();
  final VectorQuery vectorQuery;

  final KeptVectors keptVectors;
  final TwoHops twoHops;

  /** A prepared query, padded as rows are. */
  final float[] prepared;

  private @Nullable QuantizedQuery codedQuery;

  /** Nodes that walks do not come to; never the entry. */
  int[] hidden = NO_NODES;

  /** What was loaded so that it is near when it is needed; nobody reads it. */
  int touched;

  /** Neighbours gathered before their distances are computed; has room for two lists. */
  final int[] batch;

  /** The ranks of the nodes in the batch. */
  final float[] ranks;

  /** A list of neighbours that outlives the next batch. */
  final int[] hop;

  /** Where the lists of the nodes of a list lie. */
  final int[] places;

  /** Room for the copy of a list of a graph that is mapped. */
  final int[] links;

  /** Candidates of a neighbour selection: a full list and as many more. */
  final long[] list;

  /** Nodes that a selection has kept. */
  final int[] kept;

  /** Distances computed since the scratch was borrowed. */
  long distances;

  /** How many of them are of codes. */
  long distancesOfCodes;

  private Scratch(int maxDegree, IndexVectors vectors) {
    selection = new NearestSelection(vectors);
    vectorQuery = vectors.newQuery();
    keptVectors = new KeptVectors(vectors, maxDegree);
    twoHops = new TwoHops(maxDegree);
    prepared = new float[vectors.width()];
    batch = new int[2 * maxDegree];
    ranks = new float[2 * maxDegree];
    hop = new int[maxDegree];
    places = new int[2 * maxDegree];
    links = new int[maxDegree];
    list = new long[2 * maxDegree];
    kept = new int[maxDegree];
  }

  /** A query to compare with those codes; the same object as long as the codes are. */
  QuantizedQuery codedQuery(QuantizedVectors codes) {
    QuantizedQuery query = codedQuery;
    if (query == null || !query.isOf(codes)) {
      query = new QuantizedQuery(codes);
      codedQuery = query;
    }
    return query;
  }

  /** The k nearest of what a walk of that ef left in the pool, by the vector itself. */
  CandidatePool rerank(QueryRanks vector, int k, int ef, QuantizedVectors codes) {
    distances += reranking.nearest(vector, k, ef, codes.compared(k), reranked);
    return reranked;
  }

  /** Keeps a few scratches for reuse. Thread safe. */
  static final class Pool {
    private final ScratchPool<Scratch> idle;
    private final int maxDegree;
    private final IndexVectors vectors;

    Pool(int slots, int maxDegree, IndexVectors vectors) {
      this.idle = new ScratchPool<>(slots, () -> new Scratch(maxDegree, vectors));
      this.maxDegree = maxDegree;
      this.vectors = vectors;
    }

    /** A pool for the same index, with other vectors of its rows; this one for its own. */
    Pool of(IndexVectors others) {
      return others == vectors ? this : new Pool(idle.slots(), maxDegree, others);
    }

    /** An empty pool of one slot for the same index. */
    Pool another() {
      return new Pool(1, maxDegree, vectors);
    }

    Scratch borrow() {
      Scratch scratch = idle.borrow();
      scratch.visited = IDLE_VISITED.borrow();
      scratch.distances = 0;
      scratch.distancesOfCodes = 0;
      return scratch;
    }

    void giveBack(Scratch scratch) {
      IDLE_VISITED.giveBack(scratch.visited);
      scratch.visited = WHILE_IDLE;
      scratch.twoHops.end();
      idle.giveBack(scratch);
    }
  }
}
