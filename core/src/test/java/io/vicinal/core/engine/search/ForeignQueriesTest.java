package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineExecutors;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.recall.CheckedShard;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.calibration.ForeignRecall;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.testkit.FullRunSource;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends queries that lie between the clusters of the rows, before any check of real queries. */
class ForeignQueriesTest {
  private static final int ROWS = 16_000;
  private static final int QUERIES = 300;

  private final SplittableRandom random = new SplittableRandom(5);
  private final BufferAllocator allocator = new RootAllocator();
  private int dimension;
  private float[][] centres = {};

  enum Rows {
    NEAR_DUPLICATES(48, 80),
    /** In many dimensions, a random query is nearly equally far from all groups. */
    LONG_NEAR_DUPLICATES(256, 400),
    A_THIRD_ZEROS(48, 80),
    FAR_FROM_THE_ORIGIN(48, 80);

    final int dimension;
    final int clusters;

    Rows(int dimension, int clusters) {
      this.dimension = dimension;
      this.clusters = clusters;
    }
  }

  @AfterEach
  void closeAllocator() {
    allocator.close();
  }

  @ParameterizedTest
  @CsvSource("NEAR_DUPLICATES, COSINE, HNSW")
  @FullRunSource({
    "FAR_FROM_THE_ORIGIN, DOT, IVF",
    "A_THIRD_ZEROS, EUCLIDEAN, HNSW",
    "A_THIRD_ZEROS, EUCLIDEAN, IVF",
    "NEAR_DUPLICATES, COSINE, IVF",
    "LONG_NEAR_DUPLICATES, COSINE, HNSW",
    "LONG_NEAR_DUPLICATES, COSINE, IVF",
    "FAR_FROM_THE_ORIGIN, DOT, HNSW"
  })
  void theFirstQueriesReachTheirTarget(Rows rows, Metric metric, IndexType index) {
    try (CollectionEngine engine = filled(rows, metric, index)) {
      assertThat(recall(engine, 10, request -> request)).as("growing").isGreaterThan(0.93);
      engine.checkpoint();
      double sum = 0;
      for (int k : new int[] {1, 10, 100}) {
        double recall = recall(engine, k, request -> request);
        assertThat(recall).as("k = %d", k).isGreaterThan(0.93);
        sum += recall;
      }
      assertThat(sum / 3).isGreaterThan(0.94);
      assertThat(recall(engine, 10, request -> request.withRecallTarget(0.99))).isGreaterThan(0.97);
      assertThat(engine.reader().observedRecall()).isEmpty();
    }
  }

  @Test
  void aGraphOfAnEarlierReleaseGetsItsTrialsAtTheFirstSearch() {
    try (CollectionEngine engine = filled(Rows.NEAR_DUPLICATES, Metric.COSINE, IndexType.HNSW)) {
      engine.checkpoint();
      HnswIndex graph;
      try (CheckedShard shard = engine.reader().openSearcher()) {
        graph = (HnswIndex) shard.segments().get(0).segment().index("v");
      }
      HnswFixture.replaceForeignTrials(graph, ForeignRecall.NONE);

      assertThat(recall(engine, 10, request -> request)).isGreaterThan(0.93);
      assertThat(graph.trimmed().calibration().foreign())
          .as("the trials of a copy")
          .isNotEqualTo(ForeignRecall.NONE);
      assertThat(recall(engine, 10, request -> request.withRecallTarget(0.99))).isGreaterThan(0.97);
    }
  }

  @Test
  @Tag("slow") // theFirstQueriesReachTheirTarget has the same rows and queries before a check.
  void foreignQueriesReachTheDefaultAfterACheckHasDroppedTheMargin() {
    try (CollectionEngine engine = filled(Rows.NEAR_DUPLICATES, Metric.COSINE, IndexType.HNSW)) {
      engine.checkpoint();
      IndexEffort checked = new IndexEffort(SearchEffort.RecallTarget.DEFAULT, 1, 64, false);
      DoubleSummaryStatistics recall = new DoubleSummaryStatistics();
      try (CheckedShard shard = engine.reader().openSearcher()) {
        for (int i = 0; i < QUERIES; i++) {
          DenseVector query = DenseVector.of(anywhere());
          SearchRequest request = SearchRequest.nearest("v", query, 10);
          double last =
              engine.reader().search(request.in(SearchMode.EXACT)).neighbors().get(9).distance();
          Arrays.stream(shard.distances(shard.segments(), request, List.of(query), checked).get(0))
              .forEach(distance -> recall.accept(distance <= last * (1 + 1e-6) ? 1 : 0));
        }
      }
      assertThat(recall.getSum() / (10 * QUERIES)).isGreaterThan(0.93);
    }
  }

  @Test
  @Tag("slow") // onlyAQueryWithFarHitsPaysForAWideSearch also widens searches of these rows.
  void anEfAboveTheWidestAdaptiveOneFindsNoLess() {
    float[][] rows = draw(Rows.NEAR_DUPLICATES);
    HnswIndex index = HnswFixture.indexOf(HnswParameters.of(8, 24, 64), Metric.COSINE, rows);
    index.profile();
    for (int i = 0; i < QUERIES; i++) {
      float[] query = anywhere();
      assertThat(index.search(query, 10, 513, null, SearchPlan.GRAPH_WALK).distance(9))
          .isLessThanOrEqualTo(
              index.search(query, 10, 512, null, SearchPlan.GRAPH_WALK).distance(9));
    }
  }

