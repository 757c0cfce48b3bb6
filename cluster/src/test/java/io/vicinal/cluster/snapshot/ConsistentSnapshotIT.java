package io.vicinal.cluster.snapshot;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.cluster.CountingWriter;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.entry.SnapshotEntries;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.protocol.snapshot.SnapshotResponse;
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
    ShardAccess shard = Layouts.shards(late).get(0);
    UUID cut = new UUID(0, 1);
    ByteBuffer held =
        shard
            .snapshots()
            .step(new SnapshotStep(SnapshotStep.Action.HOLD, cut, 50, null))
            .join()
            .result();
    Snapshot wanted =
        new Snapshot(
            "s",
            Instant.ofEpochSecond(1),
            Optional.empty(),
            0,
            SnapshotStep.Position.decode(held).entry());

    late.upsert(Points.points(0, 1));
    Applied kept =
        shard
            .snapshots()
            .step(new SnapshotStep(SnapshotStep.Action.KEEP, cut, 0, SnapshotResponse.of(wanted)))
            .join();

    assertThat(SnapshotEntries.isDone(kept.result())).isFalse();
    assertThat(late.snapshots()).isEmpty();
  }

  @Test
  void aPartThatWasRefusedForItsNameDoesNotAppearWhenTheLogIsReplayed() {
    ShardedCollection raced = cluster.node("a").createCollection(Points.spec(1).named("raced"));
    raced.createSnapshot("s", Optional.empty());
    raced.upsert(Points.points(0, 1));
    Snapshot loser = new Snapshot("s", Instant.ofEpochSecond(1), Optional.empty(), 0, 0);
    // As if the node that makes it died before it could delete anything.
    ConsistentSnapshot.Subject subject =
        new ConsistentSnapshot.Subject(Layouts.shards(raced), () -> loser, (shard, part) -> {});
    assertRefused(
        ErrorCode.UNAVAILABLE, () -> ConsistentSnapshot.take(List.of(subject)), "attempts");
    String replica =
        cluster
            .node("a")
            .status()
            .shardNodes()
            .getOrDefault("raced", List.of())
            .get(0)
            .replicas()
            .get(0);
    cluster.node(replica).collection("raced").deleteSnapshot("s");
    cluster.node(replica).collection("raced").flush();

    cluster.stop(replica);
    cluster.start(replica);

    assertThat(Layouts.of(cluster.node(replica).collection("raced")).snapshots().latest())
        .isEmpty();
  }

  @Test
  void aSplitBetweenItsPartsLeavesNoneBehindThatWouldBlockTheName() {
    ShardedDatabase database = cluster.node("a");
    ShardedCollection split = database.createCollection(Points.spec(2).named("split"));
    split.upsert(Points.points(0, 20));
    ConsistentSnapshot.Subject subject =
        Layouts.of(split).snapshots().subject("s", Optional.empty());
    List<ShardAccess> shards =
        WatchedSnapshotSteps.beforeLast(
            subject.shards(),
            step -> {
              if (step.action() == SnapshotStep.Action.KEEP) {
                database.admin().split("split", 4);
              }
            });

    assertThatThrownBy(() ->
            ConsistentSnapshot.take(
                List.of(
                    new ConsistentSnapshot.Subject(shards, subject.wanted(), subject.deletion()))))
        .matches(Freeze::isCauseOf);

    assertThat(split.createSnapshot("s", Optional.empty()).records()).isEqualTo(20);
  }

  @Test
  void aBackupIsMadeWhileANodeIsDownAndRestoredForAll() {
    ShardedDatabase database = cluster.node("a");
    database.collectionNames().forEach(database::dropCollection);
    database.createCollection(Points.spec(4).named("kept")).upsert(Points.points(0, 40));
    // The first replica of a shard that has to be fetched, if there is one.
    String down =
        database.status().shardNodes().values().stream()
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

      database
          .clusterBackups(store)
          .restore(backup, RestoreOptions.of(Existing.KEPT), Optional.empty());
    }

    // It may not have heard of the drop yet; a name that it does not know has it catch up.
    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> cluster.node(down).collection("other"));
    CountingWriter.assertWithoutGap(40, cluster.node(down).collection("kept"));
  }
}
