package io.vicinal.core.engine.merge;

import static io.vicinal.core.memory.MemoryPart.GROWING;
import static io.vicinal.core.memory.MemoryPart.LOGS;
import static io.vicinal.core.memory.MemoryPart.MERGES;
import static io.vicinal.core.memory.MemoryPart.SEALED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.withinPercentage;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Engines in a small budget, on a file system that maps and unmaps. */
class MemoryPressureTest {
  private static final long SEED = Long.getLong("vicinal.seed", 20_261_226L);
  private static final Executor NOW = Runnable::run;
  private static final Executor NEVER = task -> {};
  private static final HnswParameters HNSW = HnswParameters.of(4, 8, 16);

  /** A thousand records take 4 MB as vectors, and twice as much while they are growing. */
  private static final VectorField WIDE =
      new VectorField("v", 1024, Metric.EUCLIDEAN, HNSW).with(Quantization.of(Scheme.NONE));

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final BufferAllocator allocator = new RootAllocator();
  private final List<CollectionEngine> engines = new ArrayList<>();
  private final Path folder;

  /** Of which 3.5 MiB are for sealed segments. */
  private MemoryBudget budget = MemoryBudget.ofHeap(12 << 20);

  MemoryPressureTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void everythingIsGivenBack() {
    engines.forEach(CollectionEngine::close);
    allocator.close();
    assertThat(MemoryPart.values()).allMatch(part -> budget.used(part) == 0);
    assertThat(budget.demand()).isEqualTo(Demand.NONE);
  }

  @Test
  void takesMoreThanFitsAndOpensItAgain() {
    CollectionEngine engine = open("a", WIDE, NOW, NOW);
    for (int from = 0; from < 1200; from += 100) {
      upsert(engine, from, from + 100);
      assertThat(budget.used(GROWING)).isLessThan(budget.limit(GROWING));
      assertThat(budget.used(SEALED)).isLessThanOrEqualTo(budget.limit(SEALED));
    }
    engine.checkpoint();
    List<SearchRequest> searches = searches(WIDE);
    List<List<Neighbor>> found = found(engine, searches);
    engine.close();

    CollectionEngine again = open("a", WIDE, NOW, NOW);

    assertThat(again.reader().statistics().records()).isEqualTo(1200);
    assertThat(found(again, searches)).isEqualTo(found);
    again.maintenance().balanceMemory();
    assertThat(budget.used(SEALED)).isBetween(1L << 19, budget.limit(SEALED));
    assertThat(found(again, searches)).isEqualTo(found);
  }

  @Test
  void sealsTheLargestGrowingSegmentWhoeverWrites() {
    budget = MemoryBudget.ofHeap(128 << 20);
    CollectionEngine large = open("large", WIDE, NOW, NEVER);
    CollectionEngine small = open("small", WIDE, NOW, NEVER);
    upsert(large, 0, 500);
    assertThat(large.durableSequence()).isZero();

    for (int from = 0; from < 400 && large.durableSequence() == 0; from += 20) {
      upsert(small, from, from + 20);
    }

    assertThat(large.durableSequence()).isOne();
    assertThat(small.durableSequence()).isZero();
  }

  @Test
  void writersSealThemselvesWhenTheBackgroundLags() {
    budget = MemoryBudget.ofHeap(32 << 20);
    CollectionEngine engine = open("a", WIDE, NEVER, NEVER);

    for (int from = 0; from < 600; from += 100) {
      upsert(engine, from, from + 100);
      assertThat(budget.used(GROWING)).isLessThan(3 * budget.limit(GROWING) / 2);
    }
  }

