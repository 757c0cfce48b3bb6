package io.vicinal.cluster.backup;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.collection.ReplicaDamage;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.SnapshotCopy;
import io.vicinal.cluster.replica.SnapshotCopy.Preparation;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.upgrade.RestoredFormats;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Backs up snapshots, and restores collections from snapshots and backups. Files are copied first,
 * without blocking anything; one change of the catalog then makes them a collection. Thread safe.
 */
public final class BackupRestore {

  private final CollectionLifecycle lifecycle;
  private final OpenCollections collections;
  private final PreparedFiles preparedFiles;
  private final String self;
  private final Peers peers;
  private final RestoreRoom room;

  /**
   * Restorations of a database.
   *
   * @param self the name of this node
   */
  public BackupRestore(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      PreparedFiles preparedFiles,
      String self,
      Peers peers) {
    this.lifecycle = lifecycle;
    this.collections = collections;
    this.preparedFiles = preparedFiles;
    this.self = self;
    this.peers = peers;
    this.room = new RestoreRoom(lifecycle, collections.disk(), preparedFiles.directory());
  }

  /** See {@code ShardedDatabase.restoreCollection}. */
  public CollectionLayout restoreSnapshot(String snapshot, String name, RestoreOptions options) {
    SnapshotAddress address = SnapshotAddress.of(snapshot);
    return lifecycle
        .find(address.collection())
        .followUntilCancelled(
            new Progress(), source -> restoreFrom(source, address, name, options));
  }

  /** A split ends this without an effect, and the new shards are restored from instead. */
  private CollectionLayout restoreFrom(
      CollectionLayout source, SnapshotAddress address, String name, RestoreOptions options) {
    // Ends the wait for a split that cannot finish, because the catalog has no leader.
    lifecycle.catchUp();
    Existing existing = options.existing();
    Snapshot chosen = source.snapshots().choose(address);
    Optional<CatalogEntry> unused = replaced(name, existing);
    room.requireForSnapshot(source, chosen, name);
    // The open collection may lag behind the catalog.
    CatalogEntry present = entry(source);
    CollectionSpec spec = present.spec().named(name);
    SchemaHistory schemas = present.schemas().restoredTo(chosen).restoredWith(options);
    // Where the records are, so that no file has to be sent.
    List<List<String>> replicas = present.replicas();
    if (!name.equals(source.spec().name())) {
      return createWith(
          spec,
          schemas,
          () -> replaced(name, existing),
          files -> replicas,
          files -> prepare(files, replicas, source, chosen, List.of()));
    }
    // Frozen shards refuse this, as they would the last check after all files are prepared.
    ShardAccess.awaitLatest(source.shards());
    // Snapshots that are made meanwhile would be gone with the collection, and so would be another
    // one that has its name by then.
    return source
        .snapshots()
        .whileTheyStay(snapshots ->
            createWith(
                spec,
                schemas,
                () -> unchanged(source, present, snapshots),
                files -> replicas,
                files -> prepare(files, replicas, source, chosen, snapshots)));
  }

  /** The damage that a failure to read a collection is due to, if any. */
  Optional<VicinalException> damageBehind(VicinalException failure, String collection) {
    if (ReplicaDamage.isCauseOf(failure)) {
      return Optional.of(failure);
    }
    return failure.code() == ErrorCode.UNAVAILABLE
        ? new DamagedMajority(collections, peers).in(collection)
        : Optional.empty();
  }

  /** What the catalog says of a collection, unless that has other shards by now. */
  private CatalogEntry entry(CollectionLayout source) {
    String name = source.spec().name();
    return lifecycle
        .entry(name)
        .filter(entry -> entry.uuid().equals(source.uuid()))
        .orElseThrow(() ->
            lifecycle.wasSplit(source.uuid())
                ? CloseReason.SPLIT.error("collection '" + name + "'")
                : new VicinalException(
                    ErrorCode.UNAVAILABLE,
                    "collection '" + name + "' was dropped or replaced just now"));
  }

  /** Has the first records of each shard ready, where the others are to get them. */
  private void prepare(
      UUID files,
      List<List<String>> replicas,
      CollectionLayout source,
      Snapshot snapshot,
      List<Snapshot> inherited) {
    UUID collection = entry(source).uuid();
    List<StorageDirectory> here = new ArrayList<>();
    for (int shard = 0; shard < source.shards().size(); shard++) {
      String node = replicas.isEmpty() ? self : replicas.get(shard).get(0);
      if (node.equals(self)) {
        preparedFiles.prepare(files, shard, source.shards().get(shard), snapshot, inherited);
        here.add(preparedFiles.shard(files, shard));
      } else {
        Preparation wanted =
            new Preparation(files.toString(), shard, SnapshotCopy.of(snapshot, inherited));
        UUID group = Placement.group(collection, shard);
        PeerRequest request =
            new PeerRequest(Kind.PREPARE_SHARD, group, SnapshotCopy.encode(wanted));
        FutureValue.of(peers.ask(node, request.encode()));
      }
    }
    collections.requireReadable(source.schemas(), here);
  }

