package io.vicinal.cluster.backup;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes with a retention, of which two are lost with the majority of a shard. */
@Tag("slow") // The fence waits for a leader.
class RestoreOverLostShardsIT {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
  private static final List<String> COLLECTIONS = List.of("first", "second");

  private final BackupStore store = ClusterBackupsTest.store(FaultyDirectory.create());
  private final TestCluster cluster;

  RestoreOverLostShardsIT(@TempDir Path folder) {
    cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, 3, NODES);
  }

  @AfterEach
  void stop() {
    cluster.close();
    store.close();
  }

  @Test
  void restoresEverythingAndNamesWhatToDelete() {
    ClusterBackup backup = fillAndBackUp(cluster.node("a"));
    List<String> lost = replicas(cluster.node("a"), "first").subList(0, 2);
    ShardedDatabase node =
        cluster.node(NODES.stream().filter(each -> !lost.contains(each)).findAny().orElseThrow());
    lost.forEach(cluster::stop);
    lost.forEach(node.admin()::drain);
    node.admin().retainDropped(Duration.ofHours(1));

    var failure =
        assertThatThrownBy(() ->
                node.clusterBackups(store)
                    .restore(backup, RestoreOptions.of(Existing.REPLACED), Optional.empty()))
            .isInstanceOfSatisfying(
                VicinalException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME));

    long id = node.droppedCollections().get(0).id();
    failure
        .hasMessageContainingAll(
            "'monday' is restored",
            "shards [0] of 'first' with id " + id,
            "collections dropped delete first --id " + id)
        .hasMessageNotContaining("has to be repeated");
    for (String name : COLLECTIONS) {
      assertThat(Points.all(node.collection(name)).values())
          .containsExactlyElementsOf(Points.points(0, 10));
    }
    assertThat(node.admin().aliases().resolve("live")).isEqualTo("second");

    // No fence waits for a removed node: one that a retained shard names cannot be removed.
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> node.admin().removeNode(lost.get(0)), "has shards");
    for (DroppedCollection each : node.droppedCollections()) {
      node.deleteDroppedCollection(each.name(), each.id());
    }
    lost.forEach(node.admin()::removeNode);
    node.dropCollection("first");
    assertThat(node.droppedCollections()).hasSize(1);
  }

  private ClusterBackup fillAndBackUp(ShardedDatabase node) {
    for (String each : NODES) {
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.node(each).status().versions().agreed() == Feature.NEWEST_VERSION);
    }
    COLLECTIONS.forEach(
        name -> node.createCollection(Points.spec(1).named(name)).upsert(Points.points(0, 10)));
    node.admin().aliases().set("live", "second");
    ClusterBackup backup = node.clusterBackups(store).create("monday");
    COLLECTIONS.forEach(name -> node.collection(name).upsert(Points.points(10, 20)));
    node.admin().aliases().set("live", "first");
    return backup;
  }

  private static List<String> replicas(ShardedDatabase node, String collection) {
    return Objects.requireNonNull(node.status().shardNodes().get(collection)).get(0).replicas();
  }
}
