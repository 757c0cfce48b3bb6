package io.vicinal.core.engine.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.text.TextStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the unit of search: queries with the same options, and the shards to ask. Immutable.
 *
 * @param request the options, which fit the schema; its own query does not count
 * @param queries dense vectors, or one sparse vector or text
 * @param wanted hits of each query, from all shards together
 * @param open the groups that hits may be in; all if null
 * @param shards the numbers of the shards to ask; all if empty
 * @param share of the work that each of them does
 * @param together the size of the batch that this is a slice of; segments plan by it
 * @param statistics by which a text is scored; null until {@link TextScoring} has them
 */
public record QueryBatch(
    SearchRequest request,
    List<? extends SearchQuery> queries,
    int wanted,
    @Nullable OpenGroups open,
    Optional<Set<Integer>> shards,
    QueryShare share,
    int together,
    @Nullable TextStatistics statistics) {

  /** A whole batch. */
  public QueryBatch(
      SearchRequest request,
      List<? extends SearchQuery> queries,
      int wanted,
      @Nullable OpenGroups open,
      Optional<Set<Integer>> shards,
      QueryShare share) {
    this(request, queries, wanted, open, shards, share, queries.size(), null);
  }

  /** Queries for all shards, each of which does the whole work. */
  public static QueryBatch of(
      SearchRequest request,
      List<? extends SearchQuery> queries,
      int wanted,
      @Nullable OpenGroups open) {
    return new QueryBatch(request, queries, wanted, open, Optional.empty(), QueryShare.WHOLE);
  }

  /** The request's own query, as deep as its selection. */
  public static QueryBatch of(SearchRequest request) {
    return of(request, List.of(request.query()), request.selection().depth(), null);
  }

  /** The number of queries. */
  public int size() {
    return queries.size();
  }

  /** Whether the shard of that number is asked. */
  public boolean asks(int shard) {
    return shards.isEmpty() || shards.get().contains(shard);
  }

  /** Whether shards and segments may share the work. Scans and postings would save none. */
  boolean isShareable() {
    return request.mode() == SearchMode.APPROXIMATE
        && queries.get(0) instanceof DenseVector
        && request.selection().grouping().isEmpty();
  }

  /** Some of the queries, which find what they would in the whole batch. */
  public QueryBatch slice(List<? extends SearchQuery> some) {
    return new QueryBatch(request, some, wanted, open, shards, share, together, statistics);
  }

  /** The same for other queries. */
  public QueryBatch with(List<? extends SearchQuery> others) {
    return new QueryBatch(request, others, wanted, open, shards, share, others.size(), statistics);
  }

  /** The same for some shards, each of which does a share of the work if it can be shared. */
  public QueryBatch on(Optional<Set<Integer>> some, QueryShare each) {
    return new QueryBatch(
        request,
        queries,
        wanted,
        open,
        some,
        isShareable() ? each : QueryShare.WHOLE,
        size(),
        statistics);
  }

  /** Whether its query is the terms of a text. */
  public boolean isText() {
    return queries.get(0) instanceof MatchQuery;
  }

  /** The query of a batch that {@link #isText}. */
  FieldMatch match() {
    return new FieldMatch(request.vectorField(), (MatchQuery) queries.get(0), request.filter());
  }

  /** The same with the statistics of its text. */
  public QueryBatch scoredBy(TextStatistics counted) {
    return new QueryBatch(request, queries, wanted, open, shards, share, together, counted);
  }
}
