package io.vicinal.cluster.alter;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.address.DroppedName;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.backup.Progress;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.RecordChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drops, replaces and brings back collections of a standalone node; with simulated logs. */
class DroppedCollectionsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration RETENTION = Duration.ofHours(2);

  private final SettableClock clock = new SettableClock();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private SimulatedReplicatedLogs logs = SimulatedReplicatedLogs.create();
  private ShardedDatabase database = open();

  DroppedCollectionsTest() {
    database.admin().retainDropped(RETENTION);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private ShardedDatabase open() {
    return SimulatedDatabase.open(disk, SimulatedDatabase.OPTIONS.withClock(clock), logs);
  }

  private void restartWithoutRetention() {
    database.close();
    logs = logs.restarted();
    database = open();
  }

  private ShardedCollection create(int records) {
    ShardedCollection points = database.createCollection(Points.spec(2));
    points.upsert(Points.points(0, records));
    return points;
  }

  private static void assertHas(VectorCollection collection, int records) {
    assertThat(Points.all(collection).values())
        .containsExactlyElementsOf(Points.points(0, records));
  }

  @Test
  void bringsBackSnapshotsWritersAndStagedBatchesButNoAlias() {
    ShardedCollection before = create(10);
    before.createSnapshot("monday", Optional.empty());
    before.commit(new TransactionId("loader", 7), upserts(10, 15));
    before.createSnapshot("tuesday", Optional.empty());
    WriterClaim claim = before.staging().claim("loader");
    StagedPart staged = before.staging().stage(upserts(15, 20), HOUR);
    ChangeRange range = ChangeRange.between("monday", "tuesday");
    List<RecordChange> changes = Points.changes(database, range, 1);
    database.admin().aliases().set("live", "points");

    database.dropCollection("points");
    restartWithoutRetention();
    ShardedCollection points = database.undropCollection("points", OptionalLong.empty(), "points");

    assertHas(points, 15);
    assertHas(database.collection("points@monday"), 10);
    assertThat(points.uuid()).isEqualTo(before.uuid());
    assertThat(points.lastCommitted("loader")).isEqualTo(7);
    assertThat(Points.changes(database, range, 1)).hasSize(5).isEqualTo(changes);
    points.staging().commit(claim, 8, List.of(staged), CommitMode.APPEND);
    assertHas(points, 20);
    assertThat(database.admin().aliases().list()).isEmpty();
    assertThat(database.droppedCollections()).isEmpty();
  }

  private static List<Mutation> upserts(long from, long to) {
    return Points.points(from, to).stream().<Mutation>map(Mutation.Upsert::new).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givesItsHoldersTheErrorsThatTheyGetWithoutARetention(boolean replaces) {
    List<ErrorCode> retained = errorsOfHolders(replaces);
    restartWithoutRetention();

    assertThat(retained).isEqualTo(errorsOfHolders(replaces));
    assertThat(database.droppedCollections()).hasSize(1);
    assertHas(database.undropCollection("points"), 3);
  }

  private List<ErrorCode> errorsOfHolders(boolean replaces) {
    ShardedCollection points = create(3);
    points.createSnapshot("monday", Optional.empty());
    ShardedCollection monday = database.collection("points@monday");
    Staging staging = points.staging();
    WriterClaim claim = staging.claim("loader");
    StagedPart staged = staging.stage(upserts(5, 9), HOUR);
    if (replaces) {
      database.restoreCollection("points@monday", "points", Existing.REPLACED);
      database.dropCollectionPermanently("points");
    } else {
      database.dropCollection("points");
    }
    assertThat(points.name()).isEqualTo("points");
    return Stream.<ThrowingCallable>of(
            () -> points.upsert(Points.points(3, 4)),
            () -> points.deleteWhere(FilterParser.parse("n >= 0")),
            () -> Points.all(points),
            () -> Points.all(monday),
            () -> points.search(SearchRequest.nearest("v", DenseVector.of(0, 0), 1)),
            () -> points.deleteSnapshot("monday"),
            () -> staging.stage(upserts(9, 12), HOUR),
            () -> staging.commit(claim, 1, List.of(staged), CommitMode.APPEND))
        .map(call -> catchThrowableOfType(VicinalException.class, call).code())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"points", "old"})
  void anUndropRevivesNoHandle(String name) {
    ShardedCollection before = create(3);
    Staging staging = before.staging();
    database.dropCollection("points");
    database.undropCollection("points", OptionalLong.empty(), name).upsert(Points.points(3, 4));

    for (int shards : List.of(2, 4)) {
      database.admin().split(name, shards);
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> before.upsert(Points.points(4, 5)));
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> Points.all(before));
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> staging.stage(upserts(5, 9), HOUR));
    }
    assertThat(before.name()).isEqualTo("points");
    assertHas(database.collection(name), 4);
  }

  @Test
  void aPurgeThatAReplacementOvertakesFails() {
    ShardedCollection points = create(3);
    points.createSnapshot("monday", Optional.empty());
    database.restoreCollection("points@monday", "points", Existing.REPLACED);

    assertRefused(
        ErrorCode.UNKNOWN_COLLECTION,
        () -> database.admin().purges().local().answer(points.uuid()),
        "replaced or dropped during its purge; repeat it");
  }

  @Test
  void cannotBeReachedByItsNameInTheCatalog() {
    create(3).createSnapshot("monday", Optional.empty());
    database.dropCollection("points");
    String hidden = DroppedName.of(database.droppedCollections().get(0));

    assertThat(database.collectionNames()).isEmpty();
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> database.collection("points"),
            () -> database.collection(hidden),
            () -> database.collection(hidden + "@monday"),
            () -> database.dropCollection(hidden),
            () -> database.renameCollection(hidden, "other"),
            () -> database.addAttributes(hidden, Points.TAGS),
            () -> database.admin().split(hidden, 4),
            () -> database.admin().aliases().set("live", hidden))) {
      assertRefused(ErrorCode.UNKNOWN_COLLECTION, call);
    }
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database.createCollection(new CollectionSpec(hidden, Points.SCHEMA, 1)));
  }

  @Test
  void keepsEachReplacedOneAndChoosesTheLastWhateverTheClockSays() {
    create(1);
    database.admin().aliases().set("live", "points");
    ShardedCollection staged = database.stageCollection(Points.spec(1), HOUR);
    staged.upsert(Points.points(0, 2));
    ShardedCollection second =
        database.publishCollection(staged.name(), "points", Existing.REPLACED);
    second.createSnapshot("monday", Optional.empty());
    second.upsert(Points.points(2, 3));
    clock.jump(Duration.ofMinutes(-30));
    database.restoreCollection("points@monday", "points", Existing.REPLACED);

    List<DroppedCollection> dropped = database.droppedCollections();
    assertThat(dropped)
        .hasSize(2)
        .allMatch(each -> each.replaced() && each.name().equals("points"));
    assertThat(database.admin().aliases().resolve("live")).isEqualTo("points");
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> database.undropCollection("points"), "another name");
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        () -> database.undropCollection("points", OptionalLong.empty(), "live"));
    assertHas(database.undropCollection("points", OptionalLong.empty(), "last"), 3);
    assertRefused(
        ErrorCode.UNKNOWN_COLLECTION,
        () -> database.deleteDroppedCollection("points", dropped.get(1).id()),
        "the ids of that name are [" + dropped.get(0).id() + "]");
    assertHas(
        database.undropCollection("points", OptionalLong.of(dropped.get(0).id()), "first"), 1);
    assertHas(database.collection("points"), 2);
  }

  @Test
  void deletesItsFilesWhenItsTimeHasPassedAndNotWhenTheClockJumps() {
    create(3);
    database.dropCollection("points");
    restartWithoutRetention();

    clock.jump(Duration.ofDays(30));
    database.admin().dropped().deleteExpired();
    clock.jump(Duration.ofDays(-30));
    clock.advance(RETENTION.minusSeconds(1));
    database.admin().dropped().deleteExpired();
    assertThat(database.droppedCollections()).hasSize(1);

    clock.advance(Duration.ofSeconds(2));
    await().atMost(TestCluster.PATIENCE).until(() -> database.droppedCollections().isEmpty());
    assertThat(disk.subdirectories()).noneMatch(name -> name.startsWith(Catalog.DIRECTORY_PREFIX));
    assertThat(logs.onDisk()).hasSize(1);
  }

  @Test
  void keepsNoDeletedValueBeyondItsTimeEvenIfNoPurgeGetsThrough() {
    create(3);
    database.updateSchema(
        "points", List.of(new SchemaChange.SetProperty(PurgeRules.PROPERTY, Optional.of("PT10M"))));
    database.admin().purges().purge("points", new Progress());
    database.collection("points").delete(List.of(RecordId.of(0)));
    Instant due = clock.instant().plus(Duration.ofMinutes(10));
    // Just before the next purge.
    clock.advance(Duration.ofMinutes(5).minusSeconds(1));

    database.dropCollection("points");

    DroppedCollection dropped = database.droppedCollections().get(0);
    assertThat(dropped.expiresAt()).isBeforeOrEqualTo(due);
    assertThat(Duration.between(dropped.droppedAt(), dropped.expiresAt())).hasMinutes(5);
  }

  @Test
  void aDamagedOneDoesNotKeepTheNodeFromBeingReady() {
    create(3);
    database.close();
    FaultyDirectory shard = disk.subdirectory("collection-1").subdirectory("shard-1");
    shard.list().stream()
        .filter(file -> file.startsWith("manifest-"))
        .forEach(file -> shard.overwrite(file, new byte[20]));
    logs = logs.restarted();
    database = open();
    database.admin().retainDropped(RETENTION);
    assertThat(database.status().isReady()).isFalse();

    database.dropCollection("points");

    assertThat(database.status().isReady()).isTrue();
    assertThat(database.status().unopened()).hasSize(1);
    assertRefused(ErrorCode.DAMAGED_FILE, () -> database.undropCollection("points"), "is back");
    assertThat(database.droppedCollections()).isEmpty();
    database.dropCollection("points");
    assertHas(create(2), 2);
    database.deleteDroppedCollection("points", database.droppedCollections().get(0).id());
    assertThat(disk.subdirectories()).doesNotContain("collection-1");
  }
}
