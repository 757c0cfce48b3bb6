package io.vicinal.server.backup;

import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The times of the newest backups in a store, for metrics, which wait for no store. Thread safe.
 */
public final class NewestBackups {
  private static final Logger LOG = LoggerFactory.getLogger(NewestBackups.class);

  private volatile Map<String, Instant> ofCollections = Map.of();
  private volatile Instant ofCluster = Instant.EPOCH;

  /** By collection. */
  public Map<String, Instant> ofCollections() {
    return ofCollections;
  }

  /** That of a complete cluster backup; the epoch if there is none. */
  public Instant ofCluster() {
    return ofCluster;
  }

  /** Reads them anew. After a failure the former times stay, and grow old. */
  synchronized void refresh(BackupStore store) {
    try {
      Map<String, Instant> found = new HashMap<>();
      // The oldest come first.
      store.list().stream()
          .flatMap(each -> each.readable().stream())
          .forEach(backup -> found.put(backup.spec().name(), backup.snapshot().createdAt()));
      ofCollections = Map.copyOf(found);
      ofCluster =
          store.clusters().list().whole().stream()
              .filter(backup -> backup.missing().isEmpty())
              .map(ClusterBackup::createdAt)
              .max(Comparator.naturalOrder())
              .orElse(Instant.EPOCH);
    } catch (VicinalException e) {
      LOG.warn("backups cannot be listed: {}", e.getMessage());
    }
  }

  void clear() {
    ofCollections = Map.of();
    ofCluster = Instant.EPOCH;
  }
}
