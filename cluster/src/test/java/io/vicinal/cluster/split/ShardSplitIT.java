package io.vicinal.cluster.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.bulk.FilePieces;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FileSystemDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four nodes in three zones, of which three have each shard. */
class ShardSplitIT {
  private static final List<String> NODES = List.of("x-1", "x-2", "y-1", "z-1");

  @SuppressWarnings("NullAway.Init") // Set before the first test.
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new TestCluster(folder, ShardedOptions.DEFAULT.withThreads(1, 1), 3, NODES);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static List<ShardNodes> nodes(String collection) {
    return Objects.requireNonNull(cluster.node("x-1").status().shardNodes().get(collection));
  }

  @Test
  void noCallThroughAnyNodeFailsOrMissesARecordDuringASplit() {
    ShardedCollection created = cluster.node("x-1").createCollection(Points.spec(2));
    created.upsert(Points.points(0, 500));
    Snapshot snapshot = created.createSnapshot("s", Optional.empty());
    List<ShardedCollection> handles =
        NODES.stream().map(node -> cluster.node(node).collection("points")).toList();
    handles.forEach(ShardedCollection::awaitLatest);
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> writes =
        repeat("write", done, round -> writeAndRead(handles, round));
    List<Mutation> same = Points.points(0, 9).stream().<Mutation>map(Mutation.Upsert::new).toList();
    CompletableFuture<Integer> commits =
        repeat(
            "commit",
            done,
            round -> handles.get(round % 4).commit(new TransactionId("w", round + 1), same));
    CompletableFuture<Integer> searches =
        repeat("search", done, round -> search(handles.get(round % 4)));

    try {
      cluster.node("x-1").admin().split("points", 4);
    } finally {
      done.set(true);
    }

    searches.join();
    long committed = commits.join();
    assertThat(created.lastCommitted("w")).isEqualTo(committed);
    List<VectorRecord> written = Points.points(0, 500 + 5L * writes.join());
    for (ShardedCollection handle : handles) {
      handle.awaitLatest();
      ShardSplitTest.assertHas(handle, written);
      assertThat(handle.snapshots()).containsExactly(snapshot);
    }
    assertThat(nodes("points"))
        .hasSize(4)
        .allSatisfy(shard -> assertThat(shard.replicas()).hasSize(3).contains("y-1", "z-1"));
  }

  private static void writeAndRead(List<ShardedCollection> handles, int round) {
    List<VectorRecord> batch = Points.points(500 + 5L * round, 505 + 5L * round);
    assertThat(handles.get(round % 4).upsert(batch).upserted()).isEqualTo(5);
    List<RecordId> ids = batch.stream().map(VectorRecord::id).toList();
    assertThat(handles.get((round + 1) % 4).get(ids, Projection.ALL)).isEqualTo(batch);
  }

  private static void search(ShardedCollection points) {
    assertThat(points.search(SearchRequest.nearest("v", DenseVector.of(0, 0), 8)).neighbors())
        .extracting(neighbor -> neighbor.record().id())
        .isEqualTo(IntStream.range(0, 8).mapToObj(RecordId::of).toList());
  }

  /** Completes with the number of rounds, and prints how long the slowest took. */
  private static CompletableFuture<Integer> repeat(
      String what, AtomicBoolean done, IntConsumer call) {
    return CompletableFuture.supplyAsync(
        () -> {
          int round = 0;
          long longest = 0;
          for (; !done.get(); round++) {
            long start = System.nanoTime();
            call.accept(round);
            longest = Math.max(longest, System.nanoTime() - start);
          }
          System.out.println(
              "slowest " + what + " of " + round + ": " + longest / 1_000_000 + " ms");
          return round;
        },
        TestCluster.THREADS);
  }

  @Test
  void anUploadGoesOnThroughASplitAndReachesEveryReplica(@TempDir Path folder) {
    ShardedDatabase asked = cluster.node("z-1");
    ShardedCollection points = asked.createCollection(Points.spec(1));
    Path segment = Points.segments(points.spec(), Points.points(0, 40), folder).get(0);
    ShardedStaging staging = points.staging();

    StagedPart part =
        staging.stageUpload(
            upload -> {
              FilePieces.forEach(FileSystemDirectory.open(segment), upload::append);
              asked.admin().split("points", 2);
            },
            Duration.ofHours(1));
    staging.commit(staging.claim("loader"), 1, List.of(part), CommitMode.APPEND);

    for (String node : NODES) {
      cluster.awaitCaughtUp(node);
      ShardedCollection replica = cluster.node(node).collection("points");
      assertThat(replica.spec().shards()).isEqualTo(2);
      ShardSplitTest.assertHas(replica, Points.points(0, 40));
    }
  }

