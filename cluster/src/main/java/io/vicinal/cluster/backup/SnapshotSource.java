package io.vicinal.cluster.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.SnapshotCopy;
import io.vicinal.cluster.replica.StateDownload;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ReplicaHints;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.StateVerifier;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a snapshot for a backup, each shard from the replica that was backed up last.
 *
 * <p>Local shards are linked at once, which takes no space. The others are downloaded one at a
 * time, so the disk needs room for one shard. A replica that is damaged, or is closed for its
 * repair, is passed over for another.
 *
 * @param otherNodes names the other nodes with a replica of a shard; not asked for a linked shard
 * @param self the name of this node
 */
record SnapshotSource(
    CollectionLayout collection,
    IntFunction<List<String>> otherNodes,
    Snapshot snapshot,
    BackupStore store,
    PreparedFiles files,
    String self,
    Peers peers)
    implements BackupStore.Source {
  private static final Logger logger = LoggerFactory.getLogger(SnapshotSource.class);

  @Override
  public void forEachPart(Consumer<StorageDirectory> copy) {
    ReplicaHints hints = store.replicaHints(collection.spec().name());
    List<Integer> all = IntStream.range(0, collection.shards().size()).boxed().toList();
    List<Integer> local =
        all.stream()
            .filter(shard -> isHere(shard) && hints.node(shard).orElse(self).equals(self))
            .toList();
    List<Integer> linked = withPart(copy, part -> link(local, part, hints));
    for (int shard : all) {
      if (!linked.contains(shard)) {
        withPart(copy, part -> fetchFromAny(shard, part, hints));
      }
    }
  }

  private boolean isHere(int shard) {
    return collection.shards().get(shard) instanceof LocalShard;
  }

  /**
   * Copies the shards that a preparation puts into a part.
   *
   * @param preparation returns the numbers of those shards, which this returns too
   */
  private List<Integer> withPart(
      Consumer<StorageDirectory> copy, Function<UUID, List<Integer>> preparation) {
    UUID part = UUID.randomUUID();
    try {
      List<Integer> shards = preparation.apply(part);
      copy.accept(files.directory(part));
      for (int shard : shards) {
        StateVerifier.verifyAfterBackup(
            files.shard(part, shard),
            () -> collection.shards().get(shard).snapshots().verify(snapshot));
      }
      return shards;
    } finally {
      files.release(part);
    }
  }

  /** Links all of some local shards, or none if one is damaged or closed and has other replicas. */
  private List<Integer> link(List<Integer> shards, UUID part, ReplicaHints hints) {
    for (int shard : shards) {
      try {
        fetch(self, shard, part);
      } catch (VicinalException e) {
        boolean isOfReplica =
            e.code() == ErrorCode.DAMAGED_FILE || e.code() == ErrorCode.UNAVAILABLE;
        if (!isOfReplica || otherNodes.apply(shard).isEmpty()) {
          throw e;
        }
        passOver(self, shard, part, e);
        return List.of();
      }
    }
    hints.set(shards, self);
    return shards;
  }

  /** Asks the node of the last backup first, then this node, then the others. */
  private List<Integer> fetchFromAny(int shard, UUID part, ReplicaHints hints) {
    Set<String> candidates = new LinkedHashSet<>();
    hints.node(shard).filter(node -> !node.equals(self)).ifPresent(candidates::add);
    if (isHere(shard)) {
      candidates.add(self);
    }
    candidates.addAll(otherNodes.apply(shard));
    Iterator<String> nodes =
        candidates.isEmpty() ? List.of(self).iterator() : candidates.iterator();
    while (true) {
      String node = nodes.next();
      try {
        fetch(node, shard, part);
        hints.set(List.of(shard), node);
        return List.of(shard);
      } catch (VicinalException e) {
        if (!nodes.hasNext()) {
          throw e;
        }
        passOver(node, shard, part, e);
      }
    }
  }

  private void passOver(String node, int shard, UUID part, VicinalException why) {
    logger.info(
        "shard {} of '{}' does not come from node '{}', so it may be uploaded in full: {}",
        shard,
        collection.spec().name(),
        node,
        why.getMessage());
    files.delete(part);
  }

  private void fetch(String node, int shard, UUID part) {
    store.progress().checkCancelled();
    if (node.equals(self)) {
      files.prepare(part, shard, collection.shards().get(shard), snapshot, List.of());
    } else {
      new StateDownload(this::askUnlessCancelled, node, Placement.group(collection.uuid(), shard))
          .fetch(
              SnapshotCopy.encode(SnapshotCopy.of(snapshot, List.of())),
              files.shard(part, shard),
              Optional.empty());
    }
  }

  private CompletableFuture<ByteBuffer> askUnlessCancelled(String node, ByteBuffer request) {
    if (PeerRequest.decode(request).kind() != Kind.END_OFFER) {
      store.progress().checkCancelled();
    }
    return peers.ask(node, request);
  }
}
