package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.SegmentStatistics;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.catalog.ShardNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutoBalancerIT {
  private static final List<String> NODES = List.of("a", "b", "c", "d");

  @Test
  @Tag("slow") // WeightedBalanceTest plans such splits and moves, and the next test balances nodes.
  void splitsLargeShardsOnceAndGivesANewNodeItsShare(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT.withThreads(1, 1))) {
      ShardedDatabase a = cluster.node("a");
      ShardedCollection points = a.createCollection(Points.spec(1));
      points.upsert(Points.points(0, 2000));
      for (String node : NODES.subList(0, 3)) {
        cluster.node(node).collection("points").awaitLatest();
        cluster.node(node).collection("points").flush();
      }
      long bytes =
          points.contents().get(0).segments().stream().mapToLong(SegmentStatistics::bytes).sum();
      a.admin().addNode(cluster.later("d"));
      cluster.start("d");

      NODES.forEach(
          node -> cluster.node(node).admin().balanceBy(new BalancePolicy(true, bytes * 3 / 4, 1)));

      await()
          .atMost(TestCluster.PATIENCE)
          .until(() ->
              shards(a).stream()
                  .anyMatch(each -> each.isSettled() && each.replicas().contains("d")));
      assertThat(shards(a)).hasSize(2);
      ShardedCollection there = cluster.node("d").collection("points");
      there.awaitLatest();
      assertThat(Points.all(there).values()).containsExactlyElementsOf(Points.points(0, 2000));
    }
  }

  @Test
  void balanceTakesLeadershipsFromANodeThatHasAll(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT.withThreads(1, 1))) {
      ShardedDatabase b = cluster.node("b");
      b.createCollection(Points.spec(3)).upsert(Points.points(0, 30));
      await()
          .atMost(TestCluster.PATIENCE)
          .untilAsserted(() -> {
            Stream.of("b", "c")
                .flatMap(node -> Layouts.shards(cluster.node(node).collection("points")).stream())
                .forEach(shard -> ((LocalShard) shard).log().transferLeadership("a"));
            assertThat(leaders(b)).containsExactly("a", "a", "a");
          });

      await()
          .atMost(TestCluster.PATIENCE)
          .untilAsserted(() -> {
            assertThat(b.admin().balance()).isZero();
            assertThat(leaders(b)).containsExactlyInAnyOrder("a", "b", "c");
          });
    }
  }

  private static List<ShardNodes> shards(ShardedDatabase node) {
    return node.status().placement().getOrDefault("points", List.of());
  }

  private static List<String> leaders(ShardedDatabase node) {
    return node.status().logs().stream().skip(1).map(log -> log.leader().orElse("")).toList();
  }
}
