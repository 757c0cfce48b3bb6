package io.vicinal.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.write.WriteThrottle.Treatment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
  private static final long MB = 1_000_000;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** Room for one megabyte a second. */
  private final AtomicLong room = new AtomicLong(WriteThrottle.HORIZON.toSeconds() * MB);

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1000);
  private final WriteThrottle throttle = new WriteThrottle(room::get, 3 * MB, now::get);

  private long charge(long bytes) {
    return throttle.charge("shard 0", bytes, throttle.cost(bytes), Treatment.REFUSABLE);
  }

  private String write(long bytes, Treatment treatment) {
    return throttle
        .during(
            "shard 0",
            bytes,
            () -> treatment,
            () -> CompletableFuture.completedFuture("written"),
            Runnable::run)
        .join();
  }

  @Test
  void aWriterBelowTheRateNeverWaits() {
    for (int i = 0; i < 100; i++) {
      assertThat(charge(MB / 2)).isZero();
      now.addAndGet(SECOND);
    }
    assertThat(throttle.paused()).isZero();
  }

  @Test
  void aFastWriterTakesOneSecondForEachMegabyteAndIsNeverRefused() {
    for (int i = 0; i < 50; i++) {
      now.addAndGet(charge(2 * MB));
      throttle.resume(2 * MB);
    }

    assertThat(throttle.paused().plus(WriteThrottle.BURST))
        .isCloseTo(Duration.ofSeconds(100), Duration.ofMillis(1));
  }

  @Test
  void manyWritersWithLargeBatchesTogetherKeepToTheRate() {
    long admitted = 0;
    for (int second = 0; second < 100; second++, now.addAndGet(SECOND)) {
      for (int writer = 0; writer < 8; writer++) {
        Throwable refusal = catchThrowable(() -> charge(8 * MB));
        if (refusal == null) {
          admitted += 8 * MB;
          throttle.resume(8 * MB);
        } else {
          assertThat(refusal).extracting("code").isEqualTo(ErrorCode.OVERLOADED);
        }
      }
    }

    assertThat(admitted).isBetween(100 * MB, 116 * MB);
  }

  @Test
  void pausedWritesLeaveMostOfTheWriteBudgetToOtherCollections() {
    assertThat(charge(2 * MB)).isPositive();
    assertThatThrownBy(() -> charge(2 * MB))
        .isInstanceOf(VicinalException.class)
        .hasMessageContainingAll("shard 0", "check the store");

    throttle.resume(2 * MB);
    assertThat(charge(2 * MB)).isPositive();
  }

  @Test
  void deletesAndLaterPiecesPassAndNoRefusalOutlastsTheShortageForLong() {
    room.set(1);
    assertThat(charge(MB)).isEqualTo(WriteThrottle.LONGEST_PAUSE.toNanos());
    assertThatThrownBy(() -> write(1, Treatment.REFUSABLE)).hasMessageContaining("so fast");
    assertThat(write(1, Treatment.EXEMPT)).isEqualTo("written");
    assertThat(throttle.charge("shard 0", MB, throttle.cost(MB), Treatment.PAUSED)).isPositive();

    room.set(Long.MAX_VALUE);
    now.addAndGet(WriteThrottle.GREATEST_DEBT.toNanos());
    assertThat(charge(MB)).isZero();
  }

  @Test
  void aPausedWriteKeepsItsResult() {
    assertThat(write(MB + 1000, Treatment.REFUSABLE)).isEqualTo("written");
    assertThat(throttle.paused()).isPositive();
  }
}
