package io.vicinal.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
  private static final long MB = 1_000_000;

  /** Room for one megabyte a second. */
  private final AtomicLong room = new AtomicLong(WriteThrottle.HORIZON.toSeconds() * MB);

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1000);
  private final WriteThrottle throttle = new WriteThrottle(room::get, now::get);

  @Test
  void aWriterBelowTheRateNeverWaits() {
    for (int i = 0; i < 100; i++) {
      assertThat(throttle.charge(MB / 2)).isZero();
      now.addAndGet(Duration.ofSeconds(1).toNanos());
    }
    assertThat(throttle.paused()).isZero();
  }

  @Test
  void aFastWriterTakesOneSecondForEachMegabyte() {
    for (int i = 0; i < 100; i++) {
      now.addAndGet(throttle.charge(MB).toNanos());
    }

    assertThat(throttle.paused().plus(WriteThrottle.BURST))
        .isCloseTo(Duration.ofSeconds(100), Duration.ofMillis(1));
  }

  @Test
  void noPauseIsLongerThanTheLimitAndNoneOutlastsTheShortage() {
    room.set(1);
    assertThat(throttle.charge(MB)).isEqualTo(WriteThrottle.LONGEST_PAUSE);
    assertThat(throttle.charge(MB)).isEqualTo(WriteThrottle.LONGEST_PAUSE);

    room.set(Long.MAX_VALUE);
    now.addAndGet(WriteThrottle.LONGEST_PAUSE.plus(WriteThrottle.BURST).toNanos());
    assertThat(throttle.charge(MB)).isZero();
  }

  @Test
  void aDiskThatTakesOnlyDeletesDelaysNone() {
    room.set(-MB);

    assertThat(throttle.charge(MB)).isZero();
  }

  @Test
  void aDelayedWriteKeepsItsResultAndAFailedOneIsNotCounted() {
    CompletableFuture<String> failed = CompletableFuture.failedFuture(new IllegalStateException());
    assertThat(throttle.delay(failed, 10 * MB, Runnable::run)).isCompletedExceptionally();
    assertThat(throttle.paused()).isZero();

    CompletableFuture<String> written = CompletableFuture.completedFuture("written");
    assertThat(throttle.delay(written, MB + 1000, Runnable::run).join()).isEqualTo("written");
    assertThat(throttle.paused()).isPositive();
  }
}
