package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.leader.LeaderChannel;
import io.vicinal.cluster.leader.StandaloneLeader;
import io.vicinal.cluster.snapshot.SnapshotParticipant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The only replica of a shard. It always leads, has every acknowledged write once it is ready, and
 * changes snapshots beside its log.
 */
final class StandaloneShard extends LocalShard {
  private final ShardWriter writer;
  private final Snapshots snapshots;

  StandaloneShard(OpenReplica replica) {
    super(
        replica,
        new ShardReadiness(replica, 0, ShardReadiness.OnDiskFailure.FAIL),
        SnapshotParticipant.standalone(replica.engine()),
        Optional.empty());
    LeaderChannel leader = new StandaloneLeader(this::answer, replica.peers());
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
    return true;
  }

  @Override
  public void requireWritable() {
    Optional<String> failure = log().status().failure();
    if (failure.isPresent()) {
      throw new VicinalException(
          ErrorCode.READ_ONLY, name() + " takes no more writes: " + failure.get());
    }
  }

  @Override
  public Runnable latest() {
    requireOpen();
    return () -> {};
  }

  @Override
  public CompletableFuture<Void> reach(ReadOptions options) {
    requireNotEnded();
    return ready();
  }

  /** They change beside writes, which an entry in the log would keep waiting. */
  final class Snapshots extends LocalSnapshots {
    private Snapshots(SnapshotRequests requests) {
      super(StandaloneShard.this, requests);
    }

    @Override
    public Snapshot create(Snapshot wanted) {
      return frozen().whileThawed(() -> engine().snapshots().create(wanted));
    }

    @Override
    public boolean delete(Snapshot snapshot) {
      return frozen().whileThawed(() -> engine().snapshots().delete(snapshot.name()));
    }

    @Override
    void deleteExpiredOnAllReplicas() {
      // The engine keeps none.
    }
  }
}
