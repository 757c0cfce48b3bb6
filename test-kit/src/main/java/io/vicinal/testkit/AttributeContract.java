package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.all;
import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.IndexType;
import io.vicinal.api.ListType;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.Storage;
import io.vicinal.api.TableLayout;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Collections that get more attributes. */
interface AttributeContract extends DatabaseUnderTest {
  Attribute YEAR = new Attribute("year", ScalarType.INT32);

  @Test
  default void altersTheKindOfIndexAndKeepsTheRecords() {
    points().upsert(List.of(VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 2))));
    for (IndexType index : List.of(IndexType.IVF, IndexType.HNSW, IndexType.AUTO)) {
      CollectionSchema next =
          new CollectionSchema(
              POINTS.idType(), List.of(POINTS.vectorField("v").with(index)), POINTS.attributes());

      database().alterCollection("points", present -> next);

      VectorCollection points = database().collection("points");
      assertThat(points.schema()).isEqualTo(next);
      assertThat(points.search(SearchRequest.nearest("v", DenseVector.of(1, 2), 1)).neighbors())
          .extracting(each -> each.record().id())
          .containsExactly(RecordId.of(1));
    }
  }

  @Test
  default void altersTheStorageBetweenAutoAndMemory() {
    points();
    for (Storage storage : List.of(Storage.MEMORY, Storage.AUTO)) {
      CollectionSchema next =
          new CollectionSchema(
              POINTS.idType(), List.of(POINTS.vectorField("v").with(storage)), POINTS.attributes());

      database().alterCollection("points", present -> next);

      assertThat(database().collection("points").schema().vectorField("v").storage())
          .isEqualTo(storage);
    }
  }

  @Test
  default void recordsFromBeforeHaveNoValueInAddedAttributesOfAnyType() {
    VectorCollection before = points();
    before.upsert(List.of(point(1, 1, 0), point(2, 2, 0)));
    before.flush();
    before.upsert(List.of(point(3, 3, 0)));
    List<Attribute> added = new ArrayList<>();
    for (ScalarType type : ScalarType.values()) {
      added.add(new Attribute("one_" + type, type));
      added.add(new Attribute("many_" + type, new ListType(type)));
    }

    VectorCollection points = database().addAttributes("points", added);

    SplittableRandom random = new SplittableRandom(1);
    Map<String, Object> values = new HashMap<>();
    added.forEach(each -> values.put(each.name(), ValueGenerator.any(each.type(), random)));
    VectorRecord full = point(4, 4, 0).withAttributes(values);
    points.upsert(List.of(full));
    List<VectorRecord> expected = List.of(point(1, 1, 0), point(2, 2, 0), point(3, 3, 0), full);
    assertThat(database().collection("points").schema()).isEqualTo(POINTS.withAttributes(added));
    assertThat(records(points).values()).containsExactlyElementsOf(expected);
    assertThat(points.get(ids(1, 2, 3, 4), Projection.ALL)).isEqualTo(expected);
    for (Attribute attribute : added) {
      SearchRequest without =
          SearchRequest.nearest("v", DenseVector.of(0, 0), 9)
              .where(FilterParser.parse(attribute.name() + " IS NULL AND id < 4"))
              .returning(Projection.ALL);
      assertThat(points.search(without).neighbors())
          .extracting(Neighbor::record)
          .isEqualTo(expected.subList(0, 3));
    }
  }

  @Test
  default void patchesAnAddedAttributeIntoARecordFromBefore() {
    points().upsert(List.of(point(1, 1, 0), point(2, 2, 0)));
    VectorCollection points = database().addAttributes("points", List.of(YEAR));

    VectorRecord year = new VectorRecord(RecordId.of(2), Map.of(), Map.of("year", 1999));
    points.write(List.of(new Mutation.Patch(year)));

    assertThat(all(points.scan(ScanRequest.ALL.where(FilterParser.parse("year < 2000")))))
        .containsExactly(
            point(2, 2, 0).withAttributes(Map.of("number", 2L, "text", "point 2", "year", 1999)));
  }

  @Test
  default void snapshotsWritersAndSequenceNumbersOutlastAddedAttributes() {
    VectorCollection before = points();
    before.commit(new TransactionId("loader", 7), List.of(new Mutation.Upsert(point(1, 1, 0))));
    Snapshot monday = before.createSnapshot("monday", Optional.empty());
    long last = before.delete(ids(1)).sequenceNumber();

    database().addAttributes("points", List.of(YEAR));
    VectorCollection points =
        database().addAttributes("points", List.of(new Attribute("title", ScalarType.STRING)));

    assertThat(points.upsert(List.of(point(2, 2, 0))).sequenceNumber()).isGreaterThan(last);
    assertThat(points.lastCommitted("loader")).isEqualTo(7);
    assertThat(points.snapshots()).containsExactly(monday);
    points.verifySnapshot("monday");
    assertThat(records(points).values()).containsExactly(point(2, 2, 0));
    for (VectorCollection then :
        List.of(
            database().collection("points@monday"),
            database().restoreCollection("points@monday", "copy", Existing.KEPT))) {
      assertThat(then.schema()).isEqualTo(points.schema());
      assertThat(records(then).values()).containsExactly(point(1, 1, 0));
    }
  }

  @Test
  default void takesASchemaThatContinuesItsOwnAndNoOther() {
    points().upsert(List.of(point(1, 1, 0)));
    Attribute price = new Attribute("net price", new AttributeType.Decimal(9, 2));
    CollectionSchema wider = POINTS.withColumns(List.of(price));
    CollectionSchema next =
        wider.withLayout(
            wider
                .layout()
                .withOrder(List.of("net price", "text", "id", "v", "number"))
                .withComments(Map.of("v", "position"))
                .withProperties(Map.of("team", "search")));

    VectorCollection points = database().alterCollection("points", next);

    assertThat(database().alterCollection("points", next).schema()).isEqualTo(next);
    VectorRecord priced =
        point(2, 2, 0).withAttributes(Map.of("net price", new BigDecimal("9.90")));
    points.upsert(List.of(priced));
    assertThat(records(points).values()).containsExactlyInAnyOrder(point(1, 1, 0), priced);
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database().alterCollection("points", POINTS),
        "'net price'");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database().addAttributes("points", List.of(YEAR.notNull())),
        "'year'",
        "NOT NULL");
    assertThat(database().collection("points").schema()).isEqualTo(next);
  }

  @Test
  default void refusesAStaleSchemaThatWouldLoseACommentOrAProperty() {
    TableLayout stale = points().schema().layout();
    TableLayout present =
        stale.withComments(Map.of("v", "position")).withProperties(Map.of("team", "search"));
    database().alterCollection("points", POINTS.withLayout(present));

    Map.of(
            present.withComments(Map.of()), "comment on 'v' is 'position'",
            present.withProperties(Map.of("team", "ads")), "property 'team' is 'search'")
        .forEach((layout, lost) ->
            assertRefused(
                ErrorCode.INVALID_ARGUMENT,
                () -> database().alterCollection("points", POINTS.withLayout(layout)),
                lost));

    assertThat(database().alterCollection("points", now -> now.withLayout(stale)).schema())
        .isEqualTo(POINTS);
  }

  @Test
  default void keepsAllOfAlterationsThatAreMadeAtOnce() {
    TableLayout plain = points().schema().layout();
    List<UnaryOperator<CollectionSchema>> changes =
        List.of(
            now -> now.withAttributes(List.of(YEAR)),
            now -> now.withLayout(now.layout().withComments(Map.of("v", "position"))),
            now -> now.withLayout(now.layout().withProperties(Map.of("team", "search"))));

    changes.stream()
        .map(change ->
            CompletableFuture.runAsync(
                () -> database().alterCollection("points", change),
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);

    TableLayout all =
        plain.withComments(Map.of("v", "position")).withProperties(Map.of("team", "search"));
    assertThat(database().alterCollection("points", now -> now).schema())
        .isEqualTo(POINTS.withLayout(all).withAttributes(List.of(YEAR)));
  }

  @Test
  default void takesOtherDefaultsForItsSearches() {
    points().upsert(List.of(point(1, 1, 0)));
    VectorField tuned = POINTS.vectorField("v").withSearchDefaults(7, Optional.empty());
    CollectionSchema next =
        new CollectionSchema(POINTS.idType(), List.of(tuned), POINTS.attributes());

    VectorCollection points = database().alterCollection("points", next);

    points.upsert(List.of(point(2, 2, 0)));
    assertThat(points.schema()).isEqualTo(next);
    assertThat(records(points).values()).containsExactlyInAnyOrder(point(1, 1, 0), point(2, 2, 0));
  }

  @Test
  default void addsAnAttributeOnceAndNoneOfARefusedCall() {
    points().createSnapshot("s", Optional.empty());
    VectorCollection points = database().addAttributes("points", List.of(YEAR));

    assertThat(database().addAttributes("points", List.of(YEAR)).spec()).isEqualTo(points.spec());
    Attribute fine = new Attribute("fine", ScalarType.DATE);
    for (String taken : List.of("year", "v", "fine")) {
      List<Attribute> clashing = List.of(fine, new Attribute(taken, ScalarType.STRING));
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> database().addAttributes("points", clashing),
          "'" + taken + "'");
    }
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database().addAttributes("points@s", List.of(fine)),
        "is a snapshot");
    assertRefused(
        ErrorCode.UNKNOWN_COLLECTION, () -> database().addAttributes("none", List.of(fine)));
    assertThat(points.upsert(List.of(point(1, 0, 0))).upserted()).isEqualTo(1);
    assertThat(database().collection("points").schema()).isEqualTo(points.schema());
  }
}
