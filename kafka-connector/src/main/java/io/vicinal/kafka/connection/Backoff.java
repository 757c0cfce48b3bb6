package io.vicinal.kafka.connection;

import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RetryPolicy;
import java.time.Duration;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts consecutive failures, and schedules the next attempt. The caller does not sleep until
 * then, because a consumer that stops polling is removed from its group. Times are nanoseconds of a
 * monotonic clock.
 */
public final class Backoff {
  private static final Logger LOG = LoggerFactory.getLogger(Backoff.class);
  private static final RetryPolicy POLICY =
      new RetryPolicy(
          Integer.MAX_VALUE,
          Duration.ofMillis(100),
          Duration.ofSeconds(5),
          RetryPolicy.UnknownOutcome.RETRY);

  private final Duration timeout;
  private int failures;
  private long since;
  private long nextAttempt;

  /** Creates a backoff that gives up when failures have lasted for the timeout. */
  public Backoff(Duration timeout) {
    this.timeout = timeout;
  }

  /** Returns whether a retry may succeed. */
  public static boolean isTransient(VicinalException error) {
    return POLICY.isRetryable(error);
  }

  /** Returns whether the last attempt failed. */
  public boolean isActive() {
    return failures > 0;
  }

  /** Returns whether the next attempt is due. */
  public boolean allowsAttempt(long now) {
    return failures == 0 || now - nextAttempt >= 0;
  }

  /**
   * Notes a failure.
   *
   * @throws VicinalException if no other attempt is to follow
   */
  public void failed(VicinalException error, long now) {
    if (!isTransient(error)) {
      throw error;
    }
    // A node that holds a key to its rate limit is not away.
    boolean limited = RateLimitedException.retryAfter(error).isPresent();
    if (failures++ == 0 || limited) {
      since = now;
    }
    if (!limited && Duration.ofNanos(now - since).compareTo(timeout) >= 0) {
      throw new VicinalException(
          error.code(),
          "no attempt succeeded within the retry timeout, %s: %s"
              .formatted(timeout, error.getMessage()),
          error);
    }
    Duration pause = POLICY.pauseAfter(failures, new SplittableRandom(now).nextDouble());
    nextAttempt = now + pause.toNanos();
    LOG.warn(
        "stalled: attempt {} failed, next in {} ms: {}",
        failures,
        pause.toMillis(),
        error.getMessage());
  }

  /** Since the first of the failures; zero without any. */
  public Duration duration(long now) {
    return failures == 0 ? Duration.ZERO : Duration.ofNanos(now - since);
  }

  /** Forgets the failures after a successful attempt. */
  public void reset() {
    if (failures > 0) {
      LOG.info("going on after {} failed attempts", failures);
    }
    failures = 0;
  }
}
