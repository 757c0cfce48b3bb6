package io.vicinal.cluster.backup;

import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.RemoteShard;
import io.vicinal.cluster.replica.SnapshotCopy;
import io.vicinal.cluster.replica.StateDownload;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ReplicaHints;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.StateVerifier;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a snapshot for a backup, each shard from the replica that was backed up last.
 *
 * <p>Local shards are linked at once, which takes no space. The others are downloaded one at a
 * time, so the disk needs room for one shard.
 *
 * @param entry says where the shards are; asked only if some are read from other nodes
 * @param self the name of this node
 */
record SnapshotSource(
    CollectionLayout collection,
    Supplier<CatalogEntry> entry,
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
    withPart(
        copy,
        local,
        part -> {
          local.forEach(shard -> fetch(self, shard, part));
          hints.set(local, self);
        });
    for (int shard : all) {
      if (!local.contains(shard)) {
        withPart(
            copy,
            List.of(shard),
            part -> hints.set(List.of(shard), fetchFromAny(hints.node(shard), shard, part)));
      }
    }
  }

  private boolean isHere(int shard) {
    return collection.shards().get(shard) instanceof LocalShard;
  }

  private void withPart(
      Consumer<StorageDirectory> copy, List<Integer> shards, Consumer<UUID> preparation) {
    UUID part = UUID.randomUUID();
    try {
      preparation.accept(part);
      copy.accept(files.directory(part));
      for (int shard : shards) {
        StateVerifier.verifyAfterBackup(
            files.shard(part, shard),
            () -> collection.shards().get(shard).snapshots().verify(snapshot));
      }
    } finally {
      files.release(part);
    }
  }

  /** Returns the node that had the shard. */
  private String fetchFromAny(Optional<String> preferred, int shard, UUID part) {
    List<String> others =
        collection.shards().get(shard) instanceof RemoteShard remote
            ? remote.nodes()
            : List.of(self);
    Iterator<String> nodes =
        Stream.concat(preferred.filter(node -> !node.equals(self)).stream(), others.stream())
            .distinct()
            .iterator();
    while (true) {
      String node = nodes.next();
      try {
        fetch(node, shard, part);
        return node;
      } catch (VicinalException e) {
        if (!nodes.hasNext()) {
          throw e;
        }
        logger.info(
            "shard {} of '{}' does not come from node '{}', so it may be uploaded in full: {}",
            shard,
            collection.spec().name(),
            node,
            e.getMessage());
        files.delete(part);
      }
    }
  }

  private void fetch(String node, int shard, UUID part) {
    store.progress().checkCancelled();
    if (node.equals(self)) {
      files.prepare(part, shard, collection.shards().get(shard), snapshot, List.of());
    } else {
      new StateDownload(this::askUnlessCancelled, node, Placement.group(entry.get().uuid(), shard))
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
