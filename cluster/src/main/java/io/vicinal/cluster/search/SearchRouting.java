package io.vicinal.cluster.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.filter.Filter;
import io.vicinal.core.engine.search.FieldMatch;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.QueryShare;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the shards that the requests of one call ask, and their share of the work. For one
 * thread.
 */
final class SearchRouting {
  private final CollectionSchema schema;
  private final int shards;
  private final ShardPruning pruning;
  private final QueryShare share;
  private final IdentityHashMap<Filter, Optional<Set<Integer>>> known = new IdentityHashMap<>(1);

  SearchRouting(CollectionSpec spec) {
    this.schema = spec.schema();
    this.shards = spec.shards();
    this.pruning = new ShardPruning(spec);
    // The records of a tenant are often each other's neighbours.
    this.share =
        spec.schema().partitionKey().isPresent() ? QueryShare.WHOLE : QueryShare.ofShards(shards);
  }

  /** The shards that any of the requests asks, for its hits or its statistics; all if empty. */
  Optional<Set<Integer>> shardsOf(List<SearchRequest> requests) {
    Set<Integer> union = new TreeSet<>();
    for (SearchRequest request : requests) {
      Optional<Set<Integer>> some = shardsOf(request);
      if (some.isEmpty() || countsAllRows(request)) {
        return Optional.empty();
      }
      union.addAll(some.get());
    }
    return Optional.of(union);
  }

  private boolean countsAllRows(SearchRequest request) {
    return FieldMatch.of(request).filter(text -> text.counted(schema).isEmpty()).isPresent();
  }

  private Optional<Set<Integer>> shardsOf(SearchRequest request) {
    return shards == 1
        ? Optional.empty()
        : request.filter().flatMap(filter -> known.computeIfAbsent(filter, pruning::shards));
  }

  /** Shards share the work only where the neighbours are spread over all of them at random. */
  QueryBatch route(QueryBatch batch) {
    Optional<Set<Integer>> some = shardsOf(batch.request());
    return batch.on(some, some.isEmpty() ? share : QueryShare.WHOLE);
  }
}
