package io.vicinal.core.backup;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a backup into a directory, with links to the files of others. For one thread. */
final class DirectoryWriter implements BackupRepository.Writer {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryWriter.class);

  private final FileCopy copier;
  private final Compression compression;
  private final Map<BackupFile, StorageDirectory> others;
  private final StorageDirectory home;
  private final Runnable deletion;
  private long addedBytes;

  /**
   * A writer of one backup.
   *
   * @param others files of other backups, each with the directory of its backup
   * @param home its empty directory
   * @param deletion deletes that
   */
  DirectoryWriter(
      FileCopy copier,
      Compression compression,
      Map<BackupFile, StorageDirectory> others,
      StorageDirectory home,
      Runnable deletion) {
    this.copier = copier;
    this.compression = compression;
    this.others = others;
    this.home = home;
    this.deletion = deletion;
  }

  @Override
  public BackupFile add(StorageDirectory from, List<String> directories, String name) {
    BackupFile file =
        new BackupFile(directories, name, from.length(name), copier.hash(from, name), compression);
    StorageDirectory to = file.home(home);
    if (!share(file, to)) {
      copier.store(from, file, to);
      addedBytes += file.length();
    }
    return file;
  }

  /**
   * Has the backup hold a file that another one has. It is read first: what is damaged there would
   * be damaged here, although there is a sound one to copy.
   */
  private boolean share(BackupFile file, StorageDirectory to) {
    StorageDirectory other = others.get(file);
    if (other == null) {
      return false;
    }
    try {
      StorageDirectory shared = file.home(other);
      copier.verify(shared, file);
      shared.link(file.storedName(), to);
      return true;
    } catch (VicinalException e) {
      logger.warn("{} of {} is copied once more", file.path(), other.location(), e);
      to.delete(file.storedName());
      return false;
    }
  }

  @Override
  public long addedBytes() {
    return addedBytes;
  }

  @Override
  public void commit(Backup backup) {
    backup.syncDirectories(home);
    backup.write(home);
  }

  @Override
  public void abort() {
    deletion.run();
  }
}
