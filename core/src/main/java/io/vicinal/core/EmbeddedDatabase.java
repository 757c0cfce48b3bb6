package io.vicinal.core;

import static io.vicinal.core.SortedMaps.with;
import static io.vicinal.core.SortedMaps.without;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.api.internal.rules.AnalyzerSupport;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.api.internal.schema.RestoredExpiry;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.CollectionHome;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.ExpirySweeper;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database in a directory, inside the calling process.
 *
 * <pre>{@code
 * try (EmbeddedDatabase database = EmbeddedDatabase.open(path, DatabaseOptions.DEFAULT)) {
 *   EmbeddedCollection books = database.createCollection(CollectionSpec.of("books", schema));
 *   books.upsert(records);
 *   SearchResult nearest = books.search(SearchRequest.nearest("title", query, 10));
 * }
 * }</pre>
 *
 * <p>An acknowledged write survives a crash of the process and, unless the log's sync policy says
 * otherwise, of the machine. A directory is open in one process at a time. Scans that are open when
 * the database is closed stay readable until they are closed.
 *
 * <p>A collection that cannot be opened, or is found to be damaged, does not keep the others
 * closed: who asks for it gets the error, and it can be dropped.
 *
 * <p>Thread safe. Changes of the collections wait for each other, and a drop for the segment that
 * is being sealed; who asks for a collection meanwhile does not wait.
 */
public final class EmbeddedDatabase implements VectorDatabase {
  private static final Logger logger = LoggerFactory.getLogger(EmbeddedDatabase.class);

  private final KeyRing keys;
  private final StorageDirectory directory;
  private final DirectoryLock lock;
  private final DatabaseThreads threads;
  private final DatabaseMemory memory;
  private final CollectionOpening opening;
  private final Catalog catalog;
  private final ExpirySweeper expiry;
  private volatile SortedMap<String, OpenCollection> collections = Collections.emptySortedMap();
  private volatile SortedMap<String, UnopenedCollection> unopened = Collections.emptySortedMap();
  private volatile boolean closed;

  private record OpenCollection(CatalogEntry entry, EmbeddedCollection collection) {}

  private EmbeddedDatabase(
      KeyRing keys,
      DatabaseOptions options,
      DirectoryLock lock,
      DatabaseThreads threads,
      DatabaseMemory memory) {
    this.keys = keys;
    this.directory = keys.files();
    this.lock = lock;
    this.threads = threads;
    this.memory = memory;
    this.opening =
        new CollectionOpening(threads.engineOptions(options), options, threads.timer(), memory);
    this.catalog = Catalog.open(directory);
    this.expiry = new ExpirySweeper(options.storage().clock(), () -> {}, this::collection);
  }

  /**
   * Opens the database in a directory of the file system, or creates an empty one, and recovers
   * what was acknowledged.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE}, {@link ErrorCode#DAMAGED_FILE}
   *     naming the file that says which collections there are, {@link ErrorCode#INVALID_ARGUMENT}
   *     when the directory holds what is not Vicinal's, or {@link ErrorCode#INVALID_CONFIGURATION}
   *     when it is not encrypted as the options say
   */
  public static EmbeddedDatabase open(Path path, DatabaseOptions options) {
    return open(FileSystemDirectory.openPrivate(path), options);
  }

  /**
   * Opens the database in any storage directory, or creates an empty one, and recovers what was
   * acknowledged.
   */
  public static EmbeddedDatabase open(StorageDirectory directory, DatabaseOptions options) {
    DataDirectory.EMBEDDED.require(directory);
    return open(directory, options, DatabaseThreads.start(options.buildThreads()));
  }

  static EmbeddedDatabase open(
      StorageDirectory directory, DatabaseOptions options, DatabaseThreads threads) {
    DirectoryLock lock = lock(directory, threads);
    DatabaseMemory memory = new DatabaseMemory(directory.location(), DatabaseMemory.newAllocator());
    try {
      KeyRing keys = options.encryption().open(directory);
      EmbeddedDatabase database = new EmbeddedDatabase(keys, options, lock, threads, memory);
      database.openCollections();
      return database;
    } catch (RuntimeException | Error e) {
      threads.close();
      memory.release();
      lock.close();
      throw e;
    }
  }

  private static DirectoryLock lock(StorageDirectory directory, DatabaseThreads threads) {
    try {
      return directory.lock();
    } catch (RuntimeException e) {
      threads.close();
      throw e;
    }
  }

