package io.vicinal.cluster;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.cluster.assembly.NodeAssembly;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.SmallDisk;
import io.vicinal.core.memory.MemoryBudget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.RootAllocator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskShortageIT {
  private static final long SIZE = 64 << 20;
  private static final long TOO_LITTLE = new DiskLevels(SIZE, 0).headroom() - (1 << 20);
  private static final List<String> NODES = List.of("a", "b", "c");

  private final ShardedOptions options =
      ShardedOptions.within(MemoryBudget.ofHeap(256 << 20)).withThreads(1, 1);

  @Test
  void aStandaloneNodeRefusesWhatGrowsAndTakesWhatMakesRoom() {
    SmallDisk disk = new SmallDisk(FaultyDirectory.create(), SIZE);
    try (ShardedDatabase database =
        SimulatedDatabase.open(disk, options, SimulatedReplicatedLogs.create())) {
      ShardedCollection points = database.createCollection(Points.spec(2));
      points.upsert(Points.points(0, 10));
      points.createSnapshot("old", Optional.empty());
      awaitReserve(database);
      disk.leave(0);

      assertThatThrownBy(() -> points.upsert(Points.points(10, 20)))
          .hasMessageContainingAll(disk.location(), "almost full");
      assertThatThrownBy(() -> database.createCollection(Points.spec(1).named("other")))
          .hasMessageContaining("almost full");
      points.delete(List.of(RecordId.of(0)));
      points.deleteSnapshot("old");
      assertThat(Points.all(points)).hasSize(9);
      assertThat(database.status().isReady()).isTrue();

      disk.leave(SIZE);
      points.upsert(Points.points(10, 20));
      assertThat(Points.all(points)).hasSize(19);
    }
  }

  @Test
  void aStandaloneNodeRestartsOnItsFullDiskAndDropsACollection(@TempDir Path folder) {
    SmallDisk disk = new SmallDisk(FileSystemDirectory.open(folder), SIZE);
    try (ShardedDatabase database = openStandalone(folder, disk)) {
      database.createCollection(Points.spec(1)).upsert(Points.points(0, 10));
      fill(database, disk);
    }
    disk.leave(0);

    try (ShardedDatabase database = openStandalone(folder, disk)) {
      assertThat(Points.all(database.collection("points"))).hasSize(10);
      assertThat(folder.resolve("collection-1")).exists();
      database.dropCollection("points");
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> Files.notExists(folder.resolve("collection-1")));
    }
  }

  private ShardedDatabase openStandalone(Path folder, SmallDisk disk) {
    NodeAssembly assembly =
        new NodeAssembly(options, Membership.ALONE, DatabaseThreads.start(options));
    return new ShardedDatabase(
        assembly.start(
            disk,
            new RootAllocator(),
            node -> {
              assertRoomForLogs(disk);
              return assembly.startLogs(folder, node);
            }));
  }

  @Test
  void aShortNodeTakesOnlyTheRestoresThatFreeSpace() {
    SmallDisk disk = new SmallDisk(FaultyDirectory.create(), SIZE);
    RestoreOptions replacing = RestoreOptions.of(Existing.REPLACED);
    try (BackupStore backups =
            BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE);
        ShardedDatabase database =
            SimulatedDatabase.open(disk, options, SimulatedReplicatedLogs.create())) {
      ShardedCollection points = database.createCollection(Points.spec(1));
      points.upsert(Points.points(0, 10));
      points.createSnapshot("small", Optional.empty());
      database.backUp("points@small", backups);
      points.upsert(Points.points(10, 100));
      points.createSnapshot("large", Optional.empty());
      database.backUp("points@large", backups);
      ShardedCollection staged = database.stageCollection(Points.spec(1), Duration.ofHours(1));
      staged.upsert(Points.points(0, 3));
      awaitReserve(database);
      disk.leave(TOO_LITTLE);

      assertShort(() -> database.restoreCollection("points@small", "other", replacing));
      assertThat(Points.all(database.restoreCollection("points@small", "points", replacing)))
          .hasSize(10);
      assertThat(Points.all(database.restoreBackup(backups, "points@small", "points", replacing)))
          .hasSize(10);
      assertShort(() -> database.restoreBackup(backups, "points@large", "points", replacing));
      ShardedCollection published =
          database.publishCollection(staged.name(), "points", Existing.REPLACED);
      assertThat(Points.all(published)).hasSize(3);

      published.createSnapshot("last", Optional.empty());
      database.admin().retainDropped(Duration.ofHours(1));
      assertShort(() -> database.restoreCollection("points@last", "points", replacing));
    }
  }

  private static void assertShort(ThrowingCallable call) {
    assertRefused(ErrorCode.STORAGE_FAILURE, call, "almost full");
  }

  @Test
  @Tag("slow") // The tests above fill the disk of one node, and StoppedFollowerIT a follower's.
  void aClusterTakesRecordsWhileAMajorityHasRoomAndDropsWhenNoneHas(@TempDir Path folder) {
    List<SmallDisk> disks =
        NODES.stream()
            .map(node -> new SmallDisk(FileSystemDirectory.open(folder.resolve(node)), SIZE))
            .toList();
    try (TestCluster cluster = new TestCluster(folder, options, 0, List.of())) {
      for (String node : NODES) {
        cluster.later(node);
        cluster.tell(node, "a", "b", "c");
        cluster.mount(node, disks.get(NODES.indexOf(node)));
      }
      cluster.start("a", "b", "c");
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(1));
      points.upsert(Points.points(0, 10));
      NODES.forEach(node -> awaitReserve(cluster.node(node)));
      String first = cluster.leader();

      disks.get(NODES.indexOf(first)).leave(TOO_LITTLE);
      await().atMost(TestCluster.PATIENCE).until(() -> !cluster.leader().equals(first));
      points.upsert(Points.points(10, 20));

      String second = cluster.leader();
      NODES.stream()
          .filter(node -> !node.equals(second))
          .forEach(node -> disks.get(NODES.indexOf(node)).leave(TOO_LITTLE));
      await()
          .atMost(TestCluster.PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> points.upsert(Points.points(0, 1)))
                  .hasMessageContainingAll("almost full", "no majority"));
      points.delete(List.of(RecordId.of(0)));
      assertThat(Points.all(points)).hasSize(19);

      SmallDisk last = disks.get(NODES.indexOf(second));
      last.delete("reserve-running");
      last.leave(0);
      await().atMost(TestCluster.PATIENCE).until(() -> !cluster.leader().equals(second));
      ShardedCollection elsewhere = cluster.node(first).collection("points");
      elsewhere.delete(List.of(RecordId.of(1)));
      assertThat(Points.all(elsewhere)).hasSize(18);

      // The full node stops its replica, still follows the catalog, and resumes when it has room.
      ShardedDatabase full = cluster.node(second);
      awaitStopped(full);
      cluster.node(first).admin().aliases().set("live", "points");
      assertThat(full.admin().aliases().resolveLatest("live")).isEqualTo("points");
      last.leave(SIZE);
      NODES.forEach(cluster::awaitCaughtUp);
      assertThat(Points.all(full.collection("points"))).hasSize(18);

      NODES.forEach(node -> fill(cluster.node(node), disks.get(NODES.indexOf(node))));
      assertRestartsAndFollowsADrop(cluster, folder, disks.get(0));
    }
  }

  private static void assertRestartsAndFollowsADrop(
      TestCluster cluster, Path folder, SmallDisk diskOfA) {
    cluster.stop("a");
    diskOfA.leave(0);
    cluster.start("a");
    assertRoomForLogs(diskOfA);
    List<Path> replicas =
        NODES.stream().map(node -> folder.resolve(node).resolve("collection-1")).toList();
    assertThat(replicas).allMatch(Files::exists);

    cluster.node("b").dropCollection("points");
    await().atMost(TestCluster.PATIENCE).until(() -> replicas.stream().allMatch(Files::notExists));
    assertThat(cluster.node("a").collectionNames()).isEmpty();
  }

  /** Fills the disk of a running node, which then releases the first file of its reserve. */
  private static void fill(ShardedDatabase node, SmallDisk disk) {
    awaitReserve(node);
    disk.leave(0);
    await().atMost(TestCluster.PATIENCE).until(() -> !disk.exists("reserve-running"));
  }

  /** Stands in for the check that the Raft logs make at a start, which sees only the real disk. */
  private static void assertRoomForLogs(SmallDisk disk) {
    assertThat(disk.freeBytes()).isGreaterThan(new DiskLevels(SIZE, 2).floor());
  }

  private static void awaitReserve(ShardedDatabase node) {
    DiskLevels levels = new DiskLevels(SIZE, 0);
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> node.status().requiredDiskBytes() < levels.headroom() + levels.reserveFile());
  }

  static void awaitStopped(ShardedDatabase node) {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(
            () -> node.status().logs().get(1).failure(),
            why -> why.orElse("").contains("No space left"));
  }
}
