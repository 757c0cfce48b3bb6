package io.vicinal.core.hnsw.search;

import io.vicinal.core.exact.NearestSelection;
import io.vicinal.core.quantization.QuantizedQuery;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.QueryRanks;
import io.vicinal.core.vector.ScratchPool;
import io.vicinal.core.vector.VectorQuery;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The working memory of one search or insert; used by one thread at a time. */
public final class Scratch {
  /** The value of {@link #hidden} outside a calibration. */
  public static final int[] NO_NODES = {};

  /** These take a byte a row, so all indexes share a few. */
  private static final ScratchPool<VisitedNodes> IDLE_VISITED =
      new ScratchPool<>(ScratchPool.sharedSlots(), VisitedNodes::new);

  private static final VisitedNodes WHILE_IDLE = new VisitedNodes();

  /** The nodes that the current search has seen. */
  public VisitedNodes visited = WHILE_IDLE;

  /** The nearest candidates of the current search. */
  public final CandidatePool pool = new CandidatePool();

  /** Ranks the candidates in the pool by their full vectors. */
  public final Rescoring reranking = new Rescoring(pool);

  private final CandidatePool reranked = new CandidatePool();

  /** What a walk found, with copies. */
  final CandidatePool rows = new CandidatePool();

  final NearestSelection selection;
  final CandidateHeap frontier = new CandidateHeap();
  final ExpandedRanks expanded = new ExpandedRanks();
  final MatchGaps gaps = new MatchGaps();

  /** The query that is compared with full vectors. */
  public final VectorQuery vectorQuery;

  /** The vectors of the nodes in {@link #kept}. */
  public final KeptVectors keptVectors;

  final TwoHops twoHops;

  /** A prepared query, padded as rows are. */
  public final float[] prepared;

  private @Nullable QuantizedQuery codedQuery;

  /** Nodes that walks do not come to; never the entry. */
  public int[] hidden = NO_NODES;

  /** What was loaded so that it is near when it is needed; nobody reads it. */
  int touched;

  /** Neighbours gathered before their distances are computed; has room for two lists. */
  public final int[] batch;

  /** The ranks of the nodes in the batch. */
  public final float[] ranks;

  /** A list of neighbours that outlives the next batch. */
  public final int[] hop;

  /** The nodes at which the search of a layer begins. */
  final int[] entries;

  /** Where the lists of the nodes of a list lie. */
  final int[] places;

  /** Room for the copy of a list of a graph that is mapped. */
  final int[] links;

  /** Candidates of a neighbour selection: a full list and as many more. */
  public final long[] list;

  /** Nodes that a selection has kept. */
  public final int[] kept;

  /** Distances computed since the scratch was borrowed. */
  public long distances;

  /** How many of them are of codes. */
  long distancesOfCodes;

  /** The count of {@link #distances} beyond which a filtered walk gives way to a scan. */
  long mostDistances;

  /** Whether the current search must reach a recall, whatever that costs. */
  boolean hasTarget;

  private Scratch(int maxDegree, IndexVectors vectors) {
    selection = new NearestSelection(vectors);
    vectorQuery = vectors.newQuery();
    keptVectors = new KeptVectors(vectors, maxDegree);
    twoHops = new TwoHops(maxDegree);
    prepared = new float[vectors.width()];
    batch = new int[2 * maxDegree];
    ranks = new float[2 * maxDegree];
    hop = new int[maxDegree];
    entries = new int[maxDegree];
    places = new int[2 * maxDegree];
    links = new int[maxDegree];
    list = new long[2 * maxDegree];
    kept = new int[maxDegree];
  }

  /** A query to compare with those codes; the same object as long as the codes are. */
  public QuantizedQuery codedQuery(QuantizedVectors codes) {
    QuantizedQuery query = codedQuery;
    if (query == null || !query.isOf(codes)) {
      query = new QuantizedQuery(codes);
      codedQuery = query;
    }
    return query;
  }

  /** The k nearest of what a walk of that ef left in the pool, by the vector itself. */
  public CandidatePool rerank(QueryRanks vector, int k, int ef, QuantizedVectors codes) {
    distances += reranking.nearest(vector, k, ef, codes.compared(k), reranked);
    return reranked;
  }

  /** Keeps a few scratches for reuse. Thread safe. */
  public static final class Pool {
    private final ScratchPool<Scratch> idle;
    private final int maxDegree;
    private final IndexVectors vectors;

    /** Creates a pool that keeps at most {@code slots} idle scratches. */
    public Pool(int slots, int maxDegree, IndexVectors vectors) {
      this.idle = new ScratchPool<>(slots, () -> new Scratch(maxDegree, vectors));
      this.maxDegree = maxDegree;
      this.vectors = vectors;
    }

    /** A pool for the same index, with other vectors of its rows; this one for its own. */
    public Pool of(IndexVectors others) {
      return others == vectors ? this : new Pool(idle.slots(), maxDegree, others);
    }

    /** An empty pool of so many slots for the same index. */
    public Pool another(int slots) {
      return new Pool(slots, maxDegree, vectors);
    }

    /** Takes a scratch, with its distance counters at zero. */
    public Scratch borrow() {
      Scratch scratch = idle.borrow();
      scratch.visited = IDLE_VISITED.borrow();
      scratch.distances = 0;
      scratch.distancesOfCodes = 0;
      scratch.mostDistances = Long.MAX_VALUE;
      scratch.hasTarget = false;
      return scratch;
    }

    /** Computes something in a borrowed scratch, of which the result must keep no part. */
    public <T> T with(Function<Scratch, T> work) {
      Scratch scratch = borrow();
      T result = work.apply(scratch);
      giveBack(scratch);
      return result;
    }

    /** Returns a scratch, which the caller must no longer use. */
    public void giveBack(Scratch scratch) {
      IDLE_VISITED.giveBack(scratch.visited);
      scratch.visited = WHILE_IDLE;
      scratch.twoHops.end();
      idle.giveBack(scratch);
    }
  }
}
