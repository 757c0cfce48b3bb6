package io.vicinal.core.engine.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SparseVector;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.segment.VectorOrdinals;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.sparse.SparseResult;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.Selectivity;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches one segment for the queries of a batch. The caller keeps the segment's view open, and
 * with it the rows and mapped vectors. For one thread at a time.
 *
 * <p>A dense index is searched by {@linkplain VectorOrdinals ordinals}, any other by rows. Ties go
 * to the smaller id.
 */
final class SegmentSearch {
  /** Rows beyond those wanted show whether any is as near as the last: then ids decide. */
  private static final int SPARE = 4;

  private final SegmentView segment;
  private final @Nullable VectorIndex index;

  /** The rows of the index's ordinals; for a sparse or text field, each is its row. */
  private final VectorOrdinals ordinals;

  private final @Nullable SparseIndex sparseIndex;
  private final ShardText.@Nullable InSegment text;
  private final SearchedRows source;
  private final SearchMode mode;
  private final @Nullable OpenGroups open;
  private final RowOrder byId = this::compareIds;
  private final @Nullable MarkedRows accepted;

  /** Rows that exist, have a vector and pass the filter. */
  private final int count;

  private final @Nullable SegmentExplainer explainer;
  private long distanceComputations;
  private long vectorComparisons;

  // The text is kept for the next query, which mostly has the same plan.
  private @Nullable SearchPlan lastPlan;
  private @Nullable Depth lastDepth;
  private String plan;

  /** About how many rows the last search of the index was told to be accepted; empty if all. */
  private OptionalInt planned = OptionalInt.empty();

  /** How many rows a search looks for, and how hard. */
  record Depth(int wanted, IndexEffort effort) {}

  /**
   * The searches of a batch.
   *
   * @param matches the rows that pass the request's filter; null if it has none
   * @param explainer null unless the request is explained; then the batch has one query
   * @param text null unless the query is one
   */
  SegmentSearch(
      SearchedRows source,
      QueryBatch batch,
      @Nullable SegmentMatches matches,
      @Nullable SegmentExplainer explainer,
      ShardText.@Nullable InSegment text) {
    boolean isDense = batch.queries().get(0) instanceof DenseVector;
    this.source = source;
    this.segment = source.segment();
    this.index = isDense ? segment.segment().index(source.field()) : null;
    this.ordinals =
        isDense
            ? segment.ordinals(source.field())
            : VectorOrdinals.complete(segment.rows().count());
    this.text = text;
    this.sparseIndex =
        isDense || text != null ? null : segment.segment().sparseIndex(source.field());
    this.mode = batch.request().mode();
    this.open = batch.open();
    this.accepted = matches == null ? null : accepted(matches);
    this.explainer = explainer;
    this.count =
        accepted == null ? ordinals.size() - ordinals.count(segment.deleted()) : accepted.count();
    this.plan =
        accepted == null || ordinals.size() == 0
            ? "no row has a vector"
            : "no row passes the filter";
  }

  private MarkedRows accepted(SegmentMatches matches) {
    MarkedRows live = ordinals.among(matches.live());
    return index == null || mode == SearchMode.EXACT
        ? live
        : index.prepare(live, matches.among(ordinals));
  }

  /** Rows that exist, have a vector and pass the filter. */
  int count() {
    return count;
  }

  /** The nearest rows of a query, sorted, without those that a bound excludes. */
  List<Hit> nearest(SearchQuery query, Depth depth, TopHits bound) {
    return explainer == null
        ? find(query, depth, bound)
        : explainer.measure(() -> find(query, depth, bound));
  }

  private List<Hit> find(SearchQuery query, Depth depth, TopHits bound) {
    if (count == 0) {
      return List.of();
    }
    if (text != null) {
      return hits("BM25", text.best(depth.wanted(), acceptingOpen(), byId, bound.farthest()));
    }
    if (sparseIndex != null) {
      return hits(
          "SPARSE",
          sparseIndex.nearest((SparseVector) query, depth.wanted(), acceptingOpen(), byId));
    }
    float[] vector = ((DenseVector) query).toArray();
    return hits(
        mode == SearchMode.EXACT ? exact(vector, depth) : approximate(vector, depth, bound),
        depth,
        bound);
  }

