package io.vicinal.core.engine.write;

import static java.util.stream.IntStream.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Precision;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SegmentStatistics;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.EnginePurge;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.memory.DecryptedRows;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.StoreFixture;
import io.vicinal.testkit.FullRunSource;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A backfill through overlays has the results of ordinary patches. */
final class VectorOverlayTest {
  private static final int ROWS = 1400;

  private final MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
  private FaultyDirectory disk = FaultyDirectory.create();

  @ParameterizedTest
  @CsvSource("HNSW")
  @FullRunSource("IVF")
  void rowsKeepTheirSegmentAndItsIndexes(IndexType index) {
    try (BackfillTrial trial = loaded(disk, index, 1, 2 * ROWS)) {
      SearchRequest rough = SearchRequest.nearest("v", trial.vector(), 10).withEf(10);
      SearchResult before = trial.engine.reader().search(rough);
      for (int rest : List.of(1, 0)) {
        trial.compareAround(
            () -> trial.apply(trial.fills(range(0, 2 * ROWS).filter(id -> id % 2 == rest), "w")));
        assertThat(budget.used(MemoryPart.GROWING)).isPositive();
        trial.engine.checkpoint();
        assertThat(segments(trial)).containsExactly(2L * ROWS);
        assertThat(budget.used(MemoryPart.GROWING)).isZero();
      }
      trial.engine.close();
      trial.reopen(disk);

      trial.compare();
      SearchResult after = trial.engine.reader().search(rough);
      assertThat(after.neighbors().stream().map(Neighbor::distance).toList())
          .isEqualTo(before.neighbors().stream().map(Neighbor::distance).toList());
      assertThat(after.statistics().distanceComputations())
          .isEqualTo(before.statistics().distanceComputations());
      assertSoundIndexes(trial, disk);
    }
  }

  @Test
  void filledRowsStayOutOfASegmentThatIsAdopted() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      SegmentExchange exchange = trial.engine.maintenance().exchange();
      SegmentExchange.Offer offer = exchange.offers().get(0);
      trial.apply(trial.fills(range(0, 200), "w"));

      exchange.adopt(
          offer.uploadedBy(new UUID(0, 1)),
          0,
          receiver ->
              offer.names().forEach(name -> receiver.accept(name, content(offer.files(), name))));

