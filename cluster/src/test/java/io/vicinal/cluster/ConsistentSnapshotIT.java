package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Existing;
import io.vicinal.api.Snapshot;
import io.vicinal.cluster.entry.SnapshotEntries;
import io.vicinal.cluster.log.Applied;
import io.vicinal.cluster.peer.CutStep;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.protocol.SnapshotDocument;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of shards that are on three of four nodes each. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsistentSnapshotIT {
  private TestCluster cluster;

  @BeforeAll
  void start(@TempDir Path folder) {
    cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS, 3, List.of("a", "b", "c", "d"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void hasNoWriteWithoutThoseAcknowledgedBeforeIt() {
    try (CountingWriter writer =
        CountingWriter.start(cluster.node("a").createCollection(Points.spec(3)))) {
      for (String node : List.of("a", "b", "c", "d")) {
        long before = writer.awaitMore();
        cluster.node(node).collection("points").createSnapshot(node, Optional.empty());

        CountingWriter.assertWithoutGap(before, cluster.node("b").collection("points@" + node));
      }
    }
  }

  @Test
  void writesGoOnWhenTheLeaseEndsAndTheShardThenKeepsNothing() {
    ShardedCollection late = cluster.node("a").createCollection(Points.spec(1).named("late"));
    ShardAccess shard = late.parts().get(0);
    UUID cut = new UUID(0, 1);
    ByteBuffer held = shard.cut(new CutStep(CutStep.Action.HOLD, cut, 50, null)).join().result();
    Snapshot wanted =
        new Snapshot(
            "s",
            Instant.ofEpochSecond(1),
            Optional.empty(),
            0,
            CutStep.Position.decode(held).entry());

    late.upsert(Points.points(0, 1));
    Applied kept =
        shard.cut(new CutStep(CutStep.Action.KEEP, cut, 0, SnapshotDocument.of(wanted))).join();

    assertThat(SnapshotEntries.isDone(kept.result())).isFalse();
    assertThat(late.snapshots()).isEmpty();
  }

  @Test
  void aBackupIsMadeWhileANodeIsDownAndRestoredForAll() {
    ShardedDatabase database = cluster.node("a");
    database.collectionNames().forEach(database::dropCollection);
    database.createCollection(Points.spec(4).named("kept")).upsert(Points.points(0, 40));
    // The first replica of a shard that has to be fetched, if there is one.
    String down =
        database.shardNodes().values().stream()
            .flatMap(List::stream)
            .map(ShardNodes::replicas)
            .filter(nodes -> !nodes.contains("a"))
            .map(nodes -> nodes.get(0))
            .findAny()
            .orElse("b");
    try (BackupStore store =
        BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      cluster.stop(down);
      ClusterBackup backup = database.clusterBackups(store).create("monday");
      cluster.start(down);
      database.dropCollection("kept");

      database.clusterBackups(store).restore(backup, Existing.KEPT, Optional.empty());
    }

    CountingWriter.assertWithoutGap(40, cluster.node(down).collection("kept"));
  }
}
