package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;

/**
 * A split of the shards of a collection: {@code {"collection": "books", "shards": 8}}.
 *
 * @param collection its name
 * @param shards how many it has afterwards, a multiple of those before
 */
public record SplitRequest(String collection, Integer shards) {
  /** Refuses a request that lacks something. */
  public SplitRequest {
    collection = Required.present(collection, "collection");
    shards = Required.present(shards, "shards");
  }
}
