package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The layout of a {@link BackupStore} on its medium. A backup exists exactly while its document
 * does. Thread safe, as long as no two threads work on the same backup.
 */
sealed interface BackupRepository permits DirectoryRepository, ObjectRepository {
  /** Writes one backup. For one thread. */
  interface Writer {
    /** Copies a file, except for what the store has already. */
    BackupFile add(StorageDirectory from, List<String> directories, String name);

    /** The bytes that the store did not have, before compression. */
    long addedBytes();

    /** Makes all files durable, and then the document. */
    void commit(Backup backup);

    /** Cleans up after a failure, also one of {@link #commit}. */
    void abort();
  }

  /** The same repository for one piece of work, which may be cancelled. */
  default BackupRepository viewFor(Progress progress) {
    return this;
  }

  /** Where it is, for messages. */
  String location();

  /** The names of all backups, sorted. */
  List<SnapshotAddress> addresses();

  /** Reads the documents of the backups that are wanted. */
  List<ShelvedBackup> list(Predicate<SnapshotAddress> wanted);

  /** See {@link BackupStore#unfinished}. */
  List<String> unfinished(Predicate<String> collections);

  /** Reads the document of a backup; empty if there is none. */
  Optional<ShelvedBackup> find(SnapshotAddress address);

  /**
   * Begins a backup.
   *
   * @throws VicinalException {@link ErrorCode#SNAPSHOT_EXISTS}
   */
  Writer begin(SnapshotAddress address, Compression compression, FileCopy copier);

  /**
   * Writes the content of a file to a stream.
   *
   * @throws DamagedFileException if it is not what was backed up
   */
  void read(SnapshotAddress address, BackupFile file, OutputStream target, FileCopy copier);

  /** Deletes a backup, without harm to others. */
  void delete(SnapshotAddress address);

  /** See {@link BackupStore#collectGarbage}. */
  void collectGarbage(Set<String> collections, FileCopy copier);

  /** The names of the documents that belong to no single backup, sorted. */
  List<String> documents();

  /** Reads one of those; empty if there is none. */
  Optional<StoredJson> readDocument(String name);

  /** Creates or replaces one, atomically and durably. */
  void writeDocument(String name, ObjectNode content);

  /** Deletes one durably, if it exists. */
  void deleteDocument(String name);
}
