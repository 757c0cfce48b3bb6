package io.vicinal.cluster.transaction;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitMode;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FaultyDirectory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the times and properties of commits outlast what happens to their shards. */
class CommitSummariesTest {
  private static final Map<String, String> PROPERTIES = Map.of("source", "7");

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private final SettableClock clock = new SettableClock();
  private ShardedDatabase database = open();

  private ShardedDatabase open() {
    return SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS.withClock(clock), logs);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void aStagedCommitKeepsItsSummaryThroughARestartAndASplit() {
    Staging staging = database.createCollection(Points.spec(2)).staging();
    StagedPart part = staging.stage(Points.upserts(0, 20, 1), Duration.ofHours(1));
    Instant committed = now();
    staging.commit(staging.claim("loader"), 1, List.of(part), CommitMode.APPEND, PROPERTIES);
    CommitSummary summary = database.collection("points").lastCommit("loader");

    clock.jump(Duration.ofHours(2));
    database.close();
    database = open();
    database.admin().split("points", 4);

    assertThat(summary.properties()).isEqualTo(PROPERTIES);
    assertThat(summary.time().orElseThrow()).isBetween(committed, now().minusSeconds(3600));
    assertThat(database.collection("points").lastCommit("loader")).isEqualTo(summary);
    assertThat(Points.all(at(summary.time().orElseThrow()))).hasSize(20);
  }

  @Test
  void aWriteToOneShardEndsThePresentAndShardsWithoutWritesDoNot() {
    database.createCollection(Points.spec(4)).upsert(Points.points(0, 1));
    Instant between = inTheNextHour();
    database.close();
    database = open();
    ShardedCollection then = at(between);
    assertThat(Points.all(then)).hasSize(1);

    database.collection("points").upsert(Points.points(1, 2));

    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> Points.all(then), "written since");
    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> at(between), "no snapshot");
  }

  @Test
  void aRestoreCountsAsAWrite() {
    ShardedCollection points = database.createCollection(Points.spec(2));
    points.upsert(Points.points(0, 5));
    points.createSnapshot("five", Optional.empty());
    points.upsert(Points.points(5, 9));
    points.createSnapshot("nine", Optional.empty());
    Instant before = inTheNextHour();

    database.restoreCollection("points@five", "points", Existing.REPLACED);

    assertThat(at(before).name()).isEqualTo("points@nine");
    assertThat(Points.all(at(inTheNextHour()))).hasSize(5);
  }

  @Test
  void refusesMorePropertiesThanACollectionHolds() {
    ShardedCollection points = database.createCollection(Points.spec(1));
    Map<String, String> most = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
    for (int writer = 0; writer < 128; writer++) {
      points.commit(new TransactionId("w" + writer, 1, most), List.of());
    }

    TransactionId more = new TransactionId("more", 1, PROPERTIES);
    assertRefused(ErrorCode.TOO_LARGE, () -> points.commit(more, List.of()), "'more'", "2097152");
    points.commit(new TransactionId("w0", 2), List.of());
    assertThat(points.commit(more, List.of()).replayed()).isFalse();
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MICROS);
  }

  /** A moment after all that has happened, and before all that will. */
  private Instant inTheNextHour() {
    Instant moment = now().plusSeconds(1800);
    clock.jump(Duration.ofHours(1));
    return moment;
  }

  private ShardedCollection at(Instant moment) {
    return database.collection("points@" + moment);
  }
}
