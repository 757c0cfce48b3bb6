package io.vicinal.core.ivf;

import io.vicinal.api.internal.Daemons;
import io.vicinal.core.vector.SharedWork;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Runs reads that do not depend on each other. They stay on the caller's thread while they are
 * served from memory, where handing one over would take longer than doing it. Once one has waited
 * for a disk, the others run side by side.
 */
final class ParallelReads {
  private static final long SLOW_NANOS = 100_000;

  /** Of one call, with the caller's. */
  private static final int THREADS = 8;

  private static final int MOST_THREADS = 64;
  private static final int IDLE_SECONDS = 10;

  /** Its threads only wait for disks, and end when they are idle. So nobody has to close it. */
  private static final Executor POOL =
      new ThreadPoolExecutor(
          0,
          MOST_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Daemons.named("vicinal-read"));

  private ParallelReads() {}

  /** Calls {@code read} with the numbers {@code 0..count − 1}, and returns when all have ended. */
  static void each(int count, IntConsumer read) {
    long before = System.nanoTime();
    for (int done = 0; done < count; ) {
      read.accept(done++);
      long now = System.nanoTime();
      if (now - before > SLOW_NANOS && count - done > 1) {
        new SharedWork("reading an index", POOL, Math.min(THREADS, count - done))
            .each(done, count, read);
        return;
      }
      before = now;
    }
  }
}
