package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.cluster.node.ShardedOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SingleMemberIT {
  /** So it goes on accepting its API keys when its disk is full. */
  @Test
  void sharesItsCatalogWithNobody(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT, 0, List.of("a"))) {
      assertThat(cluster.node("a").status().nodes()).hasSize(1);
      assertThat(cluster.node("a").status().sharedCatalog()).isEmpty();
    }
  }

  /** The advice for another, damaged collection is to start the node with an empty directory. */
  @Test
  @Tag("slow") // It starts nodes seven times; ClusterIT has a node that lost its directory.
  void cannotRejoinEmptyWhileItHasTheOnlyReplicaOfAShard(@TempDir Path folder) throws IOException {
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT, 0, List.of("a"))) {
      cluster.node("a").createCollection(Points.spec(1)).upsert(Points.points(0, 30));
      cluster.node("a").admin().addNode(cluster.later("b"));
      cluster.start("b");
      cluster.awaitCaughtUp("b");
      cluster.node("a").admin().addNode(cluster.later("c"));
      cluster.start("c");
      cluster.awaitCaughtUp("c");
      cluster.stop("a");
      Path aside = Files.move(folder.resolve("a"), folder.resolve("aside"));
      cluster.tell("a", "a", "b", "c");

      assertThatThrownBy(() -> cluster.start("a"))
          .hasMessageContainingAll("node 'a'", "only replica", "[points]");

      cluster.loseDirectory("a");
      Files.move(aside, folder.resolve("a"));
      cluster.start("a");
      assertThat(Points.all(cluster.node("a").collection("points"))).hasSize(30);

      cluster.node("b").admin().retainDropped(Duration.ofHours(1));
      cluster.node("b").dropCollection("points");
      cluster.stop("a");
      cluster.loseDirectory("a");
      long id = cluster.node("b").droppedCollections().get(0).id();
      assertThatThrownBy(() -> cluster.start("a"))
          .hasMessageContaining("collections dropped delete points --id " + id + " --yes")
          .hasMessageNotContaining("~");
      cluster.node("b").deleteDroppedCollection("points", id);
      cluster.start("a");
      assertThat(cluster.node("a").collectionNames()).isEmpty();
    }
  }
}
