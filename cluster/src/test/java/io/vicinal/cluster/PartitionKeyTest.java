package io.vicinal.cluster;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.MetadataEntries;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.io.CrashSweep;
import io.vicinal.core.io.CrashTrial;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.RecordChange;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionKeyTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private FaultyDirectory disk = FaultyDirectory.create();
  private SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private ShardedDatabase database = SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS, logs);

  @AfterEach
  void close() {
    database.close();
  }

  private void restart() {
    database.close();
    disk = disk.afterPowerFailure(FaultyDirectory.Unsynced.DROPPED, 0);
    logs = logs.restarted();
    database = SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS, logs);
  }

  @ParameterizedTest
  @CsvSource({"string, id, 3", "int64, tenant id, 3"})
  @FullRunSource({"int32, doc id, 1", "date, doc, 2"})
  void agreesWithAnExactDatabaseWhateverHappens(
      String type, String key, int shards, @TempDir Path folder) {
    CollectionSchema schema = PartitionModel.schema(TypeText.parse(type), key.split(" ", -1));
    Seed.ofRun()
        .run(random ->
            new PartitionModel(() -> database, this::restart, folder, random)
                .run(schema, shards, EnumSet.allOf(PartitionModel.Event.class), Sample.of(1, 15)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          string       | tenant = 'a'                                    | 1
          string       | tenant = 'a' AND id > 3                         | 1
          string       | tenant IN ('a', 'a')                            | 1
          string       | tenant = 'a' OR id = 3                          | 4
          string       | id = 3                                          | 4
          string       | tenant <> 'a'                                   | 4
          int8         | tenant = 7.0                                    | 1
          date         | tenant = '2026-01-31'                           | 1
          decimal(9,2) | tenant = 1.5                                    | 1
          uuid         | tenant = '123e4567-e89b-12d3-a456-426614174000' | 1
          """)
  void filterOnThePartitionKeyAsksOneShard(String type, String filter, int asked) {
    CollectionSchema schema = PartitionModel.schema(TypeText.parse(type), "id");
    SearchResult result =
        database
            .createCollection(new CollectionSpec("t", schema, 4))
            .reading(ReadOptions.DEFAULT)
            .search(
                SearchRequest.nearest("v", DenseVector.of(0, 0, 0), 1)
                    .where(FilterParser.parse(filter)));

    assertThat(result.statistics().read().orElseThrow().shards())
        .filteredOn(shard -> shard.outcome() != ShardOutcome.SKIPPED)
        .hasSize(asked);
  }

  /** The files on disk depend on it. */
  @Test
  void valueHasTheShardThatItWouldHaveAsAnIdOrElseTheFirst() {
    CollectionSpec spec =
        new CollectionSpec("t", PartitionModel.schema(ScalarType.STRING, "id"), 1000);
    Function<String, Integer> shard =
        tenant ->
            SegmentBuilder.shard(
                new VectorRecord(RecordId.of(1), Map.of(), Map.of("tenant", tenant)), spec);

    for (String tenant : List.of("acme", "x".repeat(1024))) {
      assertThat(shard.apply(tenant)).isEqualTo(Placement.shard(RecordId.of(tenant), 1000));
    }
    assertThat(List.of("", "x".repeat(1025))).map(shard).containsOnly(0);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> SegmentBuilder.shard(RecordId.of(1), spec),
        "whole record");
  }

  @Test
  void scansOfOneShardAfterTheOtherFindEachRecordOnceWhileAllMove() {
    ShardedCollection points = database.createCollection(Points.partitioned(4));
    List<RecordId> found = new ArrayList<>();
    for (int shard = 0; shard < 4; shard++) {
      points.write(Points.upserts(0, 40, shard));
      List<RecordId> part = PartitionModel.ids(database, points, shard);
      assertThat(part).isNotEmpty();
      found.addAll(part);
    }

    assertThat(found).hasSize(40).doesNotHaveDuplicates();
  }

  @Test
  void movesOfManyBatchesAreUpdatesInTheChangeFeed() {
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    points.upsert(Points.points(0, 5000));
    points.createSnapshot("a", Optional.empty());
    assertThat(points.write(moves(5000, 1)).upserted()).isEqualTo(5000);
    points.createSnapshot("b", Optional.empty());

    List<RecordChange> changes =
        Points.changes(database, new ChangeRange(Optional.of("a"), "b"), 1);

    assertThat(changes).hasSize(10_000);
    assertThat(Set.copyOf(changes))
        .isEqualTo(
            Set.copyOf(
                RecordChange.between(
                    Points.all(database.collection("points@a")), Points.all(points))));
  }

  @Test
  @Tag("slow") // It builds two large graphs.
  void segmentEvictsMoreIdsThanOneEntryHolds(@TempDir Path folder) {
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    Staging staging = points.staging();
    for (long n = 1; n <= 2; n++) {
      Path segment = Points.segments(points.spec(), 0, 17_000, n, folder).get(0);
      staging.commit(
          staging.claim("w"), n, List.of(staging.stageSegment(segment, HOUR)), CommitMode.APPEND);
    }

    assertThat(Points.census(points)).isEqualTo(Map.of(2L, 17_000L));
  }

  @Test
  void refusesWhatCannotBeAPartitionKey() {
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> Points.SCHEMA.withPartitionKey("v"), "'v'", "[id, n]");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> Points.SCHEMA.withPartitionKey("n").withVersionField("n"),
        "add the partition key to the primary key");
    database.createCollection(Points.spec(2));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.alterCollection("points", schema -> schema.withPartitionKey("n")),
        "partition key cannot be changed");
  }

  @Test
  void creationNeedsAFormatVersionThatTheFirstReleaseLacks() {
    MetadataEntries.Creation creation =
        new MetadataEntries.Creation(new UUID(0, 1), Points.partitioned(2), List.of());

    assertThat(MetadataEntries.create(creation).version()).isGreaterThan(14);
  }

  @Test
  void refusesSegmentsThatAreDividedByIdOrCommittedWithMoves(@TempDir Path folder) {
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    Staging staging = points.staging();
    Path byId = Points.segments(Points.spec(2), Points.points(0, 40), folder).get(0);
    List<StagedPart> mixed =
        List.of(
            staging.stageSegment(Points.segments(points.spec(), 0, 5, 1, folder).get(0), HOUR),
            staging.stage(moves(5, 2), HOUR));

    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> staging.stageSegment(byId, HOUR), "belongs to shard");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> staging.commit(staging.claim("w"), 1, mixed, CommitMode.APPEND),
        "commit them apart");
    staging.commit(staging.claim("w"), 1, mixed.subList(0, 1), CommitMode.APPEND);
    staging.commit(staging.claim("w"), 2, mixed.subList(1, 2), CommitMode.APPEND);
    assertThat(Points.census(points)).isEqualTo(Map.of(2L, 5L));
  }

  @Test
  void lockOfADeadHolderOutlastsARestartAndIsFencedWhenDiscarded() {
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    StagedBatchHeader lock =
        new StagedBatchHeader(new UUID(0, 1), HOUR, 0, 0, true, StagedBatchHeader.Role.LOCK, 0);
    step(new Step.Stage(lock, Optional.empty(), ByteBuffer.allocate(0)));
    points.flush();
    restart();
    ShardedCollection reopened = database.collection("points");

    assertRefused(ErrorCode.OVERLOADED, () -> step(new Step.Append(List.of())));
    CompletableFuture<WriteResult> waiting =
        CompletableFuture.supplyAsync(
            () -> reopened.write(Points.upserts(0, 5, 1)), TestCluster.THREADS);
    step(new Step.Discard(List.of(lock.id())));

    assertThat(waiting.join().upserted()).isEqualTo(5);
    assertRefused(ErrorCode.CONDITION_FAILED, () -> step(new Step.Append(List.of(lock.id()))));
  }

  @Test
  void linearizableSearchOfTheOldTenantWaitsForAMoveThatTheNewOneShows() {
    database.close();
    database = SimulatedDatabase.openStill(disk, logs.restarted());
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    points.write(Points.upserts(0, 1, 2));
    UUID move = points.staging().stage(Points.upserts(0, 1, 1), HOUR).id();
    // Only the first shard, which has the value 1, applies it.
    step(new Step.Apply(step(new Step.Append(List.of(move))).unfinished()));
    ReadOptions latest = ReadOptions.of(ReadLevel.LINEARIZABLE);
    SearchRequest near = SearchRequest.nearest("v", DenseVector.of(0, 0), 1);
    SearchRequest old = near.where(FilterParser.parse("n = 2"));

    assertThat(points.reading(latest).search(near.where(FilterParser.parse("n = 1"))).neighbors())
        .hasSize(1);
    assertRefused(
        ErrorCode.UNAVAILABLE,
        () -> points.reading(latest.withShardTimeout(Duration.ofMillis(50))).search(old));
    points.staging().discard(List.of());
    assertThat(points.reading(latest).search(old).neighbors()).isEmpty();
  }

  @Test
  void readAtOneCommitOutlastsAHundredWrites() {
    database.close();
    database = SimulatedDatabase.openStill(disk, logs.restarted());
    ShardedCollection points = database.createCollection(Points.partitioned(2));
    LongStream.range(0, 101).forEach(id -> points.write(Points.upserts(id, id + 1, 1)));

    ShardReader early = Layouts.shards(points).get(0).reader(new ReadPoint(1, false));

    assertThat(early.statistics().records()).isEqualTo(1);
  }

  private StepOutcome step(Step step) {
    return FutureValue.of(Layouts.shards(database.collection("points")).get(0).writer().step(step));
  }

  @Test
  void movesAreWholeWhereverThePowerFails() {
    assertThat(CrashSweep.run(MoveTrial::new, Sample.of(17, 1), 1)).isPositive();
  }

  /** Patches that give the first points a value. */
  static List<Mutation> moves(int points, long n) {
    return LongStream.range(0, points)
        .<Mutation>mapToObj(id -> new Mutation.Patch(Points.point(id, n).only(Set.of("n"))))
        .toList();
  }

  /** Inserts, moves by upserts, and moves by patches. */
  private static final class MoveTrial implements CrashTrial {
    private final SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
    private long acknowledged;

    @Override
    public void live(FaultyDirectory disk) {
      try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs)) {
        ShardedCollection points = database.createCollection(Points.partitioned(2));
        for (long n = 1; n <= 3; n++) {
          points.write(n < 3 ? Points.upserts(0, 5, n) : moves(5, n));
          acknowledged = n;
          assertThat(Layouts.shards(points).get((int) (n + 1) % 2).reader().statistics().records())
              .isEqualTo(5);
          points.flush();
        }
      }
    }

    @Override
    public void check(FaultyDirectory disk, String where) {
      try (ShardedDatabase database = SimulatedDatabase.openStill(disk, logs.restarted())) {
        if (acknowledged > 0) {
          ShardedCollection points = database.collection("points");
          // Finishes what was decided, as the maintenance would.
          points.staging().discard(List.of());
          Map<Long, Long> census = Points.census(points);
          assertThat(census).as(where).isIn(Map.of(acknowledged, 5L), Map.of(acknowledged + 1, 5L));
          Filter tenant = FilterParser.parse("n = " + census.keySet().iterator().next());
          assertThat(
                  points
                      .search(SearchRequest.nearest("v", DenseVector.of(0, 0), 9).where(tenant))
                      .neighbors())
              .as(where)
              .hasSize(5);
        }
      }
    }
  }
}
