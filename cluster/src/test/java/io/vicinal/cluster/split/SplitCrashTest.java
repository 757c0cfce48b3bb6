package io.vicinal.cluster.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Lets the power fail after each operation on the disk of a split, with simulated logs. */
class SplitCrashTest {
  private final FaultyDirectory loaded = FaultyDirectory.create();
  private final SimulatedReplicatedLogs loadedLogs = SimulatedReplicatedLogs.create();

  @Test
  void losesNeitherRecordsNorSnapshotsWhereverThePowerFails() {
    Set<String> stages =
        sweep(
            database -> database.admin().split("points", 2),
            database ->
                database.collection("points").shards() + " " + database.admin().pendingSplits());
    assertThat(stages).containsOnly("1 {}", "1 {points=2}", "2 {}");
  }

  @Test
  void losesNothingToAddedAttributesWhereverThePowerFails() {
    Set<String> stages =
        sweep(
            database ->
                assertThat(database.addAttributes("points", Points.TAGS).schema().attributes())
                    .containsAll(Points.TAGS),
            database -> database.collection("points").schema().fieldNames().toString());
    assertThat(stages).containsOnly("[id, v, n]", "[id, v, n, tags]");
  }

  /** Returns the stages that a change was found in after the crashes. */
  private Set<String> sweep(
      Consumer<ShardedDatabase> change, Function<ShardedDatabase, String> stage) {
    Snapshot snapshot = load();
    Set<String> stages = new HashSet<>();
    boolean crashed = true;
    for (int operations = 1; crashed; operations++) {
      FaultyDirectory disk = loaded.afterPowerFailure(Unsynced.DROPPED, 0).crashAfter(operations);
      SimulatedReplicatedLogs logs = loadedLogs.restarted();
      crashed = crashesIn(change, disk, logs);
      for (Unsynced unsynced : Unsynced.triedAt(operations)) {
        try (ShardedDatabase database =
            open(disk.afterPowerFailure(unsynced, operations), logs.restarted())) {
          stages.add(stage.apply(database));
          assertThatCode(() -> check(database, snapshot, change))
              .as("crash after %d, %s", operations, unsynced)
              .doesNotThrowAnyException();
        }
      }
    }
    return stages;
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

  private static boolean crashesIn(
      Consumer<ShardedDatabase> change, FaultyDirectory disk, SimulatedReplicatedLogs logs) {
    try (ShardedDatabase database = open(disk, logs)) {
      disk.whilePowered(() -> change.accept(database));
    } catch (PowerFailure e) {
      return true;
    }
    return disk.hasFailed();
  }

  private static void check(
      ShardedDatabase database, Snapshot snapshot, Consumer<ShardedDatabase> change) {
    ShardedCollection points = database.collection("points");
    ShardSplitTest.assertHas(points, Points.points(1, 9));

    change.accept(database);
    points.upsert(Points.points(9, 12));

    ShardSplitTest.assertHas(points, Points.points(1, 12));
    assertThat(points.snapshots()).containsExactly(snapshot);
    ShardSplitTest.assertHas(database.collection("points@s"), Points.points(0, 8));
  }

  private static ShardedDatabase open(FaultyDirectory disk, SimulatedReplicatedLogs logs) {
    return SimulatedDatabase.openStill(disk, logs);
  }
}
