package io.vicinal.cluster.snapshot;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.cluster.CountingWriter;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.peer.SnapshotStep;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.Writers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConsistentSnapshotTest {
  private static final Snapshot WANTED =
      new Snapshot("s", Instant.ofEpochSecond(1), Optional.empty(), 0, 0);

  private final ShardedDatabase database =
      SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
  private final ShardedCollection points = database.createCollection(Points.spec(3));
  private int lapses;

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void hasNoWriteWithoutThoseAcknowledgedBeforeIt() {
    try (CountingWriter writer = CountingWriter.start(points)) {
      for (int i = 0; i < 5; i++) {
        long before = writer.awaitMore();
        points.createSnapshot("s" + i, Optional.empty());

        CountingWriter.assertWithoutGap(before, database.collection("points@s" + i));
      }
    }
  }

  @Test
  void waitsForACommitThatItsCommitterLeftOnSomeShards() {
    commitOnFirstShard();

    assertThat(points.createSnapshot("s", Optional.empty()).records()).isEqualTo(20);
  }

  @Test
  void holdsNoWriteWhileItWaitsForAnEarlierCommit() {
    commitOnFirstShard();
    LocalShard last = (LocalShard) Layouts.shards(points).get(2);
    List<Long> appliedWhenHeld = new ArrayList<>();

    take(step -> {
      if (step.action() == SnapshotStep.Action.HOLD) {
        appliedWhenHeld.add(last.engine().transactions().applied());
      }
    });

    assertThat(appliedWhenHeld).containsExactly(1L);
  }

  @Test
  void isMadeAnewWhenAShardChangesBeforeItHasKeptItsPart() {
    takeWithLapses(2);

    CountingWriter.assertWithoutGap(40, database.collection("points@s"));
  }

  @Test
  void leavesNoPartAndHoldsNoWriteWhenThatHappensEveryTime() {
    assertRefused(ErrorCode.UNAVAILABLE, () -> takeWithLapses(100), "attempts");

    assertThat(Layouts.shards(points)).allMatch(shard -> shard.snapshots().list().isEmpty());
    assertThat(points.upsert(Points.points(0, 20)).upserted()).isEqualTo(20);
  }

  /** The hold of the last shard ends early so many times, and 20 points are written each time. */
  private void takeWithLapses(int times) {
    ShardAccess last = Layouts.shards(points).get(2);
    take(step -> {
      if (step.action() == SnapshotStep.Action.KEEP && lapses < times) {
        last.snapshots()
            .step(new SnapshotStep(SnapshotStep.Action.RELEASE, step.cut(), 0, null))
            .join();
        lapses++;
        points.upsert(Points.points(20L * (lapses - 1), 20L * lapses));
      }
    });
  }

  private void take(Consumer<SnapshotStep> beforeLastShard) {
    List<ShardAccess> shards =
        WatchedSnapshotSteps.beforeLast(Layouts.shards(points), beforeLastShard);
    ConsistentSnapshot.take(
        List.of(
            new ConsistentSnapshot.Subject(
                shards, () -> WANTED, (shard, part) -> shard.snapshots().delete(part))));
  }

  private void commitOnFirstShard() {
    List<Mutation> changes =
        Points.points(0, 20).stream().<Mutation>map(Mutation.Upsert::new).toList();
    UUID part = points.staging().stage(changes, Duration.ofHours(1)).id();
    ShardAccess first = Layouts.shards(points).get(0);
    StepOutcome decided =
        first
            .writer()
            .step(
                new Step.Commit(
                    new TransactionId("writer", 1),
                    Writers.UNCLAIMED,
                    CommitMode.APPEND,
                    List.of(part)))
            .join();
    first.writer().step(new Step.Apply(decided.unfinished())).join();
  }
}
