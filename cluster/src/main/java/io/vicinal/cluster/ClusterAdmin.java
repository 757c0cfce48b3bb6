package io.vicinal.cluster;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.alter.DroppedCollections;
import io.vicinal.cluster.assembly.NodeParts;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.cluster.backup.Promotion;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.job.Jobs;
import io.vicinal.cluster.job.Purges;
import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.rebalance.BalancePolicy;
import io.vicinal.cluster.rebalance.Rebalancer;
import io.vicinal.cluster.rebalance.ReplacementPolicy;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.transaction.StagedUse;
import io.vicinal.cluster.transaction.TransactionMaintenance;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.transaction.WriterListing;
import io.vicinal.protocol.transaction.WriterSelection;
import io.vicinal.protocol.transaction.WritersResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Administers the nodes of a cluster and the placement of shards, online. Each call returns when
 * the change is committed. The resulting moves run in the background, survive the loss of any node,
 * and are shown by {@link DatabaseStatus#shardNodes}. Thread safe.
 *
 * <p>Every call may throw a {@link VicinalException}: {@link ErrorCode#INVALID_ARGUMENT} when that
 * cannot be, {@link ErrorCode#UNAVAILABLE} when somebody else changed the same just now, or too few
 * nodes run.
 */
public final class ClusterAdmin {
  private final NodeParts parts;

  ClusterAdmin(NodeParts parts) {
    this.parts = parts;
  }

  private Rebalancer rebalancer() {
    return parts
        .rebalancer()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT, "this is a standalone node; expected a cluster node"));
  }

  /** Returns when this node knows every acknowledged change of nodes and shards. */
  public void catchUp() {
    parts.lifecycle().catchUp();
  }

  /** Tells which features the nodes have agreed to use. */
  public FeatureGate features() {
    return parts.lifecycle().peers().features();
  }

  /**
   * Has a standalone node use the newest format version, which ends its way back to a former
   * release. A cluster does that by itself, so there the call only refuses while a node is behind.
   */
  public void finalizeUpgrade() {
    features().require(Feature.newest(), "finalizing the upgrade");
  }

  /** As {@link ShardedCollection#uuid}, by this node's catalog; empty for an unknown name. */
  public Optional<UUID> uuidOf(String collection) {
    return parts.lifecycle().entry(collection).map(CatalogEntry::firstUuid);
  }

  /** Runs a short task periodically until the database is closed. */
  public void addMaintenance(Runnable task) {
    parts.threads().repeat(task);
  }

  /** The embedding checkpoint of a collection. Neither has to exist. */
  public EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    return new EmbeddingCheckpoint(parts.staged(), collection);
  }

  /** The writers of a collection, and the staged batches of it that this node holds. */
  public WritersResponse writers(String collection) {
    WriterListing writers = new ShardedCollection(parts.lifecycle().bind(collection)).writers();
    Optional<OpenCollection> open = parts.collections().find(collection);
    Optional<TransactionMaintenance> first = open.flatMap(OpenCollection::transactionsOfFirstShard);
    long now = System.nanoTime();
    List<WritersResponse.Writer> listed = new ArrayList<>();
    for (String name : writers.names()) {
      long number = writers.number(name);
      Long idleMillis =
          first.isEmpty() || number == 0
              ? null
              : first.get().sinceCommit(name, number, now).toMillis();
      Map<String, String> properties = writers.properties(name);
      listed.add(
          new WritersResponse.Writer(
              name,
              number,
              writers.epoch(name),
              idleMillis,
              properties.isEmpty() ? null : properties));
    }
    if (first.isEmpty()) {
      return new WritersResponse(listed, null);
    }
    StagedUse use = open.orElseThrow().stagedUse(now);
    return new WritersResponse(
        listed, new WritersResponse.Staged(use.parts(), use.bytes(), use.oldest().toMillis()));
  }

  /**
   * Deletes writers of a collection, and fences their ids for good. A call that fails may have
   * deleted some of them, and can be repeated.
   *
   * @return the ids of the deleted writers, in order
   */
  public List<String> deleteWriters(String collection, WriterSelection selection) {
    ShardedCollection bound = new ShardedCollection(parts.lifecycle().bind(collection));
    List<String> selected = bound.writers().names().stream().filter(selection::contains).toList();
    bound.staging().deleteWriters(selected);
    return selected;
  }

  /**
   * Has a shard on one more node, on one less, or on another instead.
   *
   * @param shard its number
   * @param from a node that is to have it no longer
   * @param to a node that is to have it
   */
  public void moveShard(String collection, int shard, Optional<String> from, Optional<String> to) {
    rebalancer().moveShard(collection, shard, from, to);
  }

  /**
   * Moves shards to zones that lack them, and from nodes with much data to nodes with little. Also
   * evens out the leaders. Returns the number of moves.
   */
  public int balance() {
    return rebalancer().balance();
  }

  /**
   * Has all shards of a node go to others, and gives it no new ones; says how many go. One that all
   * others have is on one node less. After a failure another call begins the rest.
   */
  public int drain(String node) {
    return rebalancer().drain(node);
  }

  /**
   * Gives every shard of a collection so many replicas; says how many are added or removed. After a
   * failure another call begins the rest.
   *
   * @param replicas from three to the number of nodes that are not drained, and fewer than twice as
   *     many as a shard has
   */
  public int setReplicas(String collection, int replicas) {
    return rebalancer().setReplicas(collection, replicas);
  }

  /**
   * Splits every shard of a collection into equal parts, on the nodes that have it; also on a node
   * alone. Unlike the other calls it returns when that is done. Searches go on meanwhile; writes
   * and reads by id are held for a moment.
   *
   * @param shards how many it is to have: up to eight times as many. Nothing happens if it has them
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} when the split may finish later;
   *     {@link ErrorCode#TOO_LARGE} when a node lacks the memory
   */
  public void split(String collection, int shards) {
    parts.splits().split(collection, shards);
  }

  /** How many shards the collections are to have that are being split, by their names. */
  public Map<String, Integer> pendingSplits() {
    Map<String, Integer> pending = new TreeMap<>();
    for (CatalogEntry entry : parts.metadata().entries()) {
      entry
          .splits()
          .pending()
          .filter(target -> target.shards() != entry.spec().shards())
          .ifPresent(target -> pending.put(entry.spec().name(), target.shards()));
    }
    return pending;
  }

  /** Lets a drained node have shards again. */
  public void undrain(String node) {
    rebalancer().nodes().mark(node, ClusterNode::undrain);
  }

  /** Has the replicas of unavailable nodes replaced, whenever this node leads the metadata. */
  public void replaceLostReplicas(ReplacementPolicy policy) {
    rebalancer().replacement().follow(policy);
  }

  /** Has a cluster balance and split its shards, whenever this node leads the metadata. */
  public void balanceBy(BalancePolicy policy) {
    parts.autoBalancer().ifPresent(balancer -> balancer.follow(policy));
  }

  /** Keeps a node's replicas however long it is unavailable, and gives it no replacements. */
  public void beginMaintenance(String node) {
    rebalancer().nodes().mark(node, ClusterNode::beginMaintenance);
  }

  /** Takes back {@link #beginMaintenance}. */
  public void endMaintenance(String node) {
    rebalancer().nodes().mark(node, ClusterNode::endMaintenance);
  }

  /** Lets a new node come, which can be started then. */
  public void addNode(LogMember node) {
    rebalancer().nodes().add(node);
  }

  /** Takes away another node that has no shards, which can be stopped then. */
  public void removeNode(String node) {
    rebalancer().nodes().remove(node);
  }

  /** The number of shards that a collection was created with. */
  public int shardsBeforeSplits(CollectionSpec collection) {
    return parts
        .metadata()
        .find(collection.name())
        .flatMap(entry -> entry.splits().former().stream().findFirst())
        .map(ShardLayout::shards)
        .orElse(collection.shards());
  }

  /** The other names of collections; also of a node alone. */
  public Aliases aliases() {
    return new Aliases(parts.metadata());
  }

  /** See {@link ShardedCollection#compact}. */
  public int compact(String collection) {
    purges().requireShards(collection);
    return new ShardedCollection(parts.lifecycle().bind(collection)).compact();
  }

  /** Removes deleted values from the files of all nodes; also of a node alone. */
  public Purges purges() {
    return parts.purges();
  }

  /** Keeps the collections that this node drops or replaces from now on, for that long. */
  public void retainDropped(Duration retention) {
    parts.lifecycle().retention().keepFor(retention);
  }

  /** The uploads and downloads of shared collections. */
  public SharedSegments shared() {
    return parts.shared();
  }

  /** See {@link Promotion}. */
  public Promotion.Result promote(String collection) {
    return new Promotion(parts.lifecycle(), parts.backups(), shared().versions())
        .promote(collection);
  }

  /** The collections that are retained. */
  public DroppedCollections dropped() {
    return parts.dropped();
  }

  /** Tells the other nodes that this node takes no clients, because it warms up or stops. */
  public void leaveService() {
    parts.health().leaveService();
  }

  /** Takes back {@link #leaveService}. */
  public void enterService() {
    parts.health().enterService();
  }

  /** How this node is doing. */
  public DatabaseStatus status() {
    return new DatabaseStatus(parts);
  }

  /** The long work of all nodes. */
  public Jobs jobs() {
    return parts.jobs();
  }

  /**
   * The identities of the nodes' data directories. They tell a cluster from a new one of its name.
   */
  public Set<UUID> dataDirectories() {
    return parts.dataDirectories().get();
  }
}
