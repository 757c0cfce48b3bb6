package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import java.util.ArrayDeque;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches that set no effort, in a field that sets none. */
class DefaultRecallTest {
  private static final int K = 10;
  private static final int QUERIES = 100;

  /** So few links that the default ef misses much where vectors have no structure. */
  private static final HnswParameters SPARSE = HnswParameters.of(6, 24, 64);

  private final SplittableRandom random = new SplittableRandom(11);
  private final BufferAllocator allocator = new RootAllocator();
  private final Queue<Runnable> merges = new ArrayDeque<>();

  @AfterEach
  void closeAllocator() {
    allocator.close();
  }

  @Test
  void aimsAtTheDefaultOnlyWhereTheFieldSetsNothing() {
    VectorField plain = VectorField.of("v", 2, Metric.DOT);
    assertThat(IndexEffort.of(plain))
        .isEqualTo(new IndexEffort(new SearchEffort.RecallTarget(0.95), 1, 64, true));
    assertThat(IndexEffort.of(plain.withRecallTarget(0.95)))
        .isEqualTo(IndexEffort.of(new SearchEffort.RecallTarget(0.95)));
    assertThat(IndexEffort.of(plain.withSearchDefaults(20, Optional.empty())))
        .isEqualTo(IndexEffort.of(new SearchEffort.Width(20)));
  }

  @ParameterizedTest
  @CsvSource({"HNSW, 1900, false", "HNSW, 4000, false", "HNSW, 4000, true", "IVF, 4000, true"})
  void findsTheNeighborsOfVectorsWithoutStructureBeforeAnyCheck(
      IndexType index, int rows, boolean sealed) {
    try (CollectionEngine engine = filled(index, 64, rows)) {
      if (sealed) {
        engine.checkpoint();
      }
      List<SearchRequest> requests = requests(64);
      // One batch, so that no check comes between its queries.
      assertThat(recall(engine, requests)).isGreaterThan(0.94);
      if (index == IndexType.HNSW) {
        assertThat(recall(engine, requests.stream().map(each -> each.withEf(64)).toList()))
            .isLessThan(0.9);
      }
    }
  }

  @Test
  void searchesEasyVectorsWithTheDefaultEfAndChecksThem() {
    try (CollectionEngine engine = filled(IndexType.HNSW, 4, 3000)) {
      SearchRequest request = requests(4).get(0);
      assertThat(engine.reader().search(request).statistics().plan())
          .endsWith("GRAPH_WALK of 3000 rows, ef 64");
      assertThat(merges).as("calibrations of the growing segment").isEmpty();

      engine.checkpoint();
      assertThat(engine.reader().search(request).statistics().plan())
          .endsWith("GRAPH_WALK of 3000 rows, ef 64");
      engine.reader().searchAll(requests(4));
      assertThat(engine.reader().observedRecall())
          .hasEntrySatisfying("v", found -> assertThat(found.recall()).isGreaterThan(0.99));
    }
  }

