package io.vicinal.cluster.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.snapshot.ShardedSnapshots;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ExternalEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backs up and restores everything that a cluster, or a node alone, has. Thread safe. */
public final class ClusterBackups {
  private static final Logger logger = LoggerFactory.getLogger(ClusterBackups.class);

  /** How long the snapshots stay if this node dies while it copies them. */
  private static final Duration LONGEST_COPY = Duration.ofDays(7);

  /** Each attempt waits for the pending splits, so only one that begins later can end it. */
  private static final int ATTEMPTS = 5;

  private final CollectionLifecycle lifecycle;
  private final BackupRestore backupRestore;
  private final BackupStore store;
  private final InstantSource clock;
  private final Runnable afterRestore;

  /** What a backup has of the catalog; where shards are does not matter. */
  private record Contents(
      SortedMap<String, UUID> collections,
      List<ApiKey> keys,
      Map<String, String> aliases,
      List<ExternalEntry> externals) {}

  public ClusterBackups(
      CollectionLifecycle lifecycle,
      BackupRestore backupRestore,
      BackupStore store,
      InstantSource clock,
      Runnable afterRestore) {
    this.lifecycle = lifecycle;
    this.backupRestore = backupRestore;
    this.store = store;
    this.clock = clock;
    this.afterRestore = afterRestore;
  }

  /**
   * Copies all collections and API keys as they are at one instant. Writes wait a moment for that,
   * and go on during the copy.
   *
   * @param name as that of a snapshot
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS} when a backup or a snapshot has the
   *     name, {@link ErrorCode#UNAVAILABLE} when a shard has no leader or the catalog changes just
   *     then, {@link ErrorCode#DAMAGED_FILE} when collections are damaged: the backup is then made
   *     without those, if there are others
   */
  public ClusterBackup create(String name) {
    for (int tries = 1; ; tries++) {
      try {
        return attempt(name);
      } catch (VicinalException e) {
        if (!Freeze.isCauseOf(e) || tries == ATTEMPTS) {
          throw e;
        }
        logger.debug("cluster backup '{}' begins again, because a shard was frozen", name, e);
      }
    }
  }

