package io.vicinal.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.DatabaseStatus;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // Starting nodes wait half a minute for their logs.
class UnopenedReadinessIT {
  private static final List<String> NODES = List.of("a", "b", "c");

  private volatile List<String> failing = List.of();

  @Test
  void aCollectionCountsAgainstANodeOnlyWhileAnotherNodeHasItOpen(@TempDir Path folder) {
    try (TestCluster cluster =
        new TestCluster(folder, SimulatedDatabase.OPTIONS, 0, NODES, Faults::new)) {
      cluster.node("a").createCollection(Points.spec(1));
      NODES.forEach(cluster::stop);
      failing = NODES;
      cluster.start("a", "b", "c");

      for (String node : NODES) {
        DatabaseStatus status = cluster.node(node).status();
        await().atMost(TestCluster.PATIENCE).until(() -> status.health().equals(NodeHealth.SOUND));
        assertThat(status.unserved()).hasSize(1);
      }

      failing = List.of("a");
      cluster.stop("b");
      cluster.stop("c");
      cluster.start("b", "c");
      DatabaseStatus lacking = cluster.node("a").status();
      await().atMost(TestCluster.PATIENCE).until(() -> lacking.health().logs().isPresent());
    }
  }

  private final class Faults extends ForwardingLogs {
    private final String node;

    Faults(String node, ReplicatedLogs logs) {
      super(logs);
      this.node = node;
    }

    @Override
    public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
      if (failing.contains(node) && group.name().contains("'points'")) {
        throw new VicinalException(ErrorCode.OVERLOADED, "no room for another log");
      }
      return super.open(group, machine);
    }
  }
}
