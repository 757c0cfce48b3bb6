package io.vicinal.protocol;

import io.vicinal.api.ShardContents;
import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * The shards of a collection: the answer to {@link Actions#LIST_SHARDS}.
 *
 * @param shards in the order of their numbers
 */
public record ShardList(List<ShardDescription> shards) {
  /** Copies the list. */
  public ShardList {
    shards = Required.elements(shards, "shards");
  }

  /** The same shards, without telling where they are. */
  public ShardList withoutNodes() {
    return new ShardList(
        shards.stream()
            .map(each -> new ShardDescription(each.shard(), List.of(), each.contents()))
            .toList());
  }

  /**
   * A shard.
   *
   * @param shard its number, from 0
   * @param nodes the names of those that have a replica; none for a node alone, or for a key that
   *     may not read all collections
   * @param contents of one replica: that of the node which was asked, if it has one
   */
  public record ShardDescription(int shard, List<String> nodes, ShardContents contents) {
    /** Refuses a JSON object that lacks something. */
    public ShardDescription {
      nodes = Required.elements(nodes, "nodes");
      contents = Required.present(contents, "contents");
    }
  }
}