      assertThat(segments(trial)).containsExactly(ROWS - 200L, 200L);
      trial.compareAround(trial.engine::checkpoint);
    }
  }

  @Test
  void anOverlayAndAnEvictionExcludeEachOtherSoThatCheckpointsNeedNoStore() {
    StoreFixture store = new StoreFixture();
    try (BackfillTrial trial = loaded(store.backing(disk), IndexType.IVF, 1, 6000)) {
      store.evict(trial.engine, store.upload(trial.engine));
      trial.apply(trial.fills(range(0, 1000), "w"));

      store.setDown(true);
      trial.engine.checkpoint();

      store.setDown(false);
      trial.compare();
    }
    try (BackfillTrial trial = loaded(FaultyDirectory.create(), IndexType.IVF, 1, 6000)) {
      LocalCopies.Copy copy = new StoreFixture().upload(trial.engine);
      trial.apply(trial.fills(range(0, 1000), "w"));

      assertThat(trial.engine.maintenance().copies().isBusy(copy)).isTrue();
    }
  }

  private static ByteBuffer content(StorageDirectory directory, String name) {
    try (ReadableFile file = directory.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.length());
      file.read(0, bytes);
      return bytes.flip();
    }
  }

  @Test
  void aFewRowsMoveOnceTheirFieldIsComplete() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      trial.apply(trial.fills(range(0, 10), "w"));
      trial.engine.maintenance().recoverSpace(0);
      assertThat(segments(trial)).containsExactly((long) ROWS);

      trial.change(
          List.of(
              new SchemaChange.SetProperty(ColumnProperties.incomplete("w"), Optional.empty())));
      trial.engine.maintenance().recoverSpace(1);

      assertThat(segments(trial)).containsExactly(ROWS - 10L, 10L);
      trial.compare();
    }
  }

  @Test
  void theFirstAndTheLastFewRowsOfASegmentStay() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.upserts(range(200, 400)));
      trial.engine.checkpoint();
      for (int end : List.of(202, 398, 400)) {
        trial.apply(trial.fills(range(0, end), "w"));
        trial.engine.checkpoint();
        assertThat(segments(trial)).containsExactly(200L, 200L);
      }
      trial.compare();
      assertSoundIndexes(trial, disk);
    }
  }

  @Test
  void rowsMoveAtOnceWithoutMemoryForAnOverlay() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      budget.charge(MemoryPart.GROWING, budget.limit(MemoryPart.GROWING) * 2 / 5);
      trial.apply(trial.fills(range(0, 200), "w"));

      assertThat(segments(trial)).containsExactly(ROWS - 200L, 200L);
      trial.compare();
    }
  }

  @Test
  void theOverlayOfADroppedFieldLosesNoRecord() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      trial.apply(trial.fills(range(0, 200), "x"));
      trial.change(List.of(new SchemaChange.Drop(List.of("x"))));
      trial.apply(trial.fills(range(100, 300), "w"));
      trial.compareAround(trial.engine::checkpoint);
    }
  }

  @Test
  void filledRowsCountAsUnsealedWithAllTheirColumns() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.fills(range(0, 100), "w"));
      long stored = trial.engine.reader().contents().segments().get(0).bytes();
      assertThat(budget.growing().unsealedBytes() - budget.used(MemoryPart.GROWING))
          .isBetween(stored / 2 - 100, stored / 2);
      trial.engine.checkpoint();
      assertThat(budget.growing().unsealedBytes()).isZero();
    }
  }

  @Test
  void aWriterWithoutMemorySealsOtherShardsFirst() {
    try (BackfillTrial large = loaded(disk, IndexType.HNSW, 1, 200);
        BackfillTrial small = loaded(FaultyDirectory.create(), IndexType.HNSW, 1, 4)) {
      large.apply(large.fills(range(0, 100), "w"), large.upserts(range(200, 400)));
      small.apply(small.upserts(range(0, 1)));
      budget.charge(
          MemoryPart.GROWING, budget.limit(MemoryPart.GROWING) - budget.used(MemoryPart.GROWING));

      assertThat(budget.growing().makeRoom()).isTrue();
      assertThat(small.engine.durable()).isEqualTo(small.engine.applied());
      assertThat(large.engine.maintenance().hasOverlays()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"128, true", "768, false"})
  void aMillionRowsPayForARewriteOnlyWithNarrowVectors(int dimension, boolean pays) {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64, false),
                VectorField.of("v", dimension, Metric.COSINE),
                VectorField.of("w", dimension, Metric.COSINE)),
            List.of("id"));
    assertThat(VectorOverlay.canPay(1_000_000, schema)).isEqualTo(pays);
  }

  @Test
  void segmentsShareOneBudgetOfCopiedRows() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.upserts(range(200, 400)));
      trial.engine.checkpoint();
      trial.apply(trial.fills(range(190, 210), "w"));
      trial.engine.checkpoint();
      assertThat(segments(trial)).containsExactly(200L, 190L, 10L);
    }
  }

  @Test
  void theLastRowMovesIfNoFillHasPaidForARewrite() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.fills(range(0, 199), "w"));
      trial.engine.checkpoint();
      trial.engine.close();
      trial.reopen(disk);
      trial.apply(trial.fills(range(199, 200), "w"));
      trial.engine.checkpoint();
      assertThat(segments(trial)).containsExactly(199L, 1L);
    }
  }

  @Test
  void aRewriteThatLosesItsRoomBecomesAMoveAndFormerCopiesGo() {
    SizedDisk sized = new SizedDisk(disk);
    try (BackfillTrial trial = loaded(sized, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.fills(range(0, 100), "w"));
      trial.engine.checkpoint();
      assertThat(segments(trial)).containsExactly(200L);

      trial.apply(trial.fills(range(100, 150), "w"));
      during(trial.engine::checkpoint, () -> sized.free = DiskLevels.of(sized).headroom());
      assertThat(segments(trial)).containsExactly(150L, 50L);

      trial.apply(trial.fills(range(0, 200), "x"));
      trial.engine.checkpoint();
      assertThat(disk.subdirectories()).hasSameSizeAs(segments(trial));
      trial.compare();
    }
  }

  @Test
  void aSegmentIsNotCompactedWhileItHasAnOverlay() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.batch(range(0, 60), Mutation.Delete::new));
      trial.engine.checkpoint();
      trial.apply(trial.fills(range(60, 100), "w"));
      assertThat(trial.engine.maintenance().compact()).isZero();
      trial.engine.checkpoint();
      assertThat(trial.engine.maintenance().compact()).isOne();
    }
  }

  @Test
  void aCompactionIsGivenUpOnceItsSourceIsRewritten() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.batch(range(0, 60), Mutation.Delete::new));
      trial.engine.checkpoint();
      during(
          trial.engine.maintenance()::compact,
          () -> {
            trial.apply(trial.fills(range(60, 100), "w"));
            trial.engine.checkpoint();
          });
      assertThat(ManifestStore.open(disk, 2).current().segments()).hasSize(1);
      trial.compare();
    }
  }

  @Test
  void aSharedIndexStaysOnTheHeapWithoutRoomToCountItTwice() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      long held = budget.used(MemoryPart.SEALED);
      long others = budget.limit(MemoryPart.SEALED) - held * 3 / 2;
      budget.charge(MemoryPart.SEALED, others);
      trial.apply(trial.fills(range(0, 100), "w"));
      trial.engine.checkpoint();
      assertThat(segments(trial)).containsExactly((long) ROWS);
      assertThat(budget.used(MemoryPart.SEALED) - others).isGreaterThanOrEqualTo(held);
    }
  }

  @Test
  void aSplitHasTheVectorsOfAnOverlay() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.fills(range(0, 100), "w"));
      List<StorageDirectory> parts = List.of(disk.subdirectory("a"), disk.subdirectory("b"));
      trial.engine.divideState(parts, key -> (int) (key & 1));
      trial.compareWith(parts);
    }
  }

  @Test
  void theFilesOfASnapshotHaveTheVectorsOfAnOverlay() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(trial.fills(range(0, 100), "w"));
      Snapshot snapshot =
          trial
              .engine
              .snapshots()
              .create(new Snapshot("backup", Instant.EPOCH, Optional.empty(), 0, 0));
      StorageDirectory copy = disk.subdirectory("copy");
      trial.engine.snapshots().copy(snapshot, copy, List.of());
      trial.compareWith(List.of(copy));
    }
  }

  @Test
  void aPurgeKeepsTheVectorsOfAnOverlayAndNoDeletedRow() {
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, 200)) {
      trial.apply(
          trial.fills(range(0, 100), "w"), trial.batch(range(95, 105), Mutation.Delete::new));
      EnginePurge purge = trial.engine.maintenance().purge();
      purge.rewrite(purge.begin());
      List<ManifestSegment> stored = ManifestStore.open(disk, 2).current().segments();
      assertThat(stored.stream().mapToLong(ManifestSegment::rows).sum()).isEqualTo(190);
      assertThat(disk.subdirectories()).hasSameSizeAs(stored);
      trial.compare();
    }
  }

  @Test
  void aRandomHistory() {
    randomHistory(0, 15);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void longerRandomHistories(int seed) {
    randomHistory(seed, 40);
  }

  static IntStream seeds() {
    return range(1, 9);
  }

  @Tag("slow")
  @Test
  void writesAndReadsBesideCheckpointsAndMergesInOtherThreads() {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (BackfillTrial trial = loaded(disk, IndexType.HNSW, 1, ROWS)) {
      for (int round = 0; round < 40; round++) {
        CompletableFuture<Void> both =
            CompletableFuture.allOf(
                CompletableFuture.runAsync(trial.engine::checkpoint, threads),
                CompletableFuture.runAsync(trial.engine.maintenance()::compact, threads));
        trial.compareAround(() -> range(0, 4).forEach(each -> write(trial)));
        both.join();
      }
      trial.compare();
    } finally {
      threads.shutdown();
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {5, 100})
  void aPowerFailureAtAnyStepOfAMoveOrARewriteLosesNothing(int filled) {
    for (int step = 1; ; step++) {
      disk = FaultyDirectory.create();
      try (BackfillTrial trial = loaded(disk, IndexType.HNSW, step, 200)) {
        trial.apply(trial.fills(range(0, filled), "w"));
        losePower(step, trial.engine::checkpoint);
        boolean hasEnded = trial.engine.durable().equals(trial.engine.applied());
        for (FaultyDirectory.Unsynced unsynced : FaultyDirectory.Unsynced.values()) {
          trial.engine.close();
          trial.reopen(disk.afterPowerFailure(unsynced, step));
          assertThat(!hasEnded || trial.engine.durable().equals(trial.engine.applied())).isTrue();
          trial.compare();
        }
        if (hasEnded) {
          assertThat(step).isGreaterThan(20);
          return;
        }
      }
    }
  }

  /** Every third history is encrypted, with no room for decrypted rows. */
  private void randomHistory(int seed, int steps) {
    DecryptedRows decrypted = budget.blockCache().decryptedRows();
    decrypted.add(decrypted.room());
    Supplier<StorageDirectory> files =
        () -> seed % 3 == 2 ? TestKeys.under(1).open(disk).files() : disk;
    try (BackfillTrial trial =
        loaded(files.get(), seed % 4 == 3 ? IndexType.IVF : IndexType.HNSW, seed, ROWS)) {
      for (int step = 0; step < steps; step++) {
        write(trial);
        switch (trial.random.nextInt(10)) {
          case 0, 1 ->
              trial.compareAround(() -> during(trial.engine::checkpoint, () -> write(trial)));
          case 2 ->
              trial.compareAround(
                  () -> during(trial.engine.maintenance()::compact, () -> write(trial)));
          case 3 ->
              during(
                  trial.engine.maintenance()::compact,
                  () -> {
                    write(trial);
                    trial.engine.checkpoint();
                    write(trial);
                  });
          case 4 -> trial.compareChangesOf(() -> write(trial));
          case 5 -> trial.rename();
          case 6 -> failCheckpoint(trial);
          case 7 -> {
            losePower(
                1 + trial.random.nextInt(150),
                () -> {
                  trial.engine.maintenance().compact();
                  trial.engine.checkpoint();
                });
            long durable = trial.engine.durableSequence();
            trial.engine.close();
            FaultyDirectory.Unsynced[] kinds = FaultyDirectory.Unsynced.values();
            disk = disk.afterPowerFailure(kinds[step % kinds.length], seed);
            trial.reopen(files.get());
            assertThat(trial.engine.durableSequence()).isGreaterThanOrEqualTo(durable);
          }
          default -> trial.compareAround(() -> write(trial));
        }
      }
      trial.compareAround(trial.engine::checkpoint);
      assertSoundIndexes(trial, files.get());
    }
  }

  private void losePower(int operations, Runnable work) {
    disk.crashAfter(disk.operations() + operations);
    assertThat(Stream.ofNullable(catchThrowable(() -> disk.whilePowered(work))))
        .allMatch(PowerFailure.class::isInstance);
  }

  /** Some new segments may have taken their places by then, and the engine goes on with them. */
  private void failCheckpoint(BackfillTrial trial) {
    AtomicInteger files = new AtomicInteger(1 + trial.random.nextInt(30));
    disk.before(
        FaultyDirectory.Operation.CREATE,
        () -> {
          if (files.decrementAndGet() == 0) {
            disk.failNext(FaultyDirectory.Operation.CREATE, "Input/output error");
          }
        });
    assertThat(Stream.ofNullable(catchThrowable(trial.engine::checkpoint)))
        .allMatch(VicinalException.class::isInstance);
    files.set(0);
  }

  /** Runs an action when some work creates its first file. */
  private void during(Runnable work, Runnable action) {
    AtomicBoolean isDue = new AtomicBoolean(true);
    disk.before(
        FaultyDirectory.Operation.CREATE,
        () -> {
          if (isDue.getAndSet(false)) {
            action.run();
          }
        });
    work.run();
    isDue.set(false);
  }

  private static void write(BackfillTrial trial) {
    trial.apply(
        Stream.generate(() -> batch(trial))
            .limit(1 + trial.random.nextInt(3))
            .toArray(EntryBatch[]::new));
  }

  private static EntryBatch batch(BackfillTrial trial) {
    int first = trial.random.nextInt(ROWS);
    IntStream few = trial.random.ints(20, 0, ROWS);
    return switch (trial.random.nextInt(12)) {
      case 0, 1 -> trial.upserts(range(first, first + 100));
      case 2 -> trial.batch(few, Mutation.Delete::new);
      case 3 -> trial.patches(few, "n", 3L);
      case 4 -> trial.patches(few, "text", "another");
      case 5 -> trial.fills(range(first, first + 150), "x");
      case 6, 7 -> trial.fills(few, trial.field);
      default -> trial.fills(range(first, first + 150), trial.field);
    };
  }

  /**
   * One sealed segment of several row groups, which lacks the fields "w" and "x". Nothing merges by
   * itself.
   */
  private BackfillTrial loaded(StorageDirectory files, IndexType index, long seed, int rows) {
    StorageOptions storage = StorageOptions.within(budget).withMergePace(Long.MAX_VALUE);
    BackfillTrial trial =
        new BackfillTrial(
            files,
            EngineOptions.of(storage, 1, Runnable::run, Runnable::run, merge -> {}),
            index,
            seed);
    range(0, 4)
        .forEach(part -> trial.apply(trial.upserts(range(part * rows / 4, (part + 1) * rows / 4))));
    trial.engine.checkpoint();
    trial.add(
        BackfillTrial.field("w")
            .with(index)
            .with(seed % 2 == 0 ? Precision.FLOAT16 : Precision.FLOAT32));
    trial.add(BackfillTrial.field("x"));
    return trial;
  }

  /** Reports a size, and the free bytes that a test sets. */
  private static final class SizedDisk extends ForwardingDirectory {
    long free = 1L << 30;

    SizedDisk(StorageDirectory directory) {
      super(directory);
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      return directory.subdirectory(name);
    }

    @Override
    public long totalBytes() {
      return 1L << 30;
    }

    @Override
    public long freeBytes() {
      return free;
    }
  }

  private static List<Long> segments(BackfillTrial trial) {
    return trial.engine.reader().contents().segments().stream()
        .map(SegmentStatistics::records)
        .filter(rows -> rows > 0)
        .toList();
  }

  private static void assertSoundIndexes(BackfillTrial trial, StorageDirectory files) {
    trial.engine.verify();
    for (ManifestSegment entry : ManifestStore.open(files, 2).current().segments()) {
      SegmentFiles segment =
          SegmentFiles.open(
              files, entry.id(), entry.descriptor(), trial.engine.schemas().history());
      try (BufferAllocator allocator = new RootAllocator()) {
        Rows rows = segment.rows(allocator);
        try {
          // The first index is that of the keys, which lacks deleted rows.
          assertThat(
                  segment.indexes(rows).stream()
                      .skip(1)
                      .flatMap(index -> index.verify(row -> true, 100).stream()))
              .isEmpty();
        } finally {
          rows.release();
        }
      }
    }
  }
}
