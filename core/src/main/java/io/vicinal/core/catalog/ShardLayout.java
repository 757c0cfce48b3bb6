package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;
import java.util.UUID;

/**
 * The shards of a collection between two splits.
 *
 * @param uuid from which the groups of their logs are derived
 * @param shards how many there are
 */
public record ShardLayout(UUID uuid, int shards) {
  private static final String ID = "uuid";
  private static final String SHARDS = "shards";

  /** Adds its fields to a JSON object. */
  public void write(ObjectNode json) {
    json.put(ID, uuid.toString()).put(SHARDS, shards);
  }

  /** The inverse of {@link #write}. */
  public static ShardLayout read(StoredJson json) {
    return new ShardLayout(json.uuid(ID), json.integer(SHARDS));
  }
}
