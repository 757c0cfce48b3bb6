package io.vicinal.core.engine.search;

import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchQuery;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.vector.MarkedRows;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches one segment for the queries of a batch. This class knows which rows may be hits and
 * records the work, and each subclass searches one kind of index. Ties go to the smaller id.
 *
 * <p>The caller keeps the segment's view open, and with it the rows and mapped vectors. For one
 * thread at a time.
 */
abstract sealed class SegmentSearch permits DenseSearch, PostingsSearch {
  final SearchedRows source;

  /** Maps the ordinals of the index to rows. */
  final VectorOrdinals ordinals;

  final RowOrder byId = this::compareIds;
  final int count;
  final @Nullable OpenGroups open;
  final @Nullable SegmentExplainer explainer;
  String plan;

  private final SegmentView segment;
  private final @Nullable MarkedRows accepted;
  private long distanceComputations;
  private long vectorComparisons;

  /** How many rows a search looks for, and how hard. */
  record Depth(int wanted, IndexEffort effort) {}

  /**
   * Holds what every kind of search starts from.
   *
   * @param matches the rows that pass the request's filter; null if it has none
   * @param explainer null unless the request is explained; then the batch has one query
   */
  record Scope(
      SearchedRows source,
      QueryBatch batch,
      @Nullable SegmentMatches matches,
      @Nullable SegmentExplainer explainer) {}

  /** A search among the accepted ordinals, or among all live ones if there is no filter. */
  SegmentSearch(Scope scope, VectorOrdinals ordinals, @Nullable MarkedRows accepted) {
    this.source = scope.source();
    this.segment = source.segment();
    this.ordinals = ordinals;
    this.open = scope.batch().open();
    this.accepted = accepted;
    this.explainer = scope.explainer();
    this.count =
        accepted == null ? ordinals.size() - ordinals.count(segment.deleted()) : accepted.count();
    this.plan =
        accepted == null || ordinals.size() == 0
            ? "no row has a vector"
            : "no row passes the filter";
  }

  /** Searches the index, and sets the plan. At least one row is accepted. */
  abstract List<Hit> find(SearchQuery query, Depth depth, TopHits bound);

  /** Rows that exist, have a vector and pass the filter. */
  int count() {
    return count;
  }

  /** The nearest rows of a query, sorted, without those that a bound excludes. */
  List<Hit> nearest(SearchQuery query, Depth depth, TopHits bound) {
    if (count == 0) {
      return List.of();
    }
    return explainer == null
        ? find(query, depth, bound)
        : explainer.measure(() -> find(query, depth, bound));
  }

  /** Whether each read of its files may take a round trip. */
  boolean isRemote() {
    return segment.rows().isRemote();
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

  void addWork(long distances, long comparisons) {
    distanceComputations += distances;
    vectorComparisons += comparisons;
  }

  boolean acceptsAll() {
    return accepted == null && count == ordinals.size();
  }

  IntPredicate accepting() {
    int size = ordinals.size();
    return accepted != null
        ? accepted
        : ordinal -> ordinal < size && segment.isLive(ordinals.row(ordinal));
  }

  IntPredicate acceptingOpen() {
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
