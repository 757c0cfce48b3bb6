package io.vicinal.core.engine.recall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineExecutors;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.hnsw.calibration.ForeignRecall;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

/** Recall targets with queries that are unlike the rows. */
class RecallMonitorTest {
  private static final int ROWS = 6000;
  private static final int DIMENSION = 32;
  private static final int K = 10;
  private static final double TARGET = 0.9;

  private final SplittableRandom random = Seed.ofRun().random();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final EngineOptions options =
      EngineOptions.of(
          StorageOptions.DEFAULT,
          1,
          new EngineExecutors(
              Runnable::run, Runnable::run, Runnable::run, Runnable::run, background::add));

  /** Near one of 150 centres; a foreign query is near none. */
  private DenseVector row(int number) {
    float[] vector = EngineFixture.vector(DIMENSION, new SplittableRandom(number % 150)).toArray();
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] += (float) random.nextDouble(-0.3, 0.3);
    }
    return DenseVector.of(vector);
  }

  private SearchRequest foreign() {
    return SearchRequest.nearest("v", EngineFixture.vector(DIMENSION, random), K);
  }

  private double recall(CollectionEngine engine, int queries) {
    long found = 0;
    for (int i = 0; i < queries; i++) {
      SearchRequest request = foreign();
      List<Neighbor> exact = engine.reader().search(request.in(SearchMode.EXACT)).neighbors();
      found += engine.reader().search(request).neighbors().stream().filter(exact::contains).count();
    }
    return found / (double) (K * queries);
  }

  private SearchExplanation.Plan plan(CollectionEngine engine) {
    SearchResult result = engine.reader().search(foreign().explain());
    return result.statistics().explanation().orElseThrow().segments().get(0).plan();
  }

  private static CollectionSchema schema(IndexType index) {
    VectorField field =
        new VectorField("v", DIMENSION, Metric.EUCLIDEAN, EngineFixture.HNSW)
            .with(index)
            .withRecallTarget(TARGET);
    return new CollectionSchema(IdType.INT64, List.of(field), List.of());
  }

  private void load(CollectionEngine engine, BufferAllocator allocator) {
    write(engine, allocator);
    engine.checkpoint();
  }

  private void write(CollectionEngine engine, BufferAllocator allocator) {
    List<Mutation> rows =
        IntStream.range(0, ROWS)
            .mapToObj(id -> EngineFixture.upsert(VectorRecord.of(RecordId.of(id), "v", row(id))))
            .toList();
    EngineFixture.apply(engine, 1, rows, allocator);
  }

  @Test
  void restoresTheMarginAndChecksAgainAfterAFlush() {
    SchemaHistory schemas = SchemaHistory.of(schema(IndexType.IVF));
    RecallGoal goal = new RecallGoal(new SearchEffort.RecallTarget(TARGET), K, 0);
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(FaultyDirectory.create(), schemas, options, allocator)) {
      write(engine, allocator);
      RecallMonitor monitor =
          new RecallMonitor(
              background::add,
              version -> engine.reader().openSearcher(),
              () -> {},
              InstantSource.system());
      SplittableRandom fixed = new SplittableRandom(1);
      List<DenseVector> queries =
          Stream.generate(() -> EngineFixture.vector(DIMENSION, fixed))
              .limit(FieldRecall.QUERIES)
              .toList();
      List<DenseVector> window = queries.subList(0, FieldRecall.WINDOW);
      try (CheckedShard unsealed = engine.reader().openSearcher()) {
        monitor.record(unsealed, "v", window, i -> Double.NaN, goal, 0);
        background.remove().run();
        // So much search time pays for a full sample.
        monitor.record(unsealed, "v", queries, i -> Double.NaN, goal, Long.MAX_VALUE / 2);
        background.remove().run();
        assertThat(monitor.observed(unsealed, "v", goal).hasMargin()).isFalse();
      }

      engine.checkpoint();

      try (CheckedShard sealed = engine.reader().openSearcher()) {
        assertThat(monitor.observed(sealed, "v", goal).hasMargin()).isTrue();
        monitor.record(sealed, "v", window, i -> Double.NaN, goal, 0);
        assertThat(background).hasSize(1);
      }
    }
  }

  @Test
  void anInvertedFileMeetsTheTargetBeforeItsFirstCheck() {
    SchemaHistory schemas = SchemaHistory.of(schema(IndexType.IVF));
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(FaultyDirectory.create(), schemas, options, allocator)) {
      load(engine, allocator);

      assertThat(recall(engine, 200)).isGreaterThan(TARGET - 0.02);
      background.remove().run();
      assertThat(plan(engine).width().orElseThrow().observedRecall())
          .hasValueCloseTo(recall(engine, 100), within(0.1));
    }
  }

  @Test
  void takesNoFilterForAChangeOfTheQueries() {
    SchemaHistory schemas = SchemaHistory.of(schema(IndexType.HNSW));
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(FaultyDirectory.create(), schemas, options, allocator)) {
      load(engine, allocator);
      List<SearchRequest> requests =
          Stream.generate(this::foreign).limit(FieldRecall.WINDOW).toList();
      engine.reader().searchAll(requests);
      background.remove().run();

      for (int window = 0; window < 2; window++) {
        requests.forEach(each -> engine.reader().search(each.where(FilterParser.parse("id = 7"))));
      }

      assertThat(background).isEmpty();
    }
  }

  @Test
  void widensSearchesUntilForeignQueriesMeetTheTargetAndSaysWhatItFound() {
    StorageDirectory directory = FaultyDirectory.create();
    SchemaHistory schemas = SchemaHistory.of(schema(IndexType.HNSW));
    CheckedRecall checked;
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = CollectionEngine.open(directory, schemas, options, allocator)) {
      load(engine, allocator);
      weakenForeignTrials(engine);

      for (int i = 0; i < FieldRecall.WINDOW; i++) {
        assertThat(background).isEmpty();
        engine.reader().search(SearchRequest.nearest("v", row(i), K));
      }
      assertThat(engine.reader().observedRecall()).isEmpty();
      background.remove().run();
      assertThat(engine.reader().observedRecall()).containsKey("v");

      // One window shows the change, and the next is checked. A full sample then confirms that.
      recall(engine, 2 * FieldRecall.WINDOW);
      background.remove().run();
      recall(engine, FieldRecall.QUERIES);
      background.remove().run();

      checked = Objects.requireNonNull(engine.reader().observedRecall().get("v"));
      double reported = checked.recall();
      SearchExplanation.Plan plan = plan(engine);
      assertThat(plan.way()).isNotEqualTo(SearchExplanation.Way.EXACT_SCAN);
      assertThat(plan.width().orElseThrow().observedRecall()).hasValue(reported);
      assertThat(plan.width().orElseThrow().observedAt()).contains(checked.checkedAt());
      assertThat(recall(engine, 200))
          .isGreaterThan(TARGET - 0.02)
          .isCloseTo(reported, within(0.05));
    }

    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = CollectionEngine.open(directory, schemas, options, allocator)) {
      assertThat(engine.reader().observedRecall())
          .hasEntrySatisfying(
              "v", stored -> assertThat(stored.checkedAt()).isBeforeOrEqualTo(checked.checkedAt()));
      weakenForeignTrials(engine);
      assertThat(recall(engine, 100)).as("after a restart").isGreaterThan(TARGET - 0.04);
    }
    directory.writeAtomically(RecallFile.FILE, ByteBuffer.allocate(10));
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = CollectionEngine.open(directory, schemas, options, allocator)) {
      assertThat(engine.reader().observedRecall()).as("with a damaged file").isEmpty();
      weakenForeignTrials(engine);
      assertThat(recall(engine, 100)).isLessThan(TARGET - 0.02);
    }
  }

  /** Gives the graph trials that were far easier than the queries, so that only a check helps. */
  private static void weakenForeignTrials(CollectionEngine engine) {
    try (CheckedShard shard = engine.reader().openSearcher()) {
      HnswIndex index = (HnswIndex) shard.segments().get(0).segment().index("v");
      RecallCurve perfect = new RecallCurve(10, List.of(new RecallCurve.Point(10, 10_000, 1, 0)));
      HnswFixture.replaceForeignTrials(
          index, new ForeignRecall(new RecallCurves(List.of(perfect)), 0));
    }
  }
}
