package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchExplanation.Segment;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** Searches that say how they went. */
interface ExplanationContract extends DatabaseUnderTest {
  /** Multiples of 10 below 300. */
  int MATCHING = 30;

  @Test
  default void saysHowASearchWentOnlyIfAsked() {
    VectorCollection numbers = numbers();
    SearchRequest request = SearchRequest.nearest("v", DenseVector.of(7, 7), 5);

    SearchResult plain = numbers.search(request);
    SearchResult explained = numbers.search(request.explain());

    assertThat(plain.statistics().explanation()).isEmpty();
    assertThat(explained.statistics().explanation()).isPresent();
    assertThat(explained.neighbors()).isEqualTo(plain.neighbors());
  }

  @Test
  default void explainsWhatEachSegmentHadAndDid() {
    VectorCollection numbers = numbers();
    SearchRequest all = SearchRequest.nearest("v", DenseVector.of(7, 7), 5);
    SearchRequest some = all.where(FilterParser.parse("tens = TRUE"));
    for (SearchRequest request :
        List.of(all, some, some.withEf(9), all.in(SearchMode.EXACT), some.groupBy("tens", 2))) {
      SearchResult result = numbers.search(request.explain());

      SearchExplanation explanation = explanation(result);
      assertThat(explanation.rounds()).isPositive();
      assertThat(sum(explanation, Segment::records)).isEqualTo(270);
      assertThat(sum(explanation, Segment::matching))
          .isEqualTo(request.filter().isPresent() ? MATCHING : 270);
      assertThat(sum(explanation, segment -> segment.work().distanceComputations()))
          .isEqualTo(result.statistics().distanceComputations())
          .isPositive();
      assertThat(explanation.segments())
          .allSatisfy(segment -> {
            assertThat(segment.shard()).isNotNegative();
            assertThat(segment.work().vectorComparisons())
                .isBetween(0L, segment.work().distanceComputations());
            assertThat(segment.work().searching()).isGreaterThanOrEqualTo(Duration.ZERO);
            assertThat(segment.work().filtering()).isGreaterThanOrEqualTo(Duration.ZERO);
          });
    }
  }

  @Test
  default void explainsThatNothingPassesAFilter() {
    SearchRequest request =
        SearchRequest.nearest("v", DenseVector.of(7, 7), 5)
            .where(FilterParser.parse("tens IS NULL"));

    SearchResult result = numbers().search(request.explain());

    assertThat(result.neighbors()).isEmpty();
    assertThat(explanation(result).segments())
        .isNotEmpty()
        .allSatisfy(segment -> {
          assertThat(segment.matching()).isZero();
          assertThat(segment.plan().way()).isEqualTo(Way.NOTHING);
        });
  }

  @Test
  default void explainsASparseSearchAndThatOfAnEmptyCollection() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 1, Metric.DOT)),
            List.of(new SparseField("words")),
            List.of());
    VectorCollection words = create("words", schema);
    SparseVector vector = SparseVector.of(new int[] {3}, new float[] {1});
    SearchRequest request = SearchRequest.nearest("words", vector, 5).explain();
    assertThat(explanation(words.search(request)).segments()).isEmpty();

    words.upsert(
        List.of(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1))
                .withSparseVectors(Map.of("words", vector))));

    assertThat(explanation(words.search(request)).segments())
        .singleElement()
        .satisfies(segment -> assertThat(segment.plan().way()).isEqualTo(Way.POSTINGS));
  }

  private static SearchExplanation explanation(SearchResult result) {
    return result.statistics().explanation().orElseThrow();
  }

  private static long sum(SearchExplanation explanation, ToLongFunction<Segment> number) {
    return explanation.segments().stream().mapToLong(number).sum();
  }

  /** Records 0 to 299 but those that end with 5, in several segments. */
  private VectorCollection numbers() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
            List.of(new Attribute("tens", ScalarType.BOOLEAN)));
    VectorCollection numbers = create("numbers", schema);
    for (int from = 0; from < 300; from += 100) {
      List<VectorRecord> some = new ArrayList<>();
      for (int id = from; id < from + 100; id++) {
        some.add(
            VectorRecord.of(RecordId.of(id), "v", DenseVector.of(id, id % 9))
                .withAttributes(Map.of("tens", id % 10 == 0)));
      }
      numbers.upsert(some);
      for (int id = from + 5; id < from + 100; id += 10) {
        numbers.delete(ids(id));
      }
      numbers.flush();
    }
    return numbers;
  }
}
