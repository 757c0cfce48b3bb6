package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.SegmentVersions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergesAtRestTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 6, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of());
  private static final long REST = RestTimer.REST.toNanos();
  private static final long DISK_BYTES = 1L << 40;

  private final BufferAllocator allocator = new RootAllocator();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
  private long freeBytes = DISK_BYTES;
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
      assertThat(disk.subdirectories()).as("the sources are deleted").hasSize(1);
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
  void theFirstSearchEndsTheWaitForARest() {
    try (CollectionEngine engine = open(SegmentVersions.ALL)) {
      seal(engine, 9);
      engine.maintenance().mergeAtRest(0);
      assertThat(searchedSegments(engine)).isEqualTo(9);

      engine.maintenance().mergeAtRest(1);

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
  void aRequestRewritesALoneSegmentOfTheOldLayoutOnceTheNewOneIsAllowed() {
    try (CollectionEngine engine =
        open(new SegmentVersions(() -> true, () -> IndexRevision.INITIAL))) {
      seal(engine, 1);
      assertThat(engine.maintenance().compact()).isZero();
    }
    try (CollectionEngine engine = open(SegmentVersions.ALL)) {
      assertThat(engine.maintenance().compact()).isOne();

      assertThat(engine.maintenance().compact()).isZero();
      assertThat(EngineFixture.records(engine).values()).containsExactlyElementsOf(records);
    }
  }

  @ParameterizedTest
  @CsvSource({"0.2, 0", "0.3, 1"})
  void aRewriteOfTheOldLayoutInASnapshotLeavesAQuarterOfTheDiskFree(double free, int rewrites) {
    try (CollectionEngine engine =
        open(new SegmentVersions(() -> true, () -> IndexRevision.INITIAL))) {
      seal(engine, 1);
      engine.snapshots().create(new Snapshot("kept", Instant.EPOCH, Optional.empty(), 0, 0));
    }
    freeBytes = (long) (free * DISK_BYTES);
    try (CollectionEngine engine = openOn(new SizedDisk(disk))) {
      assertThat(engine.maintenance().compact()).isEqualTo(rewrites);
    }
  }

  @Test
  void aMergeThatARequestHasPutOffRunsOnceThereIsMemory() {
    try (CollectionEngine engine = openOn(disk)) {
      try (Reservation others = budget.charge(MemoryPart.MERGES, 0)) {
        others.set(budget.available(MemoryPart.MERGES));
        seal(engine, 8);
        assertThat(engine.maintenance().compact()).isZero();
      }
      assertThat(searchedSegments(engine)).isEqualTo(8);

      engine.maintenance().balanceMemory();

      assertThat(searchedSegments(engine)).isOne();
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
  void aMergeAtRestGivesItsMemoryToThePurgeOfAnotherShard() throws Exception {
    try (CollectionEngine engine = openOn(disk);
        CollectionEngine other = openOn(FaultyDirectory.create())) {
      seal(engine, 5);
      EngineFixture.apply(
          other, 1, records.stream().map(EngineFixture::upsert).toList(), allocator);
      other.checkpoint();
      EngineFixture.apply(other, 2, List.of(EngineFixture.delete(records.get(0).id())), allocator);
      FutureTask<Boolean> purge =
          new FutureTask<>(() -> other.maintenance().purge().rewrite(3), true);
      Thread thread = new Thread(purge);

      restWithoutSpareMemory(
          engine,
          0,
          () -> {
            thread.start();
            await().until(() -> purge.isDone() || thread.getState() == Thread.State.WAITING);
          });

      assertThat(purge.get()).isTrue();
      assertThat(searchedSegments(engine)).isEqualTo(5);
      assertThat(budget.used(MemoryPart.MERGES)).isZero();
    }
  }

  @Test
  void routineWorkCannotStarveAMergeAtRest() {
    try (CollectionEngine engine = openOn(disk);
        Reservation routine = budget.charge(MemoryPart.MERGES, 0)) {
      seal(engine, 5);

      for (int day = 0; day <= Compactor.MOST_PREEMPTIONS; day++) {
        assertThat(searchedSegments(engine)).isEqualTo(5);
        restWithoutSpareMemory(engine, day, () -> routine.tryResizeOrPreempt(1));
      }

      assertThat(searchedSegments(engine)).isOne();
    }
  }

  @Test
  void aMergeAtRestGoesOnIfItsMemoryWouldNotBeEnough() {
    try (CollectionEngine engine = openOn(disk);
        Reservation large = budget.charge(MemoryPart.MERGES, 0)) {
      seal(engine, 5);

      restWithoutSpareMemory(
          engine, 0, () -> large.tryResizeOrPreempt(budget.limit(MemoryPart.MERGES)));

      assertThat(searchedSegments(engine)).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0.2, 1", "true, 0.2, 5", "true, 0.3, 1"})
  void aMergeOfSegmentsInASnapshotLeavesAQuarterOfTheDiskFree(
      boolean hasSnapshot, double free, int segments) {
    try (CollectionEngine engine = openOn(new SizedDisk(disk))) {
      seal(engine, 5);
      if (hasSnapshot) {
        engine.snapshots().create(new Snapshot("kept", Instant.EPOCH, Optional.empty(), 0, 0));
      }
      freeBytes = (long) (free * DISK_BYTES);

      engine.maintenance().mergeAtRest(0);
      engine.maintenance().mergeAtRest(REST);

      assertThat(searchedSegments(engine)).isEqualTo(segments);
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

  /** Runs other work in the midst of a merge at rest, while no more memory for merges is free. */
  private void restWithoutSpareMemory(CollectionEngine engine, int day, Runnable work) {
    AtomicBoolean hasRun = new AtomicBoolean();
    try (Reservation spare = budget.charge(MemoryPart.MERGES, 0)) {
      for (Operation each : Operation.values()) {
        disk.before(
            each,
            () -> {
              if (!hasRun.getAndSet(true)) {
                spare.set(budget.available(MemoryPart.MERGES));
                work.run();
              }
            });
      }
      engine.maintenance().mergeAtRest(TimeUnit.DAYS.toNanos(day));
      engine.maintenance().mergeAtRest(TimeUnit.DAYS.toNanos(day) + REST);
    }
    assertThat(hasRun).isTrue();
  }

  private final class SizedDisk extends ForwardingDirectory {
    SizedDisk(StorageDirectory directory) {
      super(directory);
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      return new SizedDisk(directory.subdirectory(name));
    }

    @Override
    public long totalBytes() {
      return DISK_BYTES;
    }

    @Override
    public long freeBytes() {
      return freeBytes;
    }
  }

  private CollectionEngine openOn(StorageDirectory directory) {
    Executor caller = Runnable::run;
    EngineOptions options =
        EngineOptions.of(StorageOptions.within(budget), 1, caller, caller, caller);
    return CollectionEngine.open(directory, SchemaHistory.of(SCHEMA), options, allocator);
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
