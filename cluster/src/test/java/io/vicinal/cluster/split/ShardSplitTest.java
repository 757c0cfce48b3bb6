package io.vicinal.cluster.split;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.SimulatedReplicatedLog;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.snapshot.ShardedSnapshots;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.key.Keys;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Splits on a node alone, with simulated logs and disk. */
class ShardSplitTest {
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private final ShardedDatabase database = open(disk, logs);
  private final ShardedCollection points = database.createCollection(Points.spec(2));

  private static ShardedDatabase open(FaultyDirectory disk, SimulatedReplicatedLogs logs) {
    ShardedOptions options = SimulatedDatabase.OPTIONS;
    return SimulatedDatabase.open(disk, options, logs);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void split(int shards) {
    database.admin().split("points", shards);
  }

  private LocalShard oldShard(int number) {
    return (LocalShard) Layouts.shards(points).get(number);
  }

  /** A scan finds each record once, and a read by id finds it on the shard of its key. */
  static void assertHas(VectorCollection collection, List<VectorRecord> records) {
    assertThat(List.copyOf(Points.all(collection).values())).isEqualTo(records);
    assertThat(collection.get(records.stream().map(VectorRecord::id).toList(), Projection.ALL))
        .isEqualTo(records);
  }

  @Test
  void keepsEveryRecordAndCompactsThoseOfSiblingsAway() {
    points.upsert(Points.points(0, 200));
    points.flush();
    points.delete(List.of(RecordId.of(0), RecordId.of(1)));
    points.upsert(Points.points(150, 300));

    split(6);

    assertThat(points.spec().shards()).isEqualTo(6);
    assertHas(points, Points.points(2, 300));
    await().atMost(TestCluster.PATIENCE).until(() -> points.statistics().deletedRows() == 0);
    assertHas(database.collection("points"), Points.points(2, 300));
    assertThat(logs.onDisk()).hasSize(1 + 6);
  }

  @Test
  void takesBackColumnsOnlyWhileNoRecordIsStoredWithThem() {
    points.upsert(Points.points(0, 40));
    CollectionSchema wider =
        Points.SCHEMA
            .withAttributes(List.of(new Attribute("x", ScalarType.STRING)))
            .withColumns(List.of(VectorField.of("w", 2, Metric.DOT).asNullable()));
    VectorCollection outdated = database.alterCollection("points", wider);
    outdated.createSnapshot("between", Optional.empty());

    assertHas(database.revertAlteration("points", wider, Points.SCHEMA), Points.points(0, 40));
    assertThat(database.revertAlteration("points", wider, Points.SCHEMA).schema())
        .isEqualTo(Points.SCHEMA);
    assertHas(database.collection("points@between"), Points.points(0, 40));

    CollectionSchema retyped =
        Points.SCHEMA.withAttributes(List.of(new Attribute("x", ScalarType.INT64)));
    VectorCollection used = database.alterCollection("points", retyped);
    VectorRecord last = Points.points(40, 41).get(0);
    assertRefused(
        ErrorCode.UNKNOWN_FIELD,
        () -> outdated.upsert(List.of(last.withAttributes(Map.of("x", "text")))));
    List<VectorRecord> records = new ArrayList<>(Points.points(0, 40));
    records.add(last.withAttributes(Map.of("x", 7L)));
    used.upsert(records.subList(40, 41));
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        () -> database.revertAlteration("points", wider, Points.SCHEMA),
        "altered again");
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        () -> database.revertAlteration("points", retyped, Points.SCHEMA),
        "stored with the columns [x]");
    assertHas(database.collection("points"), records);
  }

  @Test
  void keepsRecordsThatLackTheVectorOfAnAddedField() {
    points.upsert(Points.points(0, 40));
    VectorField added = VectorField.of("w", 2, Metric.EUCLIDEAN).asNullable();
    VectorCollection altered =
        database.alterCollection("points", Points.SCHEMA.withColumns(List.of(added)));
    List<VectorRecord> records = new ArrayList<>(Points.points(0, 120));
    for (int id = 40; id < 120; id += 2) {
      DenseVector vector = DenseVector.of((float) id, 0);
      records.set(
          id, new VectorRecord(RecordId.of(id), Map.of("v", vector, "w", vector), Map.of("n", 0L)));
    }
    altered.upsert(records.subList(40, 80));
    altered.flush();
    altered.upsert(records.subList(80, 120));

    split(6);

    ShardedCollection divided = database.collection("points");
    assertHas(divided, records);
    await().atMost(TestCluster.PATIENCE).until(() -> divided.statistics().deletedRows() == 0);
    assertHas(divided, records);
    assertThat(divided.search(SearchRequest.nearest("w", DenseVector.of(0, 0), 120)).neighbors())
        .extracting(neighbor -> neighbor.record().id())
        .isEqualTo(LongStream.range(20, 60).mapToObj(half -> RecordId.of(2 * half)).toList());
  }

  @Test
  void keepsSnapshotsAndLetsSequenceNumbersGrowThroughSeveralSplits() {
    points.upsert(Points.points(0, 50));
    Snapshot first = points.createSnapshot("first", Optional.empty());
    ShardedCollection then = database.collection("points@first");
    long before = points.delete(List.of(RecordId.of(0))).sequenceNumber();

    split(4);
    long between = points.upsert(Points.points(50, 51)).sequenceNumber();
    Snapshot second = points.createSnapshot("second", Optional.empty());
    split(8);
    long after = points.upsert(Points.points(51, 52)).sequenceNumber();

    assertThat(between).isStrictlyBetween(before, after).isEqualTo(second.sequenceNumber());
    assertThat(points.statistics().sequenceNumber()).isEqualTo(after);
    assertThat(points.snapshots()).containsExactly(first, second);
    assertThat(then.statistics().sequenceNumber()).isEqualTo(first.sequenceNumber());
    assertHas(then, Points.points(0, 50));
    assertHas(
        database.restoreCollection("points@second", "copy", Existing.KEPT), Points.points(1, 51));
  }

  @Test
  void remembersTheTransactionsOfWriters() {
    ShardedCollection single = database.createCollection(Points.spec(1).named("single"));
    single.commit(new TransactionId("loader", 7), List.of(new Mutation.Upsert(Points.point(1))));

    database.admin().split("single", 3);

    assertThat(single.lastCommitted("loader")).isEqualTo(7);
  }

  @Test
  void waitsForAStagedPartAndKeepsTheClaimOfItsWriter() {
    Staging staging = points.staging();
    WriterClaim claim = staging.claim("loader");
    StagedPart first = staging.stage(Points.upserts(0, 20, 1), Duration.ofHours(1));
    ReplicatedLog log = oldShard(0).log();
    long staged = log.status().committed();
    CompletableFuture<Void> done = CompletableFuture.runAsync(() -> split(4), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> log.status().committed() > staged + 1);
    assertThat(oldShard(0).frozen().split()).isEmpty();

    WriteResult before = staging.commit(claim, 1, List.of(first), CommitMode.APPEND);
    done.join();
    StagedPart second = staging.stage(Points.upserts(20, 30, 1), Duration.ofHours(1));
    WriteResult after = staging.commit(claim, 2, List.of(second), CommitMode.APPEND);

    assertThat(staging.commit(claim, 1, List.of(first), CommitMode.APPEND).replayed()).isTrue();
    assertThat(after.sequenceNumber()).isGreaterThan(before.sequenceNumber());
    assertThat(Points.all(points)).hasSize(30);
  }

  @Test
  void aScanOfOneShardAfterTheOtherGetsEveryRecordOnce() {
    points.upsert(Points.points(0, 100));
    List<RecordId> ids = ids(0, ScanRequest.ALL);

    split(6);
    ids.addAll(ids(1, ScanRequest.ALL));

    assertThat(ids).containsExactlyInAnyOrderElementsOf(Points.all(points).keySet());
    assertThat(ids(1, ScanRequest.ALL.limit(25))).hasSize(25);
  }

  @Test
  void aScanPlannedBeforeASplitSeesNoPartOfALaterTransaction() {
    points.upsert(Points.points(0, 100));
    List<RecordId> before = ids(0, ScanRequest.ALL);
    split(4);

    BatchScan scan = points.scanBatches(0, ScanRequest.ALL, database.allocator());
    points.commit(new TransactionId("loader", 1), Points.upserts(100, 200, 1));
    split(8);

    assertThat(drain(scan)).containsExactlyInAnyOrderElementsOf(before);
  }

  private List<RecordId> ids(int shard, ScanRequest request) {
    return drain(points.scanBatches(shard, request, database.allocator()));
  }

  private static List<RecordId> drain(BatchScan scan) {
    List<RecordId> ids = new ArrayList<>();
    try (scan) {
      while (scan.loadNext()) {
        for (int row = 0; row < scan.root().getRowCount(); row++) {
          ids.add(Keys.id(scan.root().getVector(CollectionSchema.ID), row));
        }
      }
    }
    return ids;
  }

  @Test
  void sendsOnlyTheRefusedPartOfAWriteAgain() {
    points.upsert(Points.points(0, 40));
    List<RecordId> ids = List.copyOf(Points.all(points).keySet());
    SimulatedReplicatedLog second = logs.of(oldShard(1).group());
    second.hold();
    long applied = oldShard(1).appliedSequence();
    // The part of shard 1 comes before its freeze, that of shard 0 behind.
    SimulatedReplicatedLog first = logs.of(oldShard(0).group());
    first.hold();
    CompletableFuture<Void> done = CompletableFuture.runAsync(() -> split(4), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> first.waiting() == 1);
    CompletableFuture<WriteResult> write =
        CompletableFuture.supplyAsync(() -> points.delete(ids), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> second.waiting() == 1);

    second.release();
    first.release();
    done.join();

    assertThat(oldShard(1).appliedSequence()).isGreaterThan(applied);
    assertThat(write.join().deleted()).isEqualTo(40);
    assertThat(Points.all(points)).isEmpty();
  }

  @Test
  void isCancelledWhenTheDiskFailsAndWritesGoOn() {
    points.upsert(Points.points(0, 50));
    SimulatedReplicatedLog held = logs.of(oldShard(1).group());
    held.hold();
    CompletableFuture<Void> done = CompletableFuture.runAsync(() -> split(4), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> held.waiting() == 1);

    disk.capacity(0);
    logs.first().hold();
    held.release();
    await().atMost(TestCluster.PATIENCE).until(() -> logs.first().waiting() == 1);
    disk.capacity(Long.MAX_VALUE);
    logs.first().release();

    assertRefused(ErrorCode.STORAGE_FAILURE, () -> FutureValue.of(done), "was not split");
    points.upsert(Points.points(50, 60));
    assertThat(points.spec().shards()).isEqualTo(2);
    assertThat(new PreparedFiles(disk).names()).isEmpty();
    split(4);
    assertHas(points, Points.points(0, 60));
  }

  @Test
  void isCancelledWhenMemoryRunsOutAndWritesGoOn() {
    points.upsert(Points.points(0, 50));
    disk.before(
        Operation.CREATE,
        () -> {
          if (!new PreparedFiles(disk).names().isEmpty()) {
            throw new OutOfMemoryError("simulated");
          }
        });

    assertRefused(ErrorCode.INTERNAL, () -> split(4), "was not split");

    assertThat(database.admin().pendingSplits()).isEmpty();
    points.upsert(Points.points(50, 60));
    assertHas(points, Points.points(0, 60));
  }

  @Test
  void doesNotWaitForAPieceThatCameAfterItsPartWasDiscarded() {
    StagedBatchHeader late = new StagedBatchHeader(new UUID(0, 1), Duration.ofDays(7), 1, 0, false);
    oldShard(1)
        .writer()
        .step(new Step.Stage(late, Optional.of("keys.idx"), ByteBuffer.allocate(1)))
        .join();

    split(4);

    assertThat(Points.ledgers(database.collection("points")))
        .hasSize(4)
        .allMatch(each -> each.parts().isEmpty());
  }

  /** A freeze between two shards would leave the change half done. */
  @Test
  void holdsChangesOfSnapshotsBackBeforeTheFirstShardIsFrozen() {
    Snapshot kept = points.createSnapshot("kept", Optional.empty());
    ShardedSnapshots layout = Layouts.of(points).snapshots();
    SimulatedReplicatedLog held = logs.of(oldShard(0).group());
    held.hold();
    CompletableFuture<Void> done = CompletableFuture.runAsync(() -> split(4), TestCluster.THREADS);
    try {
      await().atMost(TestCluster.PATIENCE).until(() -> held.waiting() == 1);
      assertRefused(ErrorCode.SHARD_FROZEN, () -> layout.create("new", Optional.empty()));
      assertRefused(ErrorCode.SHARD_FROZEN, () -> layout.delete("kept"));
    } finally {
      held.release();
      done.join();
    }
    assertThat(points.snapshots()).containsExactly(kept);
  }

  @Test
  void finishesByItselfAfterARestart() {
    points.upsert(Points.points(0, 50));
    SimulatedReplicatedLog held = logs.of(oldShard(1).group());
    held.hold();
    CompletableFuture<Void> done = CompletableFuture.runAsync(() -> split(4), TestCluster.THREADS);
    await().atMost(TestCluster.PATIENCE).until(() -> held.waiting() == 1);
    assertThat(database.admin().pendingSplits()).isEqualTo(Map.of("points", 4));
    assertRefused(ErrorCode.UNAVAILABLE, () -> split(6), "are being moved or split");
    // Trimming the log must not lose the freeze.
    points.flush();

    try (ShardedDatabase restarted =
        open(disk.afterPowerFailure(Unsynced.DROPPED, 1), logs.restarted())) {
      ShardedCollection same = restarted.collection("points");
      same.upsert(Points.points(50, 70));

      assertThat(same.spec().shards()).isEqualTo(4);
      assertHas(same, Points.points(0, 70));
    } finally {
      held.release();
      done.join();
    }
  }

  @Test
  void refusesWhatIsNoMultipleOrTooMany() {
    for (int shards : List.of(0, 1, 3, 18)) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT, () -> split(shards), "a multiple of its 2, up to 16");
    }
  }
}
