package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.all;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FacetResult;
import io.vicinal.api.FacetResult.Facet;
import io.vicinal.api.FacetResult.ValueCount;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.SortField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pages, counts, facets, and writes by filter. */
interface BrowsingContract extends DatabaseUnderTest {
  @Test
  default void ordersAndCountsEveryOrderedTypeAsFiltersCompareIt() {
    CollectionSchema schema = SchemaGenerator.everyColumn();
    VectorCollection table = create("table", schema);
    Seed.ofRun()
        .run(random -> {
          table.upsert(
              IntStream.range(0, 24)
                  .mapToObj(i -> RecordGenerator.any(schema, RecordGenerator.id(schema, i), random))
                  .toList());
          for (Attribute attribute : schema.attributes()) {
            if (attribute.type().isOrdered()) {
              assertOrdered(
                  table,
                  new SortField(attribute.name(), random.nextBoolean(), random.nextBoolean()));
            }
          }
        });
  }

  private static void assertOrdered(VectorCollection table, SortField sort) {
    Comparator<Object> values = BrowsingContract::compare;
    Comparator<Object> directed = sort.descending() ? values.reversed() : values;
    List<VectorRecord> found =
        Pages.all(
            table, PageRequest.first(13).orderedBy(sort).returning(Projection.of(sort.field())));
    List<Object> column =
        found.stream().map(record -> record.attributes().get(sort.field())).toList();

    assertThat(found).map(VectorRecord::id).hasSize(24).doesNotHaveDuplicates();
    assertThat(column)
        .as("%s", sort)
        .isSortedAccordingTo(
            sort.nullsFirst() ? Comparator.nullsFirst(directed) : Comparator.nullsLast(directed));
    Map<Object, Long> expected = new TreeMap<>(values);
    column.stream().filter(Objects::nonNull).forEach(value -> expected.merge(value, 1L, Long::sum));
    assertThat(table.facets(FacetRequest.of(sort.field()).limit(24)).facets().get(0).values())
        .hasSize(expected.size())
        .allSatisfy(each -> assertThat(each.count()).isEqualTo(expected.get(each.value())));
  }

  private static int compare(Object value, Object other) {
    return ValueOrder.of(
        value, other instanceof LocalDateTime time ? time.toInstant(ZoneOffset.UTC) : other);
  }

  @Test
  default void pagesByAColumnThatIsNotReturnedAndEndsWithTheLastRecord() {
    VectorCollection points = threeNumbers();
    PageRequest first =
        PageRequest.first(3)
            .where(FilterParser.parse("number > 0"))
            .orderedBy(SortField.descending("number"))
            .returning(Projection.ID_ONLY);
    List<VectorRecord> found = new ArrayList<>();

    PageRequest second = Pages.read(points, first, found::add).orElseThrow();
    points.delete(DatabaseUnderTest.ids(8));

    assertThat(Pages.read(points, second, found::add)).isEmpty();
    assertThat(found).map(VectorRecord::id).isEqualTo(DatabaseUnderTest.ids(2, 5, 8, 1, 4, 7));
    assertThat(found).allMatch(record -> record.attributes().isEmpty());
    assertThat(all(points.page(PageRequest.first(0)))).isEmpty();
    assertThat(all(points.page(PageRequest.first(Long.MAX_VALUE)))).hasSize(9);
  }

  @Test
  default void pagesByMoreRecordsThanAShardSendsAtOnce() {
    VectorCollection points = points();
    List<VectorRecord> records = IntStream.range(0, 900).mapToObj(id -> point(id, 0, 0)).toList();
    points.upsert(records);

    assertThat(Pages.all(points, PageRequest.first(700))).isEqualTo(records);
  }

  @Test
  default void refusesACursorOfAnotherScan() {
    VectorCollection points = threeNumbers();
    PageRequest next = Pages.read(points, PageRequest.first(1), record -> {}).orElseThrow();
    VectorCollection other = create("other", POINTS);
    ErrorCode invalid = ErrorCode.INVALID_ARGUMENT;

    assertRefused(invalid, () -> other.page(next), "another collection", "start again");
    assertRefused(invalid, () -> points.page(next.where(FilterParser.parse("id > 0"))), "filter");
    assertRefused(
        invalid, () -> points.page(next.orderedBy(SortField.descending("id"))), "orderBy");
    assertRefused(invalid, () -> points.page(next.after("")), "altered");
  }

  @Test
  default void countsRecordsAndTheirValues() {
    VectorCollection points = threeNumbers();
    points.upsert(List.of(point(0, 0, 0).withAttributes(Map.of())));
    Filter some = FilterParser.parse("id <> 1");

    assertThat(points.count(Optional.empty())).isEqualTo(10);
    assertThat(points.count(Optional.of(FilterParser.parse("text LIKE '%t _'")))).isEqualTo(9);
    assertThat(points.facets(FacetRequest.of("number").where(some).limit(2)))
        .isEqualTo(
            new FacetResult(
                9,
                List.of(
                    new Facet(
                        "number", List.of(new ValueCount(0L, 3), new ValueCount(2L, 3)), 3, 1))));
  }

  @Test
  default void deletesAndPatchesWhatPassesAFilter() {
    VectorCollection points = threeNumbers();
    Map<String, DenseVector> moved = Map.of("v", DenseVector.of(0.1f, 1e-7f));
    Map<String, Object> zero = Map.of("number", 0L);
    Filter none = FilterParser.parse("number = 7");

    assertThat(points.deleteWhere(FilterParser.parse("number = 0")).deleted()).isEqualTo(4);
    assertThat(
            points
                .patchWhere(
                    FilterParser.parse("number = 1"),
                    new RecordPatch(moved, Map.of(), zero, Set.of("text")))
                .upserted())
        .isEqualTo(3);
    assertThat(points.deleteWhere(none).deleted()).isZero();

    assertThat(records(points).values())
        .hasSize(6)
        .contains(point(2, 2, 0), new VectorRecord(RecordId.of(4), moved, zero));
    for (RecordPatch bad :
        List.of(
            RecordPatch.setting(Map.of()),
            RecordPatch.setting(Map.of("id", 1L)),
            RecordPatch.setting(Map.of("number", "one")),
            RecordPatch.setting(zero).removing("v"))) {
      assertRefused(ErrorCode.INVALID_RECORD, () -> points.patchWhere(none, bad), "patch");
    }
  }

  private VectorCollection threeNumbers() {
    VectorCollection points = points();
    points.upsert(IntStream.range(0, 10).mapToObj(id -> point(id, (float) (id % 3), 0)).toList());
    return points;
  }
}