  /** Whether each read of its files may take a round trip. */
  boolean isRemote() {
    return segment.rows().isRemote();
  }

  /** Begins {@link #nearest} in stages, where the search and the index allow that. */
  Optional<StagedSearch> begin(SearchQuery query, Depth depth) {
    if (count == 0 || index == null || mode == SearchMode.EXACT || open != null) {
      return Optional.empty();
    }
    return explainer == null
        ? beginInIndex(query, depth)
        : explainer
            .measure(() -> beginInIndex(query, depth))
            .map(search -> new MeasuredStages(search, explainer));
  }

  private Optional<StagedSearch> beginInIndex(SearchQuery query, Depth depth) {
    planned = acceptsAll() ? OptionalInt.empty() : OptionalInt.of(count);
    return index()
        .begin(
            ((DenseVector) query).toArray(),
            depth.wanted(),
            depth.effort(),
            acceptsAll() ? null : accepting(),
            count);
  }

  /** Ends what {@link #begin} began, without the rows beyond a rank. */
  List<Hit> finish(StagedSearch search, float rank, Depth depth, TopHits bound) {
    return hits(counted(search.finish(byId, rank)), depth, bound);
  }

  /** Compares all accepted rows with many queries, by the blocked kernel; see {@link #scanned}. */
  List<IndexResult> scan(List<? extends SearchQuery> queries, Depth depth) {
    List<float[]> vectors = queries.stream().map(query -> ((DenseVector) query).toArray()).toList();
    return index()
        .exact()
        .nearest(vectors, depth.wanted() + SPARE, acceptingOpen(), Runnable::run, 1);
  }

  /** As {@link #nearest}, from what {@link #scan} found for the query. */
  List<Hit> scanned(IndexResult rows, SearchQuery query, Depth depth, TopHits bound) {
    boolean hasAllTies =
        rows.size() < depth.wanted() + SPARE
            || rows.distance(rows.size() - 1) > rows.distance(depth.wanted() - 1);
    return hasAllTies ? hits(counted(rows), depth, bound) : nearest(query, depth, bound);
  }

  /** Whether so many queries had best share a {@link #scan}. */
  boolean isScanned(Depth depth, int queries) {
    OptionalInt rows = acceptsAll() ? OptionalInt.empty() : OptionalInt.of(count);
    return queries > 1
        && count > 0
        && (mode == SearchMode.EXACT
            || index().exact().paysForTail(queries, index().tail())
            || index().forecast(depth.effort(), depth.wanted(), rows).isScan());
  }

  private List<Hit> hits(IndexResult found, Depth depth, TopHits bound) {
    if (found.plan() != lastPlan || !depth.equals(lastDepth)) {
      lastPlan = found.plan();
      lastDepth = depth;
      plan = found.plan() + " of " + count + " rows" + width(found, depth);
    }
    if (explainer != null) {
      explain(explainer, found.plan(), depth);
    }
    List<Hit> hits = new ArrayList<>(found.size());
    for (int i = 0; i < found.size() && !bound.excludes(found.distance(i)); i++) {
      hits.add(new SegmentHit(found.distance(i), source, ordinals.row(found.ordinal(i))));
    }
    hits.sort(Hit.NEAREST);
    return hits;
  }

  private void explain(SegmentExplainer to, SearchPlan by, Depth depth) {
    if (mode == SearchMode.EXACT) {
      to.searched(Way.EXACT_SCAN);
      return;
    }
    to.searched(
        by, index().forecast(depth.effort(), depth.wanted(), planned), depth.effort().asked());
  }

