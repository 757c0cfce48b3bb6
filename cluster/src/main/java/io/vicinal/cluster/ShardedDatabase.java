package io.vicinal.cluster;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.schema.RestoredExpiry;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.alter.Alterations;
import io.vicinal.cluster.assembly.NodeAssembly;
import io.vicinal.cluster.assembly.NodeParts;
import io.vicinal.cluster.backup.ClusterBackups;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.NameBinding;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.membership.ClusterKey;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.rebalance.Rebalancer;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.scrub.Scrub;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.ExpirySweeper;
import io.vicinal.core.engine.collection.DirectoryFollower;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of a node: collections in shards, each behind a replicated log of its own, and one
 * more log that says which collections there are. Where several nodes are a cluster, each has a
 * replica of the latter, and of some or all of the others.
 *
 * <p>An acknowledged write survives a crash of the process and of the machine. A directory is open
 * in one process at a time; it holds
 *
 * <pre>
 * LOCK                               the process that has it open
 * node.json                          who the node is
 * catalog.json                       which collections there are
 * collection-ID/shard-N/             the files of a shard, as an embedded database has them
 * collection-ID/shard-N/log.json     how far its log went
 * collection-ID/damaged-N/           a damaged replica, until its copy has caught up
 * restored-UUID/shard-N/             the same of a collection that is being restored or split
 * uploaded-UUID/                     a segment that is being uploaded
 * shared-cache/                      pages of the shared segments that are not on the disk
 * raft/GROUP/                        the log of a shard, or of the metadata
 * begun/GROUP                        says that a shard has been complete
 * </pre>
 *
 * <p>Thread safe.
 */
public final class ShardedDatabase implements VectorDatabase {
  private static final Logger logger = LoggerFactory.getLogger(ShardedDatabase.class);

  private final NodeParts parts;
  private final CollectionLifecycle lifecycle;
  private final Alterations alterations;
  private final ClusterAdmin admin;
  private final DatabaseStatus status;
  private final ExpirySweeper expiry;

  ShardedDatabase(NodeParts parts) {
    this.parts = parts;
    this.lifecycle = parts.lifecycle();
    this.alterations = new Alterations(lifecycle, parts.splits());
    this.admin = new ClusterAdmin(parts);
    this.status = new DatabaseStatus(parts);
    this.expiry =
        new ExpirySweeper(parts.collections().clock(), lifecycle::catchUp, this::collection);
    parts.threads().repeat(() -> expiry.run(ledHere()));
  }

  /** The collections whose first shard this node leads. */
  public Stream<CollectionSpec> ledHere() {
    return parts.collections().all().stream()
        .filter(open -> open.shard(0).filter(LocalShard::isLeader).isPresent())
        .map(OpenCollection::entry)
        .filter(entry -> !entry.isDropped())
        .map(CatalogEntry::spec);
  }

  /**
   * Opens the database in a directory, or creates an empty one, and returns when everything that
   * was acknowledged can be read, but in the collections that are {@link DatabaseStatus#unopened}.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE}, {@link ErrorCode#DAMAGED_FILE}
   *     naming the file that says which node this is, or which collections there are, {@link
   *     ErrorCode#INVALID_ARGUMENT} when the directory holds what is not Vicinal's, or {@link
   *     ErrorCode#INVALID_CONFIGURATION} when it is not encrypted as the options say
   */
  public static ShardedDatabase open(Path path, ShardedOptions options) {
    return open(path, options, Membership.ALONE, DatabaseMemory.newAllocator());
  }

  /**
   * Opens the database alone, or as one of several nodes that together keep every log and every
   * record. This returns once the nodes have agreed on which collections exist, which needs a
   * majority of the nodes.
   *
   * @param membership who they are
   * @param allocator for records in memory and in mapped files, so that its limit must be above
   *     their size; the database has it for itself and closes it, even when this fails
   */
  public static ShardedDatabase open(
      Path path, ShardedOptions options, Membership membership, BufferAllocator allocator) {
    return open(path, options, membership, allocator, Optional.empty());
  }

