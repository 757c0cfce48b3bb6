package io.vicinal.core.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the thread that applies a log wait for an unavailable object store. A logged entry must be
 * applied, whereas any other reader fails. The thread carries this object, because the reads happen
 * far below the interfaces that know about entries. Thread safe.
 */
public final class StoreRetry {
  private static final Logger logger = LoggerFactory.getLogger(StoreRetry.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final ThreadLocal<@Nullable StoreRetry> BOUND = new ThreadLocal<>();

  private final String location;
  private final CountDownLatch ended = new CountDownLatch(1);

  /** The retries of the engine in a directory. */
  public StoreRetry(String location) {
    this.location = location;
  }

  /** Does work whose reads of evicted files are repeated until the store answers. */
  public <T> T during(Supplier<T> work) {
    BOUND.set(this);
    try {
      return work.get();
    } finally {
      BOUND.remove();
    }
  }

  /** Whether this thread's reads are repeated. Those of threads that help it would not be. */
  public static boolean isBound() {
    return BOUND.get() != null;
  }

  /** Lets the present read and all later ones fail with the store's error. */
  public void end() {
    ended.countDown();
  }

  /** Runs a read, again and again if this thread applies a log. */
  static void retrying(Runnable read) {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        read.run();
        return;
      } catch (VicinalException e) {
        StoreRetry retry = BOUND.get();
        if (retry == null || e.code() != ErrorCode.UNAVAILABLE || !retry.pause(e, isFirst)) {
          throw e;
        }
      }
    }
  }

  /** Returns whether to try again. */
  private boolean pause(VicinalException failure, boolean isFirst) {
    if (isFirst && ended.getCount() > 0) {
      logger.warn(
          "{} applies no more writes until the store answers: {}", location, failure.getMessage());
    }
    try {
      return !ended.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
