package io.vicinal.cluster.collection;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.DroppedName;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.leader.ReadBarrier;
import io.vicinal.cluster.membership.ClusterNodes;
import io.vicinal.cluster.membership.JoinHandshake;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.membership.Zones;
import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.placement.ReplicaPlacement;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.entry.MetadataEntries.Creation;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.Retention;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates, drops and looks up collections. A change goes to the catalog first, through the
 * metadata's log, and then to what is open on this node.
 *
 * <p>Changes hold the monitor and run one at a time. A lookup waits for them only if the collection
 * is unknown here, since another node may have just created it.
 */
public final class CollectionLifecycle implements JoinHandshake.RunningNode {

  private final String location;
  private final MetadataLog metadata;
  private final OpenCollections collections;
  private final ReplicatedLogs logs;
  private final Membership membership;
  private final ClusterNodes nodes;
  private final RetentionPolicy retention;
  private final SharingGuard sharing;
  private final CatalogAnnouncer announcer;
  private final DropFence fence;
  private final ReadBarrier following;
  private final AtomicBoolean followed = new AtomicBoolean(true);
  private volatile boolean closed;

  /**
   * Changes of a database.
   *
   * @param location where it is, for messages
   */
  public CollectionLifecycle(
      String location,
      MetadataLog metadata,
      OpenCollections collections,
      ReplicatedLogs logs,
      ShardContext context) {
    this.location = location;
    this.metadata = metadata;
    this.collections = collections;
    this.logs = logs;
    this.membership = context.membership();
    this.nodes = context.nodes();
    this.following =
        new ReadBarrier(() ->
            CompletableFuture.completedFuture(null)
                .thenRunAsync(this::followLatest, context.openers()));
    this.retention = new RetentionPolicy(collections.clock(), logs.peers());
    this.sharing = new SharingGuard(logs.peers());
    this.announcer = new CatalogAnnouncer(metadata, logs.peers(), membership);
    this.fence = new DropFence(metadata, announcer, collections, logs.peers(), membership);
  }

  /** From now on opens and drops here what other members create and drop. */
  public void followOthers(Executor executor) {
    metadata.onChange(() -> {
      collections.endHandles(metadata.entries());
      followLater(executor);
    });
    // What has changed since the collections were opened.
    followLater(executor);
  }

  /** Changes that come before it runs are followed together. */
  private void followLater(Executor executor) {
    if (followed.getAndSet(false)) {
      try {
        executor.execute(DatabaseThreads.guarded(this::followLatest));
      } catch (RuntimeException | Error e) {
        followed.set(true);
        throw e;
      }
    }
  }

  /** Creates an empty collection. */
  public CollectionLayout create(CollectionSpec spec) {
    // This may wait for an object store, and so holds no monitor.
    sharing.checkNew(spec.name(), spec.schema());
    return createChecked(normalizesNewTexts() ? TextDefaults.addedTo(spec) : spec);
  }

  /** Whether new text indexes get the default normalization, which older nodes would ignore. */
  public boolean normalizesNewTexts() {
    return peers().features().isInUse(Feature.TEXT_NORMALIZATION);
  }

  private synchronized CollectionLayout createChecked(CollectionSpec spec) {
    awaitLatest();
    aliases().requireNone(spec.name());
    if (metadata.find(spec.name()).isPresent()) {
      throw MetadataLog.nameTaken(spec.name());
    }
    requireRoom(spec.shards());
    UUID uuid = UUID.randomUUID();
    Creation creation = new Creation(uuid, spec, ShardNodes.ofAll(place(uuid, spec.shards())));
    requireCreated(spec, change(() -> metadata.create(creation)));
    try {
      return find(spec.name());
    } catch (RuntimeException e) {
      undoCreation(spec.name(), e);
      throw e;
    }
  }

  /** Refuses new shards that the disks, the memory or the process have no room for. */
  public void requireRoom(int shards) {
    if (areDisksShort()) {
      throw collections.disk().shortage("create shards");
    }
    logs.requireRoom(shards);
  }

  /** Whether the disks lack the room for new shards. */
  public boolean areDisksShort() {
    return collections.disk().isShortAmong(nodes.names());
  }

