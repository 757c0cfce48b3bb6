package io.vicinal.cluster.write;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.scan.FilteredWrite;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.engine.write.WriteGuard;
import io.vicinal.core.io.FaultyDirectory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class WriteByFilterTest {
  private static final Filter ONES = FilterParser.parse("n = 1");
  private static final int RECORDS = 30;

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();

  static Stream<CollectionSpec> layouts() {
    return Stream.of(Points.spec(1), Points.spec(3), Points.partitioned(3));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void sparesWhatStoppedMatchingAfterTheScanAlsoInAReplay(CollectionSpec spec) {
    Map<Long, Long> expected = Map.of(2L, 10L, 4L, 10L);
    try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs)) {
      ShardedCollection points = database.createCollection(spec);
      points.write(Points.upserts(0, 50, 1));

      WriteResult patched =
          overtaken(points, ONES, Points.upserts(0, 10, 2))
              .patch(RecordPatch.setting(Map.of("n", 3L)));
      WriteResult deleted =
          overtaken(points, FilterParser.parse("n = 3"), Points.upserts(10, 20, 4)).delete();

      assertThat(patched.upserted()).isEqualTo(40);
      assertThat(deleted.deleted()).isEqualTo(30);
      assertThat(Points.census(points)).isEqualTo(expected);
    }
    try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs.restarted())) {
      assertThat(Points.census(database.collection("points"))).isEqualTo(expected);
    }
  }

  /** A write by filter, between whose scan and batch another write comes. */
  private static FilteredWrite overtaken(
      ShardedCollection points, Filter filter, List<Mutation> other) {
    return new FilteredWrite(
        points,
        filter,
        batch -> {
          points.write(batch.isEmpty() ? List.of() : other);
          return Layouts.of(points).writer(0).write(batch, WriteGuard.of(filter));
        });
  }

  @Test
  void patchesLargeRecordsInSmallBatchesAndFinishesWhenSentAgain() {
    try (ShardedDatabase database = SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS, logs)) {
      database.createCollection(Points.partitioned(2));
      VectorCollection points = database.addAttributes("points", Points.TAGS);
      Map<String, Object> large = Map.of("n", 1L, "tags", List.of("x".repeat(256 << 10)));
      points.upsert(
          Points.points(0, RECORDS).stream().map(each -> each.withAttributes(large)).toList());
      RecordPatch patch = RecordPatch.setting(Map.of("n", 2L));
      FilteredWrite failing =
          new FilteredWrite(
              points,
              ONES,
              batch -> {
                if (points.count(Optional.of(ONES)) < RECORDS) {
                  throw new VicinalException(ErrorCode.UNAVAILABLE, "no leader");
                }
                return points.write(batch);
              });

      assertRefused(
          ErrorCode.UNKNOWN_OUTCOME, () -> failing.patch(patch), "after 16", "again", "no leader");
      assertThat(points.patchWhere(ONES, patch).upserted()).isEqualTo(RECORDS - 16);
      assertThat(points.count(Optional.of(FilterParser.parse("n = 2")))).isEqualTo(RECORDS);
    }
  }
}