  @Override
  public synchronized EmbeddedCollection createCollection(CollectionSpec spec) {
    requireOpen();
    spec.checkNew();
    requireOneShard(spec);
    requireNew(spec.name());
    return add(catalog.prepare(UUID.randomUUID(), TextDefaults.addedTo(ChunkDigest.addedTo(spec))));
  }

  private static void requireOneShard(CollectionSpec spec) {
    if (spec.shards() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection '"
              + spec.name()
              + "' with "
              + spec.shards()
              + " shards; an embedded database has 1 a collection, a server can have more");
    }
  }

  private void requireNew(String name) {
    if (collections.containsKey(name) || unopened.containsKey(name)) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS, "collection '" + name + "' exists already");
    }
  }

  /** Opens a collection and enters it, in place of one that has its name. */
  private EmbeddedCollection add(CatalogEntry entry) {
    EmbeddedCollection collection = opening.open(entry, home(entry));
    String name = entry.spec().name();
    OpenCollection replaced = collections.get(name);
    try {
      catalog.add(entry);
    } catch (RuntimeException e) {
      closeAfter(e, collection);
      doubt(replaced, e);
      throw e;
    }
    Optional<CatalogEntry> former = entry(name);
    collections = with(collections, name, new OpenCollection(entry, collection));
    unopened = without(unopened, name);
    former.ifPresent(each -> discard(each, replaced, CloseReason.REPLACED));
    return collection;
  }

  private CollectionHome home(CatalogEntry entry) {
    return new CollectionHome(directory.subdirectory(entry.directory()));
  }

  private static boolean isUnknown(RuntimeException failure) {
    return failure instanceof VicinalException known
        && known.code().category() == ErrorCategory.UNKNOWN_OUTCOME;
  }

  /**
   * Closes a collection when a change of the catalog may have taken its place, or not: what it
   * acknowledged until the next start tells could be lost.
   */
  private void doubt(@Nullable OpenCollection open, RuntimeException cause) {
    if (open == null || !isUnknown(cause)) {
      return;
    }
    String name = open.entry().spec().name();
    collections = without(collections, name);
    unopened =
        with(
            unopened,
            name,
            new UnopenedCollection(open.entry(), "collection '" + name + "'", cause));
    closeAfter(cause, open.collection());
  }

  private static void closeAfter(Throwable cause, EmbeddedCollection collection) {
    AfterFailure.cleanUp(cause, () -> collection.close(CloseReason.CLOSED));
  }

  @Override
  public EmbeddedCollection collection(String name) {
    requireOpen();
    return SnapshotAddress.parse(name)
        .map(address -> find(address.collection()).collection().at(address))
        .orElseGet(() -> find(name).collection());
  }

  @Override
  public EmbeddedCollection restoreCollection(String snapshot, String name, Existing existing) {
    return restoreCollection(snapshot, name, RestoreOptions.of(existing));
  }

  @Override
  public synchronized EmbeddedCollection restoreCollection(
      String snapshot, String name, RestoreOptions options) {
    requireOpen();
    SnapshotAddress address = SnapshotAddress.of(snapshot);
    EmbeddedCollection source = find(address.collection()).collection();
    Snapshot chosen = source.choose(address);
    if (options.existing() == Existing.KEPT) {
      requireNew(name);
    }
    CollectionSpec spec = source.spec().named(name);
    SchemaHistory schemas =
        source.engine().schemas().history().restoredTo(chosen).restoredWith(options);
    if (!name.equals(source.name())) {
      return addWith(
          spec, schemas, home -> source.engine().snapshots().copy(chosen, home.data(), List.of()));
    }
    // One that cannot be read now, and those that are made meanwhile, would be gone with it.
    source.engine().snapshots().requireAll();
    return source.whileSnapshotsStay(snapshots ->
        addWith(
            spec,
            schemas,
            home -> source.engine().snapshots().copy(chosen, home.data(), snapshots)));
  }

  /** Adds a collection whose files something else writes first. */
  private EmbeddedCollection addWith(
      CollectionSpec spec, SchemaHistory schemas, Consumer<CollectionHome> files) {
    CatalogEntry entry = catalog.prepare(UUID.randomUUID(), spec).with(schemas);
    // A crash may have left something under the same number.
    directory.deleteSubdirectory(entry.directory());
    EmbeddedCollection restored;
    try {
      files.accept(home(entry));
      restored = add(entry);
    } catch (RuntimeException e) {
      if (!isUnknown(e)) {
        // The disk may be full because of it.
        delete(entry);
      }
      throw e;
    }
    home(entry).markWritten();
    RestoredExpiry.warning(List.of(restored.spec())).ifPresent(logger::warn);
    return restored;
  }

  /**
   * Copies a snapshot to where backups are. Everything else goes on meanwhile.
   *
   * @param snapshot as in {@code books@monday}; see {@link SnapshotAddress}
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or {@link
   *     ErrorCode#SNAPSHOT_EXISTS} when there is a backup of it
   */
  public Backup backUp(String snapshot, BackupStore backups) {
    SnapshotAddress address = SnapshotAddress.of(snapshot);
    EmbeddedCollection source = collection(address.collection());
    return new SnapshotBackup(directory).create(source, source.choose(address), backups);
  }

  /**
   * Creates a collection with the records of a backup, be it of a collection that is gone, or of a
   * node's.
   *
   * @param backup as in {@code books@monday}
   * @param name of the new collection
   * @param existing what becomes of a collection of that name, and of its snapshots
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, {@link
   *     ErrorCode#COLLECTION_EXISTS}, or {@link ErrorCode#DAMAGED_FILE} naming a file of the backup
   */
  public EmbeddedCollection restoreBackup(
      BackupStore backups, String backup, String name, Existing existing) {
    return restoreBackup(backups, backup, name, RestoreOptions.of(existing));
  }

  /**
   * Creates a collection with the records of a backup, and perhaps without its expiry. Errors are
   * those of {@link #restoreBackup(BackupStore, String, String, Existing)}.
   */
  public synchronized EmbeddedCollection restoreBackup(
      BackupStore backups, String backup, String name, RestoreOptions options) {
    requireOpen();
    Backup chosen = backups.find(SnapshotAddress.of(backup));
    if (options.existing() == Existing.KEPT) {
      requireNew(name);
    }
    CollectionSpec spec = chosen.spec().named(name);
    requireOneShard(spec);
    return addWith(
        spec,
        chosen.schemas().restoredWith(options),
        home -> {
          backups.restore(chosen, home.directory());
          home.adoptData(BackupStore.FIRST_SHARD);
        });
  }

  @Override
  public List<String> collectionNames() {
    requireOpen();
    return names();
  }

  @Override
  public synchronized EmbeddedCollection addAttributes(String name, List<Attribute> attributes) {
    return alterCollection(name, present -> present.withAttributes(attributes));
  }

  @Override
  public EmbeddedCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
    return alter(name, present -> present.continuedAs(change.apply(present.schema())));
  }

  @Override
  public EmbeddedCollection updateSchema(
      String name, Function<CollectionSchema, List<SchemaChange>> plan) {
    return alter(name, present -> present.after(plan.apply(present.schema())));
  }

  private synchronized EmbeddedCollection alter(String name, UnaryOperator<SchemaVersion> change) {
    OpenCollection open = changeable(name);
    SchemaHistory schemas = open.entry().schemas();
    SchemaVersion next = change.apply(schemas.current()).withTextDefaults(schemas.current());
    if (next.isIdenticalTo(schemas.current())) {
      return open.collection();
    }
    AnalyzerSupport.checkChange(schemas.current().schema(), next.schema());
    CatalogEntry altered = open.entry().with(schemas.with(next));
    catalog.replace(altered, catalog.position());
    EmbeddedCollection handle = follow(open, altered);
    ModelChange.warning(schemas.current().schema(), handle).ifPresent(logger::warn);
    return handle;
  }

  @Override
  public synchronized EmbeddedCollection renameCollection(String name, String newName) {
    OpenCollection open = changeable(name);
    CatalogEntry renamed = open.entry().named(newName);
    requireNew(newName);
    catalog.rename(open.entry(), newName, catalog.position());
    return follow(open, renamed);
  }

  private OpenCollection changeable(String name) {
    requireOpen();
    SnapshotAddress.requireCollection(name);
    return find(name);
  }

  private EmbeddedCollection follow(OpenCollection open, CatalogEntry latest) {
    EmbeddedCollection handle = open.collection().follow(latest);
    collections =
        with(
            without(collections, open.entry().spec().name()),
            latest.spec().name(),
            new OpenCollection(latest, handle));
    return handle;
  }

  @Override
  public synchronized void dropCollection(String name) {
    requireOpen();
    SnapshotAddress.requireCollection(name);
    CatalogEntry entry = entry(name).orElseGet(() -> find(name).entry());
    OpenCollection dropped = collections.get(name);
    try {
      catalog.remove(entry);
    } catch (RuntimeException e) {
      doubt(dropped, e);
      throw e;
    }
    collections = without(collections, name);
    unopened = without(unopened, name);
    discard(entry, dropped, CloseReason.DROPPED);
  }

  private Optional<CatalogEntry> entry(String name) {
    UnopenedCollection broken = unopened.get(name);
    OpenCollection open = collections.get(name);
    return Optional.ofNullable(broken)
        .map(UnopenedCollection::entry)
        .or(() -> Optional.ofNullable(open).map(OpenCollection::entry));
  }

  /** Closes what the catalog does not name any more, if it was open, and deletes its files. */
  private void discard(CatalogEntry entry, @Nullable OpenCollection open, CloseReason how) {
    if (open != null) {
      closeDropped(entry.spec().name(), open.collection(), how);
    }
    delete(entry);
  }

  /** Its log may find no room for its last file, when it is dropped because the disk is full. */
  private static void closeDropped(String name, EmbeddedCollection collection, CloseReason how) {
    try {
      collection.close(how);
    } catch (RuntimeException e) {
      logger.warn("collection '{}' was dropped, but not closed in order", name, e);
    }
  }

  private void delete(CatalogEntry dropped) {
    try {
      directory.deleteSubdirectory(dropped.directory());
    } catch (RuntimeException e) {
      // It is gone for everybody.
      logger.warn("files of collection '{}' stay until the next start", dropped.spec().name(), e);
    }
  }

  /**
   * Puts an encrypted database under another key, without a pause for those who use it: nothing is
   * encrypted again, and everything new has a new key. From the next opening on the options are to
   * have this key.
   *
   * @throws VicinalException when that cannot be stored; which of the two keys is needed then is
   *     for an opening with both to find out
   * @throws IllegalStateException when the database is not encrypted
   */
  public synchronized void changeKey(KeyEncryptionKey key) {
    requireOpen();
    keys.rotate(key);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    expiry.close();
    RuntimeException failure = closeCollections();
    threads.close();
    memory.release();
    lock.close();
    if (failure != null) {
      throw failure;
    }
  }

  private void openCollections() {
    catalog.requireNewest();
    catalog.deleteOrphans();
    try {
      catalog.entries().forEach(this::openCollection);
    } catch (Error e) {
      // For want of memory, as a rule.
      collections.values().forEach(open -> closeAfter(e, open.collection()));
      throw e;
    }
    threads.repeat(
        () -> expiry.run(collections.values().stream().map(open -> open.entry().spec())));
    threads.repeat(
        () -> collections.values().forEach(open -> open.collection().maintenance().run()));
  }

  private void openCollection(CatalogEntry entry) {
    String name = entry.spec().name();
    try {
      CollectionHome home = home(entry);
      home.requireComplete();
      collections = with(collections, name, new OpenCollection(entry, opening.open(entry, home)));
    } catch (RuntimeException e) {
      String part = "collection '" + name + "'";
      logger.error("{} could not be opened; the others are", part, e);
      unopened = with(unopened, name, new UnopenedCollection(entry, part, e));
      collections = without(collections, name);
    }
  }

  private @Nullable RuntimeException closeCollections() {
    List<RuntimeException> failures = new ArrayList<>();
    for (OpenCollection open : collections.values()) {
      try {
        open.collection().close(CloseReason.CLOSED);
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
    failures.stream().skip(1).forEach(later -> failures.get(0).addSuppressed(later));
    return failures.isEmpty() ? null : failures.get(0);
  }

  private List<String> names() {
    return Stream.of(collections, unopened)
        .flatMap(each -> each.keySet().stream())
        .sorted()
        .toList();
  }

  private OpenCollection find(String name) {
    OpenCollection found = collections.get(name);
    if (found != null) {
      found.collection().engine().damage().requireNone();
      return found;
    }
    UnopenedCollection broken = unopened.get(name);
    if (broken != null) {
      throw broken.error();
    }
    throw new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        "no collection '" + name + "'; the collections are " + names());
  }

  private void requireOpen() {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the database in " + directory.location() + " is closed");
    }
  }
}
