package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Existing;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.node.TestShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.ratis.RatisOptions;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.RemoteShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four nodes, of which three have each shard, and others than at first. */
class ShardMoveIT {
  private static final List<String> NODES = List.of("a", "b", "c", "d");

  private final TestCluster cluster;

  ShardMoveIT(@TempDir Path folder) {
    // Logs that are soon too long to be kept as a whole.
    RatisOptions log = new RatisOptions(64 << 10, 64 << 10, 200_000);
    cluster =
        new TestCluster(
            folder,
            TestShardedOptions.withLog(ShardedOptions.DEFAULT.withThreads(1, 1), log),
            3,
            NODES);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private ShardNodes nodes(String asked) {
    return Objects.requireNonNull(cluster.node(asked).status().shardNodes().get("points")).get(0);
  }

  private static String spare(List<String> replicas) {
    return NODES.stream().filter(node -> !replicas.contains(node)).findAny().orElseThrow();
  }

  private void move(String asked, String from, String to) {
    cluster.node(asked).admin().moveShard("points", 0, Optional.of(from), Optional.of(to));
  }

  private List<String> settled(String asked) {
    return await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> nodes(asked), ShardNodes::isSettled)
        .replicas();
  }

  @Test
  @Tag("slow") // aShardGoesRoundWhileItIsWrittenAndRead has moves between nodes that run.
  void aMoveToANodeThatIsAwayIsTakenBackAndOneFromSuchANodeEnds() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 100));
    List<String> before = nodes("a").replicas();
    String asked = before.get(0);
    String from = before.get(1);
    String to = spare(before);
    cluster.stop(to);
    move(asked, from, to);
    points(from).upsert(Points.points(100, 110));
    move(asked, to, from);
    assertThat(settled(asked)).isEqualTo(before);

    move(asked, from, to);
    cluster.stop(from);
    cluster.start(to);
    assertThat(settled(asked)).containsExactly(asked, before.get(2), to);
    assertThat(cluster.hasShardFiles(from)).isTrue();
    cluster.start(from);
    assertThat(cluster.hasShardFiles(from)).isFalse();

    // The new one is one of three.
    cluster.stop(asked);
    points(to).upsert(Points.points(110, 120));
    assertThat(Points.all(points(to))).hasSize(120);
  }

  @Test
  @Tag("slow") // A cluster for one race.
  void aCallThatBeganBeforeTheShardArrivedFindsItsLeaderOnThisNode() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
    List<String> before = nodes("a").replicas();
    String to = spare(before);
    ShardAccess remote = firstShard(to);
    move(to, before.get(0), to);
    settled(to);
    cluster.stop(before.get(1));
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> {
          ((LocalShard) firstShard(before.get(2))).log().resign();
          return ((LocalShard) firstShard(to)).isLeader();
        });

    assertThat(remote).isInstanceOf(RemoteShard.class);
    assertThatNoException().isThrownBy(remote.latest()::run);
  }

  private ShardAccess firstShard(String node) {
    return Layouts.of(points(node)).shards().get(0);
  }

  /** The replica that has the first files of a shard may be a follower, or on another node. */
  @Test
  @Tag("slow") // StagedCollectionsTest publishes collections on one node.
  void everyNodePublishesAStagedCollection() {
    for (String node : NODES.subList(0, Sample.of(2, NODES.size()))) {
      ShardedDatabase database = cluster.node(node);
      VectorCollection staged =
          database.stageCollection(Points.spec(4).named(node), Duration.ofHours(1));
      staged.upsert(Points.points(0, 100));

      VectorCollection published = database.publishCollection(staged.name(), node, Existing.KEPT);

      published.upsert(Points.points(100, 110));
      assertThat(Points.all(published)).hasSize(110);
    }
  }

  /** The one that leads its log goes, too, when every node has had its turn. */
  @Test
  void aShardGoesRoundWhileItIsWrittenAndRead() {
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 2000));
    points("a").flush();
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> written =
        CompletableFuture.supplyAsync(() -> {
          int count = 2000;
          for (; !done.get(); count++) {
            String node = NODES.get(count % 4);
            points(node).upsert(Points.points(count, count + 1));
            assertThat(
                    points(NODES.get((count + 1) % 4))
                        .get(List.of(RecordId.of(count)), Projection.ALL))
                .containsExactly(Points.point(count));
            assertThat(Points.all(points(node))).hasSize(count + 1);
          }
          return count;
        });
    try {
      List<String> replicas = nodes("a").replicas();
      for (String asked : NODES.subList(0, 3)) {
        String from = replicas.get(0);
        String to = spare(replicas);
        move(asked, from, to);
        replicas = settled(asked);
        assertThat(replicas).hasSize(3).contains(to).doesNotContain(from);
      }
      String last = spare(replicas);
      await().atMost(TestCluster.PATIENCE).until(() -> !cluster.hasShardFiles(last));
    } finally {
      done.set(true);
    }
    int count = written.join();
    for (String node : NODES) {
      points(node).awaitLatest();
      assertThat(Points.all(points(node)).keySet())
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, count).mapToObj(RecordId::of).toList());
    }
  }

  @Test
  @Tag("slow") // DroppedCollectionsTest is the quick test.
  void aDroppedCollectionLeavesADrainedNodeAndComesBackThroughAnyOther() {
    ShardedDatabase first = cluster.node("a");
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> first.status().versions().agreed() == Feature.NEWEST_VERSION);
    first.createCollection(Points.spec(1)).upsert(Points.points(0, 100));
    points("a").createSnapshot("monday", Optional.empty());
    List<String> before = nodes("a").replicas();
    String to = spare(before);
    String from = before.get(0);
    first.admin().retainDropped(Duration.ofHours(1));
    first.dropCollection("points");

    assertThat(cluster.node(to).admin().drain(from)).isOne();
    await().atMost(TestCluster.PATIENCE).until(() -> !cluster.hasShardFiles(from));
    cluster.stop(to);
    cluster.start(to);
    cluster.awaitCaughtUp(to);

    assertThat(cluster.node(to).collectionNames()).isEmpty();
    cluster.node(to).undropCollection("points").awaitLatest();
    assertThat(settled(to)).contains(to).doesNotContain(from);
    assertThat(Points.all(points(to)).values()).containsExactlyElementsOf(Points.points(0, 100));
    assertThat(Points.all(cluster.node(from).collection("points@monday"))).hasSize(100);
  }

  @Test
  @Tag("slow") // A node is silent for a quarter of a minute.
  void aFenceOutlastsTheSilenceOfALostNodeUntilThatIsReplaced() {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> cluster.node("a").status().versions().agreed() == Feature.NEWEST_VERSION);
    cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 100));
    List<String> before = nodes("a").replicas();
    String lost = before.get(0);
    String to = spare(before);
    List<LocalShard> left =
        before.stream()
            .skip(1)
            .map(node -> (LocalShard) Layouts.shards(points(node)).get(0))
            .toList();
    cluster.stop(lost);
    cluster.node(to).admin().retainDropped(Duration.ofHours(1));

    cluster.node(to).dropCollection("points");

    await()
        .atMost(TestCluster.PATIENCE)
        .until(() ->
            left.stream()
                .map(shard -> shard.log().silences().getOrDefault(lost, Duration.ZERO))
                .anyMatch(silence -> silence.toSeconds() >= 15));
    assertThat(left).allMatch(shard -> shard.frozen().fences().size() == 1);

    ReplacementPolicy atOnce = new ReplacementPolicy(Duration.ofSeconds(5), 1);
    NODES.stream()
        .filter(node -> !node.equals(lost))
        .forEach(node -> cluster.node(node).admin().replaceLostReplicas(atOnce));
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> left.stream().allMatch(shard -> shard.frozen().isThawed()));
    cluster.node(to).undropCollection("points").upsert(Points.points(100, 101));
    assertThat(settled(to)).contains(to).doesNotContain(lost);
    assertThat(Points.all(points(to)).values()).containsExactlyElementsOf(Points.points(0, 101));
  }
}
