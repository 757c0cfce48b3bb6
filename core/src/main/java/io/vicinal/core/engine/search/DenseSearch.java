package io.vicinal.core.engine.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.Selectivity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the dense vectors of one segment, through their index or by an exact scan. The index
 * numbers the vectors by {@linkplain VectorOrdinals ordinals}.
 */
final class DenseSearch extends SegmentSearch {
  /** Rows beyond those wanted show whether any is as near as the last: then ids decide. */
  private static final int SPARE = 4;

  private final VectorIndex index;
  private final SearchMode mode;

  // The text is kept for the next query, which mostly has the same plan.
  private @Nullable SearchPlan lastPlan;
  private @Nullable Depth lastDepth;
  private OptionalInt lastSecondEf = OptionalInt.empty();

  /** About how many rows the last search of the index was told to be accepted; empty if all. */
  private OptionalInt planned = OptionalInt.empty();

  private DenseSearch(
      Scope scope, VectorIndex index, VectorOrdinals ordinals, @Nullable MarkedRows accepted) {
    super(scope, ordinals, accepted);
    this.index = index;
    this.mode = scope.batch().request().mode();
  }

  static DenseSearch of(Scope scope) {
    SearchedRows source = scope.source();
    VectorIndex index = source.segment().segment().index(source.field());
    VectorOrdinals ordinals = source.segment().ordinals(source.field());
    SegmentMatches matches = scope.matches();
    if (matches == null) {
      return new DenseSearch(scope, index, ordinals, null);
    }
    MarkedRows live = ordinals.among(matches.live());
    boolean isExact = scope.batch().request().mode() == SearchMode.EXACT;
    return new DenseSearch(
        scope, index, ordinals, isExact ? live : index.prepare(live, matches.among(ordinals)));
  }

  @Override
  List<Hit> find(SearchQuery query, Depth depth, TopHits bound) {
    float[] vector = ((DenseVector) query).toArray();
    return hits(
        mode == SearchMode.EXACT ? exact(vector, depth) : approximate(vector, depth, bound),
        depth,
        bound);
  }

  /** See {@link VectorIndex#prefersStages}. */
  boolean prefersStages() {
    return index.prefersStages();
  }

  /** Begins {@link #nearest} in stages, where the search and the index allow that. */
  Optional<StagedSearch> begin(SearchQuery query, Depth depth) {
    if (count == 0 || mode == SearchMode.EXACT || open != null) {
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
    return index.begin(
        ((DenseVector) query).toArray(),
        depth.wanted(),
        depth.effort(),
        acceptsAll() ? null : accepting(),
        count);
  }

  /** Ends what {@link #begin} began, without the rows beyond a rank. */
  List<Hit> finish(StagedSearch search, float rank, Depth depth, TopHits bound) {
    return hits(counted(search.finish(byId, rank, bound.farthest())), depth, bound);
  }

  /** Compares all accepted rows with many queries, by the blocked kernel; see {@link #scanned}. */
  List<IndexResult> scan(List<? extends SearchQuery> queries, Depth depth) {
    List<float[]> vectors = queries.stream().map(query -> ((DenseVector) query).toArray()).toList();
    return index
        .exact()
        .nearest(vectors, depth.wanted() + SPARE, acceptingOpen(), Runnable::run, 1);
  }

  /** Turns what {@link #scan} found for a query into hits, and searches again if ties were cut. */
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
            || index.exact().paysForTail(queries, index.tail())
            || index.forecast(depth.effort(), depth.wanted(), rows).isScan());
  }

  private List<Hit> hits(IndexResult found, Depth depth, TopHits bound) {
    if (found.plan() != lastPlan
        || !depth.equals(lastDepth)
        || !found.secondEf().equals(lastSecondEf)) {
      lastPlan = found.plan();
      lastDepth = depth;
      lastSecondEf = found.secondEf();
      plan = found.plan() + " of " + count + " rows" + describeEf(found, depth);
    }
    if (explainer != null) {
      explain(explainer, found, depth);
    }
    List<Hit> hits = new ArrayList<>(found.size());
    for (int i = 0; i < found.size() && !bound.excludes(found.distance(i)); i++) {
      hits.add(new SegmentHit(found.distance(i), source, ordinals.row(found.ordinal(i))));
    }
    hits.sort(Hit.NEAREST);
    return hits;
  }

  private void explain(SegmentExplainer to, IndexResult found, Depth depth) {
    if (mode == SearchMode.EXACT) {
      to.searched(Way.EXACT_SCAN);
      return;
    }
    to.searched(
        found.plan(),
        index.forecast(spent(found, depth), depth.wanted(), planned),
        depth.effort().asked());
  }

  /** The effort of the search that gave a result. */
  private static IndexEffort spent(IndexResult found, Depth depth) {
    return found.secondEf().isPresent()
        ? depth.effort().with(new SearchEffort.Width(found.secondEf().getAsInt()))
        : depth.effort();
  }

  private String describeEf(IndexResult found, Depth depth) {
    OptionalInt ef = index.ef(spent(found, depth), depth.wanted());
    return found.plan() == SearchPlan.EXACT_SCAN || ef.isEmpty() ? "" : ", ef " + ef.getAsInt();
  }

  private IndexResult approximate(float[] vector, Depth depth, TopHits bound) {
    if (open != null) {
      IntPredicate accepting = acceptingOpen();
      return search(vector, depth, bound, accepting, Selectivity.accepted(index.size(), accepting));
    }
    // A tail is scanned too slowly to risk doing it twice.
    if (acceptsAll() && (index.size() == ordinals.size() || index.tail() == 0)) {
      IndexResult found = search(vector, depth, bound, null, count);
      if (index.size() == ordinals.size() || isWithinView(found)) {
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
        index.search(
            vector, depth.wanted(), byId, depth.effort(), accept, estimated, bound.farthest()));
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
    return counted(index.exact().nearest(vector, depth.wanted(), byId, acceptingOpen()));
  }

  private IndexResult counted(IndexResult found) {
    addWork(found.distanceComputations(), found.vectorComparisons());
    return found;
  }
}