  @Test
  @Tag("slow") // ShardSplitTest and SplitCrashTest finish splits that were interrupted.
  void theOthersFinishASplitWhoseNodeStopsAndItCatchesUp() {
    ShardedDatabase asked = cluster.node("y-1");
    asked.createCollection(Points.spec(1).named("left")).upsert(Points.points(0, 100));
    ShardedCollection left = cluster.node("z-1").collection("left");
    left.awaitLatest();
    Freeze freeze = ((LocalShard) Layouts.shards(left).get(0)).frozen();

    // While this runs, z-1 writes no new shards, and so the split cannot finish.
    CompletableFuture<Void> interrupted =
        freeze.whileThawed(() -> {
          CompletableFuture<Void> call =
              CompletableFuture.runAsync(() -> asked.admin().split("left", 2), TestCluster.THREADS);
          await().atMost(TestCluster.PATIENCE).until(() -> freeze.split().isPresent());
          assertThatThrownBy(() -> asked.admin().setReplicas("left", 4))
              .hasMessageContaining("is being split");
          cluster.stop("y-1");
          return call;
        });
    left.upsert(Points.points(100, 120));
    assertThatThrownBy(interrupted::join).hasMessageContaining("may finish later");
    assertThat(left.spec().shards()).isEqualTo(2);
    // It misses a second split altogether.
    cluster.node("z-1").admin().split("left", 4);
    cluster.start("y-1");
    cluster.awaitCaughtUp("y-1");

    ShardSplitTest.assertHas(cluster.node("y-1").collection("left"), Points.points(0, 120));
  }

  @Test
  void everyNodeTakesBatchesWhileAttributesAreAddedAndOneThatWasAwayGetsThem() {
    cluster.node("x-1").createCollection(Points.spec(2)).upsert(Points.points(0, 50));
    cluster.stop("y-1");
    List<ShardedCollection> handles =
        Stream.of("x-1", "x-2", "z-1")
            .map(node -> cluster.node(node).collection("points"))
            .toList();
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> writes =
        repeat("batch", done, round -> writeBatch(handles.get(round % 3), 50 + 5L * round));

    try {
      cluster.node("x-2").addAttributes("points", Points.TAGS);
    } finally {
      done.set(true);
      cluster.start("y-1");
    }

    long end = 50 + 5L * writes.join();
    handles.get(2).awaitLatest();
    handles.get(2).atSchema(1).upsert(List.of(Points.tagged(end)));
    List<VectorRecord> written = new ArrayList<>(Points.points(0, end));
    written.add(Points.tagged(end));
    cluster.awaitCaughtUp("y-1");
    for (String node : NODES) {
      ShardedCollection points = cluster.node(node).collection("points");
      points.awaitLatest();
      ShardSplitTest.assertHas(points.atSchema(1), written);
    }
  }

  /** Of five points, in the columns that the collection began with. */
  private static void writeBatch(ShardedCollection points, long from) {
    List<Mutation> five =
        Points.points(from, from + 5).stream().<Mutation>map(Mutation.Upsert::new).toList();
    try (RootAllocator allocator = new RootAllocator();
        VectorSchemaRoot batch = WriteBatches.of(Points.SCHEMA).encode(five, allocator)) {
      assertThat(points.writeBatch(batch).upserted()).isEqualTo(5);
    }
  }

  @Test
  void aDrainedNodePassesOnTheShardsOfABackupThatItRestores(@TempDir Path folder) {
    ShardedDatabase node = cluster.node("x-1");
    node.admin().drain("x-1");
    try (BackupStore backups = BackupStore.open(folder, Compression.NONE, Encryption.NONE);
        ShardedDatabase other =
            SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create())) {
      other.createCollection(Points.spec(1)).upsert(Points.points(0, 10));
      other.collection("points").createSnapshot("s", Optional.empty());
      other.backUp("points@s", backups);

      node.restoreBackup(backups, "points@s", "restored", RestoreOptions.of(Existing.KEPT));

      assertThat(nodes("restored").get(0).switched().replicas()).containsOnly("x-2", "y-1", "z-1");
    } finally {
      node.admin().undrain("x-1");
    }
  }

  @AfterEach
  void dropAll() {
    ShardedDatabase node = cluster.node("x-1");
    node.collectionNames().forEach(node::dropCollection);
    // A node that lags would hand the next test the dropped collection of the same name.
    await()
        .atMost(TestCluster.PATIENCE)
        .until(
            () -> NODES.stream().allMatch(each -> cluster.node(each).collectionNames().isEmpty()));
  }
}
