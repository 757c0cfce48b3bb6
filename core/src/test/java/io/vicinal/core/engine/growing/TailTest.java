package io.vicinal.core.engine.growing;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.Seed;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An engine whose graphs are built when the test says. */
class TailTest {
  private static final int DIMENSION = 40;
  private static final int LINKED = 1500;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(new VectorField("v", DIMENSION, Metric.COSINE, EngineFixture.HNSW)),
          List.of(new Attribute("number", ScalarType.INT64)));

  private final SplittableRandom random = Seed.ofRun().random();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final BufferAllocator allocator = DatabaseMemory.newAllocator();
  private final Queue<Runnable> builds = new ArrayDeque<>();
  private final CollectionEngine engine = open();

  @AfterEach
  void close() {
    engine.close();
    allocator.close();
  }

  @Test
  void everyKindOfSearchFindsTheNearestRowsOfTheTail() {
    upsert(0, LINKED);
    builds.remove().run();
    upsert(LINKED, 3000);
    upsert(2000, 2200);
    delete(2500, 2600);
    assertThat(engine.unindexedRows()).isEqualTo(1700);

    for (int trial = 0; trial < 10; trial++) {
      SearchRequest plain = SearchRequest.nearest("v", EngineFixture.vector(DIMENSION, random), 10);
      assertThat(search(plain).statistics().plan()).contains("WALK of 2900 rows");
      for (SearchRequest request :
          List.of(
              plain,
              plain.explain(),
              plain.withRecallTarget(0.9),
              plain.where(FilterParser.parse("number > 1")),
              plain.where(FilterParser.parse("number = 3")),
              plain.within(0.6f))) {
        assertThat(ids(search(request)))
            .doesNotHaveDuplicates()
            .noneMatch(id -> id >= 2500 && id < 2600)
            .containsAll(
                ids(search(request.in(SearchMode.EXACT))).stream()
                    .filter(id -> id >= LINKED)
                    .toList());
      }
    }
  }

  @Test
  void aBatchScansAllRowsOnceWhereTheTailIsLong() {
    upsert(0, LINKED);
    builds.remove().run();
    upsert(LINKED, 3000);
    List<DenseVector> queries =
        Stream.generate(() -> EngineFixture.vector(DIMENSION, random)).limit(64).toList();
    SearchRequest request = SearchRequest.nearest("v", queries.get(0), 10);

    List<SearchResult> found =
        engine.reader().searchAll(queries.stream().map(request::withQuery).toList());

    for (int i = 0; i < queries.size(); i++) {
      assertThat(found.get(i).statistics().plan()).contains("EXACT_SCAN");
      assertThat(ids(found.get(i)))
          .isEqualTo(ids(search(request.withQuery(queries.get(i)).in(SearchMode.EXACT))));
    }
  }

  @Test
  void aSearchSeesNoRowThatWasAppendedAfterItsViewWasTaken() {
    upsert(0, LINKED);
    builds.remove().run();
    upsert(LINKED, 1600);
    SearchRequest request = SearchRequest.nearest("v", EngineFixture.vector(DIMENSION, random), 10);
    try (ShardSearcher open = engine.reader().openSearcher()) {
      upsert(1600, 4000);
      assertThat(open.nearest(QueryBatch.of(request)).get(0).nearest())
          .hasSize(10)
          .allMatch(hit -> number(hit.id()) < 1600);
    }
  }

  @Test
  void sealingLinksWhatIsLeftWithoutTheBuildersThreads() {
    upsert(0, LINKED);
    engine.checkpoint();
    assertThat(engine.unindexedRows()).isZero();
    engine.close();
    try (CollectionEngine again = open()) {
      SearchRequest request =
          SearchRequest.nearest("v", EngineFixture.vector(DIMENSION, random), 1);
      assertThat(again.reader().search(request).statistics().plan()).contains("GRAPH_WALK of 1500");
    }
  }

  @Test
  void aSegmentOfDeadRowsLeavesNoTail() {
    upsert(0, 100);
    delete(0, 100);
    engine.checkpoint();
    assertThat(engine.unindexedRows()).isZero();
    assertThat(engine.memoryUse().growing()).isLessThan(4 << 10);
  }

  @Test
  void theMemoryOfAGrowingSegmentIsThatOfItsBuffersAndIndexes() {
    LongStream.range(0, 10).forEach(batch -> upsert(300 * batch, 300 * (batch + 1)));
    builds.remove().run();
    upsert(3000, 3001);
    long index = engine.reader().statistics().fields().values().iterator().next().memory().total();
    long rows = 3001 * (DIMENSION * Float.BYTES + 3 * Long.BYTES);

    assertThat(allocator.getAllocatedMemory()).isBetween(rows, rows * 13 / 10);
    assertThat(engine.memoryUse().growing() - allocator.getAllocatedMemory() - index)
        .as("keys")
        .isBetween(3001 * 24L, 3001 * 56L);
  }

  private CollectionEngine open() {
    EngineOptions options =
        EngineOptions.of(StorageOptions.DEFAULT, 1, builds::add, Runnable::run, task -> {});
    return CollectionEngine.open(disk, SchemaHistory.of(SCHEMA), options, allocator);
  }

  private void upsert(long from, long to) {
    apply(
        LongStream.range(from, to)
            .mapToObj(id -> EngineFixture.upsert(EngineFixture.record(SCHEMA, id, random)))
            .toList());
  }

  private void delete(long from, long to) {
    apply(
        LongStream.range(from, to).mapToObj(id -> EngineFixture.delete(RecordId.of(id))).toList());
  }

  private void apply(List<Mutation> mutations) {
    EngineFixture.apply(engine, engine.appliedSequence() + 1, mutations, allocator);
  }

  private SearchResult search(SearchRequest request) {
    return engine.reader().search(request);
  }

  private static List<Long> ids(SearchResult result) {
    return result.neighbors().stream().map(each -> number(each.record().id())).toList();
  }

  private static long number(RecordId id) {
    return ((RecordId.Int64) id).value();
  }
}
