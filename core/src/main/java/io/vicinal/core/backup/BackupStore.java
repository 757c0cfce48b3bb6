package io.vicinal.core.backup;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.BackedDirectory;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Copies of snapshots, in a directory on another disk than the database or in an object store. Each
 * can be restored, and deleted, without the others. What several have in common is written once: a
 * daily backup takes as much as was changed since the day before. The format is in {@code
 * docs/format/backup.md}.
 *
 * <p>One process at a time has a directory open; an object store is shared. Thread safe: several
 * backups can be made, read and deleted at once, and who wants one that another is at is told to
 * try again.
 */
public final class BackupStore implements AutoCloseable {
  /** The directory of the only shard of an embedded collection. */
  public static final String FIRST_SHARD = "shard-0";

  private final BackupRepository repository;
  private final StoreAccess access;
  private final Consumer<KeyEncryptionKey> keyRotation;
  private final Compression compression;
  private final FileCopy copier;
  private final DamageMarks marks;

  /** The files of a snapshot, which need not be on the local disk all at once. */
  public interface Source {
    /** Passes on directories, each with the subdirectories of some shards. */
    void forEachPart(Consumer<StorageDirectory> copy);
  }

  private BackupStore(
      BackupRepository repository,
      StoreAccess access,
      Consumer<KeyEncryptionKey> keyRotation,
      Compression compression,
      Progress progress) {
    this.repository = repository;
    this.access = access;
    this.keyRotation = keyRotation;
    this.compression = compression;
    this.marks = new DamageMarks(repository);
    this.copier = new FileCopy(progress, access::requireOpen);
  }

  /**
   * Opens a directory of backups, or makes one of an empty one. What was not finished is deleted.
   *
   * @param compression of the files of new backups
   * @param encryption whether files are encrypted, and under which key; settled by the first
   *     opening
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE}, {@link ErrorCode#INVALID_ARGUMENT}
   *     when others keep files there, {@link ErrorCode#INVALID_CONFIGURATION} when it is not
   *     encrypted as is said
   */
  public static BackupStore open(Path path, Compression compression, Encryption encryption) {
    return open(StorePrivacy.open(path), compression, encryption);
  }

