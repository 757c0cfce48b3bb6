package io.vicinal.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.VectorCollection;
import io.vicinal.cluster.DatabaseStatus;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.ReplicatedLogs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose Raft heartbeats go out, although it cannot serve. */
class FaultyLeaderIT {
  private static final List<String> NODES = List.of("a", "b", "c");

  private volatile String unreachable = "";
  private volatile String stalled = "";

  @Test
  void givesWayWhileItsDiskStallsOrNoNodeCanConnectToIt(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, Faults::new)) {
      cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 1));

      stalled = cluster.leader();
      writeWithout(cluster, stalled, 1);
      DatabaseStatus hung = cluster.node(stalled).status();
      await().atMost(TestCluster.PATIENCE).until(() -> hung.health().disk().isPresent());
      assertThat(hung.logs()).allMatch(log -> log.problem().orElse("").contains("hangs"));
      stalled = "";

      NODES.forEach(node -> cluster.node(node).collection("points").awaitLatest());
      unreachable = cluster.leader();
      writeWithout(cluster, unreachable, 2);
      DatabaseStatus faulty = cluster.node(unreachable).status();
      await()
          .atMost(TestCluster.PATIENCE)
          .until(() -> faulty.health().peers().orElse("").contains("firewall"));
      unreachable = "";

      await().atMost(TestCluster.PATIENCE).until(() -> faulty.health().equals(NodeHealth.SOUND));
      ShardedCollection points = cluster.node("a").collection("points");
      points.awaitLatest();
      assertThat(Points.all(points).values()).containsExactlyElementsOf(Points.points(0, 3));
    }
  }

  private static void writeWithout(TestCluster cluster, String faulty, int id) {
    ShardedDatabase sound = cluster.node(faulty.equals("a") ? "b" : "a");
    VectorCollection points = sound.collection("points");
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() ->
            sound.status().logs().stream()
                .noneMatch(log -> log.leader().orElse(faulty).equals(faulty)));
    points.upsert(Points.points(id, id + 1));
  }

  private final class Faults extends ForwardingLogs {
    private final String node;

    Faults(String node, ReplicatedLogs logs) {
      super(logs);
      this.node = node;
    }

    @Override
    public boolean isDiskStalled() {
      return node.equals(stalled);
    }

    @Override
    public void answer(PeerHandler handler) {
      super.answer(
          request -> (node.equals(unreachable) ? PeerHandler.NONE : handler).answer(request));
    }
  }
}