  /**
   * Has the catalog name a collection whose files are prepared. The caller has checked the disk
   * space before it prepared them.
   *
   * @param files the UUID under which they are
   * @param schemas in which these name their columns; the collection gets the current one
   * @param replicas the nodes that are to have each shard, as {@link #place} has them
   * @param place finds the collection whose place it takes, if there is one and it may
   * @return whether it has replaced one that is retained; the caller has to {@link #fence} that
   */
  public synchronized boolean enter(
      UUID files,
      CollectionSpec spec,
      SchemaHistory schemas,
      List<List<String>> replicas,
      Supplier<Optional<CatalogEntry>> place) {
    awaitLatest();
    // What it replaces is gone as soon as the catalog says so.
    logs.requireRoom(spec.shards());
    Optional<CatalogEntry> present = place.get();
    OptionalLong replaced =
        present.map(entry -> OptionalLong.of(entry.id())).orElse(OptionalLong.empty());
    Optional<String> origin = collections.mode().origin(membership.node());
    Creation creation =
        new Creation(
            files,
            spec.withSchema(schemas.current().schema()),
            replaced,
            origin,
            ShardNodes.ofAll(replicas),
            schemas,
            present.flatMap(gone -> retention.of(gone.spec(), Optional.of(spec))));
    MetadataResult result = changeOf(present, () -> metadata.create(creation));
    if (result == MetadataResult.NAME_TAKEN && present.isPresent()) {
      awaitLatest();
      if (wasSplit(present.get().uuid())) {
        // The collection to replace has another number now.
        return enter(files, spec, schemas, replicas, place);
      }
    }
    requireCreated(spec, result);
    return creation.retention().isPresent();
  }

  /** See {@link DropFence#raise}. */
  public void fence(List<String> retained) {
    fence.raise(retained);
  }

