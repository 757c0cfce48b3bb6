package io.vicinal.cluster;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that have every record together. */
class ClusterIT {
  private static final List<String> NODES = List.of("a", "b", "c");

  private final TestCluster cluster;

  ClusterIT(@TempDir Path folder) {
    // Logs that are soon too long to be kept for a node that is away.
    RatisOptions log = new RatisOptions(64 << 10, 64 << 10, 200_000);
    cluster =
        new TestCluster(
            folder, TestShardedOptions.withLog(ShardedOptions.DEFAULT.withThreads(1, 1), log));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Whoever is asked, and whoever leads. */
  @Test
  @Tag("slow") // The other tests here and in SpreadClusterIT also use several nodes.
  void everyNodeTakesWritesAndFindsThoseOfTheOthers() {
    cluster.node("a").createCollection(Points.spec(2));
    for (int i = 0; i < NODES.size(); i++) {
      points(NODES.get(i)).upsert(Points.points(10L * i, 10L * i + 10));
    }
    for (String node : NODES) {
      assertThat(points(node).get(List.of(RecordId.of(5), RecordId.of(25)), Projection.ALL))
          .containsExactly(Points.point(5), Points.point(25));
      await().atMost(TestCluster.PATIENCE).until(() -> Points.all(points(node)).size() == 30);
      assertThat(points(node).search(nearest(17)).neighbors().get(0).record().id())
          .isEqualTo(RecordId.of(17));
    }
    cluster.node("c").dropCollection("points");
    for (String node : NODES) {
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> cluster.node(node).collectionNames().isEmpty());
    }
  }

  /** No pause between the write and the search, and each time another pair of nodes. */
  @Test
  @Tag("slow") // ReadLevelsIT also reads on every node what another has just acknowledged.
  void aNodeThatAwaitsTheLatestFindsWhatAnyOtherHasAcknowledged() {
    cluster.node("a").createCollection(Points.spec(2));
    for (int i = 0; i < Sample.of(18, 60); i++) {
      points(NODES.get(i % 3)).upsert(Points.points(i, i + 1));
      ShardedCollection reader = points(NODES.get((i + 1 + i / 3 % 2) % 3));
      reader.awaitLatest();
      assertThat(Points.all(reader)).hasSize(i + 1);
      assertThat(reader.search(nearest(i)).neighbors().get(0).record().id())
          .isEqualTo(RecordId.of(i));
    }
  }

  @Test
  void twoNodesGoOnWithoutTheThirdWhichThenCatchesUp() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
    String gone = cluster.leader();
    List<String> left = NODES.stream().filter(node -> !node.equals(gone)).toList();
    cluster.stop(gone);

    points(left.get(0)).upsert(Points.points(10, 20));
    assertThat(Points.all(points(left.get(0)))).hasSize(20);
    cluster.node(left.get(1)).dropCollection("points");
    cluster.node(left.get(1)).createCollection(Points.spec(1)).upsert(Points.points(5, 15));

