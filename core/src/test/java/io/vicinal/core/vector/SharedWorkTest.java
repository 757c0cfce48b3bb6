package io.vicinal.core.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedWorkTest {
  private final SharedWork work =
      new SharedWork("counting", task -> new Thread(task, "counting").start(), 3);

  @Test
  void isDoneWhenEveryPartIs() {
    Set<Integer> done = ConcurrentHashMap.newKeySet();
    work.each(2, 500, done::add);
    assertThat(done).hasSize(498);
  }

  @Test
  void oneThreadYieldsAndTheOthersDoItsPart() {
    CompletableFuture<Thread> yielded = new CompletableFuture<>();
    Map<Integer, Thread> done = new ConcurrentHashMap<>();
    new SharedWork("counting", work.executor(), 3, () -> yielded.complete(Thread.currentThread()))
        .each(
            0,
            500,
            number -> {
              yielded.join();
              done.put(number, Thread.currentThread());
            });
    assertThat(done).hasSize(500).doesNotContainValue(yielded.join());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 8, 500})
  void sharesCoverEveryNumberOnce(int count) {
    for (SharedWork each : List.of(work, work.inTurns(), SharedWork.onCaller("counting"))) {
      Queue<Integer> done = new ConcurrentLinkedQueue<>();
      each.eachShare(count, 7, (from, to) -> IntStream.range(from, to).forEach(done::add));
      List<Integer> all = IntStream.range(0, count).boxed().toList();
      assertThat(done).containsExactlyInAnyOrderElementsOf(all);
      assertThat(each.map(count, number -> number)).isEqualTo(all);
    }
  }

  /** The loop goes on until the other task has run, and until the helper is back. */
  @Test
  void aHelperLetsAnotherTaskGoFirstAndComesBack() {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    Thread caller = Thread.currentThread();
    AtomicBoolean isQueued = new AtomicBoolean();
    AtomicBoolean hasRun = new AtomicBoolean();
    CompletableFuture<Void> isBack = new CompletableFuture<>();
    VicinalException enough = new VicinalException(ErrorCode.JOB_CANCELLED, "enough");
    IntConsumer step =
        number -> {
          if (caller.equals(Thread.currentThread())) {
            isBack.join();
            throw enough;
          } else if (hasRun.get()) {
            isBack.complete(null);
          } else if (isQueued.compareAndSet(false, true)) {
            pool.execute(() -> hasRun.set(true));
          }
        };
    try {
      assertThatThrownBy(() -> new SharedWork("counting", pool, 2).inTurns().each(0, 1 << 30, step))
          .isSameAs(enough);
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void turnsThatBeginAfterTheLoopDoNothing() {
    List<Runnable> queued = new ArrayList<>();
    AtomicInteger done = new AtomicInteger();
    new SharedWork("counting", queued::add, 4).inTurns().each(0, 50, i -> done.incrementAndGet());
    List.copyOf(queued).forEach(Runnable::run);
    assertThat(queued).hasSize(3);
    assertThat(done).hasValue(50);
  }

  @Test
  void workInTurnsYieldsHalfOfItsThreads() {
    List<Runnable> queued = new ArrayList<>();
    new SharedWork("counting", queued::add, 16, () -> true).inTurns().each(0, 50, i -> {});
    assertThat(queued).as("helpers beside the caller").hasSize(7);
  }

  @Test
  void aLoopInTurnsWaitsForAHelperAndReportsItsFailure() {
    Thread caller = Thread.currentThread();
    CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    CompletableFuture<Void> isCallerDone = new CompletableFuture<>();
    IntConsumer step =
        number -> {
          if (caller.equals(Thread.currentThread())) {
            hasBegun.join();
            isCallerDone.complete(null);
          } else {
            hasBegun.complete(null);
            isCallerDone.join();
            throw new IllegalStateException("broken");
          }
        };
    assertThatThrownBy(() -> work.atMost(2).inTurns().each(0, 2, step))
        .hasMessageContaining("counting failed")
        .hasRootCauseMessage("broken");
  }

  /** The work failed, while the thread that it had was still at it. */
  @Test
  void isDoneByThoseThatThereAreWhereTheExecutorRefusesMore() {
    AtomicInteger asked = new AtomicInteger();
    Executor one =
        task -> {
          if (asked.incrementAndGet() > 1) {
            throw new RejectedExecutionException("busy");
          }
          new Thread(task, "counting").start();
        };
    Set<Integer> done = ConcurrentHashMap.newKeySet();
    new SharedWork("counting", one, 4).each(0, 500, done::add);
    assertThat(done).hasSize(500);
  }

  /** Want of memory was taken for a part that is broken. */
  @Test
  void failsWithWhatAPartThrew() {
    OutOfMemoryError memory = new OutOfMemoryError("heap");
    VicinalException known = new VicinalException(ErrorCode.DAMAGED_FILE, "a file");
    assertThatThrownBy(() -> work.each(0, 5, part -> fail(part, memory))).isSameAs(memory);
    assertThatThrownBy(() -> work.run(() -> fail(3, memory))).isSameAs(memory);
    assertThatThrownBy(() ->
            work.each(
                0,
                5,
                part -> {
                  throw known;
                }))
        .isSameAs(known);
  }

  @Test
  void beginsNoPartAfterAFailure() {
    OutOfMemoryError memory = new OutOfMemoryError("heap");
    Set<Integer> begun = ConcurrentHashMap.newKeySet();
    SharedWork inTurn = new SharedWork("counting", Runnable::run, 2);
    assertThatThrownBy(() ->
            inTurn.each(
                0,
                500,
                part -> {
                  begun.add(part);
                  fail(part, memory);
                }))
        .isSameAs(memory);
    assertThat(begun).containsExactlyInAnyOrder(0, 1, 2, 3);
  }

  private static void fail(int part, Error failure) {
    if (part == 3) {
      throw failure;
    }
  }
}
