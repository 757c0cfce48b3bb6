package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.leader.LeaderChannel;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the leader of a shard's log to change its snapshots.
 *
 * @param group of the log
 */
record SnapshotRequests(UUID group, LeaderChannel leader) {
  /**
   * Keeps the records as they are now under a name, on every member.
   *
   * @param wanted the counts of which do not matter
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}
   */
  Snapshot create(Snapshot wanted) {
    ByteBuffer result = submit(SnapshotEntries.keep(wanted));
    if (!SnapshotEntries.isDone(result)) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS, "snapshot '" + wanted.name() + "' exists already");
    }
    return SnapshotEntries.counted(wanted, result);
  }

  boolean supportsSteps() {
    return leader.features().allows(Feature.CONSISTENT_SNAPSHOTS);
  }

  boolean keepsProperties() {
    return leader.features().allows(Feature.SNAPSHOT_PROPERTIES);
  }

  CompletableFuture<Applied> step(SnapshotStep step) {
    return leader.call(new PeerRequest(Kind.CUT, group, step.encode()));
  }

  CompletableFuture<Applied> stepVersion(VersionStep step) {
    return leader.call(new PeerRequest(Kind.SHARED_VERSION, group, step.encode()));
  }

  /** Deletes a snapshot, on every member; says whether there was that one. */
  boolean delete(Snapshot snapshot) {
    return SnapshotEntries.isDone(submit(SnapshotEntries.forget(snapshot)));
  }

  private ByteBuffer submit(LogEntry entry) {
    return FutureValue.of(leader.call(new PeerRequest(Kind.SUBMIT, group, entry.encode())))
        .result();
  }
}
