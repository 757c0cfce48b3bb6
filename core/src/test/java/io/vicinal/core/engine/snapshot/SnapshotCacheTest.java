package io.vicinal.core.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.SettableClock;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.TestEngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotCacheTest {
  private static final CollectionSchema SCHEMA = EngineFixture.plain(IdType.INT64);
  private static final int ROWS = 30;

  private final SettableClock clock = new SettableClock();
  private final BufferAllocator allocator = new RootAllocator();
  private final List<CollectionEngine> engines = new ArrayList<>();

  /** Fails when memory was left behind. */
  @AfterEach
  void close() {
    engines.forEach(CollectionEngine::close);
    allocator.close();
  }

  @Test
  void countsOnlyWhatTheCollectionHasNotAnyMore() {
    CollectionEngine engine = open(SnapshotCache.of(Long.MAX_VALUE));
    Snapshot snapshot = create(engine, "a");
    read(engine, snapshot);
    long sealed = engine.memoryUse().sealed().total();
    assertThat(engine.memoryUse().snapshots()).isZero();
    assertThat(sealed).isPositive();

    replaceAll(engine);

    assertThat(engine.memoryUse().snapshots())
        .as("with the rows, which are mapped")
        .isGreaterThan(sealed);
  }

  @Test
  void countsASegmentOfTwoSnapshotsOnce() {
    CollectionEngine engine = open(SnapshotCache.of(Long.MAX_VALUE));
    Snapshot first = create(engine, "a");
    Snapshot second =
        engine.snapshots().create(new Snapshot("b", clock.instant(), Optional.empty(), 0, 0));
    read(engine, first);
    read(engine, second);
    replaceAll(engine);
    assertThat(engine.memoryUse().snapshots()).isEqualTo(bytesOf("a").get(0));
  }

  @Test
  void letsGoOfThoseThatWereNotReadForLongestFirst() {
    List<Long> bytes = bytesOf("a", "b", "c");
    CollectionEngine engine =
        open(SnapshotCache.of(bytes.get(0) + Math.max(bytes.get(1), bytes.get(2))));
    List<Snapshot> snapshots = outdated(engine, "a", "b", "c");
    read(engine, snapshots.get(0));
    read(engine, snapshots.get(1));
    read(engine, snapshots.get(0));
    assertThat(engine.memoryUse().snapshots()).isEqualTo(bytes.get(0) + bytes.get(1));

    read(engine, snapshots.get(2));

    assertThat(engine.memoryUse().snapshots()).isEqualTo(bytes.get(0) + bytes.get(2));
  }

  @Test
  void keepsTheOneThatWasReadLastOnAllShardsWhateverTheLimit() {
    List<Long> bytes = bytesOf("a", "b");
    SnapshotCache memory = SnapshotCache.of(0);
    CollectionEngine left = open(memory);
    CollectionEngine right = open(memory);
    List<Snapshot> ofLeft = outdated(left, "a", "b");
    List<Snapshot> ofRight = outdated(right, "a", "b");

    for (int i = 0; i < 2; i++) {
      read(left, ofLeft.get(i));
      read(right, ofRight.get(i));
      assertThat(left.memoryUse().snapshots()).isEqualTo(bytes.get(i));
      assertThat(right.memoryUse().snapshots()).isEqualTo(bytes.get(i));
    }
  }

  @Test
  void letsGoOfASnapshotAsSoonAsItsTimeIsOver() {
    CollectionEngine engine = open(SnapshotCache.of(Long.MAX_VALUE));
    write(engine);
    Snapshot snapshot =
        engine
            .snapshots()
            .create(
                new Snapshot(
                    "day",
                    clock.instant(),
                    Optional.of(clock.instant().plus(Duration.ofDays(1))),
                    0,
                    0));
    replaceAll(engine);
    read(engine, snapshot);
    engine.snapshots().forgetExpired();
    assertThat(engine.memoryUse().snapshots()).isPositive();

    clock.advance(Duration.ofDays(1));
    engine.snapshots().forgetExpired();

    assertThat(engine.memoryUse().snapshots()).isZero();
  }

  @Test
  void aCollectionThatIsClosedLeavesItsRoomToOthers() {
    long all = bytesOf("a", "b").stream().mapToLong(Long::longValue).sum();
    SnapshotCache memory = SnapshotCache.of(all);
    CollectionEngine closed = open(memory);
    CollectionEngine other = open(memory);
    outdated(closed, "a", "b").forEach(snapshot -> read(closed, snapshot));
    closed.close();
    outdated(other, "a", "b").forEach(snapshot -> read(other, snapshot));
    assertThat(other.memoryUse().snapshots()).isEqualTo(all);
  }

  @Test
  void refusesLessThanNothing() {
    assertThatThrownBy(() -> SnapshotCache.of(-1))
        .isInstanceOfSatisfying(
            VicinalException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION));
  }

  private CollectionEngine open(SnapshotCache memory) {
    EngineOptions options =
        TestEngineOptions.with(
            EngineOptions.of(
                StorageOptions.DEFAULT.withClock(clock),
                1,
                Runnable::run,
                Runnable::run,
                task -> {}),
            memory);
    CollectionEngine engine =
        CollectionEngine.open(
            FaultyDirectory.create(), SchemaHistory.of(SCHEMA), options, allocator);
    engines.add(engine);
    return engine;
  }

  /** What each takes of those that {@link #outdated} makes in any engine. */
  private List<Long> bytesOf(String... names) {
    CollectionEngine engine = open(SnapshotCache.of(0));
    List<Long> bytes = new ArrayList<>();
    for (Snapshot snapshot : outdated(engine, names)) {
      read(engine, snapshot);
      bytes.add(engine.memoryUse().snapshots());
    }
    assertThat(bytes).doesNotContain(0L);
    return bytes;
  }

  /** Snapshots that have nothing in common with each other, nor with the collection. */
  private List<Snapshot> outdated(CollectionEngine engine, String... names) {
    List<Snapshot> snapshots = new ArrayList<>();
    for (String name : names) {
      snapshots.add(create(engine, name));
      replaceAll(engine);
    }
    return snapshots;
  }

  private Snapshot create(CollectionEngine engine, String name) {
    write(engine);
    return engine.snapshots().create(new Snapshot(name, clock.instant(), Optional.empty(), 0, 0));
  }

  private void replaceAll(CollectionEngine engine) {
    write(engine);
    engine.checkpoint();
  }

  private void write(CollectionEngine engine) {
    SplittableRandom random = new SplittableRandom(1);
    List<Mutation> records =
        LongStream.range(0, ROWS)
            .mapToObj(id -> EngineFixture.upsert(EngineFixture.record(SCHEMA, id, random)))
            .toList();
    EngineFixture.apply(engine, engine.appliedSequence() + 1, records, allocator);
  }

  private static void read(CollectionEngine engine, Snapshot snapshot) {
    assertThat(engine.snapshots().reader(snapshot).statistics().records()).isEqualTo(ROWS);
  }
}
