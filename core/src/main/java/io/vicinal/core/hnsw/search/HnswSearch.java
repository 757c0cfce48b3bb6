package io.vicinal.core.hnsw.search;

import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.NearestSelection;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.PreparedFilter;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.QueryRanks;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.Selectivity;
import io.vicinal.core.vector.VectorQuery;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans and runs the searches of one index. The caller validates the queries. Thread safe.
 *
 * <p>A search covers each row once, while rows are appended and linked:
 *
 * <ol>
 *   <li>It reads where the tail begins, and then where it ends. The rows before it are reachable in
 *       the graph from then on.
 *   <li>It walks the graph, where it may also meet rows of the tail that are being linked.
 *   <li>It scans the tail, and of what the walk found it keeps the rows outside the tail only.
 * </ol>
 */
public final class HnswSearch {
  /** A walk on codes keeps one more than k for each of so many, up to {@link #MOST_SPARE}. */
  private static final int EACH_SPARE = 5;

  private static final int MOST_SPARE = 64;

  /** So many copies that are as near as the last row a walk puts in order; more take long. */
  private static final int MOST_TIED = 1000;

  /** Rejected nodes are counted up to at least this neighbor, since fewer vary too much. */
  private static final int LEAST_PLACE = 10;

  /** A walk must expand so many times the nodes that are nearer than its neighbors. */
  private static final double REACH = 4.5;

  private final IndexView index;

  /** Stands for the graph in the filter cache, which must not keep it alive. */
  private final Object identity = new Object();

  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final GraphSearcher walk;
  private final Duplicates copies;
  private final @Nullable QuantizedTail tail;
  private final Scratch.Pool scratches;

  /** Creates the search of an index, whose vectors and graph must exist already. */
  public HnswSearch(
      IndexView index, GraphSearcher walk, Scratch.Pool scratches, @Nullable QuantizedTail tail) {
    this.index = index;
    this.vectors = index.vectors();
    this.graph = index.graph();
    this.walk = walk;
    this.copies = new Duplicates(graph);
    this.scratches = scratches;
    this.tail = tail;
  }

  /**
   * How wide a walk for k neighbours is that is asked for an ef: k at least, and on codes a little
   * more, as estimates put some of the k nearest behind others.
   */
  public int ef(int k, int ef) {
    int spare = index.codes() != null ? Math.min(MOST_SPARE, (k - 1) / EACH_SPARE + 1) : 0;
    return Math.max(ef, (int) Math.min(Integer.MAX_VALUE, (long) k + spare));
  }

  /**
   * The cheapest plan of a search of that ef, for the rows that are linked.
   *
   * @param accepted about how many rows are accepted, if there is a filter
   */
  public SearchPlan plan(int ef, @Nullable IntPredicate accept, int accepted) {
    int rows = index.linked();
    int known = acceptedInGraph(rows, accept, accepted);
    return SearchPlanner.plan(rows, known, ef, graph.parameters().maxM0(), scanCost());
  }

  /** Whether a search without a filter would rather scan a graph of so many rows. */
  public boolean scans(int rows, int ef) {
    return SearchPlanner.plan(rows, rows, ef, graph.parameters().maxM0(), scanCost())
        == SearchPlan.EXACT_SCAN;
  }

  /** As {@link #plan}, among the plans that skip no nodes and so have the calibrated recall. */
  private SearchPlan planForRecall(int ef, @Nullable IntPredicate accept, int accepted) {
    int rows = index.linked();
    int known = acceptedInGraph(rows, accept, accepted);
    return SearchPlanner.planThrough(rows, known, ef, graph.parameters().maxM0(), scanCost());
  }

  private int acceptedInGraph(int rows, @Nullable IntPredicate accept, int accepted) {
    if (accept == null) {
      return rows;
    }
    int known = Math.min(accepted, rows - 1);
    // The accepted rows may be the newest ones, and none of them linked.
    return rows < vectors.size() ? Math.min(known, Selectivity.accepted(rows, accept)) : known;
  }

  private double scanCost() {
    return SearchPlanner.scan(vectors.dimension(), index.codes() != null);
  }

  /** The estimated cost of each plan that a search considers, including the scan of the tail. */
  public Map<SearchPlan, Double> costs(IndexEffort effort, int ef, OptionalInt accepted) {
    int linked = index.linked();
    int rows = Math.max(1, vectors.size());
    int matching = Math.min(accepted.orElse(rows), rows);
    // Assumes that the accepted rows are spread evenly.
    int inGraph = (int) ((long) matching * linked / rows);
    int known = accepted.isEmpty() ? linked : Math.max(0, Math.min(inGraph, linked - 1));
    double scan = scanCost();
    Map<SearchPlan, Double> costs =
        SearchPlanner.costs(linked, known, ef, graph.parameters().maxM0(), scan);
    costs.replaceAll((plan, cost) -> cost + scan * (matching - inGraph));
    if (!allowsTwoHops(effort)) {
      costs.remove(SearchPlan.TWO_HOP_WALK);
    }
    return costs;
  }

