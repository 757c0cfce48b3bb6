package io.vicinal.core.engine.growing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.testkit.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A linker whose tasks run when the test says. */
class TailIndexerTest {
  private static final int FULL_ROWS = 300;
  private static final long ROW = 128;

  private final SplittableRandom random = Seed.ofRun().random();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Runs when the next task is handed over; in a run, that is when it asks for a helper. */
  private final AtomicReference<Runnable> atNextTask = new AtomicReference<>(() -> {});

  private final MemoryBudget budget = MemoryBudget.ofHeap(1 << 30);
  private final Lifetime lifetime = new Lifetime();
  private final GrowingIndex index =
      new GrowingIndex(
          new VectorField("v", 4, Metric.EUCLIDEAN, EngineFixture.HNSW),
          IndexFormats.of(IndexType.HNSW),
          1);
  private final TailIndexer indexer =
      new TailIndexer("here", new IndexBuilders(this::hold, 2), lifetime, budget, FULL_ROWS * ROW);

  @BeforeEach
  void follow() {
    indexer.follow(List.of(index));
  }

  @Test
  void oneTaskLinksAllThatWaitsAndThenWhatCameMeanwhile() {
    append(100);
    append(100);
    assertThat(tasks).hasSize(1);
    assertThat(indexer.tailRows()).isEqualTo(200);
    assertThat(indexer.turn()).isDone();

    atNextTask.set(() -> append(7));
    tasks.remove().run();
    assertThat(graph(index).linked()).isEqualTo(200);

    runTasks();
    assertThat(graph(index).linked()).isEqualTo(207);
  }

  @Test
  void whoAppliesLinksAtTwiceAFullTail() {
    append(2 * FULL_ROWS - 1);
    append(1);
    assertThat(indexer.tailRows()).isEqualTo(2 * FULL_ROWS);
    append(5);
    assertThat(indexer.tailRows()).isEqualTo(5);
  }

  @Test
  void aSearchedEngineKeepsAThreadForSearches() {
    append(FULL_ROWS);
    indexer.searched();
    tasks.remove().run();
    assertThat(tasks).as("helpers").isEmpty();

    append(FULL_ROWS);
    tasks.remove().run();
    assertThat(tasks).as("helpers").hasSize(1);
  }

