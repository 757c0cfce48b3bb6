package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.UnsupportedFormatException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, writes and deletes the backups of whole clusters in a {@link BackupStore}. A cluster
 * backup exists while its document does. The document is written after all parts, and deleted
 * before them. Thread safe.
 *
 * <p>The class keeps its name because the API method {@link BackupStore#clusters} returns it.
 */
public final class ClusterShelf {
  private static final Logger logger = LoggerFactory.getLogger(ClusterShelf.class);
  private static final String COMPLETE = "cluster-";
  private static final String UNFINISHED = "unfinished-";
  private static final String SUFFIX = ".json";

  private final BackupStore store;
  private final BackupRepository repository;
  private final StoreAccess access;

  /**
   * All cluster backups.
   *
   * @param whole the oldest first
   * @param unreadable what is wrong with each of the others, by name
   */
  public record Listing(List<ClusterBackup> whole, Map<String, VicinalException> unreadable) {}

  ClusterShelf(BackupStore store, BackupRepository repository, StoreAccess access) {
    this.store = store;
    this.repository = repository;
    this.access = access;
  }

  /** Their names, sorted, with those that cannot be read. */
  public List<String> names() {
    return access.call(() -> names(repository));
  }

  static List<String> names(BackupRepository repository) {
    return names(repository, COMPLETE);
  }

  private static List<String> names(BackupRepository repository, String prefix) {
    return repository.documents().stream()
        .filter(file -> file.startsWith(prefix) && file.endsWith(SUFFIX))
        .map(file -> file.substring(prefix.length(), file.length() - SUFFIX.length()))
        .toList();
  }

  static String file(String name) {
    return COMPLETE + name + SUFFIX;
  }

  /** Reads the documents of all. */
  public Listing list() {
    List<String> names = names();
    Map<SnapshotAddress, ShelvedBackup> parts = access.call(() -> parts(repository, names));
    List<ClusterBackup> whole = new ArrayList<>();
    Map<String, VicinalException> unreadable = new TreeMap<>();
    for (String name : names) {
      try {
        access.call(() -> read(name, repository, parts)).ifPresent(whole::add);
      } catch (VicinalException e) {
        if (e.code() == ErrorCode.UNAVAILABLE) {
          throw e;
        }
        unreadable.put(name, e);
      }
    }
    whole.sort(Comparator.comparing(ClusterBackup::createdAt));
    return new Listing(whole, unreadable);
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
          "the backups " + others + " exist already; choose another name");
    }
  }

  void requireNone(String name) {
    // Some disks do not tell capital letters from small ones.
    if (names().stream().anyMatch(name::equalsIgnoreCase)) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS, "cluster backup '" + name + "' exists already");
    }
  }

  /** Notes what one is going to consist of, so that its remains can be told from other backups. */
  public void begin(ClusterBackup backup) {
    access.run(
        () -> repository.writeDocument(UNFINISHED + backup.name() + SUFFIX, backup.toJson()));
  }

  /** The names of those that were begun and not {@linkplain #end ended}: running or interrupted. */
  public List<String> unfinished() {
    return access.call(() -> names(repository, UNFINISHED));
  }

  /** The names of all that may have parts: the {@link #unfinished} ones and the complete ones. */
  public List<String> begun() {
    // In this order, since one is added before it is ended.
    List<String> all = new ArrayList<>(unfinished());
    all.addAll(names());
    return all;
  }

  /** What {@link #begin} was given, until {@link #end}. */
  public Optional<ClusterBackup> findUnfinished(String name) {
    return access
        .call(() -> repository.readDocument(UNFINISHED + name + SUFFIX))
        .map(json -> ClusterBackup.ofJson(name, json));
  }

  /** Forgets that one was begun, and deletes its parts unless it was {@linkplain #add added}. */
  public void end(ClusterBackup backup) {
    if (!names().contains(backup.name())) {
      access.call(() -> parts(repository, List.of(backup.name()))).values().stream()
          .filter(part ->
              part.createdAt().equals(backup.collections().get(part.address().collection())))
          .forEach(part -> store.delete(part.address()));
    }
    access.run(() -> repository.deleteDocument(UNFINISHED + backup.name() + SUFFIX));
  }

  /**
   * Makes one of the backups of its collections, durably.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}, or {@link ErrorCode#DAMAGED_FILE}
   *     when a part is missing
   */
  public void add(ClusterBackup backup) {
    synchronized (access) {
      requireNone(backup.name());
      access.run(() -> {
        requireWhole(backup, repository, parts(repository, List.of(backup.name())));
        repository.writeDocument(file(backup.name()), backup.toJson());
      });
    }
  }

  /**
   * The one of that name, of which every part is there.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} or {@link ErrorCode#DAMAGED_FILE}
   */
  public ClusterBackup find(String name) {
    return DamageRemedy.advising(
            DamageRemedy.BACKUP, () -> access.call(() -> read(name, repository)))
        .orElseThrow(() -> unknown(name));
  }

  static Optional<ClusterBackup> read(String name, BackupRepository repository) {
    return read(name, repository, parts(repository, List.of(name)));
  }

  private static Optional<ClusterBackup> read(
      String name, BackupRepository repository, Map<SnapshotAddress, ShelvedBackup> parts) {
    Optional<ClusterBackup> backup =
        repository.readDocument(file(name)).map(json -> ClusterBackup.ofJson(name, json));
    backup.ifPresent(found -> requireWhole(found, repository, parts));
    return backup;
  }

  private static Map<SnapshotAddress, ShelvedBackup> parts(
      BackupRepository repository, List<String> names) {
    return repository.list(address -> names.contains(address.snapshot())).stream()
        .collect(Collectors.toMap(ShelvedBackup::address, part -> part));
  }

  private static void requireWhole(
      ClusterBackup backup,
      BackupRepository repository,
      Map<SnapshotAddress, ShelvedBackup> parts) {
    for (SnapshotAddress part : backup.parts()) {
      Instant expected = backup.collections().get(part.collection());
      // It may have been completed after the listing.
      Optional<ShelvedBackup> found =
          Optional.ofNullable(parts.get(part)).or(() -> repository.find(part));
      if (found.isEmpty() || !found.get().orThrow().snapshot().createdAt().equals(expected)) {
        throw new DamagedFileException(
            repository.location() + "/" + file(backup.name()),
            0,
            "backup '" + part + "' of " + expected,
            found.isPresent() ? "another one" : "none");
      }
    }
  }

  /** Reads every file of one; throws as {@link #find} does. */
  public void verify(String name) {
    BackupStore.verifyEach(find(name).parts(), part -> store.verify(store.find(part)));
  }

  /**
   * Deletes one with its parts, also one that cannot be read.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT}
   */
  public void delete(String name) {
    synchronized (access) {
      if (!names().contains(name)) {
        throw unknown(name);
      }
      if (access.isShared()) {
        // Not on a disk, which may be full.
        markUnfinished(name);
      }
      access.run(() -> repository.deleteDocument(file(name)));
      named(name).forEach(store::delete);
      access.run(() -> repository.deleteDocument(UNFINISHED + name + SUFFIX));
    }
  }

  /**
   * Has the parts that an interrupted deletion leaves be cleaned up as those of a failed backup.
   */
  private void markUnfinished(String name) {
    try {
      repository
          .readDocument(file(name))
          .ifPresent(json -> begin(ClusterBackup.ofJson(name, json)));
    } catch (DamagedFileException | UnsupportedFormatException e) {
      logger.info("cluster backup '{}' is deleted unread: {}", name, e.getMessage());
    }
  }

  /** Deletes the backup of a collection, unless one of a cluster needs it. */
  void unlessNeeded(SnapshotAddress part, Runnable deletion) {
    synchronized (access) {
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
  }

  private List<SnapshotAddress> named(String name) {
    return access.call(repository::addresses).stream()
        .filter(each -> each.snapshot().equals(name))
        .toList();
  }

  private VicinalException unknown(String name) {
    return new VicinalException(
        ErrorCode.UNKNOWN_SNAPSHOT,
        "no cluster backup '" + name + "'; the complete ones are " + names());
  }
}
