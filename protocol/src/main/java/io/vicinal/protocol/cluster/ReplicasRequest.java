package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;

/**
 * How many nodes are to have each shard of a collection: {@code {"collection": "books", "replicas":
 * 5}}.
 *
 * @param collection its name
 * @param replicas three or more
 */
public record ReplicasRequest(String collection, Integer replicas) {
  /** Refuses a request that lacks something. */
  public ReplicasRequest {
    collection = Required.present(collection, "collection");
    replicas = Required.present(replicas, "replicas");
  }
}
