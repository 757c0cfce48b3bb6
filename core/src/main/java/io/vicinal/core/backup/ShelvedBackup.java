package io.vicinal.core.backup;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import java.time.Instant;
import java.util.Optional;

/**
 * A backup that a store lists, whether or not the backup can be read. Immutable.
 *
 * <p>The record keeps its name because the API method {@link BackupStore#list()} returns it.
 *
 * @param address its name
 * @param readable the backup, if it can be read
 * @param damage why it cannot, otherwise
 */
public record ShelvedBackup(
    SnapshotAddress address, Optional<Backup> readable, Optional<VicinalException> damage) {
  static ShelvedBackup of(Backup backup) {
    return new ShelvedBackup(backup.address(), Optional.of(backup), Optional.empty());
  }

  static ShelvedBackup damaged(SnapshotAddress address, VicinalException why) {
    return new ShelvedBackup(address, Optional.empty(), Optional.of(why));
  }

  /** When the snapshot was made; nobody knows that of a damaged one, which comes last. */
  Instant createdAt() {
    return readable.map(backup -> backup.snapshot().createdAt()).orElse(Instant.MAX);
  }

  /** The backup, or what is wrong with it. */
  Backup orThrow() {
    damage.ifPresent(why -> {
      throw why;
    });
    return readable.orElseThrow();
  }
}