  /**
   * Opens the backups in any storage directory, or makes a store of an empty directory. Unfinished
   * backups are deleted.
   */
  public static BackupStore open(
      StorageDirectory directory, Compression compression, Encryption encryption) {
    DataDirectory.BACKUPS.require(directory);
    DirectoryLock lock = directory.lock();
    try {
      KeyRing keys = encryption.open(directory);
      return new BackupStore(
          DirectoryRepository.open(keys.files()),
          new StoreAccess(directory.location(), Optional.of(lock)),
          keys::rotate,
          compression,
          new Progress());
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * The backups in an object store, to which this sends no request yet. The first backup settles
   * whether it is encrypted, and only {@link #changeKey} puts it under another key.
   *
   * @param executor runs the requests that overlap, a few for each backup that is copied
   */
  public static BackupStore of(
      ObjectStore store,
      Compression compression,
      Encryption encryption,
      Executor executor,
      InstantSource clock) {
    EncryptedObjects objects = new EncryptedObjects(store, encryption);
    return new BackupStore(
        new ObjectRepository(objects, executor, clock),
        new StoreAccess(store.location(), Optional.empty()),
        objects::changeKey,
        compression,
        new Progress());
  }

  /** A view of this store whose work can be watched and cancelled. Closing one closes both. */
  public BackupStore reportingTo(Progress progress) {
    return new BackupStore(
        repository.viewFor(progress), access, keyRotation, compression, progress);
  }

  /** That of the work done through this view. */
  public Progress progress() {
    return copier.progress();
  }

  /**
   * Copies a snapshot.
   *
   * @param spec of its collection
   * @param files gives what the collection would be restored from, a directory a shard; not asked
   *     when there is such a backup
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS} when there is such a backup
   */
  public Backup create(CollectionSpec spec, Snapshot snapshot, Supplier<StorageDirectory> files) {
    return createFrom(spec, snapshot, copy -> copy.accept(files.get()));
  }

  /** As {@link #create}, part by part. */
  public Backup createFrom(CollectionSpec spec, Snapshot snapshot, Source source) {
    return createFrom(spec, SchemaHistory.of(spec.schema()), snapshot, source);
  }

  /** As {@link #create}, part by part, of a collection that has had these schemas. */
  public Backup createFrom(
      CollectionSpec present, SchemaHistory history, Snapshot snapshot, Source source) {
    SchemaHistory schemas = history.restoredTo(snapshot);
    CollectionSpec spec = present.withSchema(schemas.current().schema());
    SnapshotAddress address = new SnapshotAddress(spec.name(), snapshot.name());
    progress().begin("backing up " + address);
    clusters().requireNone(snapshot.name());
    return access.alone(
        address,
        () -> {
          BackupRepository.Writer writer =
              access.call(() -> repository.begin(address, compression, copier));
          try {
            List<BackupFile> files = new ArrayList<>();
            // The source reads the whole snapshot: who closes the store does not wait for that.
            source.forEachPart(part -> access.run(() -> files.addAll(copy(part, writer))));
            Backup backup =
                new Backup(
                    spec,
                    snapshot.withProperties(Optional.empty()),
                    files,
                    writer.addedBytes(),
                    schemas);
            access.run(() -> writer.commit(backup));
            return backup;
          } catch (RuntimeException e) {
            // What a failed abort leaves is treated as after a crash.
            AfterFailure.cleanUp(e, () -> access.run(writer::abort));
            throw e;
          }
        });
  }

  private List<BackupFile> copy(StorageDirectory part, BackupRepository.Writer writer) {
    List<SourceFile> files = filesIn(part, List.of());
    files.forEach(file -> progress().addTotal(file.home().length(file.name())));
    return files.stream()
        .map(file -> writer.add(file.home(), file.directories(), file.name()))
        .toList();
  }

  private record SourceFile(StorageDirectory home, List<String> directories, String name) {}

  /** A backup has the evicted files of a segment too, so that it depends on no other store. */
  private static List<SourceFile> filesIn(StorageDirectory home, List<String> directories) {
    List<SourceFile> files = new ArrayList<>();
    home.list().forEach(name -> files.add(new SourceFile(home, directories, name)));
    for (String name : home.subdirectories()) {
      List<String> deeper = new ArrayList<>(directories);
      deeper.add(name);
      files.addAll(filesIn(BackedDirectory.of(home.subdirectory(name)), deeper));
    }
    return files;
  }

  /** What there is, by collection, the oldest first; those that cannot be read come last. */
  public List<ShelvedBackup> list() {
    return list(address -> true);
  }

  private List<ShelvedBackup> list(Predicate<SnapshotAddress> wanted) {
    return access.call(() -> repository.list(wanted)).stream()
        .sorted(
            Comparator.comparing((ShelvedBackup each) -> each.address().collection())
                .thenComparing(ShelvedBackup::createdAt))
        .toList();
  }

  /**
   * The backup of an address such as {@code books@monday}, or {@code books@2026-12-07T08:00:00Z}
   * for the newest of a snapshot that there was at that moment.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, naming those that there are, or
   *     what is wrong with it
   */
  public Backup find(SnapshotAddress address) {
    Optional<ShelvedBackup> named = access.call(() -> repository.find(address));
    if (named.isPresent()) {
      return named.get().orThrow();
    }
    // One that cannot be read may be the one that is meant.
    List<Backup> known =
        list(each -> each.collection().equals(address.collection())).stream()
            .map(ShelvedBackup::orThrow)
            .toList();
    Snapshot chosen = address.choose(known.stream().map(Backup::snapshot).toList());
    return known.stream().filter(each -> each.snapshot().equals(chosen)).findFirst().orElseThrow();
  }

  /**
   * Reads every file of a backup.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} when it was deleted, or {@link
   *     ErrorCode#DAMAGED_FILE} naming the first file that is not what was copied
   */
  public void verify(Backup backup) {
    reading(
        "verifying",
        backup,
        () ->
            verifyEach(
                backup.files(),
                file ->
                    repository.read(
                        backup.address(), file, OutputStream.nullOutputStream(), copier)));
  }

  /** Throws the first damage after the last item: later backups avoid all that is found. */
  static <T> void verifyEach(List<T> items, Consumer<T> verification) {
    List<DamagedFileException> damage = new ArrayList<>();
    for (T item : items) {
      try {
        verification.accept(item);
      } catch (DamagedFileException e) {
        damage.add(e);
      }
    }
    if (!damage.isEmpty()) {
      throw damage.get(0);
    }
  }

  /**
   * Has an empty directory hold the files of a backup, durably: what {@link #create} was given.
   *
   * @throws VicinalException as {@link #verify} does, with a remedy for damage
   */
  public void restore(Backup backup, StorageDirectory target) {
    try {
      copyOut(backup, target);
    } catch (DamagedFileException e) {
      throw DamageRemedy.added(e, DamageRemedy.BACKUP);
    }
  }

  /** As {@link #find}, with a remedy for damage. */
  public Backup findToRestore(SnapshotAddress address) {
    return DamageRemedy.advising(DamageRemedy.BACKUP, () -> find(address));
  }

  private void copyOut(Backup backup, StorageDirectory target) {
    reading(
        "restoring",
        backup,
        () -> {
          for (BackupFile file : backup.files()) {
            try (AppendableFile copy = file.home(target).create(file.name())) {
              repository.read(backup.address(), file, new FileSink(copy), copier);
              copy.sync();
            }
          }
          backup.syncDirectories(target);
        });
  }

  private void reading(String purpose, Backup backup, Runnable work) {
    progress().begin(purpose + " " + backup.address());
    progress().addTotal(backup.bytes());
    using(
        backup.address(),
        () -> {
          try {
            work.run();
          } catch (DamagedFileException e) {
            // Another node may have deleted it meanwhile.
            require(backup.address());
            marks.mark(backup);
            throw e;
          }
          marks.clear(backup);
        });
  }

  /**
   * Deletes a backup, also one that cannot be read. Others keep what they have in common with it.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or {@link
   *     ErrorCode#INVALID_ARGUMENT} when it is a part of the backup of a cluster
   */
  public void delete(SnapshotAddress address) {
    clusters().unlessNeeded(address, () -> using(address, () -> deleteWithMark(address)));
  }

  private void deleteWithMark(SnapshotAddress address) {
    Optional<Backup> backup = repository.find(address).flatMap(ShelvedBackup::readable);
    repository.delete(address);
    backup.ifPresent(marks::clear);
  }

  /**
   * Those of some collection names, sorted, under which there are files of no listed backup: of one
   * that runs or has failed, or of a deleted one before its garbage is collected.
   */
  public List<String> unfinished(Predicate<String> collections) {
    return access.call(() -> repository.unfinished(collections));
  }

  /** The backups whose last verification or restore found damage. */
  public List<SnapshotAddress> damaged() {
    return access.call(() -> marks.among(list()));
  }

  /**
   * Which backups a cluster has made.
   *
   * @param cluster the identities of its data directories
   */
  public BackupOwners owners(Set<UUID> cluster) {
    return new BackupOwners(clusters(), repository, access, cluster);
  }

  /**
   * Frees what deleted and failed backups have left in an object store. It is safe beside running
   * backups, whose collections it skips.
   *
   * @param collections those just backed up. In others, what failed backups have uploaded stays for
   *     a day, to be resumed
   */
  public void collectGarbage(Set<String> collections) {
    progress().begin("deleting unused chunks");
    access.run(() -> repository.collectGarbage(collections, copier));
  }

  /** The backups of whole clusters, which consist of those above. */
  public ClusterShelf clusters() {
    return new ClusterShelf(this, repository, access);
  }

  /** Reads which replicas of a collection were backed up last. */
  public ReplicaHints replicaHints(String collection) {
    return ReplicaHints.read(
        access.isShared() ? Optional.of(repository) : Optional.empty(), collection);
  }

  /** Whether its directory is still there, and not another in its place: a disk can be removed. */
  public boolean isPresent() {
    return access.isPresent();
  }

  /** Puts an encrypted store under another key; see {@link KeyRing#rotate}. */
  public void changeKey(KeyEncryptionKey key) {
    access.run(() -> keyRotation.accept(key));
  }

  /** Ends what is being copied, and lets other processes use the directory; idempotent. */
  @Override
  public void close() {
    access.close();
  }

  /** Does something with an existing backup that nobody else may be at. */
  private void using(SnapshotAddress address, Runnable work) {
    access.alone(
        address,
        () -> {
          access.run(() -> require(address));
          access.run(work);
          return address;
        });
  }

  private void require(SnapshotAddress address) {
    if (repository.find(address).isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_SNAPSHOT,
          "no backup '"
              + address
              + "'; those of the collection are "
              + repository.addresses().stream()
                  .filter(each -> each.collection().equals(address.collection()))
                  .toList());
    }
  }
}
