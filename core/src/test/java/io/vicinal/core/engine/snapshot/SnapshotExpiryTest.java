package io.vicinal.core.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Snapshot;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.ExpiryClock;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.TestEngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotExpiryTest {
  private static final CollectionSchema SCHEMA = EngineFixture.plain(IdType.INT64);

  private final SettableClock clock = new SettableClock();
  private final FaultyDirectory directory = FaultyDirectory.create();
  private final BufferAllocator allocator = new RootAllocator();
  private final CollectionEngine engine =
      CollectionEngine.open(
          directory, SchemaHistory.of(SCHEMA), TestEngineOptions.by(clock), allocator);

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    engine.close();
    allocator.close();
  }

  @Test
  void aSnapshotIsThereUntilItsTimeIsOverAndNoLonger() {
    Snapshot kept = create("kept", Duration.ofDays(2));
    Snapshot over = create("over", Duration.ofDays(1));

    clock.advance(Duration.ofDays(1).minusMillis(1));
    assertThat(engine.snapshots().list()).containsExactlyInAnyOrder(kept, over);

    clock.advance(Duration.ofMillis(1));
    assertThat(engine.snapshots().list()).containsExactly(kept);
  }

  @Test
  void filesOfAnExpiredSnapshotAreDeletedWithoutAnybodyAsking() {
    create("over", Duration.ofDays(1));
    List<String> files = directory.list();
    assertThat(files).contains("snapshot-over.json");

    engine.snapshots().forgetExpired();
    assertThat(directory.list()).isEqualTo(files);

    clock.advance(Duration.ofDays(1));
    engine.snapshots().forgetExpired();
    assertThat(directory.list()).doesNotContain("snapshot-over.json");
  }

  @Test
  void aClockThatJumpsAheadForAWhileDeletesNothingThatIsNotDue() {
    Snapshot week = create("week", Duration.ofDays(7));
    create("minute", Duration.ofMinutes(1));

    // Together they last longer than a jump is doubted.
    for (int jump = 0; jump < 2; jump++) {
      clock.jump(Duration.ofDays(365));
      engine.snapshots().forgetExpired();
      clock.advance(ExpiryClock.GRACE_PERIOD.minusMillis(1));
      engine.checkpoint();
      assertThat(engine.snapshots().list()).containsExactly(week);
      clock.jump(Duration.ofDays(-365));
      assertThat(engine.snapshots().list()).containsExactly(week);
    }
  }

  @Test
  void aJumpCountsWhenItHasLastedAndAnotherOnTopOfItDoesNotYet() {
    Snapshot week = create("week", Duration.ofDays(7));
    create("day", Duration.ofDays(1));
    clock.jump(Duration.ofDays(2));
    assertThat(engine.snapshots().expired()).isEmpty();

    clock.advance(ExpiryClock.GRACE_PERIOD);
    clock.jump(Duration.ofDays(365));
    engine.snapshots().forgetExpired();

    assertThat(engine.snapshots().kept()).containsExactly(week);
  }

  /** The thread that seals for all collections waited for the flush of any. */
  @Test
  void waitsForNoCheckpointWhereNothingHasExpired() {
    directory.before(
        Operation.CREATE,
        () ->
            assertThat(CompletableFuture.runAsync(engine.snapshots()::forgetExpired))
                .succeedsWithin(Duration.ofSeconds(20)));

    create("day", Duration.ofDays(1));
  }

  private Snapshot create(String name, Duration keepFor) {
    EngineFixture.apply(
        engine,
        engine.appliedSequence() + 1,
        List.of(EngineFixture.upsert(EngineFixture.record(SCHEMA, 1, new SplittableRandom(1)))),
        allocator);
    return engine
        .snapshots()
        .create(
            new Snapshot(
                name,
                engine.snapshots().now(),
                Optional.of(engine.snapshots().now().plus(keepFor)),
                0,
                0));
  }
}