  @Test
  void skipsNodesOnlyWhereAFilterHasMatchesAroundTheQuery() {
    float[][] rows =
        Stream.generate(() -> EngineFixture.vector(4, random).toArray())
            .limit(36_000)
            .toArray(float[][]::new);
    HnswIndex index = HnswFixture.indexOf(HnswParameters.of(16, 24, 64), Metric.EUCLIDEAN, rows);
    IndexEffort effort = IndexEffort.of(VectorField.of("v", 4, Metric.EUCLIDEAN));
    int twoHops = 0;
    double recall = 0;
    double unguarded = 0;
    DoubleSummaryStatistics behindSmallGap = new DoubleSummaryStatistics();
    DoubleSummaryStatistics withStrays = new DoubleSummaryStatistics();
    for (int i = 0; i < QUERIES; i++) {
      float[] query = EngineFixture.vector(4, random).toArray();
      IntPredicate even = row -> row % 5 == 0;
      float radius = index.exact().nearest(query, 500, null).distance(499);
      IntPredicate hostile =
          even.and(row -> ClusteredVectors.distance(Metric.EUCLIDEAN, query, rows[row]) > radius);
      Function<IntPredicate, IndexResult> search =
          filter ->
              index.search(
                  query,
                  K,
                  RowOrder.BY_ORDINAL,
                  effort,
                  filter,
                  rows.length / 5,
                  Float.POSITIVE_INFINITY);
      twoHops += search.apply(even).plan() == SearchPlan.TWO_HOP_WALK ? 1 : 0;
      // Two hops from the query reach beyond so few rejected rows.
      float near = index.exact().nearest(query, 70, null).distance(69);
      IntPredicate narrow =
          even.and(row -> ClusteredVectors.distance(Metric.EUCLIDEAN, query, rows[row]) > near);
      assertThat(search.apply(narrow).plan()).isNotEqualTo(SearchPlan.TWO_HOP_WALK);
      // Chance can explain a gap this small, so the recall must hold under either plan.
      float gap = index.exact().nearest(query, 50, null).distance(49);
      IntPredicate small =
          even.and(row -> ClusteredVectors.distance(Metric.EUCLIDEAN, query, rows[row]) > gap);
      behindSmallGap.accept(
          HnswFixture.recall(search.apply(small), index.exact().nearest(query, K, small)));
      int own = index.exact().nearest(query, 1, null).ordinal(0);
      assertThat(search.apply(narrow.or(row -> row == own)).plan())
          .isNotEqualTo(SearchPlan.TWO_HOP_WALK);
      int[] nearest = index.exact().nearest(query, 30, null).ordinals();
      for (Set<Integer> strays :
          List.of(Set.of(nearest[14]), Set.of(nearest[11], nearest[20], nearest[29]))) {
        IntPredicate filter = hostile.or(strays::contains);
        IndexResult found = search.apply(filter);
        assertThat(found.plan())
            .as("matches deep inside the rejected rows")
            .isNotEqualTo(SearchPlan.TWO_HOP_WALK);
        withStrays.accept(HnswFixture.recall(found, index.exact().nearest(query, K, filter)));
      }
      IndexResult truth = index.exact().nearest(query, K, hostile);
      recall += HnswFixture.recall(search.apply(hostile), truth);
      unguarded +=
          HnswFixture.recall(index.search(query, K, 64, hostile, SearchPlan.TWO_HOP_WALK), truth);
    }
    assertThat(twoHops).isGreaterThan(QUERIES / 2);
    assertThat(recall / QUERIES).isGreaterThan(0.95);
    assertThat(behindSmallGap.getAverage()).isGreaterThan(0.95);
    assertThat(withStrays.getAverage()).isGreaterThan(0.95);
    assertThat(unguarded / QUERIES).isLessThan(0.95);
  }

  private List<SearchRequest> requests(int dimension) {
    return Stream.generate(
            () -> SearchRequest.nearest("v", EngineFixture.vector(dimension, random), K))
        .limit(QUERIES)
        .toList();
  }

  private static double recall(CollectionEngine engine, List<SearchRequest> requests) {
    List<SearchResult> results = engine.reader().searchAll(requests);
    long found = 0;
    for (int i = 0; i < requests.size(); i++) {
      List<Neighbor> exact =
          engine.reader().search(requests.get(i).in(SearchMode.EXACT)).neighbors();
      found += results.get(i).neighbors().stream().filter(exact::contains).count();
    }
    return found / (double) (K * requests.size());
  }

  private CollectionEngine filled(IndexType index, int dimension, int rows) {
    VectorField field = new VectorField("v", dimension, Metric.EUCLIDEAN, SPARSE).with(index);
    CollectionEngine engine =
        CollectionEngine.open(
            FaultyDirectory.create(),
            SchemaHistory.of(new CollectionSchema(IdType.INT64, List.of(field), List.of())),
            EngineOptions.of(StorageOptions.DEFAULT, 1, Runnable::run, Runnable::run, merges::add),
            allocator);
    List<Mutation> records =
        IntStream.range(0, rows)
            .mapToObj(id ->
                VectorRecord.of(RecordId.of(id), "v", EngineFixture.vector(dimension, random)))
            .map(EngineFixture::upsert)
            .toList();
    EngineFixture.apply(engine, 1, records, allocator);
    return engine;
  }
}
