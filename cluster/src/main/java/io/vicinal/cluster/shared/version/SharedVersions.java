package io.vicinal.cluster.shared.version;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.VersionStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.replica.NodeSharing;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.remote.RemoteFiles;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Publishes the versions of the shared collections on a node, and reads those of any cluster in the
 * node's store. Thread safe.
 */
public final class SharedVersions {
  /** Publications at their intervals mostly wait for the leaders of the shards. */
  private static final int BACKGROUND_THREADS = 4;

  private static final int ATTEMPTS = 2;

  private final OpenCollections collections;
  private final CollectionLifecycle lifecycle;
  private final Optional<Parts> parts;
  private final Map<LocalShard, ShardVersions> replicas = new ConcurrentHashMap<>();
  private final Function<LocalShard, Optional<String>> uploadFailures;
  private final ExecutorService background =
      DatabaseThreads.onDemand(BACKGROUND_THREADS, "version");

  /** Never interrupted, because its threads write the files of engines. */
  private final ExecutorService steps =
      Executors.newCachedThreadPool(DatabaseThreads.named("version-step"));

  /** What only a node with a store has. */
  public record Parts(
      NodeSharing access, VersionStore store, StateOffers offers, BackedDisk.Store backing) {}

  public SharedVersions(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      Optional<Parts> parts,
      Function<LocalShard, Optional<String>> uploadFailures) {
    this.lifecycle = lifecycle;
    this.collections = collections;
    this.parts = parts;
    this.uploadFailures = uploadFailures;
  }

  private Parts required(String action) {
    return parts.orElseThrow(() -> SharedLocation.missing(action));
  }

  /** Starts the publications that are due, and waits for none. For one thread. */
  public void advance() {
    replicas.keySet().retainAll(Set.copyOf(collections.shards()));
    collections.all().forEach(this::serve);
    if (parts.isPresent() && isAgreed() && !background.isShutdown()) {
      Duration interval = parts.get().backing().location().versions().interval();
      replicas.values().forEach(each -> each.advance(interval, background));
    }
  }

  /** Whether all nodes know shared segments. */
  public boolean isAgreed() {
    return lifecycle.peers().features().allows(Feature.SHARED_SEGMENTS);
  }

  private void serve(OpenCollection open) {
    if (!VersionPublisher.hasVersions(open.entry())) {
      return;
    }
    for (LocalShard shard : open.shards()) {
      shard.serveVersions(step -> {
        Parts some = required("publish a version of " + shard.name());
        return of(open, shard, some).answer(step);
      });
      parts.ifPresent(some -> of(open, shard, some));
    }
  }

  private ShardVersions of(OpenCollection open, LocalShard shard, Parts some) {
    return replicas.computeIfAbsent(
        shard,
        any -> {
          LedgerLog ledger = LedgerLog.of(shard);
          VersionParticipant participant =
              new VersionParticipant(
                  ledger,
                  new VersionParticipant.Tools(some.access(), some.offers(), steps),
                  () -> uploadFailures.apply(shard));
          VersionPublisher.Tools tools =
              new VersionPublisher.Tools(
                  some.access().store(),
                  some.store(),
                  lifecycle.metadata(),
                  some.backing().location().versions().retention(),
                  collections.clock());
          return new ShardVersions(ledger, open, participant, tools, steps);
        });
  }

  /**
   * Returns a version of a collection that has every write which was acknowledged before the call.
   *
   * @param keep for how long the version stays at least, unless the collection is purged or dropped
   */
  public VersionFolder publish(String collection, Duration keep) {
    String action = "publish a version of collection '" + collection + "'";
    Parts unused = required(action);
    if (!VersionPublisher.hasVersions(lifecycle.latest(collection))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot %s: it is not shared; set its property '%s' to true"
              .formatted(action, SharingRules.PROPERTY));
    }
    lifecycle.peers().features().require(Feature.SHARED_SEGMENTS, "a version");
    return lifecycle.find(collection).follow(layout -> publish(layout, keep));
  }

  private VersionFolder publish(CollectionLayout layout, Duration keep) {
    layout.requireNoPendingSplit();
    String name = layout.spec().name();
    collections.find(name).ifPresent(this::serve);
    for (int attempt = 1; ; attempt++) {
      try {
        Applied answer =
            FutureValue.of(
                layout.shards().get(0).snapshots().stepVersion(VersionStep.publish(name, keep)));
        return new VersionFolder(name, PeerJson.decode(answer.result(), VersionId.class));
      } catch (VicinalException e) {
        // A shard has changed its leader during the attempt.
        if (e.code() != ErrorCode.CONDITION_FAILED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Replaces the versions of a collection whose shards have been purged. Returns false if it has no
   * versions, under any name.
   */
  public boolean replaceAfterPurge(CollectionLayout layout) {
    if (parts.isEmpty() || !isAgreed() || !SharingRules.isShared(layout.spec().schema())) {
      return false;
    }
    CatalogEntry entry = lifecycle.latest(layout.spec().name());
    VersionStore store = parts.get().store();
    if (store.listAll().stream()
        .noneMatch(
            each -> each.collection().equals(entry.spec().name()) || store.endsWith(entry, each))) {
      return false;
    }
    VersionFolder unused = publish(layout, Duration.ZERO);
    return true;
  }

  /** Whether only nodes can read the store. */
  public boolean areEncrypted() {
    return parts.filter(some -> some.backing().keys().isEncrypted()).isPresent();
  }

  /** Shows the versions of any cluster's collection as the files of an index directory. */
  public RemoteFiles files(String collection) {
    return required("read the versions of '" + collection + "'")
        .access()
        .store()
        .versionFiles(collection);
  }

  /** Reads the versions of a lost cluster, for this cluster to continue them. */
  public VersionTakeover takeover(String collection) {
    Parts some = required("promote '" + collection + "'");
    return new VersionTakeover(
        some.access().store(), some.store(), some.backing().evicted(), collection);
  }

  /** The longest time for which writes may have missed the versions that this node publishes. */
  public Duration lag() {
    return replicas.values().stream()
        .map(ShardVersions::lag)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  public void close() {
    background.shutdownNow();
    steps.shutdown();
  }
}