  @Test
  void aFailedRunLosesNothingAndIsRetriedByItself() {
    append(50);
    runTasks();
    append(200);
    atNextTask.set(() -> {
      throw new OutOfMemoryError("in a test");
    });
    tasks.remove().run();

    assertThat(indexer.tailRows()).isEqualTo(250);
    assertThat(graph(index).search(new float[4], 1000, 10, null).size()).isEqualTo(250);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          runTasks();
          return indexer.tailRows() == 0;
        });
    assertThat(graph(index).linked()).isEqualTo(250);
  }

  @Test
  void theEndOfTheEngineCancelsARun() {
    append(200);
    atNextTask.set(() -> lifetime.end(CloseReason.CLOSED));
    runTasks();
    assertThat(graph(index).linked()).isZero();
    assertThatThrownBy(() -> indexer.finish(List.of(index))).isInstanceOf(VicinalException.class);
  }

  @Test
  void droppingASegmentCancelsItsRunAndNoOther() {
    GrowingIndex next =
        new GrowingIndex(
            VectorField.of("v", 4, Metric.EUCLIDEAN), IndexFormats.of(IndexType.HNSW), 2);
    append(200);
    next.append((row, into, at) -> into[at] = row, 3);
    atNextTask.set(() -> indexer.follow(List.of(next)));
    runTasks();
    assertThat(graph(index).linked()).isZero();
    assertThat(graph(next).linked()).isEqualTo(3);
  }

  @Test
  void anIndexBeginsSmallAndCountsTheGraphThatIsToCome() {
    append(1);
    runTasks();
    assertThat(index.bytes()).isLessThan(64 << 10);
    append(20_000);
    assertThat(index.bytes() - index.index().memory().vectors())
        .isGreaterThan(20_000L * EngineFixture.HNSW.maxM0() * Integer.BYTES);
  }

  @Test
  void aLongRunIsChargedToTheBudgetUntilItEnds() {
    append(20_000);
    AtomicReference<Long> charged = new AtomicReference<>(0L);
    atNextTask.set(() -> {
      charged.set(budget.used(MemoryPart.MERGES));
      lifetime.end(CloseReason.CLOSED);
    });
    runTasks();
    assertThat(charged.get()).isPositive();
    assertThat(budget.used(MemoryPart.MERGES)).isZero();
  }

  @Test
  void aRunForWhichThereIsNoMemoryIsShortAndNeedsNone() {
    append(10_000);
    Reservation merge = budget.charge(MemoryPart.MERGES, budget.limit(MemoryPart.MERGES));
    try (merge) {
      tasks.remove().run();
      assertThat(graph(index).linked()).isBetween(1, 9999);
      append(1);
      assertThat(indexer.tailRows()).isLessThanOrEqualTo(2 * FULL_ROWS);
      runTasks();
      assertThat(graph(index).linked()).isEqualTo(10_001);
    }
  }

  @Test
  void pausesBeginAtAFullTailAndGrowWithIt() {
    BackPressure pressure = new BackPressure(1000, 0);
    pressure.linked(1000, Duration.ofSeconds(1));
    assertThat(pressure.pause(10, 1000)).isZero();
    assertThat(pressure.pause(10, 1001)).isBetween(Duration.ofMillis(10), Duration.ofMillis(11));
    assertThat(pressure.pause(10, 2000)).isEqualTo(Duration.ofMillis(160));
    assertThat(pressure.pause(1000, 2000)).isEqualTo(BackPressure.LONGEST_PAUSE);
  }

  @Test
  void manySearchesKeepTheTailShort() {
    long second = Duration.ofSeconds(1).toNanos();
    BackPressure pressure = new BackPressure(1000, 0);
    pressure.linked(1000, Duration.ofSeconds(1));
    IntStream.range(0, 20).forEach(search -> pressure.searched());
    pressure.appended(1, 1, second);
    assertThat(pressure.pause(10, 250)).isZero();
    assertThat(pressure.pause(10, 1000)).isEqualTo(Duration.ofMillis(160));

    IntStream.range(0, 39).forEach(search -> pressure.searched());
    pressure.appended(1, 1, 3 * second);
    assertThat(pressure.pause(10, 1000)).isZero();
  }

  @Test
  void aPauseEndsByItselfOrWithARun() {
    BackPressure pressure = new BackPressure(1000, 0);
    pressure.appended(10, 1001, 0);
    assertThat(pressure.turn()).succeedsWithin(Duration.ofMinutes(1));

    // Minutes of them.
    for (int entry = 0; entry < 50; entry++) {
      pressure.appended(1 << 30, 2000, 0);
    }
    CompletableFuture<Void> earlier = pressure.turn();
    pressure.appended(1 << 30, 2000, 0);
    CompletableFuture<Void> later = pressure.turn();
    assertThat(List.of(earlier, later)).noneMatch(CompletableFuture::isDone);
    pressure.linked(2000, Duration.ofSeconds(1));
    assertThat(List.of(earlier, later)).allMatch(CompletableFuture::isDone);
  }

  private void hold(Runnable task) {
    atNextTask.getAndSet(() -> {}).run();
    tasks.add(task);
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void append(int rows) {
    indexer.append(() -> {
      index.append(
          (row, into, at) ->
              System.arraycopy(EngineFixture.vector(4, random).toArray(), 0, into, at, 4),
          rows);
      return rows;
    });
  }

  private static HnswIndex graph(GrowingIndex index) {
    return (HnswIndex) index.index();
  }
}
