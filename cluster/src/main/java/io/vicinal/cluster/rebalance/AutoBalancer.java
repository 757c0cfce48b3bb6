package io.vicinal.cluster.rebalance;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits large shards, and balances replicas and leaders, while this node leads the metadata.
 *
 * <p>It takes one small step at a time, and only while all nodes are sound and no move or split is
 * under way. Each step is planned from the present state, so a new leader simply continues. One
 * thread calls {@link #advance}, and any thread may call {@link #follow}.
 */
public final class AutoBalancer {
  private static final Logger logger = LoggerFactory.getLogger(AutoBalancer.class);

  private static final int QUIET_SECONDS = 5;
  private static final int MOVES_AT_ONCE = 2;

  private final MetadataLog metadata;
  private final ClusterNodes nodes;
  private final Rebalancer rebalancer;
  private final AutoSplitter splitter;
  private final BooleanSupplier areNodesSound;

  /** A leadership transfer pauses writes, even if it fails. */
  private final Cooldown transfers = new Cooldown();

  private volatile BalancePolicy policy = BalancePolicy.MANUAL;
  private int quietSeconds;

  /** Creates a balancer that does nothing until it is given a policy. */
  public AutoBalancer(
      MetadataLog metadata,
      ClusterNodes nodes,
      Rebalancer rebalancer,
      AutoSplitter splitter,
      BooleanSupplier areNodesSound) {
    this.metadata = metadata;
    this.nodes = nodes;
    this.rebalancer = rebalancer;
    this.splitter = splitter;
    this.areNodesSound = areNodesSound;
  }

  /** Follows a policy from now on. */
  public void follow(BalancePolicy next) {
    policy = next;
  }

  /** Takes the next step if one is due, which can take minutes. Call this once a second. */
  public void advance() {
    BalancePolicy rules = policy;
    quietSeconds = !rules.equals(BalancePolicy.MANUAL) && mayAct(rules) ? quietSeconds + 1 : 0;
    if (quietSeconds < QUIET_SECONDS) {
      return;
    }
    quietSeconds = 0;
    try {
      survey(rules).ifPresent(room -> step(rules, room));
    } catch (VicinalException e) {
      logger.warn("a step of automatic balancing failed and will be retried: {}", e.getMessage());
    }
  }

  private boolean mayAct(BalancePolicy rules) {
    return rules.equals(policy) && metadata.isLeader() && isQuiet();
  }

  private boolean isQuiet() {
    return areNodesSound.getAsBoolean()
        && metadata.members().containsAll(nodes.names())
        && nodes.all().stream().noneMatch(ClusterNode::maintenance)
        && metadata.entries().stream()
            .allMatch(entry ->
                entry.splits().pending().isEmpty()
                    && entry.nodes().stream().allMatch(ShardNodes::isSettled));
  }

  /** The room on the disks, if all nodes answer and this one may still act afterwards. */
  private Optional<DiskRoom> survey(BalancePolicy rules) {
    DiskRoom room = rebalancer.survey().askAll();
    return nodes.names().stream().allMatch(room::hasAnswered) && mayAct(rules)
        ? Optional.of(room)
        : Optional.empty();
  }

  private void step(BalancePolicy rules, DiskRoom room) {
    List<CatalogEntry> due =
        metadata.entries().stream().filter(entry -> rules.isDueToSplit(entry, room)).toList();
    if (splitOne(due, rules, room) || !rules.balances()) {
      return;
    }
    // The checks before a split can take minutes, even if none follows.
    Optional<DiskRoom> present = due.isEmpty() ? Optional.of(room) : survey(rules);
    present.ifPresent(this::balance);
  }

  private void balance(DiskRoom room) {
    int begun = rebalancer.balanceReplicas(room, MOVES_AT_ONCE);
    if (begun > 0) {
      logger.info("began {} moves of shards to balance the nodes", begun);
    } else {
      rebalancer.balanceLeaders(room, transfers::tryStart);
    }
  }

  private boolean splitOne(List<CatalogEntry> due, BalancePolicy rules, DiskRoom room) {
    for (CatalogEntry entry : due) {
      if (mayAct(rules)
          && maySplit(entry)
          && splitter.trySplit(
              entry, rules, room, () -> survey(rules).filter(now -> maySplit(entry)))) {
        return true;
      }
    }
    return false;
  }

  /** A split would hold up a drain. It goes by name, which another collection may have by now. */
  private boolean maySplit(CatalogEntry entry) {
    return nodes.all().stream().noneMatch(ClusterNode::drained)
        && metadata.entries().contains(entry);
  }
}
