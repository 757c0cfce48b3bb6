package io.vicinal.cluster;

import io.vicinal.cluster.assembly.NodeParts;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.collection.ReplicaDamage;
import io.vicinal.cluster.health.NodeHealth;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.scrub.ScrubPass;
import io.vicinal.cluster.search.CacheUse;
import io.vicinal.cluster.transaction.StagedUse;
import io.vicinal.cluster.upgrade.ClusterVersions;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.engine.memory.MemoryUse;
import io.vicinal.core.engine.recall.CheckedRecall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of a node's database, for probes and metrics. No call asks another node. Thread safe.
 */
public final class DatabaseStatus {
  private final NodeParts parts;
  private final MetadataLog metadata;
  private final OpenCollections collections;

  DatabaseStatus(NodeParts parts) {
    this.parts = parts;
    this.metadata = parts.metadata();
    this.collections = parts.collections();
  }

  /**
   * Whether every log that this node answers by has a leader, and all that was acknowledged before
   * the start is here.
   */
  public boolean isCaughtUp() {
    return collections.areReady() && metadata.status().isReady();
  }

  /** Whether this node has caught up, and none of its replicas is withdrawn for a repair. */
  public boolean areAllReplicasWorking() {
    return isCaughtUp() && damagedReplicas().stream().noneMatch(ReplicaDamage::withdrawn);
  }

  /** Why clients should avoid this node, if they should. */
  public NodeHealth health() {
    return parts.health().health();
  }

  /** Whether every collection is open, and every log has a leader and takes entries. */
  public boolean isReady() {
    return !parts.lifecycle().isClosed()
        && unserved().isEmpty()
        && logs().stream().allMatch(LogStatus::isReady);
  }

  /** The collections that could not be opened, each with the reason; also dropped ones. */
  public List<UnopenedCollection> unopened() {
    return collections.unopened();
  }

  /** The collections that could not be opened, without the dropped ones. */
  public List<UnopenedCollection> unserved() {
    return unopened().stream().filter(each -> !each.entry().isDropped()).toList();
  }

  /** The replicas of open collections that are damaged, or are being repaired. */
  public List<ReplicaDamage> damagedReplicas() {
    return collections.damagedReplicas();
  }

  /** The last pass that the scrub has completed since the start. */
  public Optional<ScrubPass> lastScrub() {
    return parts.scrub().lastPass();
  }

  /** What the scrub has read since the start. */
  public long scrubbedBytes() {
    return parts.scrub().bytesRead();
  }

  /** How many damaged replicas this node has replaced since its start. */
  public long repairs() {
    return collections.repairs();
  }

  /** How the logs are doing: that of the metadata first, then those of the shards. */
  public List<LogStatus> logs() {
    List<LogStatus> all = new ArrayList<>();
    all.add(metadata.status());
    for (OpenCollection collection : collections.all()) {
      for (ShardLocation home : collection.homes()) {
        // A log knows only the name that its collection had when the log was opened.
        collection
            .shard(home.shard())
            .ifPresent(shard -> all.add(shard.log().status().named(home.name())));
      }
    }
    all.replaceAll(parts.health()::withDisk);
    return all;
  }

  /** How the log of the metadata is doing; empty if no other node can change the catalog. */
  public Optional<LogStatus> sharedCatalog() {
    String self = parts.context().membership().node();
    boolean isAlone = nodes().stream().allMatch(node -> node.name().equals(self));
    return isAlone ? Optional.empty() : Optional.of(metadata.status());
  }

  /** What the same logs need of the disk, in the same order. */
  public List<LogStorage> logStorage() {
    List<LogStorage> all = new ArrayList<>();
    all.add(metadata.storage());
    collections.shards().forEach(shard -> all.add(shard.log().storage()));
    return all;
  }

  /**
   * For how long this node has not heard from others, by their names: the one that leads the log of
   * the metadata knows it of all, the others know it of that one.
   */
  public Map<String, Duration> silences() {
    return metadata.silences();
  }

  /**
   * The nodes that have to do with each shard, by the names of collections; without those
   * collections of which every node has every shard.
   */
  public Map<String, List<ShardNodes>> shardNodes() {
    Map<String, List<ShardNodes>> spread = new TreeMap<>();
    for (CatalogEntry entry : metadata.entries()) {
      if (!entry.nodes().isEmpty()) {
        spread.put(entry.spec().name(), entry.nodes());
      }
    }
    return spread;
  }

  /** As {@link #shardNodes}, for all collections of a cluster. */
  public Map<String, List<ShardNodes>> placement() {
    List<String> every = ClusterNode.names(nodes());
    Map<String, List<ShardNodes>> all = new TreeMap<>();
    metadata.entries().forEach(entry -> all.put(entry.spec().name(), entry.naming(every).nodes()));
    return all;
  }

  /** The members of the metadata's Raft group, sorted. They follow {@link #nodes} with a delay. */
  public List<String> voters() {
    return metadata.members().stream().sorted().toList();
  }

  /** The nodes of the cluster; none for a standalone node. */
  public List<ClusterNode> nodes() {
    return parts.context().nodes().all();
  }

  /** The format versions of these. */
  public ClusterVersions versions() {
    return parts.versions().versions();
  }

  /** Memory that the records of all collections take. */
  public MemoryUse memoryUse() {
    return collections.shards().stream()
        .map(shard -> shard.engine().memoryUse())
        .reduce(MemoryUse.NONE, MemoryUse::plus);
  }

  /**
   * The records in this node's replicas, by the names of the open collections. It leaves out a
   * collection whose searches would read evicted files from an object store.
   */
  public Map<String, Long> localRecords() {
    Map<String, Long> all = new TreeMap<>();
    for (OpenCollection each : served()) {
      List<LocalShard> shards = each.shards();
      if (shards.stream().noneMatch(shard -> shard.engine().maintenance().copies().areEvicted())) {
        all.put(
            each.entry().spec().name(),
            shards.stream()
                .mapToLong(shard -> shard.engine().reader().count(Optional.empty()))
                .sum());
      }
    }
    return all;
  }

  /** The lowest recall of real queries among this node's replicas, by collection and field. */
  public Map<String, Map<String, CheckedRecall>> observedRecall() {
    Map<String, Map<String, CheckedRecall>> all = new TreeMap<>();
    for (OpenCollection each : served()) {
      Map<String, CheckedRecall> lowest = new TreeMap<>();
      each.shards().stream()
          .flatMap(shard -> shard.engine().reader().observedRecall().entrySet().stream())
          .forEach(field -> lowest.merge(field.getKey(), field.getValue(), CheckedRecall::lower));
      all.put(each.entry().spec().name(), lowest);
    }
    return all;
  }

  /** Vectors on this node that searches scan, since they are in no graph yet. */
  public long unindexedRows() {
    return collections.shards().stream().mapToLong(shard -> shard.engine().unindexedRows()).sum();
  }

  /** The staged parts of transactions on this node, by the names of the open collections. */
  public Map<String, StagedUse> stagedUse() {
    long now = System.nanoTime();
    Map<String, StagedUse> all = new TreeMap<>();
    served().forEach(each -> all.put(each.entry().spec().name(), each.stagedUse(now)));
    return all;
  }

  /** The free bytes of its disk below which this node has no room for new records. */
  public long requiredDiskBytes() {
    return parts.context().disk().requiredBytes();
  }

  /** How the cache of repeated searches is doing. */
  public CacheUse cacheUse() {
    return parts.context().cache().use();
  }

  /** The open collections but those that are dropped. */
  private List<OpenCollection> served() {
    return collections.all().stream().filter(each -> !each.entry().isDropped()).toList();
  }
}