    cluster.start(gone);
    cluster.awaitCaughtUp(gone);
    assertThat(Points.all(points(gone)).keySet())
        .containsExactlyElementsOf(Points.all(points(left.get(0))).keySet())
        .hasSize(10);
    points(gone).upsert(Points.points(0, 5));
    assertThat(points(left.get(1)).get(List.of(RecordId.of(1)), Projection.ALL)).hasSize(1);
  }

  @Test
  // aNodeThatWasAwayForTooLongGetsTheRecordsAsTheyAre also compares the snapshots of nodes.
  @Tag("slow")
  void aSnapshotIsTheSameOnEveryNode() {
    cluster.node("a").createCollection(Points.spec(2)).upsert(Points.points(0, 10));
    Snapshot made = points("b").createSnapshot("first", Optional.empty());
    assertThat(made.records()).isEqualTo(10);
    points("c").upsert(Points.points(10, 20));
    assertThatThrownBy(() -> points("c").createSnapshot("first", Optional.empty()))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.SNAPSHOT_EXISTS));
    for (String node : NODES) {
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> points(node).snapshots().equals(List.of(made)));
      assertThat(Points.all(cluster.node(node).collection("points@first"))).hasSize(10);
    }
    points("a").deleteSnapshot("first");
    for (String node : NODES) {
      await().atMost(TestCluster.PATIENCE).until(() -> points(node).snapshots().isEmpty());
    }
  }

  /** It was deleted, by a node that made one at the same time and was the second. */
  @Test
  @Tag("slow") // ConsistentSnapshotIT also has a snapshot that is refused for its name.
  void ofSnapshotsThatNodesMakeUnderOneNameTheFirstStays() {
    cluster.node("a").createCollection(Points.spec(2)).upsert(Points.points(0, 10));
    for (int i = 0; i < 20; i++) {
      String name = "s" + i;
      CompletableFuture<Optional<Snapshot>> other =
          CompletableFuture.supplyAsync(() -> snapshot("b", name));
      Optional<Snapshot> made = snapshot("a", name);

      Set<Snapshot> all = Stream.of(made, other.join()).flatMap(Optional::stream).collect(toSet());
      assertThat(all).as(name).hasSize(1);
      assertThat(snapshot("c", name)).as(name).isEmpty();
      assertThat(points("c").snapshots()).as(name).containsAll(all);
    }
  }

  private Optional<Snapshot> snapshot(String node, String name) {
    try {
      return Optional.of(points(node).createSnapshot(name, Optional.empty()));
    } catch (VicinalException e) {
      assertThat(e.code()).isIn(ErrorCode.SNAPSHOT_EXISTS, ErrorCode.UNAVAILABLE);
      return Optional.empty();
    }
  }

  /** What the others have trimmed while it was away comes as files. */
  @Test
  void aNodeThatWasAwayForTooLongGetsTheRecordsAsTheyAre() {
    cluster.node("a").createCollection(Points.spec(2)).upsert(Points.points(0, 10));
    points("a").createSnapshot("first", Optional.empty());
    cluster.stop("c");
    ShardedCollection shards = cluster.node("a").collection("points");
    try (VectorSchemaRoot none =
        WriteBatches.of(Points.SCHEMA).encode(List.of(), cluster.node("a").allocator())) {
      EntryBatch missed = EntryBatch.of(new TransactionId("loader", 7), none);
      Layouts.shards(shards).forEach(shard -> shard.writer().write(missed).join());
    }
    for (int i = 0; i < Sample.of(20, 40); i++) {
      points("a").upsert(Points.points(10, 4000));
    }
    for (String node : List.of("a", "b")) {
      await().atMost(TestCluster.PATIENCE).until(() -> Points.all(points(node)).size() == 4000);
      points(node).flush();
    }
    cluster.start("c");
    // Until then the others answer for it.
    cluster.awaitCaughtUp("c");
    assertThat(Points.all(points("c"))).hasSize(4000);
    assertThat(points("c").lastCommitted("loader")).isEqualTo(7);
    assertThat(points("c").snapshots()).isEqualTo(points("a").snapshots()).hasSize(1);
    assertThat(Points.all(cluster.node("c").collection("points@first"))).hasSize(10);
    points("c").upsert(Points.points(4000, 4010));
    assertThat(points("b").get(List.of(RecordId.of(4005)), Projection.ALL)).hasSize(1);
  }

  /** The other node cannot commit anything before this one has its copy. */
  @Test
  @Tag("slow") // The test above also brings a copy to a node that was away.
  void aNodeThatWasAwayForTooLongMakesAMajorityAgainWithOneOther() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
    String away = cluster.leader().equals("c") ? "b" : "c";
    String lost = away.equals("c") ? "b" : "c";
    points(away).awaitLatest();
    cluster.stop(away);
    for (int i = 0; i < 10; i++) {
      points("a").upsert(Points.points(10, 4000));
    }
    points("a").awaitLatest();
    points("a").flush();
    cluster.stop(lost);

    cluster.start(away);

    cluster.awaitCaughtUp(away);
    points(away).upsert(Points.points(4000, 4010));
    assertThat(Points.all(points(away))).hasSize(4010);
  }

  /** It has forgotten what it acknowledged, so that all others are asked before it votes. */
  @Test
  void aNodeThatLostItsDirectoryComesBackWhenAllOthersAreThere() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
    cluster.stop("c");
    cluster.loseDirectory("c");
    cluster.stop("b");
    CompletableFuture<Void> starting = cluster.startLater("c");
    await().atMost(TestCluster.PATIENCE).until(() -> cluster.hasAsked("c"));
    assertThat(starting).isNotDone();
    cluster.start("b");
    starting.join();
    cluster.awaitCaughtUp("c");
    assertThat(Points.all(points("c"))).hasSize(10);
    points("c").upsert(Points.points(10, 20));
    assertThat(points("b").get(List.of(RecordId.of(15)), Projection.ALL)).hasSize(1);
  }

  @Test
  @Tag("slow") // SpreadClusterIT also restores snapshots, and reads them on every node.
  void aRestoredCollectionHasItsRecordsOnEveryNode() {
    cluster.node("a").createCollection(Points.spec(2)).upsert(Points.points(0, 10));
    points("a").createSnapshot("first", Optional.empty());
    points("b").upsert(Points.points(10, 20));
    cluster.node("c").restoreCollection("points@first", "copy", Existing.KEPT);
    cluster.node("b").restoreCollection("points@first", "points", Existing.REPLACED);
    for (String node : NODES) {
      await().atMost(TestCluster.PATIENCE).until(() -> hasPoints(node, 10));
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> Points.all(cluster.node(node).collection("copy")).size() == 10);
    }
    cluster.node("a").collection("copy").upsert(Points.points(10, 12));
    assertThat(cluster.node("b").collection("copy").get(List.of(RecordId.of(11)), Projection.ALL))
        .hasSize(1);
  }

  /** Until its records have come, a collection is not open. */
  private boolean hasPoints(String node, int count) {
    try {
      return Points.all(points(node)).size() == count;
    } catch (VicinalException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      return false;
    }
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private static SearchRequest nearest(long id) {
    return SearchRequest.nearest("v", DenseVector.of((float) id, 0), 1);
  }
}
