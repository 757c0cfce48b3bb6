package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one request at a time wait for a store that has failed, and fails the others. Otherwise the
 * readers of a silent store would take up all threads, and time out one after the other. Thread
 * safe.
 */
final class CircuitBreaker {
  private final long graceNanos;

  // Guarded by this object's monitor.
  private @Nullable VicinalException failure;
  private boolean isProbing;
  private long probedAt;

  /**
   * A breaker that is closed.
   *
   * @param grace for how long after its start a probe is awaited, so that no request fails once the
   *     store works again
   */
  CircuitBreaker(Duration grace) {
    this.graceNanos = grace.toNanos();
  }

  /**
   * Sends a request.
   *
   * @throws DamagedFileException if the store has answered so
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} for any other failure. A store that
   *     denies access, or is not mounted, may work again as one that is down may
   */
  <T> T call(Supplier<T> request) {
    boolean isProbe = admit();
    VicinalException outcome = null;
    try {
      return request.get();
    } catch (DamagedFileException e) {
      throw e;
    } catch (VicinalException e) {
      outcome = e;
      throw unavailable(e);
    } finally {
      end(isProbe, outcome);
    }
  }

  /** Returns whether the request is the probe. */
  private synchronized boolean admit() {
    while (failure != null && isProbing) {
      VicinalException last = failure;
      long left = graceNanos - (System.nanoTime() - probedAt);
      if (left <= 0) {
        throw unavailable(last);
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw unavailable(last);
      }
    }
    if (failure == null) {
      return false;
    }
    isProbing = true;
    probedAt = System.nanoTime();
    return true;
  }

  private synchronized void end(boolean isProbe, @Nullable VicinalException outcome) {
    failure = outcome;
    isProbing &= !isProbe;
    notifyAll();
  }

  private static VicinalException unavailable(VicinalException cause) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        "The store of shared segments is unavailable: " + cause.getMessage(),
        cause);
  }
}
