package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;

/**
 * Asks for the hidden collection in which a job keeps its embeddings until it commits: {@code
 * {"collection": "books", "shards": 1, "keepSeconds": 3600}}.
 *
 * @param collection that the job writes
 * @param shards of a new checkpoint
 * @param keepSeconds after which a new checkpoint is dropped
 */
public record EmbeddingCheckpointRequest(String collection, Integer shards, Long keepSeconds) {
  /** The binary column of a checkpoint. The ids of its records are strings. */
  public static final String COLUMN = "components";

  /** Refuses a request that lacks a key. */
  public EmbeddingCheckpointRequest {
    collection = Required.present(collection, "collection");
    shards = Required.present(shards, "shards");
    keepSeconds = Required.present(keepSeconds, "keepSeconds");
  }
}
