package io.vicinal.cluster.alter;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.entry.EntryHeader;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose shard is ahead of its catalog. */
class LaggingCatalogIT {
  private static final List<String> NODES = List.of("a", "b", "c");

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile String lagging = "";
  private volatile EntryType held = EntryType.ALTER_COLLECTION;

  @Test
  void appliesAWriteOnlyOnceItKnowsItsSchema(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, HeldCatalog::new)) {
      awaitNewestVersion(cluster);
      cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 3));
      NODES.forEach(node -> cluster.node(node).collection("points").awaitLatest());
      List<String> leaders =
          cluster.node("a").status().logs().stream().flatMap(log -> log.leader().stream()).toList();
      String follower =
          NODES.stream().filter(node -> !leaders.contains(node)).findAny().orElseThrow();
      ShardedDatabase behind = cluster.node(follower);
      ShardedCollection stale = behind.collection("points");
      lagging = follower;

      try {
        VectorCollection points =
            cluster
                .node(leaders.get(0))
                .updateSchema("points", List.of(new SchemaChange.Rename("n", "m")));
        long written =
            points
                .upsert(List.of(Points.point(3).withAttributes(Map.of("m", 30L))))
                .sequenceNumber();
        await()
            .atMost(TestCluster.PATIENCE)
            .until(() -> behind.status().logs().get(1).committed() >= written);

        assertThat(Points.all(stale)).hasSize(3);
      } finally {
        released.complete(null);
      }

      stale.awaitLatest();
      assertThat(Points.all(stale).values()).containsExactlyElementsOf(Points.points(0, 4));
      assertThat(stale.atSchema(1).count(Optional.of(FilterParser.parse("m >= 20")))).isEqualTo(2);
    }
  }

  @Test
  @Tag("slow") // The drop waits for the lagging node.
  void writesNothingToACollectionThatIsOnlyRetained(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, HeldCatalog::new)) {
      awaitNewestVersion(cluster);
      cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 3));
      NODES.forEach(node -> cluster.node(node).collection("points").awaitLatest());
      List<String> leaders =
          cluster.node("a").status().logs().stream().flatMap(log -> log.leader().stream()).toList();
      String follower =
          NODES.stream().filter(node -> !leaders.contains(node)).findAny().orElseThrow();
      ShardedCollection stale = cluster.node(follower).collection("points");
      ShardedDatabase leader = cluster.node(leaders.get(0));
      leader.admin().retainDropped(Duration.ofHours(1));

      held = EntryType.DROP_COLLECTION;
      lagging = follower;
      try {
        leader.dropCollection("points");
        assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> stale.upsert(Points.points(3, 4)));
        ShardAccess shard = Layouts.of(stale).shards().get(0);
        assertRefused(
            ErrorCode.UNKNOWN_COLLECTION,
            () -> FutureValue.of(shard.writer().step(new Step.Append(List.of()))));
        assertRefused(ErrorCode.SHARD_FROZEN, () -> shard.latest().run());
      } finally {
        released.complete(null);
      }

      assertThat(
              leader
                  .undropCollection("points")
                  .get(List.of(RecordId.of(2), RecordId.of(3)), Projection.ALL))
          .containsExactly(Points.point(2));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow") // The drop waits for the lagging node.
  void aLeaderThatMissesTheDropAcknowledgesNothing(boolean replaces, @TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, HeldCatalog::new)) {
      awaitNewestVersion(cluster);
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(1));
      points.upsert(Points.points(0, 3));
      points.createSnapshot("monday", Optional.empty());
      // It would keep a split from freezing the shard.
      points.staging().stage(List.of(new Mutation.Upsert(Points.point(9))), Duration.ofHours(1));
      NODES.forEach(node -> cluster.node(node).collection("points").awaitLatest());
      await().atMost(TestCluster.PATIENCE).until(() -> hasTwoLeaders(cluster));
      ShardedDatabase dropping = cluster.node(leader(cluster, 0));
      ShardedCollection stale = cluster.node(leader(cluster, 1)).collection("points");
      dropping.admin().retainDropped(Duration.ofHours(1));
      held = replaces ? EntryType.CREATE_COLLECTION : EntryType.DROP_COLLECTION;
      lagging = leader(cluster, 1);
      CompletableFuture<?> write;
      ShardedCollection back;
      try {
        if (replaces) {
          dropping.restoreCollection("points@monday", "points", Existing.REPLACED);
        } else {
          dropping.dropCollection("points");
        }
        write = CompletableFuture.runAsync(() -> stale.upsert(Points.points(3, 4)));
        ShardAccess shard = Layouts.of(stale).shards().get(0);
        assertRefused(
            ErrorCode.SHARD_FROZEN,
            () -> FutureValue.of(shard.writer().step(new Step.Claim("loader"))));
        assertRefused(ErrorCode.SHARD_FROZEN, () -> shard.latest().run());
        // The leader gets the drop and the undrop at once.
        back = dropping.undropCollection("points", OptionalLong.empty(), "back");
      } finally {
        released.complete(null);
      }

      assertRefused(
          replaces ? ErrorCode.UNAVAILABLE : ErrorCode.UNKNOWN_COLLECTION,
          () -> FutureValue.of(write));
      back.upsert(Points.points(4, 5));
      assertThat(Points.all(back).values())
          .containsExactly(Points.point(0), Points.point(1), Points.point(2), Points.point(4));
    }
  }

  /** Has the shard's leader resign if it also leads the metadata. */
  private static boolean hasTwoLeaders(TestCluster cluster) {
    String ofShard = leader(cluster, 1);
    if (!ofShard.equals(leader(cluster, 0))) {
      return true;
    }
    ShardedCollection points = cluster.node(ofShard).collection("points");
    ((LocalShard) Layouts.of(points).shards().get(0)).log().resign();
    return false;
  }

  private static String leader(TestCluster cluster, int log) {
    return await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> cluster.node("a").status().logs().get(log).leader(), Optional::isPresent)
        .orElseThrow();
  }

  private static void awaitNewestVersion(TestCluster cluster) {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(
            () ->
                NODES.stream()
                    .allMatch(
                        node ->
                            cluster.node(node).status().versions().agreed() == EntryHeader.NEWEST));
  }

  /** Keeps the lagging node from applying entries of one type until it is released. */
  private final class HeldCatalog extends ForwardingLogs {
    private final String node;

    HeldCatalog(String node, ReplicatedLogs logs) {
      super(logs);
      this.node = node;
    }

    @Override
    public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
      return super.open(
          group,
          new ReplicatedStateMachine() {
            @Override
            public ByteBuffer apply(LogPosition position, ByteBuffer entry) {
              if (node.equals(lagging) && EntryHeader.of(entry).type() == held) {
                released.join();
              }
              return machine.apply(position, entry);
            }

            @Override
            public LogPosition applied() {
              return machine.applied();
            }

            @Override
            public LogPosition durable() {
              return machine.durable();
            }

            @Override
            public OptionalLong highWaterMark() {
              return machine.highWaterMark();
            }
          });
    }
  }
}
