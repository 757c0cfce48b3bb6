package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Existing;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.encryption.TestKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with encrypted directories, each of which has data keys of its own. */
@Tag("slow") // The encrypted nodes of test_key_rotation.py also replicate and restart.
class EncryptedClusterIT {
  @Test
  void nodesReadWhatTheOthersWrote(@TempDir Path folder) {
    ShardedOptions options =
        ShardedOptions.DEFAULT.withThreads(1, 1).withEncryption(TestKeys.under(1));
    try (TestCluster cluster = new TestCluster(folder, options)) {
      cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 10));
      cluster.node("b").collection("points").upsert(Points.points(10, 20));
      cluster.node("c").collection("points").createSnapshot("first", Optional.empty());
      cluster.node("c").restoreCollection("points@first", "copy", Existing.KEPT);
      cluster.stop("a");
      cluster.node("b").collection("points").upsert(Points.points(20, 30));
      cluster.start("a");
      for (String node : List.of("a", "b", "c")) {
        cluster.awaitCaughtUp(node);
        await()
            .atMost(TestCluster.PATIENCE)
            .until(() -> Points.all(cluster.node(node).collection("points")).size() == 30);
        assertThat(Points.all(cluster.node(node).collection("copy"))).hasSize(20);
      }
    }
  }
}