  @Test
  void onlyAQueryWithFarHitsPaysForAWideSearch() {
    try (CollectionEngine engine = filled(Rows.NEAR_DUPLICATES, Metric.COSINE, IndexType.HNSW)) {
      Supplier<float[]> inside = () -> row(Rows.NEAR_DUPLICATES, 0);

      assertThat(medianEf(engine, inside)).isLessThan(medianEf(engine, this::anywhere) / 3);
      try (CheckedShard shard = engine.reader().openSearcher()) {
        VectorIndex index = shard.segments().get(0).segment().index("v");
        IndexEffort widened = new IndexEffort(SearchEffort.RecallTarget.DEFAULT, 8, 64, true);
        assertThat(index.mayScan(widened, 10)).as("in the second search").isTrue();
        assertThat(index.forecast(widened, 10, OptionalInt.empty()).isScan()).isFalse();
      }
      // A group has about 200 rows, so the larger search needs other groups too.
      for (int k : new int[] {10, 300}) {
        assertThat(recall(engine, inside, k, request -> request))
            .as("k = %d", k)
            .isGreaterThan(0.95);
      }
    }
  }

  @Test
  void theLinkerOfASearchedGraphCalibratesItAsTheNextSearchWould() {
    float[][] rows = draw(Rows.NEAR_DUPLICATES);
    VectorField field = VectorField.of("v", dimension, Metric.COSINE);
    IndexEffort effort = IndexEffort.of(field);
    HnswBuilder searched = HnswBuilder.create(field, 1, 0);
    HnswBuilder idle = HnswBuilder.create(field, 1, 0);
    assertThat(searched.index().ef(effort, 10)).isPresent();

    assertThat(stepsOfLinking(searched, rows)).isGreaterThan(stepsOfLinking(idle, rows));
    float[] query = anywhere();
    assertThat(secondEf(searched, effort, query))
        .isPresent()
        .isEqualTo(secondEf(idle, effort, query));
  }

  private int stepsOfLinking(HnswBuilder builder, float[][] rows) {
    AtomicInteger steps = new AtomicInteger();
    builder.addAll(
        (row, into, at) -> System.arraycopy(rows[row], 0, into, at, dimension),
        rows.length,
        Runnable::run,
        1,
        row -> steps.incrementAndGet());
    return steps.get();
  }

  private static OptionalInt secondEf(HnswBuilder builder, IndexEffort effort, float[] query) {
    return builder
        .index()
        .search(query, 10, RowOrder.BY_ORDINAL, effort, null, ROWS, Float.POSITIVE_INFINITY)
        .secondEf();
  }

  private static int medianEf(CollectionEngine engine, Supplier<float[]> queries) {
    return Stream.generate(queries)
        .limit(11)
        .map(query -> SearchRequest.nearest("v", DenseVector.of(query), 10).explain())
        .map(request -> engine.reader().search(request).statistics().explanation().orElseThrow())
        .mapToInt(found -> found.segments().get(0).plan().width().orElseThrow().ef().orElseThrow())
        .sorted()
        .toArray()[5];
  }

  private float[][] draw(Rows rows) {
    dimension = rows.dimension;
    centres = Stream.generate(this::anywhere).limit(rows.clusters).toArray(float[][]::new);
    return IntStream.range(0, ROWS).mapToObj(id -> row(rows, id)).toArray(float[][]::new);
  }

  private float[] anywhere() {
    return around(new float[dimension], 0, 3);
  }

  private float[] around(float[] centre, float offset, double deviation) {
    float[] vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = centre[i] + offset + (float) (deviation * random.nextGaussian());
    }
    return vector;
  }

  private float[] row(Rows rows, int id) {
    float[] centre = centres[random.nextInt(centres.length)];
    return switch (rows) {
      case NEAR_DUPLICATES -> around(centre, 0, 0.01);
      case LONG_NEAR_DUPLICATES -> around(centre, 0, 0.3);
      case A_THIRD_ZEROS -> id % 3 == 0 ? new float[dimension] : around(centre, 0, 1);
      case FAR_FROM_THE_ORIGIN -> around(centre, 100, 1);
    };
  }

  private double recall(CollectionEngine engine, int k, UnaryOperator<SearchRequest> effort) {
    return recall(engine, this::anywhere, k, effort);
  }

  /** Hits count by their distance, since rows tie. */
  private double recall(
      CollectionEngine engine,
      Supplier<float[]> queries,
      int k,
      UnaryOperator<SearchRequest> effort) {
    long found = 0;
    for (int i = 0; i < QUERIES; i++) {
      SearchRequest request = SearchRequest.nearest("v", DenseVector.of(queries.get()), k);
      double last =
          engine.reader().search(request.in(SearchMode.EXACT)).neighbors().get(k - 1).distance();
      found +=
          engine.reader().search(effort.apply(request)).neighbors().stream()
              .filter(hit -> hit.distance() <= last + 1e-6 * Math.abs(last))
              .count();
    }
    return found / (double) (k * QUERIES);
  }

  private CollectionEngine filled(Rows rows, Metric metric, IndexType index) {
    float[][] vectors = draw(rows);
    VectorField field = VectorField.of("v", dimension, metric).with(index);
    Executor never = task -> {};
    CollectionEngine engine =
        CollectionEngine.open(
            FaultyDirectory.create(),
            SchemaHistory.of(new CollectionSchema(IdType.INT64, List.of(field), List.of())),
            EngineOptions.of(
                StorageOptions.DEFAULT,
                1,
                new EngineExecutors(Runnable::run, Runnable::run, never, never, never)),
            allocator);
    List<Mutation> records =
        IntStream.range(0, ROWS)
            .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of(vectors[id])))
            .map(EngineFixture::upsert)
            .toList();
    EngineFixture.apply(engine, 1, records, allocator);
    return engine;
  }
}
