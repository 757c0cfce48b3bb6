package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups of whole clusters in a {@link BackupStore}. There is one from when its document is
 * there, which is written after all its parts and deleted before them. Thread safe.
 */
public final class ClusterShelf {
  private static final Pattern FILE = Pattern.compile("cluster-(.+)\\.json");

  private final BackupStore store;
  private final BackupShelf shelf;
  private final StorageDirectory directory;

  ClusterShelf(BackupStore store, BackupShelf shelf, StorageDirectory directory) {
    this.store = store;
    this.shelf = shelf;
    this.directory = directory;
  }

  /** Their names, sorted, with those that cannot be read. */
  public List<String> names() {
    return store.using(() -> names(directory));
  }

  static List<String> names(StorageDirectory directory) {
    return directory.list().stream()
        .map(FILE::matcher)
        .filter(Matcher::matches)
        .map(file -> file.group(1))
        .toList();
  }

  static String file(String name) {
    return "cluster-" + name + ".json";
  }

  /**
   * Refuses a name that any backup has: those of a cluster's name all belong to it.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}
   */
  public void requireFree(String name) {
    requireNone(name);
    List<SnapshotAddress> others = named(name);
    if (!others.isEmpty()) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS,
          "the backups " + others + " exist already; delete them, or choose another name");
    }
  }

  void requireNone(String name) {
    // Some disks do not tell capital letters from small ones.
    if (names().stream().anyMatch(name::equalsIgnoreCase)) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS, "cluster backup '" + name + "' exists already");
    }
  }

  /**
   * Makes one of the backups of its collections, durably.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}, or {@link ErrorCode#DAMAGED_FILE}
   *     when a part is missing
   */
  public synchronized void add(ClusterBackup backup) {
    requireNone(backup.name());
    store.using(
        () -> {
          requireWhole(backup, shelf, directory);
          ChecksummedJson.write(directory, file(backup.name()), backup.toJson());
          return backup;
        });
  }

  /**
   * The one of that name, of which every part is there.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} or {@link ErrorCode#DAMAGED_FILE}
   */
  public ClusterBackup find(String name) {
    requireKnown(name);
    return store.using(() -> read(name, shelf, directory));
  }

  static ClusterBackup read(String name, BackupShelf shelf, StorageDirectory directory) {
    ClusterBackup backup =
        ClusterBackup.ofJson(
            name,
            StoredJson.of(
                ChecksummedJson.read(directory, file(name)),
                directory.location() + "/" + file(name)));
    requireWhole(backup, shelf, directory);
    return backup;
  }

  private static void requireWhole(
      ClusterBackup backup, BackupShelf shelf, StorageDirectory directory) {
    for (SnapshotAddress part : backup.parts()) {
      Instant expected = backup.collections().get(part.collection());
      if (!shelf.has(part) || !shelf.read(part).orThrow().snapshot().createdAt().equals(expected)) {
        throw new DamagedFileException(
            directory.location() + "/" + file(backup.name()),
            0,
            "backup '" + part + "' of " + expected,
            shelf.has(part) ? "another one" : "none");
      }
    }
  }

  /** Reads every file of one; throws as {@link #find} does. */
  public void verify(String name) {
    find(name).parts().forEach(part -> store.verify(store.find(part)));
  }

  /**
   * Deletes one with its parts, also one that cannot be read.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}
   */
  public synchronized void delete(String name) {
    requireKnown(name);
    store.using(
        () -> {
          directory.delete(file(name));
          directory.sync();
          return name;
        });
    named(name).forEach(store::delete);
  }

  /** Deletes the backup of a collection, unless one of a cluster needs it. */
  synchronized void unlessNeeded(SnapshotAddress part, Runnable deletion) {
    if (names().contains(part.snapshot())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "backup '"
              + part
              + "' is a part of cluster backup '"
              + part.snapshot()
              + "'; delete that as a whole");
    }
    deletion.run();
  }

  private List<SnapshotAddress> named(String name) {
    return store.using(
        () ->
            shelf.collections().stream()
                .map(each -> new SnapshotAddress(each, name))
                .filter(shelf::has)
                .toList());
  }

  private void requireKnown(String name) {
    if (!names().contains(name)) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_SNAPSHOT,
          "no cluster backup '" + name + "'; the complete ones are " + names());
    }
  }
}
