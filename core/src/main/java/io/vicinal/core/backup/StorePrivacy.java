package io.vicinal.core.backup;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;

import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Keeps new backups from other users, unless their store is shared. It changes no mode.
 *
 * <p>A store is shared if others can enter its {@code collections}, as in one that an earlier
 * release has made. A new store is shared if its directory admits a group and nobody else: unlike
 * the mode of a plain {@code mkdir}, that is somebody's decision.
 */
final class StorePrivacy {
  private StorePrivacy() {}

  /** Opens the directory of a store, and creates it if there is none. */
  static StorageDirectory open(Path path) {
    FileSystemDirectory root = FileSystemDirectory.openPrivate(path);
    return isShared(root) ? root : root.creatingPrivately();
  }

  private static boolean isShared(FileSystemDirectory root) {
    if (root.subdirectories().contains(DirectoryRepository.COLLECTIONS)) {
      Set<PosixFilePermission> mode =
          root.subdirectory(DirectoryRepository.COLLECTIONS).permissions();
      return mode.contains(GROUP_EXECUTE) || mode.contains(OTHERS_EXECUTE);
    }
    Set<PosixFilePermission> mode = root.permissions();
    return mode.contains(GROUP_EXECUTE) && !mode.contains(OTHERS_EXECUTE);
  }
}
