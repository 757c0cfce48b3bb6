package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ReplicasJson;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.Optional;

/**
 * A change of the nodes that have a shard, an entry of the log of the metadata. It has no effect if
 * they are others by then, since whoever wanted it knew something else.
 *
 * @param collection its number
 * @param shard its number
 */
public record ShardMove(long collection, int shard, ShardNodes before, ShardNodes after) {
  private static final String COLLECTION = "id";
  private static final String SHARD = "shard";
  private static final String BEFORE = "before";
  private static final String AFTER = "after";

  /** The entry. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create();
    json.put(COLLECTION, collection);
    json.put(SHARD, shard);
    ReplicasJson.write(List.of(before), json.putObject(BEFORE));
    ReplicasJson.write(List.of(after), json.putObject(AFTER));
    return JsonPart.entry(Feature.MOVES, EntryType.MOVE_SHARD, json);
  }

  /** What an entry of type {@link EntryType#MOVE_SHARD} changes. */
  public static ShardMove of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    try {
      return new ShardMove(
          json.number(COLLECTION),
          Math.toIntExact(json.number(SHARD)),
          nodes(json.node().path(BEFORE)),
          nodes(json.node().path(AFTER)));
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new DamagedFileException(location, 0, "the move of a shard", "" + e.getMessage());
    }
  }

  private static ShardNodes nodes(JsonNode json) {
    List<ShardNodes> one = ReplicasJson.read(json, 1);
    if (one.isEmpty()) {
      throw new IllegalArgumentException(json + "; expected nodes");
    }
    return one.get(0);
  }

  /** The collection after it; empty if it has no effect, as during a split. */
  public Optional<CatalogEntry> apply(CatalogEntry present) {
    // Where every node has every shard, they are not named before the first move.
    CatalogEntry named = present.naming(before.replicas());
    return present.splits().pending().isEmpty()
            && shard < named.nodes().size()
            && named.nodes().get(shard).equals(before)
        ? Optional.of(named.with(shard, after))
        : Optional.empty();
  }
}
