package io.vicinal.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitMode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.core.io.CrashTrial;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets the power fail after each operation on the disk while two shards stage and commit changes
 * and segments.
 */
class StagingCrashTest {
  private static final Duration HOUR = Duration.ofHours(1);

  /** The records after no transaction, after the first and after the second. */
  private static final List<Map<Long, Long>> STATES =
      List.of(Map.of(), Map.of(1L, 10L), Map.of(2L, 8L));

  @Test
  void transactionsAreWholeAndReceiptsGoodWhereverThePowerFails(@TempDir Path folder) {
    List<Path> segments = Points.segments(Points.spec(2), 5, 13, 2, folder);

    int stride = Sample.of(3, 1);
    assertThat(CrashSweep.run(() -> new Trial(segments), stride, 1))
        .as("states of the disk")
        .isGreaterThan(Sample.of(100, 300) / stride);
  }

  private static final class Trial implements CrashTrial {
    private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
    private final List<Path> segments;
    private final List<List<StagedPart>> staged = new ArrayList<>();
    private long acknowledged;

    Trial(List<Path> segments) {
      this.segments = segments;
    }

    @Override
    public void live(FaultyDirectory disk) {
      try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs)) {
        ShardedCollection points = database.createCollection(Points.spec(2));
        staged.add(List.of(points.staging().stage(Points.upserts(0, 10, 1), HOUR)));
        points.flush();
        acknowledged = commitLast(points);
        staged.add(
            segments.stream().map(each -> points.staging().stageSegment(each, HOUR)).toList());
        acknowledged = commitLast(points);
        points.flush();
      }
    }

    private long commitLast(ShardedCollection points) {
      Staging staging = points.staging();
      staging.commit(
          staging.claim("w"), staged.size(), staged.get(staged.size() - 1), CommitMode.REPLACE);
      return staged.size();
    }

    @Override
    public void check(FaultyDirectory disk, String where) {
      try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs.restarted())) {
        assertThat(database.status().isReady()).as(where).isTrue();
        if (!staged.isEmpty()) {
          ShardedCollection points = database.collection("points");
          long last = points.lastCommitted("w");
          assertThat(last).as(where).isGreaterThanOrEqualTo(acknowledged);
          assertThat(Points.census(points)).as(where).isEqualTo(STATES.get((int) last));
          commitLast(points);
          assertThat(Points.census(points)).as(where).isEqualTo(STATES.get(staged.size()));
        }
      }
    }
  }
}