  /** A node whose own files others are to get has every shard first. */
  private List<List<String>> placeHere(UUID files, int shards) {
    List<List<String>> placed = new ArrayList<>();
    for (List<String> nodes : lifecycle.place(files, shards)) {
      List<String> candidates = Stream.concat(Stream.of(self), nodes.stream()).distinct().toList();
      placed.add(lifecycle.zones().spread(candidates, nodes.size()));
    }
    return placed;
  }

  /** See {@code ShardedDatabase.restoreBackup}. */
  public CollectionLayout restoreBackup(
      BackupStore backups, String backup, String name, RestoreOptions options) {
    Existing existing = options.existing();
    Backup chosen = backups.findToRestore(SnapshotAddress.of(backup));
    Optional<CatalogEntry> unused = replaced(name, existing);
    room.requireForBackups(List.of(chosen), List.of(name));
    CollectionSpec spec = chosen.spec().named(name);
    return createWith(
        spec,
        chosen.schemas().restoredWith(options),
        () -> replaced(name, existing),
        files -> placeHere(files, spec.shards()),
        files -> copy(backups, chosen, files));
  }

  private void copy(BackupStore backups, Backup backup, UUID files) {
    backups.restore(backup, preparedFiles.directory(files));
    // Before anything makes room for it.
    collections.requireReadable(
        backup.schemas(),
        IntStream.range(0, backup.spec().shards())
            .mapToObj(shard -> preparedFiles.shard(files, shard))
            .toList());
    peers
        .features()
        .require(
            RestoredFormats.requiredFeature(preparedFiles.directory(files), backup.schemas()),
            "backup '" + backup.address() + "'");
    backups.progress().checkCancelled();
  }

  /**
   * Creates a collection whose shards begin on this node.
   *
   * @param requireFreeName runs before the catalog changes, and throws if the name is taken
   * @param writing is given the collection's UUID, and fills the directory for each shard's number
   */
  CollectionLayout createFrom(
      CollectionSpec spec,
      SchemaHistory schemas,
      Runnable requireFreeName,
      BiConsumer<UUID, IntFunction<StorageDirectory>> writing) {
    return createWith(
        spec,
        schemas,
        () -> {
          requireFreeName.run();
          return Optional.empty();
        },
        files -> placeHere(files, spec.shards()),
        files -> writing.accept(files, shard -> preparedFiles.shard(files, shard)));
  }

  /** Refuses a backup of a cluster while some node is of a release that has none. */
  void requireClusterBackups(String name) {
    peers.features().require(Feature.CONSISTENT_SNAPSHOTS, "cluster backup '" + name + "'");
  }

  /**
   * Makes collections of backups, under their former names. Nothing changes before all files are
   * copied and verified.
   *
   * @param verified runs then, before the first collection is made
   * @return what went wrong with collections that the catalog has; a repetition would not mend it
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} when one cannot be made after that
   */
  List<String> restoreBackups(
      BackupStore backups, List<Backup> all, RestoreOptions options, Runnable verified) {
    all.forEach(backup -> replaced(backup.spec().name(), options.existing()));
    room.requireForBackups(all, all.stream().map(each -> each.spec().name()).toList());
    Queue<UUID> waiting = new ArrayDeque<>();
    try {
      for (Backup backup : all) {
        UUID files = UUID.randomUUID();
        waiting.add(files);
        copy(backups, backup, files);
      }
      verified.run();
      return enterAll(all, waiting, options);
    } finally {
      waiting.forEach(preparedFiles::release);
    }
  }

