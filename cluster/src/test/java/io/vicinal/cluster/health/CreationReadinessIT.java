package io.vicinal.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SteadyWriter;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // HealthPolicyTest.aCreationOrAnElectionMakesNoNodeUnready is the quick test.
class CreationReadinessIT {
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void creatingCollectionsUnderWritesMakesNoNodeUnready(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT.withThreads(1, 1))) {
      List<ShardedDatabase> nodes = Stream.of("a", "b", "c").map(cluster::node).toList();
      for (ShardedDatabase node : nodes) {
        await()
            .atMost(TestCluster.PATIENCE)
            .until(() -> node.status().health().equals(NodeHealth.SOUND));
      }
      nodes.get(0).createCollection(Points.spec(1));
      Set<NodeHealth> seen = ConcurrentHashMap.newKeySet();
      try (SteadyWriter writer = new SteadyWriter(nodes)) {
        CompletableFuture<Void> created =
            CompletableFuture.runAsync(() -> create(nodes), TestCluster.THREADS);
        await()
            .pollInterval(Duration.ofMillis(20))
            .forever()
            .until(() -> {
              nodes.forEach(node -> seen.add(node.status().health()));
              return created.isDone()
                  && nodes.stream().allMatch(node -> node.status().isCaughtUp());
            });
        created.join();
        writer.awaitProgress();
      }
      assertThat(seen).containsExactly(NodeHealth.SOUND);
    }
  }

  private static void create(List<ShardedDatabase> nodes) {
    for (int number = 0; number < Sample.of(2, 100); number++) {
      nodes.get(number % nodes.size()).createCollection(Points.spec(1).named("new-" + number));
    }
  }
}
