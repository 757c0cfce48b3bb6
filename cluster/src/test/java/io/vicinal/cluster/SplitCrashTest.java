package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.cluster.log.SimulatedReplicatedLogs;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

/** Lets the power fail after each operation on the disk of a split, with simulated logs. */
class SplitCrashTest {
  private final FaultyDirectory loaded = FaultyDirectory.create();
  private final SimulatedReplicatedLogs loadedLogs = SimulatedReplicatedLogs.create();

  @Test
  void losesNeitherRecordsNorSnapshotsWhereverThePowerFails() {
    Snapshot snapshot = load();
    Set<String> stages = new HashSet<>();
    boolean crashed = true;
    for (int operations = 1; crashed; operations++) {
      FaultyDirectory disk = loaded.afterPowerFailure(Unsynced.DROPPED, 0).crashAfter(operations);
      SimulatedReplicatedLogs logs = loadedLogs.restarted();
      crashed = crashesInASplit(disk, logs);
      for (Unsynced unsynced : List.of(Unsynced.DROPPED, Unsynced.KEPT, Unsynced.TORN)) {
        try (ShardedDatabase database =
            open(disk.afterPowerFailure(unsynced, operations), logs.restarted())) {
          stages.add(
              database.collection("points").shards()
                  + " "
                  + database.clusterChanges().pendingSplits());
          assertThatCode(() -> check(database, snapshot))
              .as("crash after %d, %s", operations, unsynced)
              .doesNotThrowAnyException();
        }
      }
    }
    assertThat(stages).containsOnly("1 {}", "1 {points=2}", "2 {}");
  }

  private Snapshot load() {
    try (ShardedDatabase database = open(loaded, loadedLogs)) {
      ShardedCollection points = database.createCollection(Points.spec(1));
      points.upsert(Points.points(0, 8));
      Snapshot snapshot = points.createSnapshot("s", Optional.empty());
      points.delete(List.of(RecordId.of(0)));
      points.upsert(Points.points(8, 9));
      return snapshot;
    }
  }

  private static boolean crashesInASplit(FaultyDirectory disk, SimulatedReplicatedLogs logs) {
    try (ShardedDatabase database = open(disk, logs)) {
      disk.whilePowered(() -> database.clusterChanges().split("points", 2));
    } catch (PowerFailure e) {
      return true;
    }
    return disk.hasFailed();
  }

  private static void check(ShardedDatabase database, Snapshot snapshot) {
    ShardedCollection points = database.collection("points");
    ShardSplitTest.assertHas(points, Points.points(1, 9));

    database.clusterChanges().split("points", 2);
    points.upsert(Points.points(9, 12));

    ShardSplitTest.assertHas(points, Points.points(1, 12));
    assertThat(points.snapshots()).containsExactly(snapshot);
    ShardSplitTest.assertHas(database.collection("points@s"), Points.points(0, 8));
  }

  private static ShardedDatabase open(FaultyDirectory disk, SimulatedReplicatedLogs logs) {
    return ShardedDatabase.open(
        disk,
        ShardedOptions.DEFAULT.withThreads(1, 1),
        Membership.ALONE,
        new RootAllocator(),
        DatabaseThreads.none(),
        node -> logs);
  }
}
