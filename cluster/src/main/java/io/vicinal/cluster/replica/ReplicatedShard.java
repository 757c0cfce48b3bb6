package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.leader.Freshness;
import io.vicinal.cluster.leader.LeaderClient;
import io.vicinal.cluster.leader.LeaderLocator;
import io.vicinal.cluster.leader.LocalLeaderLocator;
import io.vicinal.cluster.leader.ReadBarrier;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.snapshot.SnapshotParticipant;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One of several replicas of a shard. Every change goes through the leader of its log, and reads
 * wait until it has caught up as far as their level requires.
 */
final class ReplicatedShard extends LocalShard {
  private final String self;
  private final ShardWriter writer;
  private final Snapshots snapshots;
  private final ReadBarrier barrier;
  private final Freshness freshness;

  ReplicatedShard(OpenReplica replica) {
    super(
        replica,
        readiness(replica),
        SnapshotParticipant.replicated(replica.log(), replica.engine()),
        Optional.of(replica.home().context().membership().node()));
    this.self = replica.home().context().membership().node();
    LeaderLocator locator = new LocalLeaderLocator(log(), self, entry -> observed().addHere(entry));
    LeaderClient leader = new LeaderClient(locator, replica.peers(), self, this::answer);
    this.writer =
        new ShardWriter(
            name(),
            group(),
            leader,
            replica.home().context().forwarded(),
            this::requireOpen,
            replica.home().context().engineOptions().storage().clock(),
            () -> engine().schemas().history().current().schema());
    this.snapshots = new Snapshots(new SnapshotRequests(group(), leader));
    this.barrier = new ReadBarrier(() -> leader.latest(group()));
    this.freshness = leader.freshness(group(), barrier);
  }

  /** Before its first mark, whatever the engine has came from another member. */
  private static ShardReadiness readiness(OpenReplica replica) {
    long copied = replica.mark().hasBegun() ? 0 : replica.engine().durableSequence();
    return new ShardReadiness(replica, copied, ShardReadiness.OnDiskFailure.RETRY);
  }

  @Override
  public ShardWriter writer() {
    return writer;
  }

  @Override
  public LocalSnapshots snapshots() {
    return snapshots;
  }

  @Override
  public boolean isLeader() {
    return log().status().leader().equals(Optional.of(self));
  }

  /** A write that finds damage before it is logged is repeated with the next leader. */
  @Override
  public CompletableFuture<Applied> answer(PeerRequest request) {
    CompletableFuture<Applied> answer =
        isRetained()
            ? new RetainedShard(name(), super::answer).answer(request)
            : super.answer(request);
    return answer.exceptionallyCompose(
        failure -> CompletableFuture.failedFuture(retryable(failure)));
  }

  /** Damage that is found after the write was logged has the code {@code UNKNOWN_OUTCOME}. */
  private Throwable retryable(Throwable failure) {
    return FutureValue.cause(failure) instanceof VicinalException known
            && known.code() == ErrorCode.DAMAGED_FILE
            && engine().damage().first().isPresent()
        ? new VicinalException(ErrorCode.UNAVAILABLE, "" + known.getMessage(), known)
        : failure;
  }

  @Override
  public void requireWritable() {
    // If this replica has failed, the others go on without it.
  }

  @Override
  public Runnable latest() {
    requireOpen();
    CompletableFuture<Void> here = barrier.pass();
    return () -> Futures.require(here, "the log of " + name());
  }

  @Override
  public CompletableFuture<Void> reach(ReadOptions options) {
    requireNotEnded();
    long due = observed().dueHere();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    Duration timeout = Freshness.timeout(options);
    TraceContext trace = TraceContext.current();
    return Futures.within(isReadableEarly() ? done : ready(), timeout)
        .thenCompose(
            nothing -> due > appliedSequence() ? Futures.within(log().applied(due), timeout) : done)
        .thenCompose(nothing -> trace.call(() -> freshness.reach(options)));
  }

  /** They change through the log, so that all replicas have the same ones. */
  final class Snapshots extends LocalSnapshots {
    private Snapshots(SnapshotRequests requests) {
      super(ReplicatedShard.this, requests);
    }

    @Override
    public Snapshot create(Snapshot wanted) {
      return requests.create(wanted);
    }

    @Override
    public CompletableFuture<Applied> step(SnapshotStep step) {
      if (step.action() == SnapshotStep.Action.SEAL && !isLeader()) {
        // The caller waits for this replica, too.
        engine().checkpoint();
      }
      return super.step(step);
    }

    @Override
    public boolean delete(Snapshot snapshot) {
      return requests.delete(snapshot);
    }

    @Override
    void deleteExpiredOnAllReplicas() {
      if (isLeader() && frozen().isThawed()) {
        engine().snapshots().expired().forEach(requests::delete);
      }
    }
  }
}
