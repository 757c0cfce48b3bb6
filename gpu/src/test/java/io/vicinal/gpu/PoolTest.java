package io.vicinal.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.core.device.DeviceException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PoolTest {
  private final AtomicInteger made = new AtomicInteger();
  private final AtomicInteger memory = new AtomicInteger(Integer.MAX_VALUE);

  private int make() {
    if (made.get() >= memory.get()) {
      throw new DeviceException("out of memory");
    }
    return made.incrementAndGet();
  }

  /** Returns once another thread waits for its turn. */
  private static CompletableFuture<Integer> waitingBorrower(Pool<Integer> pool) {
    CompletableFuture<Integer> borrowed = new CompletableFuture<>();
    Thread thread = Thread.ofPlatform().start(() -> borrowed.complete(pool.borrow()));
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(borrowed).isNotDone();
    return borrowed;
  }

  @Test
  void lendsNoMoreThanItsSize() {
    Pool<Integer> pool = new Pool<>(2, this::make);
    assertThat(pool.borrow()).isEqualTo(1);
    assertThat(pool.borrow()).isEqualTo(2);

    CompletableFuture<Integer> third = waitingBorrower(pool);
    pool.giveBack(2);

    assertThat(third.join()).isEqualTo(2);
  }

  @Test
  void sharesWhatItHasOnceTheMemoryEnds() {
    memory.set(1);
    Pool<Integer> pool = new Pool<>(5, this::make);
    int only = pool.borrow();

    CompletableFuture<Integer> second = waitingBorrower(pool);
    pool.giveBack(only);

    assertThat(second.join()).isEqualTo(only);
  }

  @Test
  void failsWithoutAnyMemoryAndTriesAgainLater() {
    memory.set(0);
    Pool<Integer> pool = new Pool<>(3, this::make);
    assertThatThrownBy(pool::borrow).hasMessage("out of memory");

    memory.set(2);

    assertThat(pool.borrow()).isEqualTo(1);
    assertThat(pool.borrow()).isEqualTo(2);
  }

  @Test
  void stopsWaitingWhenItsThreadIsInterrupted() {
    Pool<Integer> pool = new Pool<>(1, this::make);
    assertThat(pool.borrow()).isEqualTo(1);
    Thread.currentThread().interrupt();

    assertThatThrownBy(pool::borrow).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
  }
}
