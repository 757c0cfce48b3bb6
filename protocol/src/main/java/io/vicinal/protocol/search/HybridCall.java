package io.vicinal.protocol.search;

import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * A fused search over Flight: {@code {"collection": "films", "search": {"branches": …, "k": 10}}}.
 *
 * @param collection the collection searched
 * @param search what is looked for
 * @param read how the shards are read; by the defaults if absent
 */
public record HybridCall(
    String collection, HybridSearchRequest search, @Nullable ReadOptionsJson read) {
  /** Refuses a request that lacks one of the two. */
  public HybridCall {
    collection = Required.present(collection, "collection");
    search = Required.present(search, "search");
  }
}
