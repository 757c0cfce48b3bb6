package io.vicinal.cluster.replica;

import io.vicinal.api.Snapshot;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.shard.SnapshotAccess;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a shard on this node. They are read from its engine; how they change depends on
 * whether there are other replicas. Thread safe.
 */
public abstract sealed class LocalSnapshots implements SnapshotAccess
    permits StandaloneShard.Snapshots, ReplicatedShard.Snapshots {
  private static final Logger logger = LoggerFactory.getLogger(LocalSnapshots.class);

  private final String name;
  private final CollectionEngine engine;
  private final LocalShard shard;
  final SnapshotRequests requests;

  LocalSnapshots(LocalShard shard, SnapshotRequests requests) {
    this.requests = requests;
    this.shard = shard;
    this.name = shard.name();
    this.engine = shard.engine();
  }

  @Override
  public List<Snapshot> list() {
    shard.awaitObserved();
    return engine.snapshots().kept();
  }

  @Override
  public Set<String> unreadable() {
    return engine.snapshots().unreadable();
  }

  @Override
  public void requireAll() {
    engine.snapshots().requireAll();
  }

  @Override
  public void verify(Snapshot snapshot) {
    engine.snapshots().verify(snapshot);
  }

  /** Catches up first if it lacks one of the snapshots, which another node may have just made. */
  @Override
  public void copy(Snapshot snapshot, StorageDirectory target, List<Snapshot> inherited) {
    if (!has(snapshot) || !inherited.stream().allMatch(this::has)) {
      shard.catchUp();
    }
    engine.snapshots().copy(snapshot, target, inherited);
  }

  @Override
  public boolean supportsSteps() {
    return requests.supportsSteps();
  }

  @Override
  public boolean keepsProperties() {
    return requests.keepsProperties();
  }

  @Override
  public CompletableFuture<Applied> step(SnapshotStep step) {
    return requests.step(step);
  }

  @Override
  public CompletableFuture<Applied> stepVersion(VersionStep step) {
    return requests.stepVersion(step);
  }

  private boolean has(Snapshot wanted) {
    return list().stream()
        .anyMatch(each ->
            each.name().equals(wanted.name()) && each.createdAt().equals(wanted.createdAt()));
  }

  /**
   * Lets go of snapshots whose time is over. What fails is logged, and the next call retries it.
   */
  public void forgetExpired() {
    try {
      engine.snapshots().forgetExpired();
      deleteExpiredOnAllReplicas();
    } catch (RuntimeException e) {
      if (!engine.hasEnded()) {
        logger.error("expired snapshots of {} stay, and will be retried", name, e);
      }
    }
  }

  /** Deletes those that the engine keeps until its log says so. */
  abstract void deleteExpiredOnAllReplicas();
}