  @Test
  void vectorsGiveWayFirstThenGraphAndCodesAndAllReturn() {
    VectorField field =
        new VectorField("v", 24, Metric.COSINE, HNSW).with(Quantization.of(Scheme.SQ8));
    CollectionEngine engine = open("a", field, NOW, NOW);
    upsert(engine, 0, 2100);
    engine.checkpoint();
    List<SearchRequest> searches = searches(field);
    List<List<Neighbor>> found = found(engine, searches);
    IndexMemory all = memory(engine);
    long spare = budget.limit(SEALED) + budget.limit(MemoryPart.CACHES) - budget.used(SEALED);

    try (Reservation other = budget.charge(LOGS, spare + all.vectors() / 2);
        ShardSearcher running = engine.reader().openSearcher()) {
      List<Hit> before = running.nearest(QueryBatch.of(searches.get(0).withK(10))).get(0).nearest();
      engine.maintenance().balanceMemory();
      assertThat(memory(engine).vectors()).isEqualTo(2100 * Double.BYTES);
      assertThat(memory(engine).graph()).isEqualTo(all.graph());
      assertThat(found(engine, searches)).isEqualTo(found);

      other.set(spare + all.total());
      engine.maintenance().balanceMemory();
      assertThat(memory(engine).graph()).isZero();
      assertThat(memory(engine).codes()).isBetween(1L, all.codes() / 10);
      assertThat(found(engine, searches)).isEqualTo(found);
      assertThat(running.nearest(QueryBatch.of(searches.get(0).withK(10))).get(0).nearest())
          .hasSameSizeAs(before);
    }
    engine.maintenance().balanceMemory();

    assertThat(memory(engine).vectors()).isCloseTo(all.vectors(), withinPercentage(1));
    assertThat(found(engine, searches)).isEqualTo(found);
  }

