package io.vicinal.server.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.testkit.ExactDatabase;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlowSearchLogTest {
  private static final Duration THRESHOLD = Duration.ofMillis(5);
  private static final DenseVector QUERY = DenseVector.of(1, 1);
  private static final SearchRequest NEAREST = SearchRequest.nearest("v", QUERY, 3);
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of());

  private final JsonLog lines = JsonLog.of("slow");
  private final VectorCollection points =
      new ExactDatabase().createCollection(CollectionSpec.of("points", SCHEMA));
  private final AtomicLong now = new AtomicLong();
  private final AtomicLong tick = new AtomicLong(THRESHOLD.toNanos());
  private final SlowSearchLog log =
      new SlowSearchLog(Optional.of(THRESHOLD), () -> now.addAndGet(tick.get()));

  @AfterEach
  void stopListening() {
    lines.close();
  }

  private static SearchRequest where(String filter) {
    return NEAREST.where(FilterParser.parse(filter));
  }

  @Test
  void logsTheCostliestQueryOfABatchFromTheThresholdOn() {
    points.upsert(List.of(VectorRecord.of(RecordId.of(1), "v", QUERY)));
    List<SearchRequest> batch = List.of(where("id > 9"), NEAREST.withEf(40), where("id < 0"));
    TraceContext.NONE.withRequestId("r1").run(() -> log.searchAll(points, batch));
    tick.decrementAndGet();
    log.searchAll(points, batch);

    assertThat(lines.values("message"))
        .containsExactly(
            "search of points OK in 5 ms: queries=3 field=v k=3 ef=40;"
                + " 1 distances by plan every record, request r1");
  }

  @Test
  void logsAFailedSearchWithItsTextAsText() {
    SearchRequest odd = SearchRequest.nearest("w\"}\n{} %n", QUERY, 1);

    assertThatThrownBy(() -> log.searchAll(points, List.of(odd)))
        .isInstanceOf(VicinalException.class);

    assertThat(lines.values("message"))
        .singleElement()
        .asString()
        .contains("UNKNOWN_FIELD", "field=w\"}\\n{} %n k=1");
  }

  @Test
  void logsTheBranchesOfAHybridSearch() {
    FusedBranch branch = FusedBranch.of("v", QUERY, 5);
    log.searchFused(points, FusedRequest.of(2, branch, branch.withRecallTarget(0.9)));

    assertThat(lines.values("vicinal.search.shape"))
        .containsExactly("hybrid k=2 [field=v k=5] [field=v k=5 recallTarget=0.9]");
  }

  @Test
  void limitsTheLinesAndCountsEverySearch() {
    for (int i = 0; i < 150; i++) {
      log.searchAll(points, List.of(NEAREST));
    }
    now.addAndGet(SlowSearchLog.WINDOW.toNanos());
    log.searchAll(points, List.of(NEAREST));

    assertThat(lines.values("message")).hasSize(SlowSearchLog.LINES_PER_WINDOW + 1);
    assertThat(log.count()).isEqualTo(151);
  }

  @Test
  void showsNoValueOfAFilter() {
    SearchRequest search =
        where(
            "a = 'x' AND (b.c IN (7, 8) OR d LIKE 'x%' OR d NOT LIKE '%x')"
                + " AND e IS NULL AND ARRAY_CONTAINS(f, 'x')");

    assertThat(SearchShape.of(search))
        .isEqualTo(
            "field=v k=3 filter=(a = ? AND (b.c IN (2 values) OR d LIKE ?% OR NOT d LIKE ?)"
                + " AND e IS NULL AND ARRAY_CONTAINS(f, ?))");
  }

  @Test
  void cutsAHugeFilter() {
    Filter huge = new Filter.Or(Collections.nCopies(100_000, FilterParser.parse("a = 1")));

    assertThat(SearchShape.of(NEAREST.where(huge)))
        .hasSize(SearchShape.MAX_CHARACTERS + 3)
        .endsWith("...");
  }
}
