package io.vicinal.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that deletes with a version are remembered for their time, whatever happens to shards. */
class TombstonesTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final CollectionSchema SCHEMA =
      Points.SCHEMA.withVersionField("n").withTombstoneRetention(DAY);

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private final SettableClock clock = new SettableClock();
  private ShardedDatabase database = open();

  private ShardedDatabase open() {
    return SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS.withClock(clock), logs);
  }

  @BeforeEach
  void deleteTenOfTwenty() {
    database.createCollection(new CollectionSpec("points", SCHEMA, 2));
    points().write(Points.upserts(0, 20, 2));
    points().write(deletes(0, 10, 3));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void outlastAMergeARestartAndASplit() {
    points().flush();
    points().compact();
    points().write(deletes(10, 12, 3));
    restart();
    database.admin().split("points", 4);
    points().flush();
    restart();

    assertThat(backfill(3)).isEqualTo(Map.of(3L, 8L));
  }

  @Test
  void holdForSegmentsAndStagedDeletesUntilAllIsReplaced(@TempDir Path folder) {
    Staging staging = points().staging();
    List<StagedPart> parts = new ArrayList<>(List.of(staging.stage(deletes(10, 15, 3), DAY)));
    Points.segments(points().spec(), 0, 20, 3, folder)
        .forEach(segment -> parts.add(staging.stageSegment(segment, DAY)));

    staging.commit(staging.claim("w"), 1, parts, CommitMode.APPEND);
    assertThat(Points.census(points())).isEqualTo(Map.of(3L, 5L));

    staging.commit(staging.claim("w"), 2, List.of(), CommitMode.REPLACE);
    assertThat(backfill(1)).isEqualTo(Map.of(1L, 20L));
  }

  @Test
  void expireByTheTimeOfTheLogAndNotByThatOfAReplay() {
    clock.jump(Duration.ofHours(23));
    assertThat(backfill(2)).isEqualTo(Map.of(2L, 10L));

    clock.jump(Duration.ofHours(2));
    restart();

    assertThat(Points.census(points())).isEqualTo(Map.of(2L, 10L));
    assertThat(backfill(2)).isEqualTo(Map.of(2L, 20L));
  }

  @Test
  void keepTheRetentionThatTheyWereWrittenWith() {
    database.alterCollection(
        "points", schema -> schema.withTombstoneRetention(DAY.multipliedBy(7)));
    points().write(deletes(10, 15, 3));
    clock.jump(DAY.multipliedBy(2));

    assertThat(backfill(2)).isEqualTo(Map.of(2L, 15L));
  }

  private Map<Long, Long> backfill(long version) {
    points().write(Points.upserts(0, 20, version));
    return Points.census(points());
  }

  private void restart() {
    database.close();
    database = open();
  }

  private ShardedCollection points() {
    return database.collection("points");
  }

  private static List<Mutation> deletes(long from, long to, long version) {
    return LongStream.range(from, to)
        .<Mutation>mapToObj(id -> Mutation.Delete.at(RecordId.of(id), version))
        .toList();
  }
}
