package io.vicinal.cluster.alter;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.filter.FilterParser;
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
import io.vicinal.core.log.LogPosition;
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
