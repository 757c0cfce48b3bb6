package io.vicinal.client;

import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether and when to try again, for the client's requests and for the connectors. A pause
 * for a rate limit uses up no attempt and restarts the timeout, because the service has responded.
 * Not thread safe.
 */
public final class Retries {

  /**
   * Retries unknown outcomes too: a stream that repeats its changes in order has the same result.
   */
  private static final RetryPolicy OF_STREAMS =
      new RetryPolicy(
          Integer.MAX_VALUE,
          Duration.ofMillis(50),
          Duration.ofSeconds(2),
          RetryPolicy.UnknownOutcome.RETRY);

  private final RetryPolicy policy;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private Class<?> owner = Retries.class;
  private State state = State.WORKING;
  private int failures;
  private long failingSince;
  private long nextAttempt;

  private enum State {
    WORKING,
    RATE_LIMITED,
    FAILING
  }

  /** Retries as often as a policy allows. */
  public Retries(RetryPolicy policy) {
    this(policy, ChronoUnit.FOREVER.getDuration(), System::nanoTime);
  }

  /** Retries for a stream, until failures have lasted for the timeout by a monotonic clock. */
  public Retries(Duration timeout, LongSupplier nanoTime) {
    this(OF_STREAMS, timeout, nanoTime);
  }

  private Retries(RetryPolicy policy, Duration timeout, LongSupplier nanoTime) {
    this.policy = policy;
    this.timeout = timeout;
    this.nanoTime = nanoTime;
  }

  /** Logs under the name of a connector's class, so that the connector's log settings apply. */
  public Retries loggedAs(Class<?> owner) {
    this.owner = owner;
    return this;
  }

  /** Whether a stream tries again after an error. */
  public static boolean isRetryable(VicinalException error) {
    return OF_STREAMS.isRetryable(error);
  }

  /** Runs an attempt until it succeeds, or until {@link #failed} throws. */
  public <T> T run(Supplier<T> attempt) throws InterruptedException {
    while (true) {
      try {
        T result = attempt.get();
        succeeded();
        return result;
      } catch (VicinalException e) {
        Thread.sleep(failed(e).toMillis());
      }
    }
  }

  /** Whether the policy has another attempt left after this error. */
  public boolean allowsAnother(VicinalException error) {
    return policy.isRetryable(error) && failures + 1 < policy.attempts();
  }

  /**
   * Notes and logs a failure, and returns the pause before the next attempt.
   *
   * @throws VicinalException if no attempt is to follow
   */
  public Duration failed(VicinalException error) {
    long now = nanoTime.getAsLong();
    Optional<Duration> told = RateLimitedException.retryAfter(error);
    if (state != State.FAILING || told.isPresent()) {
      failingSince = now;
    }
    state = told.isPresent() ? State.RATE_LIMITED : State.FAILING;
    int attempt = failures + 1;
    Duration pause = told.orElseGet(() -> backOff(error, now));
    // A caller that polls may have other work, which a long rate limit must not hold up.
    nextAttempt = now + min(pause, policy.longestPause()).toNanos();
    Logger logger = LoggerFactory.getLogger(owner);
    logger.warn(
        "stalled: attempt {} failed, next in {} ms: {}",
        attempt,
        pause.toMillis(),
        error.getMessage());
    return pause;
  }

  private Duration backOff(VicinalException error, long now) {
    if (!allowsAnother(error)) {
      throw error;
    }
    Duration failing = Duration.ofNanos(now - failingSince);
    if (failing.compareTo(timeout) >= 0) {
      throw new VicinalException(
          error.code(),
          "no attempt has succeeded for %s, and the retry timeout is %s: %s"
              .formatted(failing, timeout, error.getMessage()),
          error);
    }
    failures++;
    return min(
        policy.pauseAfter(failures, new SplittableRandom(now).nextDouble()),
        timeout.minus(failing));
  }

  /** Forgets the failures so far. */
  public void succeeded() {
    if (failures > 0) {
      LoggerFactory.getLogger(owner).info("going on after {} failed attempts", failures);
    }
    failures = 0;
    state = State.WORKING;
  }

  /** Whether the last attempt failed. */
  public boolean isStalled() {
    return state != State.WORKING;
  }

  /** Whether the next attempt is due, for a caller that polls instead of pausing. */
  public boolean isDue() {
    return !isStalled() || nanoTime.getAsLong() - nextAttempt >= 0;
  }

  /** How long attempts have been failing; zero after a success. */
  public Duration stalledFor() {
    return isStalled() ? Duration.ofNanos(nanoTime.getAsLong() - failingSince) : Duration.ZERO;
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }
}
