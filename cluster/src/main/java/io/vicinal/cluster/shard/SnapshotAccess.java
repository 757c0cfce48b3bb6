package io.vicinal.cluster.shard;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The snapshots of one shard, local or remote. Thread safe. */
public interface SnapshotAccess {
  /** The snapshots that can be read, be it that their time is over, in no order. */
  List<Snapshot> list();

  /** The names of snapshots that cannot be read. */
  Set<String> unreadable();

  /**
   * Refuses to go on where there are snapshots that cannot be read.
   *
   * @throws VicinalException naming one
   */
  void requireAll();

  /**
   * Reads every file of a snapshot.
   *
   * @throws VicinalException {@link ErrorCode#DAMAGED_FILE} naming one
   */
  void verify(Snapshot snapshot);

  /**
   * Keeps the records as they are now under a name, on every member.
   *
   * @param wanted the counts of which do not matter
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}
   */
  Snapshot create(Snapshot wanted);

  /** Whether every node knows {@link #step}, which some may not during an upgrade. */
  boolean supportsSteps();

  /**
   * Whether every node keeps the properties of a snapshot, which some may not during an upgrade.
   */
  boolean keepsProperties();

  /** Has its leader take a step of a snapshot of several shards. */
  CompletableFuture<Applied> step(SnapshotStep step);

  /** Has its leader take a step of a version of a shared collection. */
  CompletableFuture<Applied> stepVersion(VersionStep step);

  /** Deletes a snapshot, on every member; says whether there was that one. */
  boolean delete(Snapshot snapshot);

  /**
   * Has an empty directory hold the records of a snapshot, for another shard to begin with.
   *
   * @param inherited the snapshots that it is to have, too
   */
  void copy(Snapshot snapshot, StorageDirectory target, List<Snapshot> inherited);
}
