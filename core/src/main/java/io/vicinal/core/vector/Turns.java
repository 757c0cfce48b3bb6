package io.vicinal.core.vector;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one loop of {@linkplain SharedWork#inTurns work in turns}. After each turn a helper queues
 * up again, so another task of the executor waits for one turn, and not for a step of a merge.
 *
 * <ol>
 *   <li>The caller takes numbers until none is left, so the loop ends even if no helper begins.
 *   <li>A helper holds a permit during a turn. At the end the caller takes all permits and keeps
 *       them, so it sees what the helpers did, and no later turn begins.
 *   <li>A helper's worker may change threads between turns. The executor orders those turns.
 * </ol>
 */
final class Turns {
  /** A turn ends with the first number that is done after this time. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final SharedWork work;
  private final int count;
  private final Thread caller = Thread.currentThread();
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final Semaphore permits;

  /** Of the caller, and then of each helper. */
  private final @Nullable IntConsumer[] workers;

  private @Nullable Supplier<IntConsumer> newWorker;

  Turns(SharedWork work, int count, Supplier<IntConsumer> newWorker) {
    this.work = work;
    this.count = count;
    this.newWorker = newWorker;
    this.permits = new Semaphore(work.threads());
    this.workers = new IntConsumer[work.threads()];
  }

  /** Returns when no thread is at work any more, with the first failure if there was one. */
  @Nullable Throwable run() {
    try {
      for (int helper = 1; helper < Math.min(count, work.threadsNow()); helper++) {
        queue(helper);
      }
      takeTurn(0);
    } finally {
      next.set(count);
      permits.acquireUninterruptibly(work.threads());
      // A turn that stays in the executor's queue must not keep the work's memory.
      Arrays.fill(workers, null);
      newWorker = null;
    }
    return failure.get();
  }

  private void queue(int helper) {
    try {
      work.executor().execute(() -> help(helper));
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      // It is shut down, or can start no thread: the others do the work.
    }
  }

  private void help(int helper) {
    if (helper < work.threadsNow() && permits.tryAcquire()) {
      boolean isUnfinished;
      try {
        isUnfinished = takeTurn(helper);
      } finally {
        permits.release();
      }
      if (isUnfinished) {
        queue(helper);
      }
    }
  }

  /** Returns whether the time ran out before the numbers did. The caller's time never does. */
  private boolean takeTurn(int place) {
    long start = System.nanoTime();
    try {
      for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
        worker(place).accept(number);
        if (!caller.equals(Thread.currentThread()) && System.nanoTime() - start > TURN_NANOS) {
          return true;
        }
      }
    } catch (RuntimeException | Error e) {
      next.set(count);
      failure.compareAndSet(null, e);
    }
    return false;
  }

  private IntConsumer worker(int place) {
    IntConsumer worker = workers[place];
    if (worker == null) {
      worker = Objects.requireNonNull(newWorker).get();
      workers[place] = worker;
    }
    return worker;
  }
}