  private String width(IndexResult found, Depth depth) {
    OptionalInt width = index().width(depth.effort(), depth.wanted());
    return found.plan() == SearchPlan.EXACT_SCAN || width.isEmpty()
        ? ""
        : ", ef " + width.getAsInt();
  }

  private List<Hit> hits(String way, SparseResult found) {
    distanceComputations += found.scoredRows();
    vectorComparisons += found.scoredRows();
    plan = way + " of " + count + " rows";
    if (explainer != null) {
      explainer.searched(Way.POSTINGS);
    }
    List<Hit> hits = new ArrayList<>(found.size());
    for (int i = 0; i < found.size(); i++) {
      hits.add(new SegmentHit(found.distance(i), source, found.row(i)));
    }
    hits.sort(Hit.NEAREST);
    return hits;
  }

  /** Distances computed so far. */
  long distanceComputations() {
    return distanceComputations;
  }

  /** How the segment was searched the last time, for people. */
  String plan() {
    return plan;
  }

  long id() {
    return segment.segment().id();
  }

  /**
   * How the segment was searched the last time, for programs.
   *
   * @throws IllegalStateException if the request is not to be explained
   */
  SearchExplanation.Segment explanation() {
    if (explainer == null) {
      throw new IllegalStateException("a search that is not explained");
    }
    return new SearchExplanation.Segment(
        0,
        segment.segment().id(),
        segment.liveRows(),
        count,
        explainer.plan(),
        explainer.work(distanceComputations, vectorComparisons));
  }

  private IndexResult approximate(float[] vector, Depth depth, TopHits bound) {
    if (open != null) {
      IntPredicate accepting = acceptingOpen();
      return search(
          vector, depth, bound, accepting, Selectivity.accepted(index().size(), accepting));
    }
    // A tail is scanned too slowly to risk doing it twice.
    if (acceptsAll() && (index().size() == ordinals.size() || index().tail() == 0)) {
      IndexResult found = search(vector, depth, bound, null, count);
      if (index().size() == ordinals.size() || isWithinView(found)) {
        return found;
      }
      // Rows were added since the view was taken, and some of them are among the nearest.
    }
    return search(vector, depth, bound, accepting(), count);
  }

  private IndexResult search(
      float[] vector, Depth depth, TopHits bound, @Nullable IntPredicate accept, int estimated) {
    planned = accept == null ? OptionalInt.empty() : OptionalInt.of(estimated);
    return counted(
        index()
            .search(
                vector, depth.wanted(), byId, depth.effort(), accept, estimated, bound.farthest()));
  }

  private boolean acceptsAll() {
    return accepted == null && count == ordinals.size();
  }

  private boolean isWithinView(IndexResult found) {
    for (int i = 0; i < found.size(); i++) {
      if (found.ordinal(i) >= ordinals.size()) {
        return false;
      }
    }
    return true;
  }

  private IndexResult exact(float[] vector, Depth depth) {
    return counted(index().exact().nearest(vector, depth.wanted(), byId, acceptingOpen()));
  }

  private VectorIndex index() {
    return Objects.requireNonNull(index, "a search without a dense vector");
  }

  private IndexResult counted(IndexResult found) {
    distanceComputations += found.distanceComputations();
    vectorComparisons += found.vectorComparisons();
    return found;
  }

  private IntPredicate accepting() {
    int size = ordinals.size();
    return accepted != null
        ? accepted
        : ordinal -> ordinal < size && segment.isLive(ordinals.row(ordinal));
  }

  private IntPredicate acceptingOpen() {
    OpenGroups groups = open;
    return groups == null
        ? accepting()
        : accepting().and(ordinal -> groups.test(source.group(ordinals.row(ordinal))));
  }

  private int compareIds(int ordinal, int otherOrdinal) {
    if (Math.max(ordinal, otherOrdinal) >= ordinals.size()) {
      // Rows that were added since the view was taken come last.
      return Integer.compare(ordinal, otherOrdinal);
    }
    return segment.rows().compareIds(ordinals.row(ordinal), ordinals.row(otherOrdinal));
  }
}
