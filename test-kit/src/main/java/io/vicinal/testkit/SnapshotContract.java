package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.all;
import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Expiry;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Collections as they were. */
interface SnapshotContract extends DatabaseUnderTest {
  @Test
  default void readsTheRecordsOfASnapshotWhateverBecomesOfThem() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 0, 0), point(2, 5, 0), point(3, 9, 9)));
    points.delete(ids(3));
    Snapshot created = points.createSnapshot("monday", Optional.empty());
    points.upsert(List.of(point(1, 7, 7), point(4, 0, 1)));
    points.delete(ids(2));
    points.flush();

    VectorCollection monday = database().collection("points@monday");

    assertThat(monday.name()).isEqualTo("points@monday");
    assertThat(monday.spec()).isEqualTo(points.spec());
    assertThat(records(monday)).hasSize(2).containsValues(point(1, 0, 0), point(2, 5, 0));
    assertThat(monday.get(ids(1, 2, 3, 4), Projection.ALL))
        .containsExactly(point(1, 0, 0), point(2, 5, 0));
    SearchRequest nearest =
        SearchRequest.nearest("v", DenseVector.of(0, 0), 5).returning(Projection.ALL);
    assertThat(monday.search(nearest).neighbors())
        .extracting(neighbor -> neighbor.record())
        .containsExactly(point(1, 0, 0), point(2, 5, 0));
    assertThat(monday.statistics().records()).isEqualTo(2);
    assertThat(created.records()).isEqualTo(2);
    assertThat(records(points)).hasSize(2).containsValues(point(1, 7, 7), point(4, 0, 1));
  }

  @Test
  default void refusesToChangeASnapshot() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 0, 0)));
    points.createSnapshot("s", Optional.empty());
    VectorCollection snapshot = database().collection("points@s");

    ErrorCode refused = ErrorCode.INVALID_ARGUMENT;
    String why = "'points@s' is a snapshot";
    assertRefused(refused, () -> snapshot.upsert(List.of(point(2, 0, 0))), why);
    assertRefused(refused, () -> snapshot.delete(ids(1)), why);
    assertRefused(refused, snapshot::flush, why);
    assertRefused(refused, () -> snapshot.createSnapshot("t", Optional.empty()), why);
    assertRefused(refused, () -> snapshot.verifySnapshot("s"), why);
    assertRefused(refused, () -> snapshot.deleteSnapshot("s"), why);
    assertThat(snapshot.snapshots()).isEmpty();
    assertThat(records(snapshot)).hasSize(1);
  }

  @Test
  default void verifiesSnapshots() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 0, 0)));
    points.createSnapshot("s", Optional.empty());
    points.delete(ids(1));

    points.verifySnapshot("s");

    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> points.verifySnapshot("t"), "'t'", "s of");
  }

  @Test
  default void listsAndDeletesSnapshots() {
    VectorCollection points = points();
    assertThat(points.snapshots()).isEmpty();
    Snapshot first = points.createSnapshot("b.1", Optional.empty());
    points.upsert(List.of(point(1, 0, 0)));
    Snapshot second = createdAfter(first, "a", points);

    assertThat(points.snapshots()).containsExactly(first, second);
    assertThat(database().collectionNames()).containsExactly("points");
    assertRefused(
        ErrorCode.SNAPSHOT_EXISTS, () -> points.createSnapshot("a", Optional.empty()), "'a'");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> points.createSnapshot("a/b", Optional.empty()), "a/b");

    points.deleteSnapshot("b.1");

    assertThat(points.snapshots()).containsExactly(second);
    assertRefused(
        ErrorCode.UNKNOWN_SNAPSHOT,
        () -> points.deleteSnapshot("b.1"),
        "'b.1'",
        "'points'",
        "a of");
    assertRefused(
        ErrorCode.UNKNOWN_SNAPSHOT,
        () -> all(database().collection("points@b.1").scan(ScanRequest.ALL)));
    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database().collection("lines@a"), "'lines'");
    assertThat(records(database().collection("points@a"))).hasSize(1);
  }

  @Test
  default void readsTheNewestSnapshotThatThereWasAtAMoment() {
    VectorCollection points = points();
    Snapshot empty = points.createSnapshot("empty", Optional.empty());
    points.upsert(List.of(point(1, 0, 0)));
    Snapshot one = createdAfter(empty, "one", points);
    // A moment after the last write would read the present.
    points.upsert(List.of(point(2, 0, 0)));

    String before = "points@" + one.createdAt().minusMillis(1);
    String then = "points@" + one.createdAt();
    String tooEarly = "points@" + empty.createdAt().minusMillis(1);

    assertThat(records(database().collection(before))).isEmpty();
    assertThat(records(database().collection(then))).hasSize(1);
    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> database().collection(tooEarly), "empty of");
  }

  @Test
  default void forgetsSnapshotsWhoseTimeIsOver() {
    VectorCollection points = points();
    Snapshot kept = points.createSnapshot("kept", Optional.of(Duration.ofHours(1)));
    assertThat(kept.expiresAt()).contains(kept.createdAt().plus(1, ChronoUnit.HOURS));
    points.createSnapshot("over", Optional.of(Duration.ofMillis(1)));
    while (points.snapshots().size() > 1) {
      Thread.onSpinWait();
    }

    assertThat(points.snapshots()).containsExactly(kept);
    // Its name is free again.
    points.upsert(List.of(point(1, 0, 0)));
    points.createSnapshot("over", Optional.empty());
    assertThat(points.snapshots()).hasSize(2);
    assertThat(records(database().collection("points@over"))).hasSize(1);
  }

  @Test
  default void refusesToKeepSnapshotsForNoTimeOrForEver() {
    VectorCollection points = points();
    for (Duration time : List.of(Duration.ZERO, Duration.ofSeconds(Long.MAX_VALUE))) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> points.createSnapshot("s", Optional.of(time)),
          time.toString(),
          "P36500D");
    }
    assertThat(points.snapshots()).isEmpty();
  }

  @Test
  default void dropsNoCollectionByTheNameOfASnapshot() {
    VectorCollection points = points();
    points.createSnapshot("s", Optional.empty());
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> database().dropCollection("points@s"), "never changes");
    assertThat(database().collectionNames()).containsExactly("points");
  }

  @Test
  default void makesACollectionOfASnapshot() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 0, 0), point(2, 3, 3)));
    points.createSnapshot("s", Optional.empty());
    points.upsert(List.of(point(1, 1, 1)));

    VectorCollection copy = database().restoreCollection("points@s", "copy", Existing.KEPT);

    assertThat(copy.name()).isEqualTo("copy");
    assertThat(copy.snapshots()).isEmpty();
    copy.upsert(List.of(point(3, 4, 4)));
    copy.delete(ids(2));
    assertThat(records(copy)).hasSize(2).containsValues(point(1, 0, 0), point(3, 4, 4));
    assertThat(records(points)).hasSize(2).containsValues(point(1, 1, 1), point(2, 3, 3));
    assertThat(records(database().collection("points@s")))
        .containsValues(point(1, 0, 0), point(2, 3, 3));
    database().dropCollection("points");
    assertThat(records(database().collection("copy"))).hasSize(2);
    assertRefused(
        ErrorCode.UNKNOWN_COLLECTION,
        () -> database().restoreCollection("points@s", "x", Existing.KEPT));
  }

  @Test
  default void takesACollectionBackToASnapshot() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 0, 0)));
    points.createSnapshot("first", Optional.empty());
    points.upsert(List.of(point(1, 1, 1), point(2, 2, 2)));
    points.createSnapshot("second", Optional.empty());
    points.delete(ids(1, 2));
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        () -> database().restoreCollection("points@first", "points", Existing.KEPT),
        "'points'");

    VectorCollection back =
        database().restoreCollection("points@first", "points", Existing.REPLACED);

    assertThat(records(back)).hasSize(1).containsValue(point(1, 0, 0));
    assertThat(back.snapshots())
        .extracting(Snapshot::name)
        .containsExactlyInAnyOrder("first", "second");
    back.upsert(List.of(point(5, 5, 5)));
    back.flush();
    assertThat(records(database().restoreCollection("points@second", "points", Existing.REPLACED)))
        .hasSize(2)
        .containsValues(point(1, 1, 1), point(2, 2, 2));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database().restoreCollection("points", "other", Existing.KEPT),
        "COLLECTION@SNAPSHOT");
  }

  /** Snapshots are told apart by milliseconds. */
  private static Snapshot createdAfter(Snapshot earlier, String name, VectorCollection points) {
    while (!Instant.now().truncatedTo(ChronoUnit.MILLIS).isAfter(earlier.createdAt())) {
      Thread.onSpinWait();
    }
    return points.createSnapshot(name, Optional.empty());
  }

  @Test
  default void keepsThePropertiesOfItsMomentThroughReadsCopiesAndRollbacks() {
    points().upsert(List.of(point(1, 0, 0)));
    Map<String, String> before = Map.of("owner", "Ö \"a\"", EmbeddingModel.property("v"), "a");
    Map<String, String> after = Map.of("team", "b", EmbeddingModel.property("v"), "b");
    withProperties(Map.of()).createSnapshot("none", Optional.empty());
    withProperties(before).createSnapshot("before", Optional.empty());
    withProperties(after).createSnapshot("after", Optional.empty());

    assertThat(properties("points@none")).isEmpty();
    assertThat(properties("points@before")).isEqualTo(before);
    assertThat(database().collection("points").snapshots())
        .extracting(each -> each.properties().orElseThrow())
        .containsExactlyInAnyOrder(Map.of(), before, after);

    database().addAttributes("points", List.of(new Attribute("later", ScalarType.STRING)));
    database().restoreCollection("points@none", "copy", Existing.KEPT);
    assertThat(properties("points@before")).isEqualTo(before);
    assertThat(properties("copy")).isEmpty();

    database().restoreCollection("points@before", "points", Existing.REPLACED);
    assertThat(properties("points")).isEqualTo(before);
    assertThat(properties("points@after")).isEqualTo(after);
  }

  @Test
  default void givesALaterColumnOfASnapshotItsTextIndexAndNoModel() {
    points().upsert(List.of(point(1, 0, 0)));
    database().collection("points").createSnapshot("before", Optional.empty());
    VectorField later = VectorField.of("w", 2, Metric.DOT).asNullable();
    database()
        .alterCollection(
            "points",
            schema ->
                schema
                    .withColumns(List.of(later, new Attribute("note", ScalarType.STRING)))
                    .withTextField(TextField.of("note", TextAnalyzer.ENGLISH)));
    database()
        .updateSchema(
            "points",
            List.of(new SchemaChange.SetProperty(EmbeddingModel.property("w"), Optional.of("b"))));

    VectorCollection restored =
        database().restoreCollection("points@before", "points", Existing.REPLACED);

    assertThat(restored.schema().fieldNames()).contains("w", "note");
    assertThat(restored.schema().textField("note").analyzer()).isEqualTo(TextAnalyzer.ENGLISH);
    assertThat(EmbeddingModel.nameIn(restored.schema(), "w")).isEmpty();
    assertThat(records(restored)).containsOnlyKeys(ids(1));
  }

  @Test
  default void restoresASnapshotWithOrWithoutItsExpiry() {
    points().upsert(List.of(point(1, 0, 0)));
    Expiry expiry = new Expiry("seen", Duration.ofDays(30));
    database().addAttributes("points", List.of(new Attribute("seen", ScalarType.TIMESTAMP)));
    database().alterCollection("points", expiry::applyTo).createSnapshot("s", Optional.empty());

    RestoreOptions copy = RestoreOptions.of(Existing.KEPT);
    assertThat(Expiry.in(database().restoreCollection("points@s", "with", copy).schema()))
        .contains(expiry);
    database().restoreCollection("points@s", "without", copy.withoutExpiry());
    assertThat(properties("without")).isEmpty();
  }

  private VectorCollection withProperties(Map<String, String> properties) {
    return database()
        .alterCollection(
            "points", schema -> schema.withLayout(schema.layout().withProperties(properties)));
  }

  private Map<String, String> properties(String collection) {
    return database().collection(collection).schema().layout().properties();
  }
}
