package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.search.remote.RemoteShardReads;
import io.vicinal.cluster.shard.SnapshotAccess;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The snapshots of a shard that other nodes hold. Any replica is read; the leader makes changes.
 *
 * @param requireOpen throws once the shard takes no more calls
 */
record RemoteSnapshots(
    RemoteShardReads.Place place,
    RemoteShardReads reads,
    SnapshotRequests requests,
    Peers peers,
    Runnable requireOpen)
    implements SnapshotAccess {
  @Override
  public List<Snapshot> list() {
    return reads.snapshots();
  }

  @Override
  public Set<String> unreadable() {
    return reads.unreadableSnapshots();
  }

  @Override
  public void requireAll() {
    for (String name : unreadable()) {
      throw new VicinalException(
          ErrorCode.DAMAGED_FILE,
          "snapshot '"
              + name
              + "' of "
              + place.name()
              + " cannot be read; see the nodes that have it: "
              + place.nodes());
    }
  }

  @Override
  public void verify(Snapshot snapshot) {
    reads.verify(snapshot);
  }

  @Override
  public Snapshot create(Snapshot wanted) {
    requireOpen.run();
    return requests.create(wanted);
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
  public CompletableFuture<Applied> stepVersion(VersionStep step) {
    requireOpen.run();
    return requests.stepVersion(step);
  }

  @Override
  public CompletableFuture<Applied> step(SnapshotStep step) {
    requireOpen.run();
    return requests.step(step);
  }

  @Override
  public boolean delete(Snapshot snapshot) {
    requireOpen.run();
    return requests.delete(snapshot);
  }

  @Override
  public void copy(Snapshot snapshot, StorageDirectory target, List<Snapshot> inherited) {
    requireOpen.run();
    StateDownload.fetchFromAny(
        peers,
        place.nodes(),
        place.group(),
        SnapshotCopy.encode(SnapshotCopy.of(snapshot, inherited)),
        target);
  }
}
