package io.vicinal.core.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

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
