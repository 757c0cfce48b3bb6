package io.vicinal.cluster.alter;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SchemaChange.Add;
import io.vicinal.api.SchemaChange.Drop;
import io.vicinal.api.SchemaChange.MakeNullable;
import io.vicinal.api.SchemaChange.Rename;
import io.vicinal.api.ShardContents;
import io.vicinal.api.SortField;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.write.WriteGuard;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.Pages;
import io.vicinal.testkit.RecordChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Those who use a collection of a standalone node while its columns change; with simulated logs.
 */
class AlterationsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final List<SchemaChange> RENAMED_AND_WIDER =
      List.of(
          new Rename("n", "m"),
          new Rename("v", "w"),
          new MakeNullable("w"),
          new Add(new Attribute("n", ScalarType.STRING)));

  private final ShardedDatabase database =
      SimulatedDatabase.open(SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());

  @AfterEach
  void close() {
    database.close();
  }

  private ShardedCollection alter(List<SchemaChange> changes) {
    database.updateSchema("points", changes);
    return database.collection("points");
  }

  private static VectorRecord renamed(long id, long m) {
    return new VectorRecord(
        RecordId.of(id), Map.of("w", DenseVector.of((float) id, 0)), Map.of("m", m));
  }

  private static List<VectorRecord> renamed(long from, long to, long m) {
    return LongStream.range(from, to).mapToObj(id -> renamed(id, m)).toList();
  }

  @Test
  void commitsWhatWasStagedInAFormerSchemaBeforeOrAfterTheChange(@TempDir Path folder) {
    ShardedCollection before = database.createCollection(Points.spec(2));
    Staging staging = before.staging();
    WriterClaim claim = staging.claim("loader");
    List<StagedPart> parts =
        new ArrayList<>(List.of(staging.stage(Points.upserts(0, 10, 7), HOUR)));

    ShardedCollection points = alter(RENAMED_AND_WIDER);
    points.upsert(renamed(30, 40, 7));
    Points.segments(Points.spec(2), 10, 20, 7, folder)
        .forEach(each -> parts.add(staging.stageSegment(each, HOUR)));
    parts.add(
        points
            .staging()
            .stage(renamed(20, 30, 7).stream().<Mutation>map(Mutation.Upsert::new).toList(), HOUR));
    staging.commit(claim, 1, parts, CommitMode.APPEND);

    assertHas(points, renamed(0, 40, 7));
    points.flush();
    points.compact();
    assertHas(points, renamed(0, 40, 7));
  }

  @Test
  void commitsASegmentThatWasBuiltInALaterSchema(@TempDir Path folder) {
    database.createCollection(Points.spec(2)).upsert(List.of(Points.point(0, 7)));
    ShardedCollection points = alter(RENAMED_AND_WIDER);
    Staging staging = points.staging();
    List<StagedPart> parts =
        Points.segments(points.spec(), renamed(1, 9, 7), folder).stream()
            .map(each -> staging.stageSegment(each, HOUR))
            .toList();

    ShardedCollection later = alter(List.of(new Drop("n")));
    staging.commit(staging.claim("loader"), 1, parts, CommitMode.APPEND);

    assertHas(later, renamed(0, 9, 7));
  }

  @Test
  void touchesNoShard() {
    ShardedCollection before = database.createCollection(Points.spec(2));
    before.upsert(Points.points(0, 10));
    before.flush();
    List<ShardContents> contents = before.contents();

    ShardedCollection points = alter(RENAMED_AND_WIDER);

    assertThat(points.contents()).isEqualTo(contents);
    assertThat(Layouts.shards(points)).isSameAs(Layouts.shards(before));
  }

  @Test
  void movesRecordsByAPartitionKeyThatTheWriterKnowsByItsFormerName() {
    ShardedCollection before = database.createCollection(Points.partitioned(4));
    before.write(Points.upserts(0, 20, 1));
    ShardedCollection points = alter(RENAMED_AND_WIDER);
    points.patchWhere(FilterParser.parse("m = 1"), patch("n", "kept"));

    before.write(
        LongStream.range(0, 20)
            .<Mutation>mapToObj(id ->
                new Mutation.Patch(new VectorRecord(RecordId.of(id), Map.of(), Map.of("n", id))))
            .toList());

    for (long id = 0; id < 20; id++) {
      assertThat(Pages.all(points, PageRequest.first(5).where(FilterParser.parse("m = " + id))))
          .containsExactly(renamed(id, id).withAttributes(Map.of("m", id, "n", "kept")));
    }
  }

  private static RecordPatch patch(String attribute, Object value) {
    return new RecordPatch(Map.of(), Map.of(), Map.of(attribute, value), Set.of());
  }

  @Test
  void testsTheFilterOfAFormerSchemaOnTheColumnThatItMeant() {
    ShardedCollection before = database.createCollection(Points.spec(2));
    before.upsert(Points.points(0, 10));
    ShardedCollection points =
        alter(List.of(new Rename("n", "m"), new Add(new Attribute("n", ScalarType.INT64))));
    points.patchWhere(FilterParser.parse("m >= 0"), patch("n", 0L));

    assertThat(before.deleteWhere(FilterParser.parse("n >= 50")).deleted()).isEqualTo(5);

    alter(List.of(new Drop("m"))).patchWhere(FilterParser.parse("n = 0"), patch("n", 1L));
    Filter dropped = FilterParser.parse("n IS NULL");
    assertRefused(
        ErrorCode.UNAVAILABLE, () -> before.deleteWhere(dropped), "column 'n' was dropped");
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        () ->
            Layouts.of(before)
                .writer(0)
                .write(List.of(new Mutation.Delete(RecordId.of(1))), WriteGuard.of(dropped)),
        "filter of schema 0");
    assertThat(database.collection("points").count(Optional.empty())).isEqualTo(5);
  }

  @Test
  void acknowledgesNoStagedWriteWhoseFilterHasLostItsColumn() {
    database.createCollection(Points.partitioned(4));
    ShardedCollection before = alter(List.of(new Add(new Attribute("tag", ScalarType.STRING))));
    before.write(Points.upserts(0, 20, 1));
    Filter untagged = FilterParser.parse("tag IS NULL");
    ShardedCollection points = alter(List.of(new Drop("tag")));

    // No shard has heard of the drop, so the scan finds the records.
    assertRefused(
        ErrorCode.UNAVAILABLE,
        () -> before.patchWhere(untagged, patch("n", 2L)),
        "filter of schema 1");
    points.write(Points.upserts(0, 20, 1));
    assertRefused(
        ErrorCode.UNKNOWN_OUTCOME,
        () ->
            Layouts.of(before)
                .writer(1)
                .write(List.of(new Mutation.Delete(RecordId.of(1))), WriteGuard.of(untagged)),
        "filter was dropped or changed");

    assertThat(points.count(Optional.of(FilterParser.parse("n = 1")))).isEqualTo(20);
  }

  @Test
  void refusesACursorOnceAColumnOfItsOrderIsAnother() {
    database.createCollection(Points.spec(2)).upsert(Points.points(0, 10));
    PageRequest first = PageRequest.first(3).orderedBy(SortField.ascending("n"));
    PageRequest second;
    try (RecordPage page = database.collection("points").page(first)) {
      page.forEachRemaining(record -> {});
      second = first.after(page.nextCursor().orElseThrow());
    }

    try (RecordPage page = alter(List.of(new Rename("v", "w"))).page(second)) {
      assertThat(page.next())
          .isEqualTo(
              new VectorRecord(
                  RecordId.of(3), Map.of("w", DenseVector.of(3, 0)), Map.of("n", 30L)));
    }
    ShardedCollection other =
        alter(List.of(new Drop("n"), new Add(new Attribute("n", ScalarType.FLOAT64))));
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> other.page(second), "a column of orderBy");
  }

  @Test
  void refusesValuesForAColumnThatARevertOfTwoAlterationsTookBack() {
    database.createCollection(Points.spec(2));
    VectorCollection tagged = database.addAttributes("points", Points.TAGS);
    CollectionSchema wider = alter(List.of(new Add(new Attribute("y", ScalarType.INT32)))).schema();

    database.revertAlteration("points", wider, Points.SCHEMA);

    assertRefused(ErrorCode.UNKNOWN_FIELD, () -> tagged.upsert(List.of(Points.tagged(1))), "tags");
  }

  @Test
  void aWideVectorThatWasAddedTakesNoRoomInTheWritesOfAFormerSchema() {
    ShardedCollection before =
        database.createCollection(Points.spec(1).withSchema(Points.SCHEMA.withVersionField("n")));
    ShardedCollection points =
        alter(List.of(new Add(VectorField.of("wide", 4096, Metric.EUCLIDEAN).asNullable())));
    points.upsert(List.of(Points.point(0, 1)));
    long peak = database.allocator().getPeakMemoryAllocation();

    before.write(Points.upserts(0, 4096, 2));
    before.delete(LongStream.range(1, 4096).mapToObj(RecordId::of).toList());

    assertHas(points, List.of(Points.point(0, 2)));
    assertThat(database.allocator().getPeakMemoryAllocation()).isLessThan(peak + (16 << 20));
  }

  @Test
  void aChangeOfColumnsIsNoChangeOfARecordAndOutlastsSplitsAndBackups() {
    ShardedCollection before = database.createCollection(Points.spec(2));
    before.write(Points.upserts(0, 10, 7));
    before.createSnapshot("before", Optional.empty());
    ShardedCollection points = alter(RENAMED_AND_WIDER);
    Map<RecordId, VectorRecord> unchanged = Points.all(points);
    before.write(Points.upserts(2, 3, 7));
    points.upsert(List.of(renamed(3, 8)));

    database.admin().split("points", 4);
    before.write(Points.upserts(4, 5, 9));
    points.createSnapshot("after", Optional.empty());

    assertThat(Points.changes(database, ChangeRange.between("before", "after"), 1))
        .hasSize(4)
        .containsExactlyInAnyOrderElementsOf(RecordChange.between(unchanged, Points.all(points)));
    try (BackupStore backups =
        BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      for (String snapshot : List.of("points@before", "points@after")) {
        database.backUp(snapshot, backups);
        ShardedCollection copy =
            database.restoreBackup(backups, snapshot, "copy", RestoreOptions.of(Existing.REPLACED));
        assertThat(copy.schema()).isEqualTo(database.collection(snapshot).schema());
        assertThat(Points.all(copy)).isEqualTo(Points.all(database.collection(snapshot)));
      }
    }
    assertThat(database.collection("points@before").atSchema(0).schema()).isEqualTo(Points.SCHEMA);
  }

  @Test
  void aRestoreEndsTheSchemasBeforeIt() {
    database.createCollection(Points.spec(1)).createSnapshot("first", Optional.empty());
    ShardedCollection dropped = alter(List.of(new Drop("n")));
    dropped.upsert(List.of(Points.point(1).withAttributes(Map.of())));
    dropped.createSnapshot("second", Optional.empty());

    ShardedCollection points =
        database.restoreCollection("points@first", "points", Existing.REPLACED);
    points.createSnapshot("third", Optional.empty());

    assertThat(points.schema()).isEqualTo(Points.SCHEMA);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> points.atSchema(1).delete(List.of(RecordId.of(1))),
        "restored");
    assertRefused(
        ErrorCode.UNKNOWN_SNAPSHOT,
        () -> Points.changes(database, ChangeRange.between("second", "third"), 1),
        "column 'n'");
  }

  @Test
  void aliasesFollowARename() {
    ShardedCollection before = database.createCollection(Points.spec(2));
    database.admin().aliases().set("current", "points");
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> database.renameCollection("points", "current"));

    database.renameCollection("points", "places");
    assertThat(database.status().logs())
        .extracting(LogStatus::name)
        .contains("collection 'places', shard 1");
    database.admin().split("places", 4);
    before.upsert(Points.points(0, 3));

    assertThat(database.admin().aliases().resolve("current")).isEqualTo("places");
    assertHas(database.collection("places"), Points.points(0, 3));
  }

  private static void assertHas(VectorCollection collection, List<VectorRecord> expected) {
    assertThat(Points.all(collection).values()).containsExactlyElementsOf(expected);
  }
}