  /** Opens the database of a node that may have a store of shared segments. */
  public static ShardedDatabase open(
      Path path,
      ShardedOptions options,
      Membership membership,
      BufferAllocator allocator,
      Optional<SharedLocation> shared) {
    Path absolute = path.toAbsolutePath().normalize();
    StorageDirectory home = FileSystemDirectory.openPrivate(absolute);
    NodeAssembly assembly =
        new NodeAssembly(options, membership, DatabaseThreads.start(options), shared);
    return new ShardedDatabase(
        assembly.start(home, allocator, node -> assembly.startLogs(absolute, node)));
  }

  @Override
  public ShardedCollection createCollection(CollectionSpec spec) {
    spec.checkNew();
    return handle(lifecycle.create(ChunkDigest.addedTo(spec)));
  }

  @Override
  public ShardedCollection collection(String name) {
    return SnapshotAddress.parse(name)
        .map(address -> lookUp(address.collection()).at(address))
        .orElseGet(() -> lookUp(name));
  }

  private ShardedCollection lookUp(String name) {
    return new ShardedCollection(lifecycle.bind(name));
  }

  @Override
  public ShardedCollection addAttributes(String name, List<Attribute> attributes) {
    return alterCollection(name, present -> present.withAttributes(attributes));
  }

  @Override
  public ShardedCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
    return alter(name, present -> present.continuedAs(change.apply(present.schema())));
  }

  @Override
  public ShardedCollection updateSchema(
      String name, Function<CollectionSchema, List<SchemaChange>> plan) {
    return alter(name, present -> present.after(plan.apply(present.schema())));
  }

  private ShardedCollection alter(String name, UnaryOperator<SchemaVersion> change) {
    AtomicReference<CollectionSchema> before = new AtomicReference<>();
    alterations.alter(
        name,
        present -> {
          before.set(present.schema());
          return change
              .apply(present)
              .markingIncomplete(present, filter -> mayHave(name, present.id(), filter));
        });
    ShardedCollection altered = changed(name);
    Optional.ofNullable(before.get())
        .flatMap(schema -> ModelChange.warning(schema, altered))
        .ifPresent(logger::warn);
    return altered;
  }

  /** An unavailable shard must not prevent a change of the schema, so it counts as a match. */
  private boolean mayHave(String name, int schemaId, Filter filter) {
    ScanRequest first = ScanRequest.ALL.where(filter).returning(Projection.ID_ONLY).limit(1);
    try (RecordCursor matches =
        lookUp(name)
            .atSchema(schemaId)
            .reading(ReadOptions.of(ReadLevel.LINEARIZABLE))
            .scan(first)) {
      return matches.hasNext();
    } catch (VicinalException e) {
      logger.warn("collection '{}' is taken to need a backfill: {}", name, e.getMessage());
      return true;
    }
  }

  @Override
  public ShardedCollection renameCollection(String name, String newName) {
    alterations.rename(name, newName);
    admin.embeddingCheckpoint(name).dropKnown();
    return changed(newName);
  }

  /** Looks up what a call has just changed, so no error may say that the call had no effect. */
  private ShardedCollection changed(String name) {
    try {
      return collection(name);
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "the change of '%s' is made and need not be repeated, but this node cannot serve it: %s"
              .formatted(name, e.getMessage()),
          e);
    }
  }

  @Override
  public ShardedCollection revertAlteration(
      String name, CollectionSchema altered, CollectionSchema before) {
    alterations.revert(name, altered, before);
    return changed(name);
  }

  @Override
  public ShardedCollection stageCollection(CollectionSpec spec, Duration keep) {
    return handle(parts.staged().stage(spec, keep));
  }

  @Override
  public ShardedCollection publishCollection(String staged, String name, Existing existing) {
    return handle(parts.staged().publish(staged, name, existing));
  }

  @Override
  public ShardedCollection restoreCollection(String snapshot, String name, Existing existing) {
    return restoreCollection(snapshot, name, RestoreOptions.of(existing));
  }

  @Override
  public ShardedCollection restoreCollection(String snapshot, String name, RestoreOptions options) {
    lifecycle.requireOpen();
    CollectionLayout restored = parts.backups().restoreSnapshot(snapshot, name, options);
    RestoredExpiry.warning(List.of(restored.spec())).ifPresent(logger::warn);
    return handle(restored);
  }

  /**
   * Copies a snapshot to where backups are. Everything else goes on meanwhile.
   *
   * @param snapshot as in {@code books@monday}; see {@link SnapshotAddress}
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or {@link
   *     ErrorCode#SNAPSHOT_EXISTS} when there is a backup of it
   */
  public Backup backUp(String snapshot, BackupStore backups) {
    lifecycle.requireOpen();
    return parts.backups().backUp(snapshot, backups);
  }

  /**
   * Creates a collection with the records of a backup, be it of a collection that is gone. Other
   * collections can be created and dropped while its files are copied.
   *
   * @param backup as in {@code books@monday}
   * @param name of the new collection
   * @param options say what becomes of a collection of that name, and of the expiry
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, {@link
   *     ErrorCode#COLLECTION_EXISTS}, or {@link ErrorCode#DAMAGED_FILE} naming a file of the backup
   */
  public ShardedCollection restoreBackup(
      BackupStore backups, String backup, String name, RestoreOptions options) {
    lifecycle.requireOpen();
    CollectionLayout restored = parts.backups().restoreBackup(backups, backup, name, options);
    keepDrained();
    return handle(restored);
  }

  /** Backs up all collections to a store, and restores them from it. */
  public ClusterBackups clusterBackups(BackupStore backups) {
    return new ClusterBackups(
        lifecycle, parts.backups(), backups, parts.collections().clock(), this::keepDrained);
  }

  private ShardedCollection handle(CollectionLayout layout) {
    return new ShardedCollection(NameBinding.of(lifecycle, layout));
  }

  private void keepDrained() {
    parts.rebalancer().ifPresent(Rebalancer::keepDrained);
  }

  @Override
  public List<String> collectionNames() {
    return lifecycle.names();
  }

  @Override
  public void dropCollection(String name) {
    lifecycle.drop(name);
    admin.embeddingCheckpoint(name).dropKnown();
  }

  @Override
  public void dropCollectionPermanently(String name) {
    lifecycle.dropPermanently(name);
    admin.embeddingCheckpoint(name).dropKnown();
  }

  @Override
  public List<DroppedCollection> droppedCollections() {
    return parts.dropped().list();
  }

  @Override
  public ShardedCollection undropCollection(String name, OptionalLong id, String newName) {
    parts.dropped().undrop(name, id, newName);
    try {
      return collection(newName);
    } catch (VicinalException e) {
      // Also a damaged one comes back, or the end of its retention would delete what is sound.
      throw new VicinalException(
          e.category() == ErrorCategory.UNAVAILABLE ? ErrorCode.UNKNOWN_OUTCOME : e.code(),
          "'%s' is back, but cannot be used yet: %s".formatted(newName, e.getMessage()),
          e);
    }
  }

  @Override
  public void deleteDroppedCollection(String name, long id) {
    parts.dropped().delete(name, id);
  }

  /** Verifies the files of this node's replicas, once it is started. */
  public Scrub scrub() {
    return parts.scrub();
  }

  /** How it is doing. */
  public DatabaseStatus status() {
    return status;
  }

  /** Changes the nodes of the cluster, and which of them have which shards. */
  public ClusterAdmin admin() {
    return admin;
  }

  /** The definitions of federations and attached directories, which the server reads. */
  public ExternalCollections externals() {
    return new ExternalCollections(lifecycle.metadata());
  }

  /**
   * A follower of an index directory, in the memory of this database. The caller closes it. See
   * {@link DirectoryFollower} for the arguments.
   */
  public DirectoryFollower follower(
      String location, Supplier<StorageDirectory> listing, Executor pool) {
    ShardContext context = parts.context();
    return new DirectoryFollower(
        location, listing, context.engineOptions(), context.memory(), pool);
  }

  /** The keys of those who may use it over a network. */
  public ApiKeys apiKeys() {
    return new ApiKeys(lifecycle.metadata());
  }

  /** What batches for scans without a copy must have a common root with. */
  public BufferAllocator allocator() {
    return parts.context().memory().allocator();
  }

  /** The key of an encrypted database, and the steps of rotating it. */
  public ClusterKey encryptionKey() {
    lifecycle.requireOpen();
    return parts.key();
  }

  @Override
  public synchronized void close() {
    expiry.close();
    lifecycle.close();
    parts.closer().run();
  }
}