  /** Fences last and only once, since a retained shard without a leader is waited for. */
  private List<String> enterAll(List<Backup> all, Queue<UUID> waiting, RestoreOptions options) {
    List<String> done = new ArrayList<>();
    List<String> retained = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (Backup backup : all) {
      CollectionSpec spec = backup.spec();
      try {
        if (enter(
            waiting.remove(),
            spec,
            backup.schemas().restoredWith(options),
            () -> replaced(spec.name(), options.existing()),
            files -> placeHere(files, spec.shards()))) {
          retained.add(spec.name());
        }
      } catch (VicinalException e) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            ("the restoration is incomplete, and has to be repeated with 'replace': it failed at"
                    + " collection '%s', after %s: %s")
                .formatted(spec.name(), done, e.getMessage()),
            e);
      }
      done.add(spec.name());
      noteFailure(() -> entered(spec.name()), problems);
    }
    noteFailure(() -> lifecycle.fence(retained), problems);
    return problems;
  }

  private static void noteFailure(Runnable step, List<String> problems) {
    try {
      step.run();
    } catch (VicinalException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  /** See {@code ShardedDatabase.backUp}. */
  public Backup backUp(String snapshot, BackupStore backups) {
    SnapshotAddress address = SnapshotAddress.of(snapshot);
    CollectionLayout source = lifecycle.find(address.collection());
    Snapshot chosen =
        source.followUntilCancelled(
            backups.progress(), layout -> layout.snapshots().choose(address));
    return backUp(source, chosen, backups);
  }

  /**
   * Copies that snapshot of that collection, and no other that has their names by now. After a
   * split it is taken from the new shards.
   */
  Backup backUp(CollectionLayout source, Snapshot chosen, BackupStore backups) {
    return source.followUntilCancelled(
        backups.progress(), layout -> backUpLayout(layout, chosen, backups));
  }

  private Backup backUpLayout(CollectionLayout source, Snapshot chosen, BackupStore backups) {
    return backups.createFrom(
        source.spec(),
        source.schemas(),
        chosen,
        new SnapshotSource(
            source,
            shard -> otherNodes(source, shard),
            chosen,
            backups,
            preparedFiles,
            self,
            peers));
  }

  private List<String> otherNodes(CollectionLayout source, int shard) {
    UUID layout = entry(source).uuid();
    return collections.all().stream()
        .filter(open -> open.entry().uuid().equals(layout))
        .flatMap(open -> open.home(shard).others().stream())
        .toList();
  }

  /** Other nodes know nothing of the restoration before it is done. */
  private Optional<CatalogEntry> unchanged(
      CollectionLayout source, CatalogEntry before, List<Snapshot> snapshots) {
    CatalogEntry now = entry(source);
    // A split or a move that has begun meanwhile changes nothing that the restoration would undo.
    if (!now.spec().equals(before.spec()) || !now.schemas().equals(before.schemas())) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "collection '"
              + before.spec().name()
              + "' was altered or renamed while it was to be restored; try again");
    }
    if (!source.snapshots().latest().equals(snapshots)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "snapshots of collection '"
              + source.spec().name()
              + "' were made or deleted while it was to be restored; try again");
    }
    return Optional.of(now);
  }

  /** The collection in whose place one of that name comes, if there is one and it may. */
  private Optional<CatalogEntry> replaced(String name, Existing existing) {
    lifecycle.aliases().requireNone(name);
    Optional<CatalogEntry> present = lifecycle.entry(name);
    if (existing == Existing.KEPT && present.isPresent()) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS,
          "collection '"
              + name
              + "' exists already; expected a free name, or ask to replace it (--replace)");
    }
    // Refuses before any file is copied if it cannot be retained.
    present.ifPresent(gone -> lifecycle.retention().of(gone.spec(), Optional.empty()));
    return present;
  }

  /** Creates a collection whose files are written first; other collections can change meanwhile. */
  private CollectionLayout createWith(
      CollectionSpec spec,
      SchemaHistory schemas,
      Supplier<Optional<CatalogEntry>> place,
      Function<UUID, List<List<String>>> replicas,
      Consumer<UUID> writing) {
    UUID files = UUID.randomUUID();
    try {
      writing.accept(files);
    } catch (RuntimeException | Error e) {
      deletePrepared(files, replicas, e);
      throw e;
    }
    if (enter(files, spec, schemas, place, replicas)) {
      lifecycle.fence(List.of(spec.name()));
    }
    return entered(spec.name());
  }

  /** Returns whether it has replaced a collection that is retained, and not fenced yet. */
  private boolean enter(
      UUID files,
      CollectionSpec spec,
      SchemaHistory schemas,
      Supplier<Optional<CatalogEntry>> place,
      Function<UUID, List<List<String>>> replicas) {
    try {
      return lifecycle.enter(files, spec, schemas, replicas.apply(files), place);
    } catch (RuntimeException e) {
      if (!CollectionLifecycle.isUnknown(e) && !isEntered(files)) {
        deletePrepared(files, replicas, e);
      }
      throw e;
    }
  }

  /** The catalog has changed, so no error may pass for a refusal. */
  private CollectionLayout entered(String name) {
    try {
      CollectionLayout created = lifecycle.find(name);
      // Where there are other nodes, more than half must have the records before this is a fact.
      created.shards().forEach(ShardAccess::awaitServed);
      return created;
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "collection '"
              + name
              + "' was restored, in place of any of that name, but is not served yet: "
              + e.getMessage(),
          e);
    }
  }

  /** What fails may come after the change of the catalog: the files are the collection then. */
  private boolean isEntered(UUID collection) {
    return lifecycle.metadata().entries().stream()
        .anyMatch(entry -> entry.uuid().equals(collection));
  }

  /** Disks may be full because of it. A node that cannot be told finds out when it starts. */
  private void deletePrepared(
      UUID collection, Function<UUID, List<List<String>>> replicas, Throwable cause) {
    Set<String> nodes = new LinkedHashSet<>(List.of(self));
    replicas.apply(collection).forEach(ofShard -> nodes.add(ofShard.get(0)));
    for (String node : nodes) {
      AfterFailure.cleanUp(cause, () -> deletePreparedOn(node, collection));
    }
  }

  private void deletePreparedOn(String node, UUID collection) {
    if (node.equals(self)) {
      preparedFiles.delete(collection);
    } else {
      PeerRequest request =
          new PeerRequest(Kind.DISCARD_PREPARED, collection, ByteBuffer.allocate(0));
      FutureValue.of(peers.ask(node, request.encode()));
    }
  }
}
