package io.vicinal.core.engine;

import io.vicinal.api.SearchRequest;
import io.vicinal.api.filter.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A search of each shard for each of some requests. For one thread at a time. */
final class OpenSearches implements AutoCloseable {
  private final List<List<ShardSearch>> byShard = new ArrayList<>();

  private OpenSearches() {}

  /** Opens them all or none; see {@link ShardSearcher#openSearches}. */
  static OpenSearches of(
      List<? extends ShardSearcher> shards, List<SearchRequest> requests, Optional<Filter> filter) {
    OpenSearches open = new OpenSearches();
    try {
      shards.forEach(shard -> open.byShard.add(shard.openSearches(requests, filter)));
      return open;
    } catch (RuntimeException | Error e) {
      open.close();
      throw e;
    }
  }

  /** The searches for the request of that number, by shard. */
  List<ShardSearch> ofRequest(int number) {
    return byShard.stream().map(searches -> searches.get(number)).toList();
  }

  @Override
  public void close() {
    byShard.forEach(searches -> searches.forEach(ShardSearch::close));
    byShard.clear();
  }
}