  private static void requireCreated(CollectionSpec spec, MetadataResult result) {
    if (result == MetadataResult.CHANGED_MEANWHILE) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "a node came or went while collection '" + spec.name() + "' was created; try again");
    }
    if (result != MetadataResult.DONE) {
      throw MetadataLog.nameTaken(spec.name());
    }
  }

  /** Chooses the nodes that are to have each shard of a new collection; none for all. */
  public List<List<String>> place(UUID collection, int shards) {
    int replicas = membership.replicas();
    List<String> available = nodes.available();
    List<String> started = available.stream().filter(metadata.members()::contains).toList();
    // Not one that was added and has never run, where there are enough without it.
    if (started.size() >= Math.max(ReplicaPlacement.MIN_REPLICAS, replicas)) {
      available = started;
    }
    boolean isOnAll = replicas == 0 || replicas >= available.size();
    // As long as they are those that the cluster began with, nobody has to name them.
    return isOnAll && metadata.nodes().isEmpty()
        ? List.of()
        : new ReplicaPlacement(
                available, nodes.zones(), isOnAll ? available.size() : replicas, metadata.entries())
            .place(collection, shards);
  }

  /** Which nodes are in which zone. */
  public Zones zones() {
    return nodes.zones();
  }

  /** For how long dropped and replaced collections are kept. */
  public RetentionPolicy retention() {
    return retention;
  }

  /** Checks the collections that are to be shared. */
  public SharingGuard sharing() {
    return sharing;
  }

  /**
   * Drops a collection, which is kept if there is a retention.
   *
   * @throws VicinalException also what {@link DropFence#raise} throws
   */
  public void drop(String name) {
    if (dropHere(name, gone -> retention.of(gone, Optional.empty()))) {
      fence(List.of(name));
    }
  }

  /** Drops a collection and deletes its files. */
  public void dropPermanently(String name) {
    dropHere(name, gone -> Optional.empty());
  }

  /** Returns whether it is retained. */
  private synchronized boolean dropHere(
      String name, Function<CollectionSpec, Optional<Retention>> policy) {
    awaitLatest();
    SnapshotAddress.requireCollection(name);
    aliases().requireNone(name);
    CatalogEntry entry = entry(name).orElseThrow(() -> unknown(name));
    Optional<Retention> kept = policy.apply(entry.spec());
    Supplier<MetadataResult> submission =
        () -> kept.isPresent() ? metadata.drop(entry, kept.get()) : metadata.drop(entry);
    if (changeOf(Optional.of(entry), submission) != MetadataResult.DONE) {
      throw unknown(name);
    }
    return kept.isPresent();
  }

  /** Tells the other nodes of changes. */
  public CatalogAnnouncer announcer() {
    return announcer;
  }

  /** Submits a change of an open collection, and returns when this node has followed it. */
  public synchronized MetadataResult update(Function<MetadataLog, MetadataResult> submission) {
    requireOpen();
    return change(() -> submission.apply(metadata));
  }

  /** The way to the other nodes. */
  public Peers peers() {
    return logs.peers();
  }

  public Aliases aliases() {
    return new Aliases(metadata);
  }

  /** What the changes are written in first. */
  public MetadataLog metadata() {
    return metadata;
  }

  /** What the catalog has under a name, unless it is a dropped collection. */
  public Optional<CatalogEntry> entry(String name) {
    return metadata.find(name).filter(entry -> !entry.isDropped());
  }

  /**
   * The open collection of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}, or what is wrong with it
   */
  public CollectionLayout find(String name) {
    return opened(name).layout();
  }

  /** Whether a split has ended the layout with that UUID, by this node's catalog. */
  public boolean wasSplit(UUID layout) {
    return metadata.entries().stream()
        .flatMap(entry -> entry.splits().former().stream())
        .anyMatch(former -> former.uuid().equals(layout));
  }

  /** As {@link #find}, for a handle whose writes must reach what the name means at present. */
  public NameBinding bind(String name) {
    return collections.mode().bind(this, name);
  }

  /** Returns when nodes and shards are known here as any member has acknowledged them. */
  @Override
  public void catchUp() {
    requireOpen();
    metadata.awaitLatest();
    followLatest();
  }

  /** What the catalog has under a name now, with the names of its nodes; it need not be open. */
  public CatalogEntry latest(String name) {
    requireNotDropped(name);
    return placement(name);
  }

  /** As {@link #latest}, also of a dropped collection, whose shards move like any others. */
  public CatalogEntry placement(String name) {
    catchUp();
    aliases().requireNone(name);
    metadata.requireNotAttached(name);
    if (metadata.externals().stream().anyMatch(each -> each.name().equals(name))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'" + name + "' is a federation, which has no shards; expected a collection");
    }
    return metadata.find(name).orElseThrow(() -> unknown(name)).naming(membership.names());
  }

  private void requireNotDropped(String name) {
    if (DroppedName.is(name)) {
      throw unknown(name);
    }
  }

  private OpenCollection opened(String name) {
    requireOpen();
    requireNotDropped(name);
    Optional<OpenCollection> found = collections.find(name);
    if (found.isEmpty()) {
      collections.mode().afterFailedLookup(this);
      found = collections.find(name);
    }
    return found.orElseThrow(() -> unknown(name));
  }

  @Override
  public Set<String> metadataMembers() {
    return metadata.members();
  }

  @Override
  public void prepareRejoin(String node) {
    catchUp();
    requireOtherReplicas(node);
    collections.awaitLatest();
    // A leader remembers what a member had, and does not send it again.
    metadata.resign();
    collections.resign();
  }

  /** A cluster that began with one member has such shards. They would come back empty. */
  private void requireOtherReplicas(String node) {
    List<CatalogEntry> lost =
        metadata.entries().stream()
            .filter(entry -> entry.replicas().contains(List.of(node)))
            .toList();
    if (!lost.isEmpty()) {
      List<String> names =
          lost.stream()
              .map(
                  entry -> entry.dropped().map(DroppedCollection::name).orElse(entry.spec().name()))
              .toList();
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot admit node '%s' with an empty directory: it has the only replica of shards of"
                  + " the collections %s. Put its data directory back and back them up first."
                  + " Once they are saved, or if that directory is lost, %s%s")
              .formatted(
                  node,
                  names,
                  lost.stream().allMatch(CatalogEntry::isDropped)
                      ? "delete them"
                      : "drop them with --purge",
                  DroppedRemedy.of(lost)));
    }
  }

  /**
   * The open shard with that log, for another node that has been told that it is here.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} when no collection has it any
   *     more, {@link ErrorCode#UNAVAILABLE} when it could not be opened, or is on other nodes by
   *     now
   */
  public LocalShard shard(UUID group) {
    requireOpen();
    Optional<LocalShard> found = collections.shard(group);
    if (found.isEmpty()) {
      requireNotSplit(group);
      // The other node may know more of the catalog than this one.
      catchUp();
      found = collections.shard(group);
    }
    if (found.isEmpty()) {
      requireNotSplit(group);
    }
    return found.orElseThrow(() ->
        Placement.isOf(metadata.entries(), group)
            ? new VicinalException(ErrorCode.UNAVAILABLE, collections.whyNotOpen(group))
            : new VicinalException(
                ErrorCode.UNKNOWN_COLLECTION, "the collection of log " + group + " is gone"));
  }

  private void requireNotSplit(UUID group) {
    if (Placement.wasOf(metadata.entries(), group)) {
      throw CloseReason.SPLIT.error("the shard of log " + group);
    }
  }

  /** Runs a task while no collection is opened or closed. */
  public synchronized void betweenChanges(Runnable task) {
    requireOpen();
    task.run();
  }

  /** Deletes what this node has left of collections that are gone; says why some of it stays. */
  public synchronized List<String> deleteLeftovers() {
    requireOpen();
    return collections.deleteLeftovers(metadata.entries(), logs);
  }

  /** The names of all collections, sorted. */
  public List<String> names() {
    requireOpen();
    return collections.names();
  }

  /** Refuses whatever comes after {@link #close}. */
  public void requireOpen() {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the database in " + location + " is closed");
    }
  }

  /** Takes no more changes, and returns when the last one is done. */
  public synchronized void close() {
    closed = true;
  }

  public boolean isClosed() {
    return closed;
  }

  /** Whether a change that failed may have had its effect all the same. */
  public static boolean isUnknown(RuntimeException failure) {
    return !(failure instanceof VicinalException known)
        || known.code().category() == ErrorCategory.UNKNOWN_OUTCOME;
  }

  /** Changes the catalog so that a collection is gone, if there is one. */
  private MetadataResult changeOf(
      Optional<CatalogEntry> gone, Supplier<MetadataResult> submission) {
    try {
      return change(submission);
    } catch (RuntimeException e) {
      if (isUnknown(e)) {
        doubt(gone, e);
      }
      throw e;
    } catch (OutOfMemoryError e) {
      // A restored collection is opened beside the one that it replaces.
      doubt(gone, notFollowed(e));
      throw e;
    }
  }

  private void doubt(Optional<CatalogEntry> gone, RuntimeException cause) {
    gone.ifPresent(entry -> collections.mode().afterUnknownDrop(collections, entry, cause));
  }

  /**
   * Changes the catalog, and has the collections follow it whatever comes of it: a change whose
   * outcome is unknown may be in the log all the same.
   */
  private MetadataResult change(Supplier<MetadataResult> submission) {
    MetadataResult result;
    try {
      result = submission.get();
    } catch (RuntimeException e) {
      AfterFailure.cleanUp(e, this::follow);
      throw e;
    }
    try {
      follow();
    } catch (VicinalException e) {
      // Who took it for a refusal would delete files that the catalog names.
      throw result == MetadataResult.DONE ? notFollowed(e) : e;
    }
    return result;
  }

  private VicinalException notFollowed(Throwable cause) {
    return new VicinalException(
        ErrorCode.UNKNOWN_OUTCOME,
        "a change of the collections in "
            + location
            + " was not finished, and may take effect when the node starts again: "
            + cause.getMessage(),
        cause);
  }

  /** Returns when nodes and shards are as the catalog of this node has them. */
  public synchronized void followLatest() {
    followed.set(true);
    if (!closed) {
      follow();
    }
  }

  /** Waits until every drop that may have returned has ended its handles; false on a timeout. */
  boolean awaitDrops(Duration timeout) {
    return collections.mode().awaitDrops(this, timeout);
  }

  /** As {@link #followLatest}, but returns false if other changes or the disk take too long. */
  boolean followWithin(Duration timeout) {
    return FutureValue.of(
        following
            .pass()
            .thenApply(done -> true)
            .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  private void follow() {
    List<CatalogEntry> entries = metadata.entries();
    nodes.follow(metadata.nodes(), logs::connect);
    collections.follow(entries, logs);
  }

  private void awaitLatest() {
    requireOpen();
    metadata.awaitLatest();
    nodes.follow(metadata.nodes(), logs::connect);
  }

  /** Takes back a collection that is in the catalog and could not be opened. */
  private void undoCreation(String name, RuntimeException cause) {
    AfterFailure.cleanUp(
        cause, () -> metadata.find(name).ifPresent(entry -> change(() -> metadata.drop(entry))));
  }

  private VicinalException unknown(String name) {
    metadata.requireNotAttached(name);
    return new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        "no collection '" + name + "'; the collections are " + collections.names());
  }
}
