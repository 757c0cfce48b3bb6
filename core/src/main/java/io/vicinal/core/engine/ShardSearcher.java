package io.vicinal.core.engine;

import io.vicinal.api.SearchRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import java.util.List;
import java.util.Optional;

/** Opens searches of a shard, wherever it is. */
public interface ShardSearcher {
  /**
   * A search as of now, to be run with those of other shards by {@link NearestSearch}. Close it, or
   * the memory of what it sees stays.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#UNKNOWN_FIELD}, {@link
   *     io.vicinal.api.ErrorCode#INVALID_VECTOR} or {@link io.vicinal.api.ErrorCode#INVALID_FILTER}
   */
  ShardSearch openSearch(SearchRequest request);

  /**
   * A search for each request, which fit the schema and have that filter; where the shard is here,
   * all see the same state. For one thread at a time, all of them together.
   */
  List<ShardSearch> openSearches(List<SearchRequest> requests, Optional<Filter> filter);
}
