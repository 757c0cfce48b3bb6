package io.vicinal.protocol.cluster;

import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of its cluster: {@code {"name": "vicinal", "nodes": [{"name": "a", "address":
 * "10.0.0.1:8741", "self": true}], "logs": [{"name": "the cluster's metadata", "leader": "a",
 * "committed": 12, "applied": 12}]}}.
 *
 * @param name of the cluster; absent for a node alone
 * @param nodes its members; none for a node alone
 * @param logs that of the metadata first, then those of the shards that the asked node has
 * @param shards where those are that some of the nodes have; absent if every node has every shard
 * @param splits those under way; absent if there is none
 * @param versions of the formats; absent for a node alone
 * @param voters the members of the metadata's Raft group; only in a linearizable read
 */
public record ClusterResponse(
    @Nullable String name,
    List<MemberJson> nodes,
    List<LogJson> logs,
    @Nullable List<ShardJson> shards,
    @Nullable List<SplitRequest> splits,
    @Nullable VersionsResponse versions,
    @Nullable List<String> voters) {
  /** Copies the lists. */
  public ClusterResponse {
    nodes = Required.elements(nodes, "nodes");
    logs = Required.elements(logs, "logs");
    shards = shards == null ? null : Required.elements(shards, "shards");
    splits = splits == null ? null : Required.elements(splits, "splits");
    voters = voters == null ? null : Required.elements(voters, "voters");
  }

  /** Nodes of which each has every shard. */
  public ClusterResponse(@Nullable String name, List<MemberJson> nodes, List<LogJson> logs) {
    this(name, nodes, logs, null, null, null, null);
  }

  /**
   * A shard, and the nodes that have it.
   *
   * @param collection whose shard it is
   * @param shard its number, from 0
   * @param nodes their names
   * @param joining the names of those that are to have it, and have not yet; absent if there is
   *     none
   * @param leaving the names of those that are to have it no longer; absent if there is none
   */
  public record ShardJson(
      String collection,
      int shard,
      List<String> nodes,
      @Nullable List<String> joining,
      @Nullable List<String> leaving) {
    /** Refuses a response that lacks something. */
    public ShardJson {
      collection = Required.present(collection, "collection");
      nodes = Required.elements(nodes, "nodes");
    }
  }

  /**
   * A node of the cluster.
   *
   * @param name by which the others know it
   * @param address host and port at which the others reach it
   * @param self whether it is the one that was asked
   * @param heardSecondsAgo how long ago the node that was asked heard from it, in whole seconds; 0
   *     while all is well, absent where it cannot tell
   * @param drained whether it is to have no shards; absent if it may
   * @param zone its failure domain; absent if it has none
   * @param maintenance whether it is under maintenance; absent if it is not
   */
  public record MemberJson(
      String name,
      String address,
      boolean self,
      @Nullable Long heardSecondsAgo,
      @Nullable Boolean drained,
      @Nullable String zone,
      @Nullable Boolean maintenance) {

    /** Refuses a response that lacks something. */
    public MemberJson {
      name = Required.present(name, "name");
      address = Required.present(address, "address");
    }
  }

  /**
   * A replicated log, as the node that was asked sees it.
   *
   * @param name what it is for
   * @param leader the node that takes its entries, if there is one
   * @param committed the number of the last entry that more than half of the nodes have, -1 if none
   * @param applied the number of the last entry applied on the node that was asked, 0 if none
   * @param failure why that node applies no more entries, if that is so
   */
  public record LogJson(
      String name,
      @Nullable String leader,
      long committed,
      long applied,
      @Nullable String failure) {
    /** Refuses a response without a name. */
    public LogJson {
      name = Required.present(name, "name");
    }
  }
}
