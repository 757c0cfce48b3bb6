package io.vicinal.core.hnsw;

import io.vicinal.core.distance.RowOrder;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** The working memory of one search or insert; used by one thread at a time. */
final class Scratch {
  static final int[] NO_NODES = {};

  final VisitedNodes visited = new VisitedNodes();
  final CandidatePool pool = new CandidatePool();
  final Reranking reranking = new Reranking(pool);
  private final CandidatePool reranked = new CandidatePool();

  /** What a walk found, with copies. */
  final CandidatePool rows = new CandidatePool();

  final Coverage coverage = new Coverage();
  final TopCandidates top = new TopCandidates();
  private final TiedRows tied;
  final CandidateHeap frontier = new CandidateHeap();
  final VectorQuery vectorQuery;

  final KeptVectors keptVectors;

  /** Where a row lies that is being coded. */
  final RowPlace place = new RowPlace();

  /** A prepared query, padded as rows are. */
  final float[] prepared;

  private final IndexVectors vectors;
  private @Nullable CodedQuery codedQuery;
  private @Nullable TailBounds tailBounds;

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
    this.vectors = vectors;
    tied = new TiedRows(vectors.metric());
    vectorQuery = vectors.newQuery();
    keptVectors = new KeptVectors(vectors, maxDegree);
    prepared = new float[vectors.width()];
    batch = new int[2 * maxDegree];
    ranks = new float[2 * maxDegree];
    hop = new int[maxDegree];
    links = new int[maxDegree];
    list = new long[2 * maxDegree];
    kept = new int[maxDegree];
  }

  /** For the first {@code count} rows of that distance. */
  TiedRows tied(float distance, int count, RowOrder order) {
    tied.reset(distance, count, order);
    return tied;
  }

  /** A query to compare with those codes; the same object as long as the codes are. */
  CodedQuery codedQuery(CodeStorage codes) {
    CodedQuery query = codedQuery;
    if (query == null || !query.isOf(codes)) {
      query = new CodedQuery(codes);
      codedQuery = query;
    }
    return query;
  }

  /** For a scan of the tail. */
  TailBounds tailBounds() {
    if (tailBounds == null) {
      tailBounds = new TailBounds(vectors);
    }
    return tailBounds;
  }

  /** The k nearest of what a walk of that width left in the pool, by the vector itself. */
  CandidatePool rerank(QueryRanks vector, int k, int ef, CodeStorage codes) {
    distances += reranking.nearest(vector, k, ef, codes.compared(k), reranked);
    return reranked;
  }

  /**
   * Keeps a few scratches for reuse. Any thread.
   *
   * <p>A thread looks at the slot of its own number first, so that threads rarely meet.
   */
  static final class Pool {
    private final AtomicReferenceArray<Scratch> idle;
    private final int maxDegree;
    private final IndexVectors vectors;

    Pool(int slots, int maxDegree, IndexVectors vectors) {
      this.idle = new AtomicReferenceArray<>(slots);
      this.maxDegree = maxDegree;
      this.vectors = vectors;
    }

    /** A pool for the same index, with other vectors of its rows; this one for its own. */
    Pool of(IndexVectors others) {
      return others == vectors ? this : new Pool(idle.length(), maxDegree, others);
    }

    /** An empty pool of one slot for the same index. */
    Pool another() {
      return new Pool(1, maxDegree, vectors);
    }

    Scratch borrow() {
      for (int i = 0; i < idle.length(); i++) {
        Scratch scratch = idle.getAndSet(slot(i), null);
        if (scratch != null) {
          scratch.distances = 0;
          scratch.distancesOfCodes = 0;
          return scratch;
        }
      }
      return new Scratch(maxDegree, vectors);
    }

    /** Takes a scratch back, or drops it if there are enough. */
    void giveBack(Scratch scratch) {
      for (int i = 0; i < idle.length(); i++) {
        if (idle.compareAndSet(slot(i), null, scratch)) {
          return;
        }
      }
    }

    private int slot(int attempt) {
      return (int) ((Thread.currentThread().getId() + attempt) % idle.length());
    }
  }
}
