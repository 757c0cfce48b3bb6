package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.io.OutputStream;
import java.io.Writer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** Backups in {@code collections/COLLECTION/SNAPSHOT/}, which share files by hard links. */
final class DirectoryRepository implements BackupRepository {
  static final String COLLECTIONS = "collections";
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private final StorageDirectory root;
  private final StorageDirectory collections;

  private DirectoryRepository(StorageDirectory root) {
    this.root = root;
    this.collections = root.subdirectory(COLLECTIONS);
  }

  /**
   * Opens the repository of a directory that nobody else uses, and deletes what was not finished.
   */
  static DirectoryRepository open(StorageDirectory directory) {
    String file = DataDirectory.BACKUPS_FILE;
    directory.deleteTemporaryFiles();
    if (directory.exists(file)) {
      requireKnown(directory);
    } else {
      ChecksummedJson.write(
          directory, file, ChecksummedJson.create().put("formatVersion", VERSIONS.newest()));
    }
    DirectoryRepository repository = new DirectoryRepository(directory);
    repository.deleteUnfinished();
    return repository;
  }

  private static void requireKnown(StorageDirectory directory) {
    String file = DataDirectory.BACKUPS_FILE;
    StoredJson.of(ChecksummedJson.read(directory, file), directory.location() + "/" + file)
        .requireVersion(VERSIONS);
  }

  /** The repository of a directory that is open for reading. */
  static DirectoryRepository inspect(StorageDirectory directory) {
    requireKnown(directory);
    return new DirectoryRepository(directory);
  }

  private void deleteUnfinished() {
    for (String collection : collections()) {
      withoutDocument(collection).forEach(collections.subdirectory(collection)::deleteSubdirectory);
    }
  }

  private List<String> withoutDocument(String collection) {
    return subdirectories(collections.subdirectory(collection)).stream()
        .filter(name -> !has(new SnapshotAddress(collection, name)))
        .toList();
  }

  @Override
  public List<String> unfinished(Predicate<String> wanted) {
    return collections().stream()
        .filter(wanted)
        .filter(collection -> !withoutDocument(collection).isEmpty())
        .toList();
  }

  /** The names of the collections that there are, or were, backups of, sorted. */
  private List<String> collections() {
    return subdirectories(collections);
  }

  /** Those that can be ours: what keeps the disk may have others there. */
  private static List<String> subdirectories(StorageDirectory directory) {
    return directory.subdirectories().stream().filter(StorageDirectory::isName).toList();
  }

  @Override
  public String location() {
    return root.location();
  }

  @Override
  public List<SnapshotAddress> addresses() {
    return collections().stream().flatMap(each -> addresses(each).stream()).toList();
  }

  private List<SnapshotAddress> addresses(String collection) {
    return collections().contains(collection)
        ? subdirectories(collections.subdirectory(collection)).stream()
            .map(name -> new SnapshotAddress(collection, name))
            .filter(this::has)
            .toList()
        : List.of();
  }

  private boolean has(SnapshotAddress address) {
    // By what is listed: a disk may find a name that differs in case, or say no when it fails.
    return isListed(address) && home(address).list().contains(Backup.FILE);
  }

  private boolean isListed(SnapshotAddress address) {
    return collections().contains(address.collection())
        && collections
            .subdirectory(address.collection())
            .subdirectories()
            .contains(address.snapshot());
  }

  /** The directory of a backup, which is made if there is none. */
  StorageDirectory home(SnapshotAddress address) {
    return collections.subdirectory(address.collection()).subdirectory(address.snapshot());
  }

  @Override
  public Writer begin(SnapshotAddress address, Compression compression, FileCopy copier) {
    Map<BackupFile, StorageDirectory> others = new HashMap<>();
    for (SnapshotAddress other : addresses(address.collection())) {
      read(other)
          .readable()
          .ifPresent(backup -> backup.files().forEach(file -> others.put(file, home(other))));
    }
    return new DirectoryWriter(copier, compression, others, create(address), () -> delete(address));
  }

  /**
   * An empty directory for a new backup.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS} when there is one, or one whose name
   *     is the same to some disks
   */
  private StorageDirectory create(SnapshotAddress address) {
    StorageDirectory home = collections.subdirectory(address.collection());
    if (!collections().contains(address.collection())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection '"
              + address.collection()
              + "' has the directory of another one on the disk of the backups, which does not tell"
              + " capital letters from small ones");
    }
    if (isListed(address) && !has(address)) {
      // A former one that could not be deleted.
      home.deleteSubdirectory(address.snapshot());
    }
    for (String name : home.subdirectories()) {
      if (name.equalsIgnoreCase(address.snapshot())) {
        throw new VicinalException(
            ErrorCode.SNAPSHOT_EXISTS,
            "backup '" + new SnapshotAddress(address.collection(), name) + "' exists already");
      }
    }
    return home.subdirectory(address.snapshot());
  }

  @Override
  public List<ShelvedBackup> list(Predicate<SnapshotAddress> wanted) {
    return addresses().stream().filter(wanted).flatMap(each -> find(each).stream()).toList();
  }

  @Override
  public Optional<ShelvedBackup> find(SnapshotAddress address) {
    return Optional.of(address)
        .filter(this::has)
        .map(this::read)
        // Not one that was deleted meanwhile.
        .filter(found -> found.readable().isPresent() || has(address));
  }

  @Override
  public void read(SnapshotAddress address, BackupFile file, OutputStream target, FileCopy copier) {
    copier.read(file.home(home(address)), file, target);
  }

  /** Reads the document of a backup that there is. */
  ShelvedBackup read(SnapshotAddress address) {
    try {
      StorageDirectory home = home(address);
      return ShelvedBackup.of(
          Backup.read(home).requireAt(address, home.location() + "/" + Backup.FILE));
    } catch (VicinalException e) {
      return ShelvedBackup.damaged(address, e);
    }
  }

  /** Deletes a backup, or what there is of one: its document first, so that no half is left. */
  @Override
  public void delete(SnapshotAddress address) {
    StorageDirectory home = home(address);
    home.delete(Backup.FILE);
    home.sync();
    // Under another name first: who is about to share its files would make parts of it anew.
    StorageDirectory collection = collections.subdirectory(address.collection());
    String gone = UUID.randomUUID().toString();
    collection.renameSubdirectory(address.snapshot(), gone);
    collection.deleteSubdirectory(gone);
  }

  @Override
  public void collectGarbage(Set<String> names, FileCopy copier) {
    // The file system frees a file with its last link.
  }

  @Override
  public List<String> documents() {
    return root.list();
  }

  @Override
  public Optional<StoredJson> readDocument(String name) {
    return documents().contains(name)
        ? Optional.of(StoredJson.of(ChecksummedJson.read(root, name), location() + "/" + name))
        : Optional.empty();
  }

  @Override
  public void writeDocument(String name, ObjectNode content) {
    ChecksummedJson.write(root, name, content);
  }

  @Override
  public void deleteDocument(String name) {
    root.delete(name);
    root.sync();
  }
}
