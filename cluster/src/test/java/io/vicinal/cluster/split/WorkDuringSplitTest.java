package io.vicinal.cluster.split;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.raft.SimulatedReplicatedLog;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.ForeignRows;
import io.vicinal.core.transaction.StagedBatchHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads, purges, backups and restores that a split overtakes. */
class WorkDuringSplitTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private FaultyDirectory disk = FaultyDirectory.create();
  private SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private ShardedDatabase database = SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS, logs);

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRecordOfAFormerShardsSegmentEndsOnItsOwnShard(
      boolean recordsMove, @TempDir Path folder) {
    CollectionSpec spec = recordsMove ? Points.partitioned(2) : Points.spec(2);
    ShardedCollection points = database.createCollection(spec);
    points.upsert(LongStream.range(0, 80).mapToObj(id -> Points.point(id, -id)).toList());
    List<Path> segments = Points.segments(spec, Points.points(0, 100), folder);
    database.admin().split("points", 4);
    database.admin().split("points", 8);

    List<StagedPart> parts =
        segments.stream().map(each -> points.staging().stageSegment(each, HOUR)).toList();
    points.flush();
    restart();

    assertThat(commit(parts).upserted()).isEqualTo(100);
    ShardSplitTest.assertHas(database.collection("points"), Points.points(0, 100));
    restart();
    ShardSplitTest.assertHas(database.collection("points"), Points.points(0, 100));
  }

  @Test
  void aStartDeletesUnfinishedUploadsOfThisAndEarlierReleases() {
    database.createCollection(Points.spec(1));
    disk.subdirectory("uploaded-1");
    disk.subdirectory("collection-1").subdirectory("uploaded-2");

    restart();

    assertThat(disk.subdirectories()).doesNotContain("uploaded-1");
    assertThat(disk.subdirectory("collection-1").subdirectories()).containsExactly("shard-0");
  }

  @Test
  void refusesASegmentOfNoLayoutThatTheCollectionHasHad(@TempDir Path folder) {
    ShardedCollection points = database.createCollection(Points.spec(2));
    database.admin().split("points", 4);
    Path segment = Points.segments(Points.spec(1), Points.points(0, 40), folder).get(0);

    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> points.staging().stageSegment(segment, HOUR),
        "belongs to shard");
  }

  @Test
  void foreignRowsNeedAFormatVersionThatEarlierReleasesLack() {
    StagedBatchHeader header = new StagedBatchHeader(new UUID(0, 1), HOUR, 0, 0, false);

    assertThat(
            StepEntries.encode(ForeignRows.step(header, BitSet.valueOf(new byte[] {5}))).version())
        .isEqualTo(17);
  }

  @Test
  void aPurgeGoesOnInTheNewShards() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    points.upsert(Points.points(0, 40));
    points.flush();
    points.delete(List.of(RecordId.of(0)));
    SimulatedReplicatedLog log = holdLogOf(points, 0);

    CompletableFuture<?> purge =
        CompletableFuture.supplyAsync(
            () -> database.admin().purges().purge("points", new Progress()), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 1);
    CompletableFuture<Void> split = splitInBackground();
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 2);
    log.release();
    purge.join();

    assertThat(points.spec().shards()).isEqualTo(4);
    assertThat(points.statistics().deletedRows()).isZero();
    split.join();
    ShardSplitTest.assertHas(points, Points.points(1, 40));
  }

  @Test
  void aPurgeThatWaitsForASplitCanBeCancelled() {
    SimulatedReplicatedLog log = holdLogOf(database.createCollection(Points.spec(1)), 0);
    CompletableFuture<Void> split = splitInBackground();
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 1);
    Progress progress = new Progress();
    FutureTask<?> purge =
        new FutureTask<>(() -> database.admin().purges().purge("points", progress));
    Thread caller = start(purge);
    await().atMost(TestCluster.PATIENCE).until(() -> waitsForASplit(caller));

    progress.cancel();

    assertThatThrownBy(purge::get).hasCauseInstanceOf(CancellationException.class);
    log.release();
    split.join();
  }

  @Test
  void nothingWaitsForTheSplitOfADeletedCollection() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    SimulatedReplicatedLog log = holdLogOf(points, 0);
    CompletableFuture<Void> split = splitInBackground();
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 1);
    FutureTask<?> purge =
        new FutureTask<>(() -> database.admin().purges().purge("points", new Progress()));
    Thread caller = start(purge);
    await().atMost(TestCluster.PATIENCE).until(() -> waitsForASplit(caller));

    database.dropCollection("points");

    await().atMost(TestCluster.PATIENCE).until(purge::isDone);
    assertThatThrownBy(purge::get).hasMessageContaining("dropped");
    log.release();
    await().atMost(TestCluster.PATIENCE).until(split::isCompletedExceptionally);
  }

  @Test
  void aClusterBackupWaitsForAPendingSplit() throws Exception {
    ShardedCollection points = database.createCollection(Points.spec(2));
    points.upsert(Points.points(0, 40));
    // The split stops with the first shard frozen.
    SimulatedReplicatedLog log = holdLogOf(points, 1);
    CompletableFuture<Void> split = splitInBackground();
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 1);

    try (BackupStore store =
        BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      FutureTask<?> backup =
          new FutureTask<>(() -> database.clusterBackups(store).create("monday"));
      Thread caller = start(backup);
      await().atMost(TestCluster.PATIENCE).until(() -> backup.isDone() || waitsForASplit(caller));
      log.release();
      backup.get();
      split.join();

      ShardSplitTest.assertHas(
          database.restoreBackup(store, "points@monday", "copy", RestoreOptions.of(Existing.KEPT)),
          Points.points(0, 40));
    }
  }

  @Test
  void aClusterBackupBeginsAgainIfASplitComesBeforeItsSnapshots() throws Exception {
    ShardedCollection points = database.createCollection(Points.spec(2));
    points.upsert(Points.points(0, 40));

    try (BackupStore store =
        BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      FutureTask<?> backup =
          new FutureTask<>(() -> database.clusterBackups(store).create("monday"));
      Layouts.of(points)
          .snapshots()
          .whileTheyStay(none -> {
            awaitIn(start(backup), "createTogether");
            database.admin().split("points", 4);
            return none;
          });
      backup.get();

      ShardSplitTest.assertHas(
          database.restoreBackup(store, "points@monday", "copy", RestoreOptions.of(Existing.KEPT)),
          Points.points(0, 40));
    }
  }

  @Test
  void aRestoreThatASplitOvertakesBeginsAgainFromTheNewShards() throws Exception {
    ShardedCollection points = database.createCollection(Points.spec(2));
    points.upsert(Points.points(0, 40));
    points.createSnapshot("monday", Optional.empty());
    points.upsert(Points.points(40, 50));
    FutureTask<ShardedCollection> restore =
        new FutureTask<>(
            () -> database.restoreCollection("points@monday", "points", Existing.REPLACED));

    Layouts.of(points)
        .snapshots()
        .whileTheyStay(all -> {
          awaitIn(start(restore), "whileTheyStay");
          database.admin().split("points", 4);
          return all;
        });

    ShardSplitTest.assertHas(restore.get(), Points.points(0, 40));
    assertThat(restore.get().spec().shards()).isEqualTo(4);
    assertThat(restore.get().snapshots()).hasSize(1);
  }

  @Test
  void aCollectionIsReplacedThoughItIsSplitAtTheLastMoment() {
    database.createCollection(Points.spec(2));
    CollectionLifecycle lifecycle = database.admin().purges().local().lifecycle();
    CatalogEntry first = lifecycle.latest("points");
    UUID files = UUID.randomUUID();

    lifecycle.enter(
        files,
        first.spec(),
        first.schemas(),
        List.of(),
        () -> {
          Optional<CatalogEntry> replaced = lifecycle.entry("points");
          database.admin().split("points", 4);
          return replaced;
        });

    assertThat(lifecycle.latest("points").uuid()).isEqualTo(files);
  }

  @ParameterizedTest
  @ValueSource(strings = {SegmentFiles.ROWS, "keys.idx"})
  void damageAfterTheVerificationIsStillReported(String file) {
    ShardedCollection points = database.createCollection(Points.spec(1));
    points.upsert(Points.points(0, 40));
    SimulatedReplicatedLog log = holdLogOf(points, 0);
    CompletableFuture<Void> split = splitInBackground();
    await().atMost(TestCluster.PATIENCE).until(() -> log.waiting() == 1);

    FaultyDirectory segment =
        disk.subdirectory("collection-1").subdirectory("shard-0").subdirectory("segment-1");
    byte[] bytes = segment.bytes(file);
    bytes[bytes.length / 2] ^= 1;
    segment.overwrite(file, bytes);
    log.release();

    assertThatThrownBy(split::join).hasMessageContaining(file);
  }

  private static Thread start(Runnable task) {
    Thread thread = new Thread(task);
    thread.start();
    return thread;
  }

  private static void awaitIn(Thread thread, String method) {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() ->
            Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals(method)));
  }

  private static boolean waitsForASplit(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(LayoutEpoch.class.getName()));
  }

  private SimulatedReplicatedLog holdLogOf(ShardedCollection points, int shard) {
    SimulatedReplicatedLog log = logs.of(((LocalShard) Layouts.shards(points).get(shard)).group());
    log.hold();
    return log;
  }

  private CompletableFuture<Void> splitInBackground() {
    return CompletableFuture.runAsync(
        () -> database.admin().split("points", 4), TestCluster.THREADS);
  }

  private WriteResult commit(List<StagedPart> parts) {
    Staging staging = database.collection("points").staging();
    return staging.commit(staging.claim("loader"), 1, parts, CommitMode.APPEND);
  }

  private void restart() {
    database.close();
    disk = disk.afterPowerFailure(Unsynced.DROPPED, 0);
    logs = logs.restarted();
    database = SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS, logs);
  }
}
