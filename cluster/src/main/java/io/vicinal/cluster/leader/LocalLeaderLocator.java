package io.vicinal.cluster.leader;

import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.ReplicatedLog;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** Finds the leader of a log through this node's own replica of it. */
public final class LocalLeaderLocator implements LeaderLocator {
  private final ReplicatedLog log;
  private final String self;
  private final LongConsumer awaited;
  private final AtomicInteger guesses = new AtomicInteger();

  /**
   * A log.
   *
   * @param self the name of this node
   * @param awaited is told of each entry that somebody waits for
   */
  public LocalLeaderLocator(ReplicatedLog log, String self, LongConsumer awaited) {
    this.log = log;
    this.self = self;
    this.awaited = awaited;
  }

  /** A replica that has stopped does not hear who leads; one of the others does. */
  @Override
  public Optional<String> leader() {
    LogStatus status = log.status();
    List<String> others = log.members().stream().filter(node -> !node.equals(self)).toList();
    return status.failure().isPresent() && !others.isEmpty()
        ? Optional.of(others.get(Math.floorMod(guesses.getAndIncrement(), others.size())))
        : status.leader();
  }

  @Override
  public boolean isDeposed(String node) {
    LogStatus status = log.status();
    return status.failure().isEmpty()
        && status.leader().filter(leader -> !leader.equals(node)).isPresent();
  }

  @Override
  public void misled(String node) {
    // The log hears of the next leader by itself.
  }

  @Override
  public String leaderless() {
    return log.status().name()
        + " has no leader: more than half of the members "
        + new TreeSet<>(log.members())
        + " must run and reach each other; "
        + Futures.LOST_MAJORITY;
  }

  @Override
  public CompletableFuture<Void> applied(long entry) {
    awaited.accept(entry);
    return log.applied(entry);
  }
}
