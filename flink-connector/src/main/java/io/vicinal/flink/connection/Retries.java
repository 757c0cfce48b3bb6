package io.vicinal.flink.connection;

import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RetryPolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether and when to try again. What the node could not do now, and what it may or may not
 * have done, is tried again: changes that are written once more, in their order, leave what they
 * left the first time. All other errors are final.
 *
 * <p>Not thread safe.
 */
public final class Retries {
  private static final Logger LOG = LoggerFactory.getLogger(Retries.class);
  private static final RetryPolicy RETRIED = RetryPolicy.NONE.on(RetryPolicy.UnknownOutcome.RETRY);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  private final Duration timeout;
  private final LongSupplier nanoTime;
  private int failures;
  private long failingSince;

  /** Retries that go on for so long after the first failure, by that clock. */
  public Retries(Duration timeout, LongSupplier nanoTime) {
    this.timeout = timeout;
    this.nanoTime = nanoTime;
  }

  /**
   * Notes a failure.
   *
   * @return the pause before the next attempt: twice the last one, up to a limit
   * @throws VicinalException if there is none
   */
  public Duration pauseAfter(VicinalException error) {
    if (!isRetryable(error)) {
      throw error;
    }
    long now = nanoTime.getAsLong();
    // A node that holds a key to its rate limit is not away.
    Optional<Duration> told = RateLimitedException.retryAfter(error);
    if (told.isPresent()) {
      succeeded();
      return told.get();
    }
    if (failures == 0) {
      failingSince = now;
    }
    Duration failing = Duration.ofNanos(now - failingSince);
    if (failing.compareTo(timeout) >= 0) {
      throw new VicinalException(
          error.code(),
          "no response for %s after the first failure, and the retry timeout is %s: %s"
              .formatted(failing, timeout, error.getMessage()),
          error);
    }
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures, 10));
    failures++;
    Duration left = timeout.minus(failing);
    return min(min(pause, LONGEST_PAUSE), left);
  }

  /**
   * Runs an attempt until it succeeds, and pauses between them.
   *
   * @throws VicinalException as {@link #pauseAfter} does
   */
  public <T> T run(Supplier<T> attempt) throws InterruptedException {
    while (true) {
      try {
        T result = attempt.get();
        succeeded();
        return result;
      } catch (VicinalException e) {
        Duration pause = pauseAfter(e);
        LOG.warn("attempt {}, next in {}: {}", failures, pause, e.getMessage());
        Thread.sleep(pause.toMillis());
      }
    }
  }

  /** Notes that the node did something. */
  public void succeeded() {
    failures = 0;
  }

  /** Failures since the last success. */
  public int failures() {
    return failures;
  }

  /** Whether another attempt may end otherwise. */
  public static boolean isRetryable(VicinalException error) {
    return RETRIED.isRetryable(error);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }
}
