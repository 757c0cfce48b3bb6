package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * A shard that others are to have: {@code {"collection": "books", "shard": 2, "from": "a", "to":
 * "d"}}.
 *
 * @param collection whose shard it is
 * @param shard its number, from 0
 * @param from a node that is to have it no longer; none without it
 * @param to a node that is to have it; none without it
 */
public record MoveRequest(
    String collection, Integer shard, @Nullable String from, @Nullable String to) {
  /** Refuses a request that lacks something. */
  public MoveRequest {
    collection = Required.present(collection, "collection");
    shard = Required.present(shard, "shard");
  }
}
