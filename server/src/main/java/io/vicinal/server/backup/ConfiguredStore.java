package io.vicinal.server.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.encryption.KeyEncryptionKey;

/**
 * A store that the node's configuration names. Its medium may fail, or come later than the node:
 * then requests are refused, and the next one tries again. Thread safe.
 */
public sealed interface ConfiguredStore extends AutoCloseable permits DirectoryStore, BucketStore {
  /** What callers name it by. */
  String name();

  /**
   * Its backups.
   *
   * @throws VicinalException if it cannot be opened
   */
  BackupStore backups();

  /**
   * Must precede a change. A directory has no owner, but each backup in it has.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} if it belongs to another cluster
   */
  default void requireOwned(Progress progress) {}

  /** Takes it over from another cluster. */
  default void claim() {}

  /** Whether it may still need a former key of the node, right after the start. */
  boolean mayNeedFormerKey();

  /**
   * Puts it under another key.
   *
   * @throws VicinalException if it is unavailable: the former key is still needed then
   */
  void changeKey(KeyEncryptionKey key);

  /** How old its backups are. */
  NewestBackups newest();

  @Override
  void close();
}