  @Test
  void storageMemoryIsRefusedWhenFullAndGoesOnAfterDeletes() {
    CollectionEngine engine = open("a", WIDE.with(Storage.MEMORY), NOW, NOW);
    CollectionEngine other = open("b", WIDE, NOW, NOW);
    VicinalException refusal = null;
    int taken = -100;
    while (refusal == null && taken < 10_000) {
      int from = taken += 100;
      refusal =
          catchThrowableOfType(VicinalException.class, () -> upsert(engine, from, from + 100));
    }

    assertThat(refusal).hasMessageContainingAll("not enough memory", "'v'", "'auto'", "-Xmx");
    assertThat(Objects.requireNonNull(refusal).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(taken * 4096L).isCloseTo(budget.limit(SEALED), withinPercentage(15));
    assertThat(engine.reader().statistics().records()).isEqualTo(taken);
    assertThat(found(engine, searches(WIDE)).get(0)).hasSize(10);
    upsert(other, 0, 1);

    write(
        engine,
        LongStream.range(0, 400).mapToObj(RecordId::of).map(EngineFixture::delete).toList());
    upsert(engine, 0, 100);
  }

  @Test
  void aLoggedEntryIsAppliedHoweverFullTheMemoryIs() {
    CollectionEngine follower = open("a", WIDE.with(Storage.MEMORY), NOW, NEVER);
    for (int entry = 1; entry <= 6; entry++) {
      List<Mutation> records = upserts(follower, 250L * entry, 250L * entry + 250);
      try (VectorSchemaRoot batch =
          WriteBatches.of(follower.reader().schema()).encode(records, allocator)) {
        follower.apply(entry, List.of(batch));
      }
    }

    assertThat(follower.reader().statistics().records()).isEqualTo(1500);
    assertThat(budget.used(SEALED)).isLessThan(1500 * 4096L * 9 / 10);
    assertThatThrownBy(() -> upsert(follower, 0, 1)).hasMessageContaining("not enough memory");
  }

  @Test
  void aMergeWaitsForMemoryAndIsMadeWhenThereIsSome() {
    CollectionEngine engine = open("a", WIDE, NOW, NOW);
    try (Reservation other = budget.charge(MERGES, budget.limit(MERGES))) {
      for (int from = 0; from < 40; from += 10) {
        upsert(engine, from, from + 10);
        engine.checkpoint();
      }
      assertThat(sealedSegments(engine)).isEqualTo(4);

      // Room for the rows and graph of three.
      other.set(other.bytes() - 150_000);
      engine.maintenance().balanceMemory();
    }

    assertThat(sealedSegments(engine)).isBetween(2, 3);
    assertThat(engine.reader().statistics().records()).isEqualTo(40);
  }

  @Test
  @Tag("slow") // aMergeWaitsForMemoryAndIsMadeWhenThereIsSome also has a merge lack memory.
  void aRewriteWhoseCodesCannotFitDoesWithoutAndAWaitIsReportedOnce() {
    VectorField field =
        new VectorField("v", 128, Metric.EUCLIDEAN, HNSW).with(Quantization.of(Scheme.SQ8));
    MemoryBudget small = budget;
    budget = MemoryBudget.ofHeap(1 << 30);
    CollectionEngine loaded = open("a", field, NOW, NEVER);
    upsert(loaded, 0, 6000);
    loaded.checkpoint();
    assertThat(memory(loaded).codes()).isPositive();
    loaded.close();
    budget = small;
    CollectionEngine engine = open("a", field, NOW, NOW);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(MergeMemory.class);
    log.start();
    logger.addAppender(log);

    try (Reservation other = budget.charge(MERGES, budget.limit(MERGES))) {
      write(
          engine,
          LongStream.range(0, 2000).mapToObj(RecordId::of).map(EngineFixture::delete).toList());
      engine.checkpoint();
      engine.maintenance().balanceMemory();
      other.set(0);
      engine.maintenance().balanceMemory();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .allMatch(line -> line.contains("not enough memory") && line.contains("-Xmx"))
        .satisfiesExactly(
            line -> assertThat(line).contains("keeps the space of its deleted rows"),
            line -> assertThat(line).contains("without quantized vectors"));
    engine.close();
    CollectionEngine again = open("a", field, NOW, NOW);
    assertThat(memory(again).codes()).isZero();
    assertThat(again.reader().statistics().records()).isEqualTo(4000);
    assertThat(found(again, searches(field)).get(0)).hasSize(10);
  }

  private CollectionEngine open(String name, VectorField field, Executor seals, Executor merges) {
    CollectionEngine engine =
        CollectionEngine.open(
            FileSystemDirectory.open(folder.resolve(name)),
            SchemaHistory.of(
                new CollectionSchema(
                    IdType.INT64,
                    List.of(field),
                    List.of(new Attribute("number", ScalarType.INT64)))),
            EngineOptions.of(
                StorageOptions.within(budget).withMergePace(Long.MAX_VALUE).withFilterMemory(0),
                1,
                NOW,
                seals,
                merges),
            allocator);
    engines.add(engine);
    return engine;
  }

  private List<Mutation> upserts(CollectionEngine engine, long from, long to) {
    return LongStream.range(from, to)
        .mapToObj(
            id -> EngineFixture.upsert(EngineFixture.record(engine.reader().schema(), id, random)))
        .toList();
  }

  private void upsert(CollectionEngine engine, long from, long to) {
    write(engine, upserts(engine, from, to));
  }

  private void write(CollectionEngine engine, List<Mutation> mutations) {
    EngineFixture.apply(engine, engine.appliedSequence() + 1, mutations, allocator);
  }

  private List<SearchRequest> searches(VectorField field) {
    List<SearchRequest> searches = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      SearchRequest plain =
          SearchRequest.nearest("v", EngineFixture.vector(field.dimension(), random), 10);
      searches.add(plain);
      searches.add(plain.in(SearchMode.EXACT));
      searches.add(plain.where(FilterParser.parse("number < " + 5 * i)));
    }
    return searches;
  }

  private static List<List<Neighbor>> found(CollectionEngine engine, List<SearchRequest> searches) {
    return searches.stream().map(search -> engine.reader().search(search).neighbors()).toList();
  }

  private static IndexMemory memory(CollectionEngine engine) {
    return Objects.requireNonNull(engine.reader().statistics().fields().get("v")).memory();
  }

  private static int sealedSegments(CollectionEngine engine) {
    return engine.reader().statistics().segments() - 1;
  }
}