  /** A split can refuse the snapshots. Once they are made, the new shards inherit them. */
  private ClusterBackup attempt(String name) {
    Snapshot wanted =
        new Snapshot(name, clock.instant().truncatedTo(ChronoUnit.MILLIS), Optional.empty(), 0, 0);
    backupRestore.requireClusterBackups(name);
    store.clusters().requireFree(name);
    awaitSplits();
    Contents contents = contents();
    SortedMap<String, VicinalException> damaged = new TreeMap<>();
    List<CollectionLayout> all = new ArrayList<>();
    for (String collection : contents.collections().keySet()) {
      unlessDamaged(collection, damaged, () -> all.add(readable(collection)));
    }
    List<Snapshot> snapshots =
        ShardedSnapshots.createTogether(
            all.stream().map(CollectionLayout::snapshots).toList(),
            name,
            Optional.of(LONGEST_COPY));
    Map<String, Instant> moments = new TreeMap<>();
    for (int i = 0; i < all.size(); i++) {
      moments.put(all.get(i).spec().name(), snapshots.get(i).createdAt());
    }
    ClusterBackup backup =
        new ClusterBackup(
            name,
            wanted.createdAt(),
            moments,
            contents.keys(),
            contents.aliases(),
            contents.externals());
    try {
      if (!contents().equals(contents)) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "the catalog changed while cluster backup '" + name + "' was begun; try again");
      }
      store.clusters().begin(backup);
      for (int i = 0; i < all.size(); i++) {
        CollectionLayout collection = all.get(i);
        Snapshot snapshot = snapshots.get(i);
        unlessDamaged(collection.spec().name(), damaged, () -> copy(collection, snapshot));
      }
      return complete(backup.without(damaged.keySet()), damaged);
    } finally {
      all.forEach(collection -> deleteSnapshot(collection, name));
      end(backup);
    }
  }

  /** Waits before the catalog is copied, since any change of it from then on fails the backup. */
  private void awaitSplits() {
    lifecycle.catchUp();
    for (CatalogEntry entry : lifecycle.metadata().entries()) {
      if (entry.splits().pending().isPresent() && !entry.isDropped()) {
        awaitSplit(lifecycle.find(entry.spec().name()));
      }
    }
  }

  /** Fails if the catalog has no leader, without which no split ends. */
  private void awaitSplit(CollectionLayout collection) {
    boolean unused =
        collection.followUntilCancelled(
            store.progress(),
            layout -> {
              lifecycle.catchUp();
              layout.requireNoPendingSplit();
              return true;
            });
  }

  private CollectionLayout readable(String name) {
    CollectionLayout collection = lifecycle.find(name);
    collection.followWith(layout -> ShardAccess.awaitLatest(layout.shards()));
    return collection;
  }

  /** A replica that is damaged during the copy is withdrawn, and the next attempt reads another. */
  private void copy(CollectionLayout collection, Snapshot snapshot) {
    for (int attempt = 0; ; attempt++) {
      List<ShardAccess> read = List.copyOf(collection.shards());
      try {
        backupRestore.backUp(collection, snapshot, store);
        return;
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.DAMAGED_FILE
            || attempt == read.size()
            || lifecycle.find(collection.spec().name()).shards().equals(read)) {
          throw e;
        }
      }
    }
  }

  private void unlessDamaged(
      String collection, Map<String, VicinalException> damaged, Runnable step) {
    try {
      step.run();
    } catch (VicinalException e) {
      damaged.put(collection, backupRestore.damageBehind(e, collection).orElseThrow(() -> e));
    }
  }

  /** Keeps what was copied, and fails if that is not all. */
  private ClusterBackup complete(
      ClusterBackup backup, SortedMap<String, VicinalException> damaged) {
    if (damaged.isEmpty()) {
      store.clusters().add(backup);
      return backup;
    }
    VicinalException first = damaged.values().iterator().next();
    if (backup.collections().isEmpty()) {
      throw first;
    }
    store.clusters().add(backup);
    throw new VicinalException(
        ErrorCode.DAMAGED_FILE,
        "Cluster backup '%s' is incomplete: it lacks the damaged collections %s, and has %s. %s"
            .formatted(
                backup.name(), backup.missing(), backup.collections().keySet(), first.getMessage()),
        first);
  }

  private void end(ClusterBackup backup) {
    try {
      store.clusters().end(backup);
    } catch (VicinalException e) {
      logger.warn(
          "the next cluster backup cleans up after '{}': {}", backup.name(), e.getMessage());
    }
  }

  /**
   * Deletes the snapshots and parts that an interrupted backup has left, if any, which frees its
   * name. No node may still be making it. Its chunks stay in an object store, to be reused.
   */
  public void discardUnfinished(String name) {
    store.clusters().findUnfinished(name).ifPresent(this::discard);
  }

  private void discard(ClusterBackup backup) {
    lifecycle.catchUp();
    for (SnapshotAddress part : backup.parts()) {
      if (lifecycle.entry(part.collection()).isPresent()) {
        CollectionLayout collection = lifecycle.find(part.collection());
        part.named(collection.follow(layout -> layout.snapshots().latest()))
            .filter(found -> found.createdAt().equals(backup.collections().get(part.collection())))
            .ifPresent(found -> deleteSnapshot(collection, found.name()));
      }
    }
    store.clusters().end(backup);
  }

  private Contents contents() {
    lifecycle.catchUp();
    SortedMap<String, UUID> collections = new TreeMap<>();
    lifecycle.metadata().entries().stream()
        .filter(entry -> !StagedName.is(entry.spec().name()) && !entry.isDropped())
        .forEach(entry -> collections.put(entry.spec().name(), entry.firstUuid()));
    return new Contents(
        collections,
        lifecycle.metadata().apiKeys(),
        lifecycle.aliases().list(),
        lifecycle.metadata().externals());
  }

  private static void deleteSnapshot(CollectionLayout collection, String name) {
    try {
      collection.followWith(layout -> layout.snapshots().delete(name));
    } catch (VicinalException e) {
      logger.warn("snapshot '{}@{}' stays until it expires", collection.spec().name(), name, e);
    }
  }

  /**
   * Makes the collections of a backup, one after the other, once all their files are verified.
   * Other collections stay.
   *
   * @param options say what becomes of collections of the same names, and of each expiry
   * @param keys get those of the backup, before any record can be read; empty to leave them out
   * @return the names of the keys that were left out because others here have them
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS} or {@link ErrorCode#DAMAGED_FILE}
   *     before anything has changed; {@link ErrorCode#UNKNOWN_OUTCOME} when only a part is
   *     restored, or all is but a collection is not served yet or one that it replaced is not
   *     fenced
   */
  public List<String> restore(
      ClusterBackup backup, RestoreOptions options, Optional<ApiKeys> keys) {
    backupRestore.requireClusterBackups(backup.name());
    lifecycle.catchUp();
    ExternalCollections externals = new ExternalCollections(lifecycle.metadata());
    requireFreeNames(backup, externals);
    List<String> skipped = new ArrayList<>();
    List<String> problems =
        backupRestore.restoreBackups(
            store,
            backup.parts().stream().map(store::findToRestore).toList(),
            options,
            () -> keys.ifPresent(present -> skipped.addAll(present.restore(backup.keys()))));
    try {
      backup.aliases().forEach(lifecycle.aliases()::set);
      backup.externals().stream()
          .filter(each -> externals.find(each.name()).isEmpty())
          .forEach(externals::create);
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "the collections are restored, but not all aliases, federations and attachments: "
              + e.getMessage(),
          e);
    }
    afterRestore.run();
    if (!problems.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "cluster backup '%s' is restored%s. Still to be resolved: %s"
              .formatted(
                  backup.name(),
                  skipped.isEmpty() ? "" : ", without the API keys " + skipped + ", which exist",
                  String.join("; ", problems)));
    }
    return skipped;
  }

  /**
   * Collections of all kinds and aliases share their names, and none replaces one of another kind.
   */
  private void requireFreeNames(ClusterBackup backup, ExternalCollections externals) {
    List<String> views = backup.externals().stream().map(ExternalEntry::name).toList();
    views.forEach(lifecycle.aliases()::requireNone);
    Set<String> aliases = backup.aliases().keySet();
    Stream<String> byCollections =
        Stream.concat(aliases.stream(), views.stream())
            .filter(name -> lifecycle.entry(name).isPresent());
    Stream<String> byExternals =
        Stream.concat(aliases.stream(), backup.collections().keySet().stream())
            .filter(name -> externals.find(name).isPresent());
    Optional<String> taken = Stream.concat(byCollections, byExternals).findFirst();
    if (taken.isPresent()) {
      throw MetadataLog.nameTaken(taken.get());
    }
  }
}