  private static boolean allowsTwoHops(IndexEffort effort) {
    return effort.isDefault() || effort.asked() instanceof SearchEffort.Width;
  }

  /** As {@link #by}, with the cheapest plan that suits an effort. */
  public IndexResult withEffort(
      IndexEffort effort,
      float[] query,
      int k,
      RowOrder ties,
      int ef,
      @Nullable IntPredicate filter,
      int accepted) {
    SearchPlan plan =
        allowsTwoHops(effort) ? plan(ef, filter, accepted) : planForRecall(ef, filter, accepted);
    if (plan == SearchPlan.EXACT_SCAN || index.linked() == 0) {
      return by(plan, query, k, ties, ef, filter, accepted);
    }
    Scratch scratch = scratchFor(query);
    scratch.hasTarget = effort.hasTarget();
    if (plan == SearchPlan.TWO_HOP_WALK && effort.isDefault()) {
      int rows = vectors.size();
      scratch.twoHops.guard(
          accepted / (double) rows, (long) SearchPlanner.filteredScan(rows, accepted, scanCost()));
    }
    return inGraph(plan, scratch, k, ties, ef, filter, accepted);
  }

  /**
   * Searches for the k nearest rows. Which of those that are as near as the last of them, the order
   * says: of all where all are compared, and of copies, and whatever else it came by, after a walk.
   *
   * @param accepted about how many rows the filter accepts
   */
  public IndexResult by(
      SearchPlan plan,
      float[] query,
      int k,
      RowOrder ties,
      int ef,
      @Nullable IntPredicate filter,
      int accepted) {
    return plan == SearchPlan.EXACT_SCAN || index.linked() == 0
        ? index.exact().nearest(query, k, ties, live(filter))
        : inGraph(plan, scratchFor(query), k, ties, ef, filter, accepted);
  }

  private static @Nullable IntPredicate live(@Nullable IntPredicate filter) {
    return filter instanceof PreparedFilter prepared ? prepared.live() : filter;
  }

  /** The number of a filter's matches, deleted or not. */
  private static int withDeleted(@Nullable IntPredicate filter, int accepted) {
    return filter instanceof PreparedFilter prepared
        ? prepared.matches().ordinals().count()
        : accepted;
  }

  private Scratch scratchFor(float[] query) {
    Scratch scratch = scratches.borrow();
    vectors.prepare(query, scratch.prepared);
    return scratch;
  }

  /** Searches the graph and the tail for the query of a scratch, and gives the scratch back. */
  private IndexResult inGraph(
      SearchPlan plan,
      Scratch scratch,
      int k,
      RowOrder ties,
      int ef,
      @Nullable IntPredicate filter,
      int accepted) {
    IntPredicate accept = live(filter);
    int linked = index.linked();
    // No more than size() are found: the bounds are for memory.
    int size = vectors.size();
    AcceptedDuplicates any = orCopy(accept, accepted);
    IntPredicate nodes = any == null ? accept : any;
    if (plan == SearchPlan.TWO_HOP_WALK && nodes != null) {
      beginTwoHops(filter, nodes, scratch);
    }
    CandidatePool nearest =
        walkOriginals(Math.min(k, size), Math.min(ef(k, ef), size), nodes, scratch);
    if (nodes != null && scratch.hasTarget) {
      int walkable = scratch.twoHops.isInUse() ? withDeleted(filter, accepted) : size;
      nearest = beyondRejected(nearest, k, nodes, accepted, walkable, scratch);
    }
    boolean hasFailedGuard =
        plan == SearchPlan.TWO_HOP_WALK && nodes != null && !scratch.twoHops.isInUse();
    SearchPlan taken = hasFailedGuard ? SearchPlan.FILTERED_WALK : plan;
    if (graph.hasCopies()) {
      nearest = withCopies(nearest, Math.min(k, size), any, scratch);
    }
    NearestSelection selection =
        scratch.selection.begin(
            scratch.prepared, k, ties, scratch.distances, scratch.distancesOfCodes);
    IndexResult result;
    if (accept != null && nearest.size() < Math.min(k, size)) {
      result = selection.nearest(0, vectors.size(), tail, accept);
    } else {
      selection.among(taken, nearest.sorted(), nearest.size());
      result = linked < size ? selection.nearest(linked, size, tail, accept) : selection.nearest();
    }
    scratches.giveBack(scratch);
    return result;
  }

