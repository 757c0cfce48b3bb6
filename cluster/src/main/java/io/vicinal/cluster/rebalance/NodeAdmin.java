package io.vicinal.cluster.rebalance;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.membership.JoinHandshake;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.placement.ReplicaPlacement;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.NodesChange;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.engine.FutureValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, drains and removes nodes. The catalog changes first; the metadata's Raft group, of which
 * every node is a member, follows it. Thread safe.
 */
public final class NodeAdmin {
  private static final Logger logger = LoggerFactory.getLogger(NodeAdmin.class);
  private static final int REMOVAL_SECONDS = 20;

  private final CollectionLifecycle lifecycle;
  private final MetadataLog metadata;
  private final Membership membership;
  private final ClusterNodes nodes;
  private final RaftReconfiguration members;
  private final JoinHandshake handshake;

  /** Each completes when the node of that name keeps the log no more. */
  private final Map<String, CompletableFuture<Boolean>> removals = new ConcurrentHashMap<>();

  public NodeAdmin(
      CollectionLifecycle lifecycle,
      ShardContext context,
      RaftReconfiguration members,
      JoinHandshake handshake) {
    this.lifecycle = lifecycle;
    this.metadata = lifecycle.metadata();
    this.membership = context.membership();
    this.nodes = context.nodes();
    this.members = members;
    this.handshake = handshake;
  }

  /** Lets a node come that has not started yet. */
  public void add(LogMember node) {
    List<ClusterNode> before = latest();
    for (ClusterNode other : nodes.all()) {
      if (other.name().equals(node.node())
          || (other.host().equals(node.host()) && other.port() == node.port())) {
        throw Invalid.argument(
            "node '"
                + other.name()
                + "' is at "
                + other.host()
                + ":"
                + other.port()
                + " already; expected a new name and a new address");
      }
    }
    if (handshake.hasMet(node.node())) {
      // Configurations and logs may have its former address.
      throw Invalid.argument("there was a node '" + node.node() + "' before; expected a new name");
    }
    requireStarted(before);
    List<ClusterNode> after = new ArrayList<>(before);
    after.add(new ClusterNode(node.node(), node.host(), node.port(), false));
    change(node.node(), before, after);
  }

  /** Takes away a node that has no shards; returns when no majority counts on it any more. */
  public void remove(String name) {
    List<ClusterNode> before = latest();
    require(name, before);
    if (name.equals(membership.node())) {
      // It would not hear that it is done.
      throw Invalid.argument("node '" + name + "' cannot remove itself; ask another one (--node)");
    }
    List<ClusterNode> after = before.stream().filter(node -> !node.name().equals(name)).toList();
    requireEnough(before, after);
    requireStarted(after);
    change(name, before, after);
    CompletableFuture<Boolean> gone =
        removals.computeIfAbsent(name, each -> new CompletableFuture<>());
    try {
      if (!FutureValue.of(gone.completeOnTimeout(false, REMOVAL_SECONDS, TimeUnit.SECONDS))) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            "node '"
                + name
                + "' is removed, but still counts for a majority;"
                + " stop it when all others are ready");
      }
    } finally {
      removals.remove(name);
    }
    metadata.awaitLatest();
  }

  /** Says whether a node is to have no shards, be it that it has some. */
  public void mark(String name, UnaryOperator<ClusterNode> how) {
    List<ClusterNode> before = latest();
    require(name, before);
    List<ClusterNode> after =
        before.stream().map(node -> node.name().equals(name) ? how.apply(node) : node).toList();
    requireEnough(before, after);
    change(name, before, after);
  }

  /** This node as the cluster knows it; empty if it was removed. */
  Optional<ClusterNode> self() {
    return nodes.all().stream().filter(this::isSelf).findAny();
  }

  private boolean isSelf(ClusterNode node) {
    return node.name().equals(membership.node());
  }

  /** Enters the configured zone of this node in the catalog; {@link #advance} retries a failure. */
  public void announceZone() {
    try {
      // Nodes that start together get in each other's way, and one of them wins each round.
      while (self().filter(node -> !node.zone().equals(membership.zone())).isPresent()) {
        List<ClusterNode> before = latest();
        List<ClusterNode> after =
            before.stream()
                .map(node -> isSelf(node) ? node.inZone(membership.zone()) : node)
                .toList();
        metadata.change(new NodesChange(before, after));
        lifecycle.followLatest();
      }
    } catch (VicinalException e) {
      logger.warn(
          "the other nodes do not know yet that this one is in zone '{}'", membership.zone(), e);
    }
  }

  private List<ClusterNode> latest() {
    lifecycle.catchUp();
    return metadata.nodes().isEmpty() ? nodes.all() : metadata.nodes();
  }

  private static void require(String name, List<ClusterNode> present) {
    if (!ClusterNode.names(present).contains(name)) {
      throw Invalid.argument("no node '" + name + "'; the nodes are " + ClusterNode.names(present));
    }
  }

  private static void requireEnough(List<ClusterNode> before, List<ClusterNode> after) {
    List<String> left = ClusterNodes.available(after);
    if (left.size()
        < Math.min(ReplicaPlacement.MIN_REPLICAS, ClusterNodes.available(before).size())) {
      throw Invalid.argument(
          "only the nodes "
              + left
              + " would be left for shards; expected "
              + ReplicaPlacement.MIN_REPLICAS
              + " or more: add or undrain one before");
    }
  }

  /** One change at a time: the log cannot follow the next one while it waits for a node. */
  private void requireStarted(List<ClusterNode> some) {
    for (String node : ClusterNode.names(some)) {
      if (!metadata.members().contains(node)) {
        throw Invalid.argument(
            "node '" + node + "' was added and has not started; start or remove it before");
      }
    }
  }

  private void change(String name, List<ClusterNode> before, List<ClusterNode> after) {
    MetadataResult result = metadata.change(new NodesChange(before, after));
    if (result == MetadataResult.NODE_IN_USE) {
      throw Invalid.argument(
          "node '" + name + "' has shards; drain it before, and wait until they have gone");
    }
    if (result != MetadataResult.DONE) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the nodes were changed by somebody else meanwhile; try again");
    }
    lifecycle.followLatest();
  }

  /**
   * Has the nodes of the catalog keep its log, if this node leads that. To be called repeatedly.
   */
  public void advance() {
    Set<String> present = metadata.members();
    removals.forEach((node, gone) -> {
      if (!present.contains(node)) {
        gone.complete(true);
      }
    });
    if (metadata.isLeader() && !present.equals(Set.copyOf(nodes.names()))) {
      members.begin(metadata.cluster(), "the cluster's metadata", this::step);
    }
    announceZone();
  }

  private void step() {
    lifecycle.catchUp();
    if (members.change(metadata.cluster(), metadata.log(), nodes.names())) {
      logger.info("the nodes of the cluster are {}", nodes.names());
    }
  }
}
