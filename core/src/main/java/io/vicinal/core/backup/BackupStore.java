package io.vicinal.core.backup;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Copies of snapshots in a directory that is on another disk than the database. Each can be
 * restored, and deleted, without the others. What several have in common is written once, where the
 * disk has hard links: a backup of every day takes as much as was changed since that of the day
 * before. The format is in {@code docs/format/backup.md}.
 *
 * <p>One process at a time has it open. Thread safe: several backups can be made, read and deleted
 * at once, and who wants one that another is at is told to try again.
 */
public final class BackupStore implements AutoCloseable {
  /** The directory of the only shard of an embedded collection. */
  public static final String FIRST_SHARD = "shard-0";

  private final DirectoryLock lock;
  private final KeyRing keys;
  private final BackupShelf shelf;
  private final ClusterShelf clusters;
  private final Compression compression;
  private final FileCopy copier = new FileCopy(this::requireOpen);

  /** Held for reading by whoever uses the directory, and for writing by who closes it. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  /** Backups that are being written, read or deleted. */
  private final Set<SnapshotAddress> busy = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  private BackupStore(DirectoryLock lock, KeyRing keys, Compression compression) {
    this.lock = lock;
    this.keys = keys;
    this.shelf = BackupShelf.open(keys.files());
    this.clusters = new ClusterShelf(this, shelf, keys.files());
    this.compression = compression;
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
    return open(FileSystemDirectory.open(path), compression, encryption);
  }

  /** As above, for any storage directory. */
  public static BackupStore open(
      StorageDirectory directory, Compression compression, Encryption encryption) {
    DataDirectory.BACKUPS.require(directory);
    DirectoryLock lock = directory.lock();
    try {
      return new BackupStore(lock, encryption.open(directory), compression);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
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
    SnapshotAddress address = new SnapshotAddress(spec.name(), snapshot.name());
    clusters.requireNone(snapshot.name());
    return alone(
        address,
        () -> {
          StorageDirectory home = using(() -> shelf.create(address));
          try {
            // This reads the whole snapshot: who closes the store does not wait for it.
            StorageDirectory source = files.get();
            return using(() -> write(spec, snapshot, source, home));
          } catch (RuntimeException e) {
            deleteAfter(e, address);
            throw e;
          }
        });
  }

  private Backup write(
      CollectionSpec spec, Snapshot snapshot, StorageDirectory files, StorageDirectory home) {
    BackupWriter writer = new BackupWriter(copier, compression, filesOf(spec.name()));
    writer.copy(files, home);
    Backup backup = new Backup(spec, snapshot, writer.files(), writer.addedBytes());
    backup.write(home);
    return backup;
  }

  /** Where the files of the backups of a collection are. Those of damaged ones are left out. */
  private Map<BackupFile, StorageDirectory> filesOf(String collection) {
    Map<BackupFile, StorageDirectory> files = new HashMap<>();
    for (SnapshotAddress address : shelf.addresses(collection)) {
      shelf
          .read(address)
          .readable()
          .ifPresent(
              backup -> backup.files().forEach(file -> files.put(file, shelf.home(address))));
    }
    return files;
  }

  private void deleteAfter(RuntimeException cause, SnapshotAddress address) {
    try {
      using(
          () -> {
            shelf.delete(address);
            return address;
          });
    } catch (RuntimeException e) {
      // The next opening deletes it.
      cause.addSuppressed(e);
    }
  }

  /** What there is, by collection, the oldest first; those that cannot be read come last. */
  public List<ShelvedBackup> list() {
    return using(
        () -> {
          List<ShelvedBackup> all = new ArrayList<>();
          shelf.collections().forEach(collection -> all.addAll(list(collection)));
          return all;
        });
  }

  private List<ShelvedBackup> list(String collection) {
    return shelf.addresses(collection).stream()
        .map(shelf::read)
        // Not one that was deleted meanwhile.
        .filter(each -> each.readable().isPresent() || shelf.has(each.address()))
        .sorted(Comparator.comparing(ShelvedBackup::createdAt))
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
    return using(
        () -> {
          if (shelf.has(address)) {
            ShelvedBackup found = shelf.read(address);
            if (found.readable().isPresent() || shelf.has(address)) {
              return found.orThrow();
            }
          }
          // One that cannot be read may be the one that is meant.
          List<Backup> known =
              list(address.collection()).stream().map(ShelvedBackup::orThrow).toList();
          Snapshot chosen = address.choose(known.stream().map(Backup::snapshot).toList());
          return known.stream()
              .filter(each -> each.snapshot().equals(chosen))
              .findFirst()
              .orElseThrow();
        });
  }

  /**
   * Reads every file of a backup.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} when it was deleted, or {@link
   *     ErrorCode#DAMAGED_FILE} naming the first file that is not what was copied
   */
  public void verify(Backup backup) {
    using(
        backup.address(),
        () -> {
          StorageDirectory home = shelf.require(backup.address());
          backup.files().forEach(file -> copier.verify(file.home(home), file));
          return backup;
        });
  }

  /**
   * Has an empty directory hold the files of a backup, durably: what {@link #create} was given.
   *
   * @throws VicinalException as {@link #verify} does
   */
  public void restore(Backup backup, StorageDirectory target) {
    using(
        backup.address(),
        () -> {
          StorageDirectory home = shelf.require(backup.address());
          backup.files().forEach(file -> copier.restore(file.home(home), file, file.home(target)));
          backup.files().stream()
              .map(BackupFile::directories)
              .distinct()
              .forEach(directories -> BackupFile.home(target, directories).sync());
          return backup;
        });
  }

  /**
   * Deletes a backup, also one that cannot be read. Others keep what they have in common with it.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}, or {@link
   *     ErrorCode#INVALID_ARGUMENT} when it is a part of the backup of a cluster
   */
  public void delete(SnapshotAddress address) {
    clusters.unlessNeeded(address, () -> remove(address));
  }

  private void remove(SnapshotAddress address) {
    using(
        address,
        () -> {
          StorageDirectory unused = shelf.require(address);
          shelf.delete(address);
          return address;
        });
  }

  /** The backups of whole clusters, which consist of those above. */
  public ClusterShelf clusters() {
    return clusters;
  }

  /** Whether its directory is still there, and not another in its place: a disk can be removed. */
  public boolean isPresent() {
    return lock.isPresent();
  }

  /** Puts an encrypted store under another key; see {@link KeyRing#rotate}. */
  public void changeKey(KeyEncryptionKey key) {
    using(
        () -> {
          keys.rotate(key);
          return key;
        });
  }

  /** Ends what is being copied, and lets other processes use the directory; idempotent. */
  @Override
  public void close() {
    closed = true;
    use.writeLock().lock();
    try {
      lock.close();
    } finally {
      use.writeLock().unlock();
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the backups in " + keys.files().location() + " are closed");
    }
  }

  <T> T using(Supplier<T> work) {
    use.readLock().lock();
    try {
      requireOpen();
      return work.get();
    } finally {
      use.readLock().unlock();
    }
  }

  /** Does something with a backup that nobody else may be at. */
  private <T> T using(SnapshotAddress address, Supplier<T> work) {
    return alone(address, () -> using(work));
  }

  private <T> T alone(SnapshotAddress address, Supplier<T> work) {
    if (!busy.add(address)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "backup '"
              + address
              + "' is being written, read or deleted; try again when that is done");
    }
    try {
      return work.get();
    } finally {
      busy.remove(address);
    }
  }
}
