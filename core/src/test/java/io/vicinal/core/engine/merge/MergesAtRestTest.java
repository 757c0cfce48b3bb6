package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.segment.SegmentVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MergesAtRestTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 6, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of());
  private static final long REST = RestTimer.REST.toNanos();

  private final BufferAllocator allocator = new RootAllocator();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final SplittableRandom random = new SplittableRandom(7);
  private final List<VectorRecord> records = new ArrayList<>();

  @AfterEach
  void everyBufferIsFreed() {
    allocator.close();
  }

  @Test
  void aLoadIsMergedOnceItsSegmentsHaveStoppedChanging() {
    try (CollectionEngine engine = open(SegmentVersions.ALL)) {
      seal(engine, 9);
      engine.maintenance().mergeAtRest(0);
      seal(engine, 1);
      engine.maintenance().mergeAtRest(REST);
      engine.maintenance().mergeAtRest(2 * REST - 1);
      assertThat(searchedSegments(engine)).isEqualTo(10);

      engine.maintenance().mergeAtRest(2 * REST);

      assertThat(searchedSegments(engine)).isOne();
      assertThat(EngineFixture.records(engine).values()).containsExactlyElementsOf(records);
    }
  }

  @Test
  void aShardThatIsSearchedDoesNotWaitForARest() {
    try (CollectionEngine engine = open(SegmentVersions.ALL)) {
      seal(engine, 7);
      assertThat(searchedSegments(engine)).isEqualTo(7);

      seal(engine, 1);

      assertThat(searchedSegments(engine)).isOne();
    }
  }

  @Test
  void aShardThatMustWriteTheOldLayoutMergesOnlyBySizeClass() {
    try (CollectionEngine engine =
        open(new SegmentVersions(() -> true, () -> IndexRevision.INITIAL))) {
      seal(engine, 12);

      engine.maintenance().mergeAtRest(0);
      engine.maintenance().mergeAtRest(REST);

      assertThat(searchedSegments(engine)).isEqualTo(5);
    }
  }

  @Test
  void aMergeAtRestGivesWayToARequestAndIsTriedAgain() throws InterruptedException {
    try (CollectionEngine engine = open(SegmentVersions.ALL)) {
      seal(engine, 5);
      Thread request = new Thread(engine.maintenance()::compact);
      for (Operation each : Operation.values()) {
        disk.before(
            each,
            () -> {
              if (request.getState() == Thread.State.NEW) {
                request.start();
                await().until(() -> request.getState() == Thread.State.WAITING);
              }
            });
      }
      engine.maintenance().mergeAtRest(0);
      engine.maintenance().mergeAtRest(REST);
      request.join();
      assertThat(searchedSegments(engine)).isEqualTo(5);

      engine.maintenance().mergeAtRest(3 * REST);

      assertThat(searchedSegments(engine)).isOne();
    }
  }

  @Test
  void aSlowLoadIsNoRestButAFewWritesAre() {
    RestTimer timer = new RestTimer();
    long rows = RestTimer.FEW_ROWS + 1;

    assertThat(timer.fires(1, 0, 0)).isFalse();
    assertThat(timer.fires(1, rows, REST)).isFalse();
    assertThat(timer.fires(1, rows + 100, 2 * REST)).isTrue();
    assertThat(timer.fires(1, rows + 200, 3 * REST)).isFalse();
  }

  private CollectionEngine open(SegmentVersions versions) {
    return CollectionEngine.open(
        disk, SchemaHistory.of(SCHEMA), EngineOptions.singleThreaded().with(versions), allocator);
  }

  private void seal(CollectionEngine engine, int segments) {
    for (int i = 0; i < segments; i++) {
      VectorRecord record = EngineFixture.record(SCHEMA, records.size(), random);
      records.add(record);
      EngineFixture.apply(engine, records.size(), List.of(EngineFixture.upsert(record)), allocator);
      engine.checkpoint();
    }
  }

  private int searchedSegments(CollectionEngine engine) {
    SearchRequest request =
        SearchRequest.nearest("v", EngineFixture.vector(6, random), 1).explain();
    return engine
        .reader()
        .search(request)
        .statistics()
        .explanation()
        .orElseThrow()
        .segments()
        .size();
  }
}