  /**
   * Corrects a walk whose filter has rejected the query's surroundings. Its neighbors may be the
   * thousandth nearest of all rows, which no calibration covers. A walk finds those only if it goes
   * well beyond them, and they lie too close together for codes to order them.
   *
   * @param walkable how many nodes the walk may expand, accepted or not
   * @return {@code found} under any other filter, and an empty pool if a scan costs less
   */
  private CandidatePool beyondRejected(
      CandidatePool found,
      int k,
      IntPredicate accept,
      int accepted,
      int walkable,
      Scratch scratch) {
    CandidatePool pool = scratch.pool;
    int place = Math.min(pool.size(), Math.max(k, LEAST_PLACE));
    int nearer =
        place == 0 ? 0 : scratch.expanded.countBelow(Candidates.rank(pool.sorted()[place - 1]));
    int rows = vectors.size();
    // A filter that is unrelated to the query accepts about `place` of these nodes.
    if ((double) nearer * accepted / Math.max(1, walkable) <= 1.5 * place + LEAST_PLACE) {
      return found;
    }
    QuantizedVectors codes = index.codes();
    int expanded = scratch.expanded.size();
    if (expanded < REACH * nearer) {
      double widening = (REACH - 1) * nearer / Math.max(1, expanded - nearer);
      // A walk expands all that it keeps, so this ef is enough however few nodes lay beyond.
      double enough = Math.max(pool.size(), REACH * nearer);
      int ef = (int) Math.min(rows, Math.min(enough, widening * pool.size()));
      double cost = scratch.distances * REACH * nearer / expanded + SearchPlanner.moved(ef);
      double rescoring = codes == null ? 0 : SearchPlanner.rescoring(ef, scanCost());
      double scan = SearchPlanner.filteredScan(rows, accepted, scanCost());
      if (cost + rescoring > scan) {
        pool.truncate(0);
        return pool;
      }
      long before = scratch.distances;
      scratch.mostDistances = before + (long) scan;
      QueryRanks query =
          codes == null ? scratch.vectorQuery : scratch.codedQuery(codes).set(scratch.prepared, 0);
      int entries = walk.enter(query, ef, scratch);
      walk.walkAccepted(query, entries, k, ef, Float.POSITIVE_INFINITY, accept, scratch);
      scratch.distancesOfCodes += codes == null ? 0 : scratch.distances - before;
    }
    if (scratch.distancesOfCodes > 0) {
      scratch.distances += scratch.reranking.rankExactly(scratch.vectorQuery, 0, pool.size());
    }
    return pool;
  }

  /** Accepts the nodes of accepted copies too; null without a filter or without copies. */
  private @Nullable AcceptedDuplicates orCopy(@Nullable IntPredicate accept, int accepted) {
    if (accept == null || !graph.hasCopies()) {
      return null;
    }
    // To reject so many copies takes as long as a scan: each lies elsewhere in memory.
    int most = (int) SearchPlanner.filteredScan(vectors.size(), accepted, scanCost());
    return new AcceptedDuplicates(graph, accept, most);
  }

  /** A walk goes through the deleted matches of a filter too, so its lists outlast deletes. */
  private void beginTwoHops(@Nullable IntPredicate filter, IntPredicate nodes, Scratch scratch) {
    if (!(filter instanceof PreparedFilter prepared)) {
      scratch.twoHops.begin(nodes, null);
      return;
    }
    MarkedRows matches = prepared.matches().ordinals();
    int count = matches.count();
    boolean noneIsDeleted = count == prepared.count();
    IntPredicate through =
        noneIsDeleted ? nodes : Objects.requireNonNullElse(orCopy(matches, count), matches);
    int rows = vectors.size();
    int length = graph.parameters().maxM0();
    Optional<TwoHopLists> kept =
        prepared
            .matches()
            .derived(
                identity,
                TwoHopLists.class,
                TwoHopLists.bytes(count, rows, length),
                () -> new TwoHopLists(matches, rows, length));
    scratch.twoHops.begin(through, kept.orElse(null));
  }

  /**
   * The k nearest of some originals and their copies, and at most {@value #MOST_TIED} more that are
   * as near as the last; none if a filter rejects so many copies that a scan takes less.
   */
  private CandidatePool withCopies(
      CandidatePool originals, int k, @Nullable AcceptedDuplicates accept, Scratch scratch) {
    CandidatePool rows = copies.spread(originals, k, MOST_TIED, accept, scratch);
    if (accept != null && accept.isSpent()) {
      rows.reset(k);
    }
    return rows;
  }

  /** Walks for the prepared query of a scratch. Returns the k nearest originals, or more. */
  public CandidatePool walkOriginals(
      int k, int ef, @Nullable IntPredicate accept, Scratch scratch) {
    QuantizedVectors coded = index.codes();
    VectorQuery vector = scratch.vectorQuery.set(scratch.prepared, 0);
    if (coded == null) {
      walk(vector, k, ef, accept, scratch);
      return scratch.pool;
    }
    QueryRanks query = scratch.codedQuery(coded).set(scratch.prepared, 0);
    walk(query, k, ef, accept, scratch);
    scratch.distancesOfCodes = scratch.distances;
    return scratch.rerank(vector, k, ef, coded);
  }

  private void walk(
      QueryRanks query, int k, int ef, @Nullable IntPredicate accept, Scratch scratch) {
    int entries = walk.enter(query, ef, scratch);
    float slack = index.slack(k, Math.min(ef, GraphSearcher.MOST_ADAPTIVE_EF));
    if (accept == null) {
      walk.walkWithin(query, entries, k, ef, slack, scratch);
    } else {
      walk.walkAccepted(query, entries, k, ef, slack, accept, scratch);
    }
  }
}
