package io.vicinal.core;

import io.vicinal.api.Snapshot;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.StateVerifier;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a snapshot of an embedded collection to where backups are, by way of links to its files.
 *
 * @param directory of the database
 */
record SnapshotBackup(StorageDirectory directory) {
  private static final Logger logger = LoggerFactory.getLogger(SnapshotBackup.class);

  Backup create(EmbeddedCollection source, Snapshot chosen, BackupStore backups) {
    // No collection has such a name, now or later; after a crash the next opening deletes it.
    String links = Catalog.DIRECTORY_PREFIX + "links-" + UUID.randomUUID();
    try {
      return backups.createFrom(
          source.spec(),
          source.engine().schemas().history(),
          chosen,
          copy -> {
            StorageDirectory home = directory.subdirectory(links);
            StorageDirectory shard = home.subdirectory(BackupStore.FIRST_SHARD);
            source.engine().snapshots().copy(chosen, shard, List.of());
            copy.accept(home);
            StateVerifier.verifyAfterBackup(
                shard, () -> source.engine().snapshots().verify(chosen));
          });
    } finally {
      release(links);
    }
  }

  private void release(String links) {
    try {
      directory.deleteSubdirectory(links);
    } catch (RuntimeException e) {
      logger.warn("files of a snapshot that was copied stay until the next start", e);
    }
  }
}
