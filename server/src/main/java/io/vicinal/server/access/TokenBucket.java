package io.vicinal.server.access;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A token bucket that holds one second's tokens, kept as the time at which it is full again (the
 * generic cell rate algorithm). Tokens can be reserved ahead, in order. Thread safe.
 */
final class TokenBucket {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long interval;
  private final LongSupplier nanoTime;
  private long fullAt;

  TokenBucket(int perSecond, LongSupplier nanoTime) {
    this.interval = SECOND / perSecond;
    this.nanoTime = nanoTime;
    this.fullAt = nanoTime.getAsLong();
  }

  /** The nanoseconds until the next free token, which is taken if they are at most so many. */
  synchronized long reserve(long longestWait) {
    long now = nanoTime.getAsLong();
    long refill = Math.max(0, fullAt - now) + interval;
    long wait = Math.max(0, refill - SECOND);
    if (wait <= longestWait) {
      fullAt = now + refill;
    }
    return wait;
  }

  /** Takes back a reservation, so that clients that give up leave no debt. */
  synchronized void refund() {
    fullAt -= interval;
  }
}
