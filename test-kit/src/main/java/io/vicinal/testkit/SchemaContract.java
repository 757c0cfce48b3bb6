package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.all;
import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SchemaChange.Add;
import io.vicinal.api.SchemaChange.Drop;
import io.vicinal.api.SchemaChange.MakeNullable;
import io.vicinal.api.SchemaChange.Rename;
import io.vicinal.api.SchemaChange.Widen;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Changes of columns and of names. */
interface SchemaContract extends DatabaseUnderTest {
  private VectorCollection alter(SchemaChange... changes) {
    return database().updateSchema("points", List.of(changes));
  }

  private static List<RecordId> where(VectorCollection points, String filter) {
    return all(points.scan(ScanRequest.ALL.where(FilterParser.parse(filter)))).stream()
        .map(VectorRecord::id)
        .sorted()
        .toList();
  }

  @Test
  default void aNameThatIsAddedAgainHasNoneOfTheOldValues() {
    VectorCollection before = points();
    before.upsert(List.of(point(1, 1, 0)));
    before.flush();
    before.upsert(List.of(point(2, 2, 0)));
    assertThat(where(before, "number > 0")).isEqualTo(ids(1, 2));

    VectorCollection points =
        alter(new Drop("number"), new Add(new Attribute("number", ScalarType.INT64)));
    before.upsert(List.of(point(3, 3, 0)));
    points.upsert(List.of(point(4, 4, 0)));

    assertThat(points.schemaId()).isEqualTo(1);
    assertThat(where(points, "number > 0")).isEqualTo(ids(4));
    assertThat(where(points, "number IS NULL AND text LIKE 'point%'")).isEqualTo(ids(1, 2, 3));
  }

  @Test
  default void aWriterGoesOnInItsColumnsAfterTheirNamesWereSwapped() {
    VectorCollection before = points();

    VectorCollection points =
        alter(
            new Rename("text", "t"),
            new Rename("number", "text"),
            new Rename("t", "number"),
            new Rename("v", "w"),
            new Rename("id", "key"));
    points.delete(ids(9));
    before.upsert(List.of(point(1, 7, 0)));

    assertThat(records(points).values())
        .containsExactly(
            new VectorRecord(
                RecordId.of(1),
                Map.of("w", DenseVector.of(7, 0)),
                Map.of("text", 7L, "number", "point 1")));
    assertThat(points.search(SearchRequest.nearest("w", DenseVector.of(0, 0), 3)).neighbors())
        .extracting(Neighbor::distance)
        .containsExactly(7f);
  }

  @Test
  default void aSnapshotKeepsADroppedColumnAndARestoreBringsItBack() {
    VectorCollection before = points();
    before.upsert(List.of(point(1, 1, 0)));
    before.createSnapshot("monday", Optional.empty());
    Attribute year = new Attribute("year", ScalarType.INT32);
    VectorCollection points = alter(new Drop("text"), new Rename("number", "n"), new Add(year));
    points.upsert(List.of(point(2, 2, 0).withAttributes(Map.of("n", 2L, "year", 1999))));

    assertThat(points.createSnapshot("tuesday", Optional.empty()).schemaId()).isEqualTo(1);
    for (VectorCollection then :
        List.of(
            database().collection("points@monday"),
            database().restoreCollection("points@monday", "copy", Existing.KEPT))) {
      assertThat(then.schema()).isEqualTo(POINTS.withColumns(List.of(year)));
      assertThat(records(then).values()).containsExactly(point(1, 1, 0));
    }
    assertThat(database().collection("points@tuesday").schema()).isEqualTo(points.schema());
  }

  @Test
  default void aSequenceNumberFromBeforeADropReadsTheSnapshotWithTheColumn() {
    VectorCollection before = points();
    before.upsert(List.of(point(1, 1, 0)));
    long sequenceNumber = before.createSnapshot("monday", Optional.empty()).sequenceNumber();

    alter(new Drop("number"));

    assertThat(where(database().collection("points@" + sequenceNumber), "number > 0"))
        .isEqualTo(ids(1));
  }

  @Test
  default void refusesALossyChangeAndMakesNoneOfItsCall() {
    create("points", POINTS.withVersionField("number"));
    Map.of(
            new Widen("number", ScalarType.INT32), "from int64 to int32",
            new Drop("id"), "primary key",
            new Drop("number"), "version column",
            new Drop("v"), "last vector",
            new MakeNullable("id"), "primary key",
            new Rename("number", "v"), "'v'",
            new Add(new Attribute("year", ScalarType.INT32).notNull()), "NOT NULL")
        .forEach((change, why) ->
            assertRefused(ErrorCode.INVALID_ARGUMENT, () -> alter(new Drop("text"), change), why));
    assertRefused(ErrorCode.UNKNOWN_FIELD, () -> alter(new Drop("Text")), "'Text'", "text");

    assertThat(database().collection("points").schema())
        .isEqualTo(POINTS.withVersionField("number"));
  }

  @Test
  default void aRenamedCollectionKeepsItsRecordsSnapshotsAndWriters() {
    VectorCollection before = points();
    before.commit(new TransactionId("loader", 7), List.of(new Mutation.Upsert(point(1, 1, 0))));
    before.createSnapshot("monday", Optional.empty());
    create("taken", POINTS);
    assertRefused(
        ErrorCode.COLLECTION_EXISTS, () -> database().renameCollection("points", "taken"));

    VectorCollection places = database().renameCollection("points", "places");
    places.upsert(List.of(point(2, 2, 0)));

    assertThat(database().collectionNames()).containsExactly("places", "taken");
    assertThat(places.name()).isEqualTo("places");
    assertThat(places.lastCommitted("loader")).isEqualTo(7);
    assertThat(records(places).values()).containsExactly(point(1, 1, 0), point(2, 2, 0));
    assertThat(records(database().collection("places@monday"))).hasSize(1);
    assertRefused(ErrorCode.UNKNOWN_COLLECTION, () -> database().collection("points"));
    assertThat(records(points())).isEmpty();
  }
}
