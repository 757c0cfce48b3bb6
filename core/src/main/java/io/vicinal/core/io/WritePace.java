package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * How fast work in the background may write, so that the disk is there for those who wait for it.
 * All directories that one pace {@linkplain #limit limits} share its bytes. Thread safe.
 *
 * <p>A token bucket, kept as the time at which it is no longer in debt: who comes later writes at
 * once, and puts the time that the bytes take on top. Nobody reserves anything, so that who gives
 * up leaves nothing behind.
 */
public final class WritePace {
  /** Time that was not used, and may be made up for: a thread that pauses wakes up late. */
  private static final long SAVED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The longest pause before a writer asks again whether its work is still of use. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final long bytesPerSecond;
  private final LongSupplier clock;
  private final LongConsumer pause;
  private long freeAt;

  private WritePace(long bytesPerSecond, LongSupplier clock, LongConsumer pause) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.pause = pause;
    this.freeAt = clock.getAsLong();
  }

  /**
   * So many bytes a second, 1 or more; {@link Long#MAX_VALUE} is no limit.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} otherwise
   */
  public static WritePace of(long bytesPerSecond) {
    return of(bytesPerSecond, System::nanoTime, WritePace::pause);
  }

  /**
   * A pace of so many bytes a second, on the given clock.
   *
   * @param clock a time in nanoseconds, as of {@link System#nanoTime}
   * @param pause returns after about so many nanoseconds
   */
  public static WritePace of(long bytesPerSecond, LongSupplier clock, LongConsumer pause) {
    if (bytesPerSecond < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "a pace of " + bytesPerSecond + " bytes a second; expected 1 or more");
    }
    return new WritePace(bytesPerSecond, clock, pause);
  }

  /**
   * The same directory, where whatever is written keeps this pace.
   *
   * @param beforeWrite runs before each piece of a write and while it waits; what it throws ends
   *     the write, of which a part may be in the file
   */
  public StorageDirectory limit(StorageDirectory directory, Runnable beforeWrite) {
    return bytesPerSecond == Long.MAX_VALUE
        ? directory
        : new PacedDirectory(directory, this, beforeWrite);
  }

  /** Returns when so many bytes may be written. */
  void await(int bytes, Runnable beforeWrite) {
    beforeWrite.run();
    for (long wait = take(bytes); wait > 0; wait = take(bytes)) {
      pause.accept(Math.min(wait, PAUSE_NANOS));
      beforeWrite.run();
    }
  }

  /**
   * Returns 0 and takes the time that the bytes need, or takes nothing and says how long to wait.
   */
  private synchronized long take(int bytes) {
    long now = clock.getAsLong();
    long wait = freeAt - now;
    if (wait > 0) {
      return wait;
    }
    long begin = wait < -SAVED_NANOS ? now - SAVED_NANOS : freeAt;
    freeAt = begin + (long) (bytes * (double) TimeUnit.SECONDS.toNanos(1) / bytesPerSecond);
    return 0;
  }

  /** An interrupted thread would not pause: the interrupt is left for the caller to see. */
  private static void pause(long nanos) {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(nanos);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
