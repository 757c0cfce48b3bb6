package io.vicinal.cluster.health;

import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.core.catalog.UnopenedCollection;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Holds what a node knows of itself without asking another node.
 *
 * @param canServe false if the node is no place to send clients, whatever the state of its shards
 * @param voters the members of the metadata log
 * @param leads whether the node leads any Raft log
 * @param unready the logs that do not work on this node, by their groups. A collection that cannot
 *     be opened counts as one failed log, under its UUID
 */
record LocalState(
    boolean isDiskStalled,
    boolean canServe,
    Set<String> voters,
    boolean leads,
    Map<UUID, UnreadyLog> unready) {
  /**
   * A log that does not work on this node.
   *
   * @param hasFailed false if it only lacks a leader, or has not caught up
   * @param isCatalog whether it is the metadata log, which every write needs
   * @param replicas the nodes on which it could work instead
   */
  record UnreadyLog(boolean hasFailed, boolean isCatalog, Collection<String> replicas) {}

  /** Reads the present state. This takes no lock that a stalled disk could block. */
  static LocalState read(
      ReplicatedLogs logs,
      MetadataLog metadata,
      OpenCollections collections,
      boolean takesClients) {
    Map<UUID, UnreadyLog> unready = new HashMap<>();
    LogStatus catalog = metadata.status();
    if (!catalog.isReady()) {
      unready.put(
          metadata.cluster(),
          new UnreadyLog(catalog.problem().isPresent(), true, metadata.members()));
    }
    for (OpenCollection collection : collections.all()) {
      for (ShardLocation home : collection.unreadyShards()) {
        Optional<String> problem =
            collection.shard(home.shard()).flatMap(shard -> shard.log().status().problem());
        unready.put(home.group(), new UnreadyLog(problem.isPresent(), false, home.others()));
      }
    }
    for (UnopenedCollection closed : collections.unopened()) {
      if (!closed.entry().isDropped()) {
        List<String> holders = closed.entry().replicas().stream().flatMap(List::stream).toList();
        unready.put(
            closed.entry().uuid(),
            new UnreadyLog(true, false, holders.isEmpty() ? metadata.members() : holders));
      }
    }
    return new LocalState(
        logs.isDiskStalled(),
        takesClients,
        metadata.members(),
        metadata.isLeader() || collections.shards().stream().anyMatch(LocalShard::isLeader),
        unready);
  }

  boolean isCaughtUp() {
    return unready.isEmpty();
  }
}
