package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ManifestStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The state of a shard that comes from another member. It is complete, in a directory beside that
 * of the shard, before it takes the place of what the shard had.
 *
 * @param collection the directory of the collection
 * @param shard the number of the shard
 */
public record IncomingState(StorageDirectory collection, int shard) {
  public static final String PREFIX = "incoming-";

  /**
   * Copies everything that a member has of the shard, but the segments that the present state has
   * too, or an interrupted copy has left.
   *
   * @param group of the shard's log
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} also when that member is not further
   *     than this one
   */
  public void fetch(Peers peers, String node, UUID group) {
    Optional<StorageDirectory> present =
        Optional.of(ShardLocation.PREFIX + shard)
            .filter(collection.subdirectories()::contains)
            .map(collection::subdirectory);
    new StateDownload(peers, node, group).fetch(ByteBuffer.allocate(0), emptyTarget(), present);
    if (!isFurther()) {
      delete();
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "node " + node + " has no newer state than this one");
    }
  }

  /**
   * As {@link #fetch}, for a replica that has a state and a closed log; see {@link
   * StateDownload#fetchForLog}. A state that is not {@linkplain #isFurther further} is no error:
   * the log then opens again, since the other member may need its vote.
   */
  public void fetchForLog(ReplicatedLogs logs, String node, UUID group) {
    StorageDirectory present = collection.subdirectory(ShardLocation.PREFIX + shard);
    new StateDownload(logs.peers(), node, group)
        .fetchForLog(emptyTarget(), present, () -> logs.history(group));
  }

  private StorageDirectory emptyTarget() {
    StorageDirectory target = collection.subdirectory(PREFIX + shard);
    StateDownload.prepare(target);
    return target;
  }

  /**
   * Puts a state that has come in the place of the old one; deletes one that came in part, or that
   * is behind the old one. The log may not reach back that far.
   */
  public void settle() {
    String incoming = PREFIX + shard;
    if (!collection.subdirectories().contains(incoming)) {
      return;
    }
    if (isFurther()) {
      String present = ShardLocation.PREFIX + shard;
      collection.deleteSubdirectory(present);
      collection.renameSubdirectory(incoming, present);
    } else {
      collection.deleteSubdirectory(incoming);
    }
  }

  /** Deletes what has come. */
  void delete() {
    collection.deleteSubdirectory(PREFIX + shard);
  }

  /** Whether a whole state has come that is newer than the present one. */
  public boolean isFurther() {
    Optional<LogPosition> present = position(ShardLocation.PREFIX + shard);
    return position(PREFIX + shard)
        .filter(come -> present.isEmpty() || come.isAfter(present.get()))
        .isPresent();
  }

  /** That of the newest manifest in a directory, if there is one, and it was written to its end. */
  private Optional<LogPosition> position(String name) {
    return collection.subdirectories().contains(name)
        ? position(collection.subdirectory(name))
        : Optional.empty();
  }

  static Optional<LogPosition> position(StorageDirectory directory) {
    List<Long> versions = ManifestStore.versions(directory);
    try {
      return versions.isEmpty()
          ? Optional.empty()
          : Optional.of(
              ManifestStore.read(directory, versions.get(versions.size() - 1)).position());
    } catch (DamagedFileException e) {
      return Optional.empty();
    }
  }
}
