package io.vicinal.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.encryption.TestKeys;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that have every shard, to which a fourth comes, and one of which goes. */
class NodeChangeIT {
  private static final int SHARDS = 2;

  private final TestCluster cluster;

  NodeChangeIT(@TempDir Path folder) {
    cluster =
        new TestCluster(
            folder, ShardedOptions.DEFAULT.withThreads(1, 1).withEncryption(TestKeys.under(1)));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ShardedCollection points(String node) {
    return cluster.node(node).collection("points");
  }

  private ClusterAdmin changes(String node) {
    return cluster.node(node).admin();
  }

  private List<ShardNodes> shards(String node) {
    return cluster.node(node).status().shardNodes().getOrDefault("points", List.of());
  }

  private void awaitSettled(String node) {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> shards(node).stream().allMatch(ShardNodes::isSettled));
  }

  private void assertKeptOut(String node, String reason) {
    assertThatThrownBy(() -> cluster.start(node))
        .cause()
        .isInstanceOfSatisfying(
            VicinalException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
        .hasMessageContaining(reason);
  }

  @Test
  void aNewNodeTakesThePlaceOfOneThatIsLostForGood() {
    cluster.node("a").createCollection(Points.spec(SHARDS)).upsert(Points.points(0, 1000));
    cluster.stop("a");
    LogMember added = cluster.later("d");
    assertKeptOut("d", "'vicinal cluster add' before a new node starts");
    cluster.tell("a", "a", "b", "c", "d");
    assertKeptOut("a", "expected [a, b, c] until 'vicinal cluster add'");

    changes("b").addNode(added);
    cluster.start("d");
    assertThat(changes("d").drain("a")).isEqualTo(SHARDS);
    awaitSettled("d");
    changes("b").removeNode("a");
    assertKeptOut("a", "node 'a' is no member of its cluster");

    // It is one of three now: without another it goes on.
    cluster.stop("b");
    points("d").upsert(Points.points(1000, 1010));
    assertThat(ClusterNode.names(cluster.node("d").status().nodes()))
        .containsExactly("b", "c", "d");

    // With its first members it would wait for a for ever, and would not ask d what it forgot.
    cluster.loseDirectory("b");
    assertKeptOut("b", "knows of [b, c, d]");
    cluster.tell("b", "b", "c", "d");
    cluster.start("b");
    cluster.awaitCaughtUp("b");
    assertThat(Points.all(points("b"))).hasSize(1010);
  }
}
