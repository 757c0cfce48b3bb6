package io.vicinal.cluster.backup;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A restoration in place that fails. Before the catalog has changed the collection has to stay;
 * afterwards it must not acknowledge writes, which the next start would delete with it.
 */
class FailedRestoreTest {
  /** Those of the metadata, of the replaced collection and of the restored one. */
  private static final int ALL_LOGS = 3;

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();

  @Test
  void theReplacedCollectionTakesNoWritesAfterAWantOfMemory() {
    try (ShardedDatabase database =
        failingBy(() -> {
          throw new OutOfMemoryError("simulated");
        })) {
      ShardedCollection replaced = fill(database);
      assertThatThrownBy(() -> restore(database)).isInstanceOf(OutOfMemoryError.class);
      assertReplaced(replaced);
    }
  }

  @Test
  void aFailureOfTheDiskDoesNotPassForARefusal() {
    try (ShardedDatabase database =
        failingBy(() -> {
          throw new VicinalException(ErrorCode.STORAGE_FAILURE, "simulated");
        })) {
      ShardedCollection replaced = fill(database);
      assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> restore(database), "simulated");
      assertReplaced(replaced);
    }
  }

  @Test
  void theCollectionStaysWhenThereIsNoMemoryToOpenAllRestoredShards() {
    try (ShardedDatabase database = open(disk, logs)) {
      ShardedCollection points = database.createCollection(Points.spec(4));
      points.upsert(Points.points(0, 2000));
      points.createSnapshot("one", Optional.empty());
      long sealed = database.allocator().getAllocatedMemory();
      points.upsert(Points.points(2000, 2001));
      database.allocator().setLimit(database.allocator().getAllocatedMemory() + sealed / 2);

      assertThatThrownBy(() -> restore(database)).hasStackTraceContaining("OutOfMemoryException");

      database.allocator().setLimit(Long.MAX_VALUE);
      points.upsert(Points.points(2001, 2002));
      assertThat(Points.all(database.collection("points"))).hasSize(2002);
      assertThat(new PreparedFiles(disk).names()).isEmpty();
      restore(database);
      assertThat(Points.all(database.collection("points"))).hasSize(2000);
    }
  }

  @Test
  void aLogThatCannotBeginDoesNotPassForARefusal() {
    try (ShardedDatabase database = open(disk, logs)) {
      ShardedCollection replaced = fill(database);
      logs.fillTheDisk();

      assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> restore(database), "was restored");

      assertReplaced(replaced);
    }
  }

  @Test
  void aBackupThatCannotFitIsRefusedBeforeItIsRead() {
    try (ShardedDatabase database = open(disk, logs);
        BackupStore store =
            BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      fill(database);
      long bytes = database.backUp("points@one", store).bytes();
      disk.capacity(bytes);
      assertRefused(
          ErrorCode.STORAGE_FAILURE,
          () ->
              database.restoreBackup(store, "points@one", "copy", RestoreOptions.of(Existing.KEPT)),
          "needs " + bytes + " bytes");
      disk.capacity(Long.MAX_VALUE);
    }
  }

  private static ShardedCollection fill(ShardedDatabase database) {
    ShardedCollection points = database.createCollection(Points.spec(1));
    points.upsert(Points.points(0, 1));
    points.createSnapshot("one", Optional.empty());
    points.upsert(Points.points(1, 2));
    return points;
  }

  private static void restore(ShardedDatabase database) {
    database.restoreCollection("points@one", "points", Existing.REPLACED);
  }

  private void assertReplaced(ShardedCollection replaced) {
    assertRefused(ErrorCode.UNAVAILABLE, () -> replaced.upsert(Points.points(2, 3)), "points");
    try (ShardedDatabase again = open(disk.afterPowerFailure(Unsynced.KEPT, 0), logs.restarted())) {
      assertThat(Points.all(again.collection("points"))).hasSize(1);
    }
  }

  private ShardedDatabase failingBy(Runnable failure) {
    StorageDirectory failing =
        new ForwardingDirectory(disk) {
          @Override
          public StorageDirectory subdirectory(String name) {
            if (logs.onDisk().size() == ALL_LOGS && name.startsWith(Catalog.DIRECTORY_PREFIX)) {
              failure.run();
            }
            return disk.subdirectory(name);
          }
        };
    return open(failing, logs);
  }

  private static ShardedDatabase open(StorageDirectory files, SimulatedReplicatedLogs kept) {
    return SimulatedDatabase.openStill(files, kept);
  }
}
