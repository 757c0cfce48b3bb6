package io.vicinal.server.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.server.config.Options;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store in {@code backups.directory}, whose disk may be removed or replaced. */
public final class DirectoryStore implements ConfiguredStore {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryStore.class);

  private final Path directory;
  private final Compression compression;
  private final NewestBackups newest = new NewestBackups();
  private Encryption encryption;
  private @Nullable BackupStore store;

  private DirectoryStore(Path directory, Compression compression, Encryption encryption) {
    this.directory = directory;
    this.compression = compression;
    this.encryption = encryption;
  }

  /**
   * Opens the directory, if its disk is there.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when it can never be one of
   *     backups
   */
  public static ConfiguredStore open(
      Path directory, Compression compression, Encryption encryption) {
    DirectoryStore store = new DirectoryStore(directory, compression, encryption);
    try {
      BackupStore unused = store.backups();
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      LOG.error("there are no backups until this is mended: {}", e.getMessage());
    }
    return store;
  }

  @Override
  public String name() {
    return "directory";
  }

  @Override
  public NewestBackups newest() {
    return newest;
  }

  @Override
  public synchronized boolean mayNeedFormerKey() {
    return store == null;
  }

  @Override
  public synchronized BackupStore backups() {
    BackupStore open = store;
    if (open != null && !open.isPresent()) {
      // The disk was taken away, or another one is in its place.
      store = null;
      newest.clear();
      open.close();
      open = null;
    }
    if (open == null) {
      open = openStore();
      store = open;
      newest.refresh(open);
    }
    return open;
  }

  private BackupStore openStore() {
    String option = Options.BACKUPS_DIRECTORY.key();
    if (!Files.isDirectory(directory)) {
      // To create it would fill the disk below a mount point.
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          option + ": there is no directory " + directory + "; create it, or mount its disk");
    }
    try {
      return BackupStore.open(directory, compression, encryption);
    } catch (VicinalException e) {
      ErrorCode code =
          e.code() == ErrorCode.INVALID_ARGUMENT ? ErrorCode.INVALID_CONFIGURATION : e.code();
      throw new VicinalException(code, option + ": " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized void changeKey(KeyEncryptionKey key) {
    backups().changeKey(key);
    // Another disk may come that is still under a former one.
    encryption = encryption.followedBy(key);
  }

  @Override
  public synchronized void close() {
    BackupStore open = store;
    if (open != null) {
      open.close();
    }
  }
}
