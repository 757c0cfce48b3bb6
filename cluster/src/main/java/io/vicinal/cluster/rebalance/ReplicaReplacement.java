package io.vicinal.cluster.rebalance;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the replication factor of shards whose node has been unavailable for too long, by
 * ordinary moves. The metadata's leader plans them. It keeps no state: a new leader counts every
 * silence from its election, so it errs on the side of waiting. Thread safe.
 */
public final class ReplicaReplacement {

  private static final Logger logger = LoggerFactory.getLogger(ReplicaReplacement.class);

  private final CollectionLifecycle lifecycle;
  private final ClusterNodes nodes;
  private final ShardMoves moves;
  private final Peers peers;
  private final DiskSurvey survey;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(DatabaseThreads.named("replace"));
  private final AtomicBoolean isPlanning = new AtomicBoolean();
  private volatile Optional<ReplacementPolicy> policy = Optional.empty();
  private volatile String lastWarning = "";

  /** Replaces nothing until it is told to {@link #follow} a policy. */
  public ReplicaReplacement(
      CollectionLifecycle lifecycle,
      ShardContext context,
      ShardMoves moves,
      Peers peers,
      DiskSurvey survey) {
    this.lifecycle = lifecycle;
    this.nodes = context.nodes();
    this.moves = moves;
    this.peers = peers;
    this.survey = survey;
  }

  public void follow(ReplacementPolicy next) {
    policy = Optional.of(next);
  }

  /** Begins the moves that are due, in the background. To be called repeatedly. */
  public void advance() {
    // While a node is of a former release, none can be put under maintenance.
    policy
        .filter(rules ->
            lifecycle.metadata().isLeader() && peers.features().allows(Feature.MAINTENANCE))
        .filter(rules -> isWorthPlanning(silent(rules)) && isPlanning.compareAndSet(false, true))
        .ifPresent(rules -> thread.execute(DatabaseThreads.guarded(() -> attempt(rules))));
  }

  /** Whether a shard is to be on one of some nodes, and is not on every node anyway. */
  private boolean isWorthPlanning(Set<String> silent) {
    return lifecycle.metadata().entries().stream()
        .flatMap(entry -> entry.nodes().stream())
        .map(shard -> shard.switched().replicas())
        .anyMatch(
            wanted -> !Collections.disjoint(wanted, silent) && !wanted.containsAll(nodes.names()));
  }

  private Set<String> silent(ReplacementPolicy rules) {
    Map<String, Duration> silences = lifecycle.metadata().silences();
    return nodes.all().stream()
        .filter(node -> !node.maintenance())
        .map(ClusterNode::name)
        .filter(node -> silences.getOrDefault(node, Duration.ZERO).compareTo(rules.after()) >= 0)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void attempt(ReplacementPolicy rules) {
    try {
      replace(rules);
    } catch (VicinalException e) {
      warnOnce("Cannot replace the replicas of unavailable nodes yet: " + e.getMessage());
    } finally {
      isPlanning.set(false);
    }
  }

  private void replace(ReplacementPolicy rules) {
    DiskRoom room = survey.askAll();
    // After the wait for answers, and with a majority: this node may have been the one cut off.
    lifecycle.catchUp();
    Set<String> lost = silent(rules);
    lost.removeIf(room::hasAnswered);
    List<String> targets =
        ClusterNodes.available(nodes.all().stream().filter(node -> !node.maintenance()).toList());
    List<CatalogEntry> entries = lifecycle.metadata().entries();
    MovePlan plan = new MovePlan(targets, nodes.zones(), entries);
    List<MovePlan.Move> planned = plan.replace(lost, room, rules.copies());
    for (MovePlan.Move move : planned) {
      String collection = move.entry().spec().name();
      moves.begin(collection, move.shard(), move.from(), move.to());
      logger.warn(
          "collection '{}', shard {} goes from the unavailable node {} to node {}",
          collection,
          move.shard(),
          move.from().orElseThrow(),
          move.to().orElseThrow());
    }
    boolean isIdle =
        entries.stream().flatMap(entry -> entry.nodes().stream()).allMatch(ShardNodes::isSettled);
    if (planned.isEmpty() && isIdle && plan.replicasOn(lost) > 0) {
      warnOnce(
          ("Cannot replace %d replicas of the unavailable nodes %s: each needs a majority of its"
                  + " shard, and another node with twice the shard's size free")
              .formatted(plan.replicasOn(lost), lost));
    }
  }

  private void warnOnce(String warning) {
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      logger.warn("{}", warning);
    }
  }

  /** A plan under way ends; the next leader makes its own. */
  public void close() {
    thread.shutdownNow();
  }
}
