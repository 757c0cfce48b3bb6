package io.vicinal.cluster;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Expiry;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.Reservation;
import io.vicinal.testkit.RecordChange;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.history.HistoryRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each shard on one of them. */
class SpreadClusterIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final int SHARDS = 5;

  private final MemoryBudget budget = MemoryBudget.ofHeap(1 << 30);
  private final Path folder;
  private final TestCluster cluster;

  SpreadClusterIT(@TempDir Path folder) {
    this.folder = folder;
    this.cluster = new TestCluster(folder, ShardedOptions.within(budget).withThreads(1, 1), 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  /** The log of the metadata is on every node, besides. */
  private int shardsOn(String node) {
    return cluster.node(node).status().logs().size() - 1;
  }

  @Test
  void everyNodeHasAPartAndFindsEverything() {
    cluster.node("a").createCollection(Points.spec(SHARDS)).upsert(Points.points(0, 100));
    for (String node : NODES) {
      assertThat(Points.all(points(node))).hasSize(100);
      assertThat(points(node).statistics().records()).isEqualTo(100);
      assertThat(points(node).contents())
          .hasSize(SHARDS)
          .isEqualTo(points("a").contents())
          .allMatch(shard -> shard.segments().get(0).records() > 0);
    }
    assertThat(NODES.stream().mapToInt(this::shardsOn).sum()).isEqualTo(SHARDS);
    assertThat(NODES).allMatch(node -> shardsOn(node) <= 3);
    for (int i = 0; i < 30; i++) {
      points(NODES.get(i % 3)).upsert(Points.points(100 + i, 101 + i));
      ShardedCollection reader = points(NODES.get((i + 1) % 3));
      reader.awaitLatest();
      assertThat(reader.statistics().records()).isEqualTo(101 + i);
    }
    assertRefusesReadsOfPeersWhileOthersHoldTheMemory(points("a"));
  }

  /** The caller is no request of a node, so that only what it asks of other nodes is charged. */
  private void assertRefusesReadsOfPeersWhileOthersHoldTheMemory(ShardedCollection points) {
    List<RecordId> ids = LongStream.range(0, 100).mapToObj(RecordId::of).toList();
    SearchRequest search = SearchRequest.nearest("v", DenseVector.of(0, 0), 100);
    try (Reservation others = budget.charge(REQUESTS, budget.limit(REQUESTS))) {
      assertRefused(ErrorCode.OVERLOADED, () -> points.search(search), "memory", "shard");
      assertRefused(ErrorCode.OVERLOADED, () -> points.get(ids, Projection.ALL), "memory");
      assertRefused(ErrorCode.OVERLOADED, () -> Points.all(points), "memory");
      assertThat(points.statistics().records()).isGreaterThan(100);
      points.flush();

      others.set(new Admission(budget).largeBytes());
      assertThat(points.search(search).neighbors()).hasSize(100);
      assertThat(points.get(ids, Projection.ALL)).hasSize(100);
      assertThat(Points.all(points)).hasSizeGreaterThan(100);
    }
    await().atMost(TestCluster.PATIENCE).until(() -> budget.used(REQUESTS) == 0);
  }

  @Test
  @Tag("slow") // ChangeFeedTest checks the changes between snapshots on one node.
  void everyNodeTellsTheChangesOfAllShards() {
    cluster.node("a").createCollection(Points.spec(SHARDS)).upsert(Points.points(0, 100));
    points("b").createSnapshot("first", Optional.empty());
    points("c").write(Points.upserts(90, 110, -1));
    points("a").delete(List.of(RecordId.of(1), RecordId.of(2)));
    points("c").createSnapshot("second", Optional.empty());

    List<RecordChange> expected =
        RecordChange.between(
            Points.all(cluster.node("c").collection("points@first")),
            Points.all(cluster.node("c").collection("points@second")));
    assertThat(expected).hasSize(2 * 10 + 10 + 2);
    for (String node : NODES) {
      for (int parts : List.of(1, SHARDS)) {
        assertThat(
                Points.changes(cluster.node(node), ChangeRange.between("first", "second"), parts))
            .containsExactlyInAnyOrderElementsOf(expected);
      }
      assertThat(Points.changes(cluster.node(node), ChangeRange.upTo("first"), 2)).hasSize(100);
    }
  }

  @Test
  // EvictionIT.evictedTextsAreMatchedAndEvictedRecordsExpire also has records expire.
  @Tag("slow")
  void expiredRecordsLeaveEveryShardAndShowAsDeletes() {
    Attribute seen = new Attribute("seen", ScalarType.TIMESTAMP);
    cluster.node("a").createCollection(Points.spec(SHARDS).withAttributes(List.of(seen)));
    points("a").upsert(Points.points(0, 100));
    points("a")
        .patchWhere(
            FilterParser.parse("id < 60"), RecordPatch.setting(Map.of("seen", Instant.EPOCH)));
    points("b").createSnapshot("first", Optional.empty());

    cluster.node("c").alterCollection("points", new Expiry("seen", Duration.ZERO)::applyTo);

    await().atMost(TestCluster.PATIENCE).until(() -> Points.all(points("b")).size() == 40);
    points("c").createSnapshot("second", Optional.empty());
    assertThat(Points.changes(cluster.node("a"), ChangeRange.between("first", "second"), 1))
        .hasSize(60)
        .allMatch(change -> change.type() == ChangeType.DELETE)
        .allMatch(change -> change.record().attributes().containsKey("seen"));
  }

  /** Each client asks another node, which has some of the shards or none of them. */
  @Test
  void everyRecordIsAsIfItsCallsWereMadeOneAfterTheOther() {
    cluster.node("a").createCollection(new CollectionSpec("h", HistoryRun.schema(), 2));
    new HistoryRun(
            NODES.stream().map(node -> cluster.node(node).collection("h")).toList(), Seed.ofRun())
        .run(Sample.of(1500, 5000));
  }

  /** An answer without its part would be a wrong one. */
  @Test
  void aNodeThatIsGoneIsMissedAndComesBackWithItsPart() {
    cluster.node("c").createCollection(Points.spec(SHARDS));
    // Placement is random, and may leave one node without a shard.
    String gone = shardsOn("c") > 0 ? "c" : "b";
    // Through the third node, so that what a knows of the commits of other shards is out of date.
    points(gone.equals("c") ? "b" : "c")
        .commit(
            new TransactionId("writer", 1),
            Points.points(0, 100).stream().<Mutation>map(Mutation.Upsert::new).toList());
    int lost = shardsOn(gone);
    cluster.stop(gone);
    assertThatThrownBy(() -> Points.all(points("a")))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE))
        .hasMessageContaining("[" + gone + "]");
    SearchRequest all = SearchRequest.nearest("v", DenseVector.of(0, 0), 100);
    assertThatThrownBy(() -> points("a").search(all)).hasMessageContaining("[" + gone + "]");
    SearchResult partial = points("a").reading(ReadOptions.DEFAULT.allowingPartial()).search(all);
    List<Integer> missing = partial.statistics().read().orElseThrow().missing();
    assertThat(missing).hasSize(lost);
    assertThat(partial.neighbors())
        .extracting(each -> each.record().id())
        .containsExactlyElementsOf(
            Points.points(0, 100).stream()
                .map(VectorRecord::id)
                .filter(id -> !missing.contains(Placement.shard(id, SHARDS)))
                .toList());
    cluster.start(gone);
    cluster.awaitCaughtUp(gone);
    for (String node : NODES) {
      await().atMost(TestCluster.PATIENCE).until(() -> Points.all(points(node)).size() == 100);
    }
  }

  /** What the others had prepared stayed until they started again. */
  @Test
  @Tag("slow") // FailedRestoreTest has restores that fail on one node.
  void aRestorationThatFailsLeavesNothingOnAnyNode() throws IOException {
    cluster.node("a").createCollection(Points.spec(SHARDS)).upsert(Points.points(0, 100));
    points("a").createSnapshot("first", Optional.empty());
    for (String node : NODES) {
      Path last = folder.resolve(node).resolve("collection-1/shard-" + (SHARDS - 1));
      Files.deleteIfExists(last.resolve("segment-1/keys.idx"));
    }

    assertThatThrownBy(
            () -> cluster.node("a").restoreCollection("points@first", "copy", Existing.KEPT))
        .hasMessageContaining("keys.idx");

    for (String node : NODES) {
      assertThat(folder.resolve(node)).isDirectoryNotContaining("glob:**/restored-*");
    }
  }

  @Test
  void restoresSnapshotsAndBackupsOfShardsThatAreElsewhere() {
    cluster.node("a").createCollection(Points.spec(SHARDS)).upsert(Points.points(0, 100));
    points("b").createSnapshot("first", Optional.empty());
    points("c").upsert(Points.points(100, 150));
    cluster.node("c").restoreCollection("points@first", "copy", Existing.KEPT);
    try (BackupStore backups =
        BackupStore.open(folder.resolve("backups"), Compression.NONE, Encryption.NONE)) {
      cluster.node("a").backUp("points@first", backups);
      cluster
          .node("b")
          .restoreBackup(backups, "points@first", "again", RestoreOptions.of(Existing.KEPT));
    }
    cluster.node("a").restoreCollection("points@first", "points", Existing.REPLACED);
    for (String node : NODES) {
      for (String name : List.of("copy", "again", "points")) {
        assertThat(Points.all(cluster.node(node).collection(name))).as(name).hasSize(100);
      }
      assertThat(points(node).snapshots()).hasSize(1);
    }
  }
}
