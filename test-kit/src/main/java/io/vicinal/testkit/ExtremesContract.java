package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches where there is nothing, where all is the same, and at the ends of float32. */
interface ExtremesContract extends DatabaseUnderTest {
  @Test
  default void findsNothingWhereThereIsNothingAndWhereNothingPasses() {
    VectorCollection points = points();
    for (SearchMode mode : SearchMode.values()) {
      SearchRequest request = SearchRequest.nearest("v", DenseVector.of(0, 0), 10).in(mode);
      assertThat(points.search(request).neighbors()).as("empty, " + mode).isEmpty();
    }
    points.upsert(List.of(point(1, 0, 0), point(2, 1, 0)));
    points.flush();
    points.upsert(List.of(point(3, 2, 0)));
    for (SearchMode mode : SearchMode.values()) {
      SearchRequest request = SearchRequest.nearest("v", DenseVector.of(0, 0), 10).in(mode);
      SearchRequest none = request.where(FilterParser.parse("number > 7"));
      assertThat(points.search(none).neighbors()).as("filtered, " + mode).isEmpty();
    }
    points.delete(ids(1, 2, 3));
    for (SearchMode mode : SearchMode.values()) {
      SearchRequest request = SearchRequest.nearest("v", DenseVector.of(0, 0), 10).in(mode);
      assertThat(points.search(request).neighbors()).as("deleted, " + mode).isEmpty();
    }
  }

  /** Thousands of records of one vector once hid the others from searches of the index. */
  @ParameterizedTest
  @EnumSource(
      value = Metric.class,
      names = {"EUCLIDEAN", "COSINE", "DOT"})
  default void findsTheOthersBehindThousandsOfOneVector(Metric metric) {
    VectorCollection collection = create("c", ofMetric(metric, 3));
    List<VectorRecord> records = new ArrayList<>();
    for (int id = 0; id < 3000; id++) {
      records.add(VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 0, 0)));
    }
    records.set(1500, VectorRecord.of(RecordId.of(1500), "v", DenseVector.of(0, 1, 0)));
    records.set(2999, VectorRecord.of(RecordId.of(2999), "v", DenseVector.of(0, 0, 1)));
    collection.upsert(records);

    for (int i = 0; i < 2; i++) {
      assertFirst(collection, DenseVector.of(0, 1, 0), 1500);
      assertFirst(collection, DenseVector.of(0, 0, 1), 2999);
      SearchRequest equal = SearchRequest.nearest("v", DenseVector.of(1, 0, 0), 2998);
      assertThat(collection.search(equal.withK(5000)).neighbors()).hasSize(3000);
      assertThat(SearchAgreement.ids(collection.search(equal)))
          .doesNotContainAnyElementsOf(ids(1500, 2999))
          .isSorted();
      collection.flush();
    }
  }

  private static void assertFirst(VectorCollection collection, DenseVector query, long id) {
    SearchResult result = collection.search(SearchRequest.nearest("v", query, 3).withEf(10));
    assertThat(result.neighbors()).hasSize(3);
    assertThat(SearchAgreement.ids(result)).startsWith(RecordId.of(id));
  }

  /** Squares of distances above 1.8e19 are no float32: such records are infinitely far, by id. */
  @ParameterizedTest
  @EnumSource(SearchMode.class)
  default void ordersDistancesThatOverflowLast(SearchMode mode) {
    VectorCollection points = points();
    points.upsert(
        List.of(
            point(4, 3e38f, 3e38f),
            point(3, -3e38f, 0),
            point(2, 0x1p59f, 0),
            point(1, Float.MIN_VALUE, 0)));

    SearchResult result =
        points.search(SearchRequest.nearest("v", DenseVector.of(0, 0), 4).in(mode));

    assertThat(SearchAgreement.ids(result)).isEqualTo(ids(1, 2, 3, 4));
    assertThat(result.neighbors().get(0).distance()).isLessThan(1e-30f);
    assertThat(result.neighbors().get(1).distance()).isEqualTo(0x1p59f);
    assertThat(result.neighbors().get(2).distance()).isGreaterThan(2e38f);
  }

  /** The products of the components cancel each other, but each is beyond float32. */
  @ParameterizedTest
  @EnumSource(SearchMode.class)
  default void findsRecordsWhoseProductIsUndefined(SearchMode mode) {
    VectorCollection collection = create("c", ofMetric(Metric.DOT, 2));
    collection.upsert(
        List.of(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(3e38f, -3e38f)),
            VectorRecord.of(RecordId.of(2), "v", DenseVector.of(1, 0)),
            VectorRecord.of(RecordId.of(3), "v", DenseVector.of(3e38f, 3e38f))));

    SearchRequest request = SearchRequest.nearest("v", DenseVector.of(3e38f, 3e38f), 3).in(mode);

    assertThat(SearchAgreement.ids(collection.search(request))).isEqualTo(ids(3, 2, 1));
    assertThat(SearchAgreement.ids(collection.search(request.within(-1)))).isEqualTo(ids(3, 2));
  }

  @ParameterizedTest
  @EnumSource(SearchMode.class)
  default void judgesDirectionsAtTheEndsOfFloat32(SearchMode mode) {
    VectorCollection collection = create("c", ofMetric(Metric.COSINE, 2));
    float most = Float.MAX_VALUE;
    float least = Float.MIN_VALUE;
    collection.upsert(
        List.of(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(most, most)),
            VectorRecord.of(RecordId.of(2), "v", DenseVector.of(least, 0)),
            VectorRecord.of(RecordId.of(3), "v", DenseVector.of(-most, least))));

    for (float length : new float[] {least, 1, most}) {
      SearchResult result =
          collection.search(SearchRequest.nearest("v", DenseVector.of(0, length), 3).in(mode));
      assertThat(SearchAgreement.ids(result)).isEqualTo(ids(1, 2, 3));
      assertThat(result.neighbors().get(1).distance()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4096})
  default void findsVectorsOfOneComponentAndOfThousands(int dimension) {
    Seed.ofRun()
        .run(random -> {
          for (Metric metric : Metric.values()) {
            CollectionSchema schema = ofMetric(metric, dimension);
            VectorCollection collection = create("c-" + metric, schema);
            ExactCollection exact =
                new ExactDatabase().createCollection(CollectionSpec.of("exact", schema));
            List<VectorRecord> records = new ArrayList<>();
            for (int id = 0; id < 60; id++) {
              DenseVector vector = VectorGenerator.uniform(dimension, random);
              records.add(VectorRecord.of(RecordId.of(id), "v", vector));
            }
            collection.upsert(records);
            exact.upsert(records);
            for (SearchMode mode : SearchMode.values()) {
              SearchRequest request =
                  SearchRequest.nearest("v", VectorGenerator.uniform(dimension, random), 7)
                      .in(mode);
              SearchAgreement.checkExact(
                  collection.search(request), request, exact, metric + ", " + mode);
            }
          }
        });
  }

  private static CollectionSchema ofMetric(Metric metric, int dimension) {
    return new CollectionSchema(
        IdType.INT64, List.of(VectorField.of("v", dimension, metric)), List.of());
  }
}
