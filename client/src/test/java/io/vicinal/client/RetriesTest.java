package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final VicinalException down = new VicinalException(ErrorCode.UNAVAILABLE, "down");
  private final VicinalException limited = new RateLimitedException("wait", TIMEOUT);

  private long nanos;
  private final Retries stream = new Retries(TIMEOUT, () -> nanos);

  @Test
  void givesUpAtTheTimeoutAfterTheFirstOfConsecutiveFailures() {
    stream.failed(down);
    nanos += TIMEOUT.toNanos();
    stream.succeeded();
    assertThat(stream.stalledFor()).isZero();

    while (stream.stalledFor().compareTo(TIMEOUT) < 0) {
      Duration pause = stream.failed(down);
      assertThat(pause).isLessThanOrEqualTo(Duration.ofSeconds(2));
      assertThat(stream.isDue()).isFalse();
      nanos += pause.toNanos();
      assertThat(stream.isDue()).isTrue();
    }

    assertThatThrownBy(() -> stream.failed(down))
        .hasMessageEndingWith("for PT1M, and the retry timeout is PT1M: down");
  }

  @Test
  void aRateLimitRestartsTheTimeout() {
    stream.failed(down);
    assertThat(stream.failed(limited)).isEqualTo(TIMEOUT);
    nanos += TIMEOUT.toNanos();

    assertThat(stream.failed(down)).isPositive();
    assertThat(stream.stalledFor()).isZero();
  }

  @Test
  void aRateLimitUsesUpNoAttempt() {
    Retries request = new Retries(RetryPolicy.DEFAULT);
    for (int attempt = 1; attempt < RetryPolicy.DEFAULT.attempts(); attempt++) {
      request.failed(down);
      request.failed(limited);
    }

    assertThatThrownBy(() -> request.failed(down)).isSameAs(down);
  }
}
