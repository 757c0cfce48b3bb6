package io.vicinal.core.backup;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the backups in which a verification or a restore has found damage, so that retention does
 * not count them. A mark is a document whose name says all. Thread safe.
 */
record DamageMarks(BackupRepository repository) {
  private static final Logger logger = LoggerFactory.getLogger(DamageMarks.class);

  /** Those of some backups that are marked. */
  List<SnapshotAddress> among(List<ShelvedBackup> backups) {
    Set<String> documents = Set.copyOf(repository.documents());
    return backups.stream()
        .flatMap(each -> each.readable().stream())
        .filter(backup -> documents.contains(name(backup)))
        .map(Backup::address)
        .toList();
  }

  void mark(Backup backup) {
    attempt(
        backup,
        () ->
            repository.writeDocument(
                name(backup),
                ObjectLayout.newDocument().put("backup", backup.address().toString())));
  }

  void clear(Backup backup) {
    attempt(
        backup,
        () -> {
          if (repository.documents().contains(name(backup))) {
            repository.deleteDocument(name(backup));
          }
        });
  }

  /** A store that is full or read-only can still be verified and restored from. */
  private static void attempt(Backup backup, Runnable change) {
    try {
      change.run();
    } catch (VicinalException e) {
      logger.warn(
          "cannot record whether backup '{}' is damaged: {}", backup.address(), e.getMessage());
    }
  }

  /** With the snapshot's time, since a later backup may get the same address. */
  private static String name(Backup backup) {
    String identity = backup.address() + " " + backup.snapshot().createdAt().toEpochMilli();
    return "damaged-" + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + ".json";
  }
}
