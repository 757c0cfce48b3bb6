package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.TestEngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.SteppedTime;
import io.vicinal.core.io.WritePace;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PacedMergeTest {
  private static final CollectionSchema SCHEMA = EngineFixture.plain(IdType.INT64);

  private final SteppedTime time = new SteppedTime();
  private final FaultyDirectory directory = FaultyDirectory.create();
  private final BufferAllocator allocator = new RootAllocator();

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    allocator.close();
  }

  @Test
  void slowsMergesDownAndNotWhatWritersWaitFor() {
    try (CollectionEngine engine = open(time.pace(1000))) {
      seal(engine, 4);
      assertThat(time.pauses()).isZero();
      assertThat(engine.maintenance().compact()).isEqualTo(1);
      long bytes = engine.reader().contents().segments().get(0).bytes();
      assertThat(time.nanos()).isGreaterThan(Duration.ofSeconds(bytes / 2000).toNanos());
    }
  }

  @Test
  void closingDoesNotWaitForAMergeThatPauses() throws InterruptedException {
    AtomicReference<Thread> closing = new AtomicReference<>();
    try (CollectionEngine engine =
        open(WritePace.of(1, time::nanos, nanos -> pauseUntilTold(nanos, closing)))) {
      seal(engine, 4);
      Thread closer = new Thread(engine::close);
      closing.set(closer);
      assertThatThrownBy(engine.maintenance()::compact)
          .isInstanceOfSatisfying(
              VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
      closer.join();
    }
    // What is left to write would take hours.
    assertThat(time.nanos()).isLessThan(Duration.ofSeconds(1).toNanos());
  }

  private void pauseUntilTold(long nanos, AtomicReference<Thread> closing) {
    time.pause(nanos);
    Thread closer = closing.getAndSet(null);
    if (closer != null) {
      closer.start();
      // It waits for the merge, which has been told by then.
      while (closer.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
    }
  }

  private CollectionEngine open(WritePace pace) {
    EngineOptions options =
        TestEngineOptions.with(
            EngineOptions.of(StorageOptions.DEFAULT, 1, Runnable::run, Runnable::run, task -> {}),
            pace);
    return CollectionEngine.open(directory, SchemaHistory.of(SCHEMA), options, allocator);
  }

  private void seal(CollectionEngine engine, int segments) {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < segments; i++) {
      List<Mutation> batch =
          LongStream.range(i * 10L, i * 10L + 10)
              .mapToObj(id -> EngineFixture.upsert(EngineFixture.record(SCHEMA, id, random)))
              .toList();
      EngineFixture.apply(engine, i + 1, batch, allocator);
      engine.checkpoint();
    }
  }
}
