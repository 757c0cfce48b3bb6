package io.vicinal.core.vector;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs work on the caller's thread, helped by the free threads of an executor. Immutable.
 *
 * @param name of the work, for errors, as in {@code "building an index"}
 * @param executor has the other threads
 * @param threads how many work at most, the caller's included
 * @param yields whether one of several threads is to leave its processor to more urgent work; it is
 *     asked between two numbers of {@link #each}. Work in turns gives up more
 * @param takesTurns see {@link #inTurns}
 */
public record SharedWork(
    String name, Executor executor, int threads, BooleanSupplier yields, boolean takesTurns) {
  /** Work whose helpers keep their threads until a loop ends. */
  public SharedWork(String name, Executor executor, int threads, BooleanSupplier yields) {
    this(name, executor, threads, yields, false);
  }

  /** Work that keeps all of its threads. */
  public SharedWork(String name, Executor executor, int threads) {
    this(name, executor, threads, () -> false);
  }

  /** Work that only the caller's thread does. */
  public static SharedWork onCaller(String name) {
    return new SharedWork(name, Runnable::run, 1);
  }

  /** The same work on no more than so many threads. */
  public SharedWork atMost(int most) {
    return new SharedWork(name, executor, Math.min(threads, most), yields, takesTurns);
  }

  /**
   * The same as long work in the background. In each loop, its helpers let the executor's other
   * tasks go first every few milliseconds. When it yields, half of its threads leave the loop.
   */
  public SharedWork inTurns() {
    return new SharedWork(name, executor, threads, yields, true);
  }

  /** How many threads are to begin now. */
  public int threadsNow() {
    return takesTurns && yields.getAsBoolean() ? Math.max(1, threads / 2) : threads;
  }

  /**
   * Calls {@code each} with the numbers {@code from..to − 1}, and returns when all are done. After
   * a failure, no thread begins another number.
   */
  public void each(int from, int to, IntConsumer each) {
    eachWith(to - from, () -> i -> each.accept(from + i));
  }

  /** Does the work for some consecutive numbers. */
  @FunctionalInterface
  public interface Share {
    /** Does the work for {@code from..to − 1}. */
    void take(int from, int to);
  }

  /**
   * As {@link #each}, for the numbers {@code 0..count − 1} in shares of a size. It asks no more
   * threads than there are shares. If that leaves the caller alone, this is a plain loop, whose
   * exceptions pass unchanged.
   */
  public void eachShare(int count, int size, Share share) {
    int shares = count == 0 ? 0 : (count - 1) / size + 1;
    IntConsumer take = i -> share.take(i * size, i * size + Math.min(size, count - i * size));
    if (threads > 1 && shares > 1) {
      // Turns ask no more by themselves, and the half that yields is that of all threads.
      (takesTurns ? this : atMost(shares)).each(0, shares, take);
    } else {
      for (int i = 0; i < shares; i++) {
        take.accept(i);
      }
    }
  }

  /** The results for the numbers {@code 0..count − 1}, each of which is a share of its own. */
  public <T> List<T> map(int count, IntFunction<T> function) {
    List<T> results = new ArrayList<>(Collections.nCopies(count, null));
    eachShare(count, 1, (number, end) -> results.set(number, function.apply(number)));
    return results;
  }

  /** Shares the numbers {@code 0..to − 1} among the threads, each of which makes its own worker. */
  public void eachWith(int to, Supplier<IntConsumer> worker) {
    if (takesTurns) {
      Throwable failure = new Turns(this, to, worker).run();
      if (failure != null) {
        throw reported(failure);
      }
      return;
    }
    AtomicInteger next = new AtomicInteger();
    AtomicInteger arrived = new AtomicInteger();
    run(() -> {
      // The last to arrive may leave: the others are at work, and stay to the end.
      boolean isSpare = threads > 1 && arrived.incrementAndGet() == threads;
      IntConsumer each = worker.get();
      while (!(isSpare && yields.getAsBoolean())) {
        int number = next.getAndIncrement();
        if (number >= to) {
          return;
        }
        try {
          each.accept(number);
        } catch (RuntimeException | Error e) {
          next.set(to);
          throw e;
        }
      }
    });
  }

  /**
   * Runs {@code work} in each thread, and returns when all that began have ended, also when it
   * failed in one. The work must be one that a thread may come to late, or not at all.
   *
   * @throws VicinalException what the work threw, or {@link ErrorCode#INTERNAL} for other failures
   */
  public void run(Runnable work) {
    List<Help> others = new ArrayList<>();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    try {
      for (int i = 1; i < threads; i++) {
        others.add(Help.with(work, executor));
      }
    } catch (RejectedExecutionException e) {
      // It has no more threads free: those that there are do the work.
    } catch (OutOfMemoryError e) {
      // It cannot start a thread. Others may have begun, and read rows that the caller will unmap.
      ends.add(CompletableFuture.failedFuture(e));
    }
    ends.add(CompletableFuture.runAsync(work, Runnable::run));
    others.stream().filter(Help::hasBegun).map(Help::end).forEach(ends::add);
    try {
      CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).join();
    } catch (CompletionException e) {
      throw reported(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /** The exception to throw for a failure. An error is thrown as it is. */
  private VicinalException reported(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    return failure instanceof VicinalException known
        ? known
        : new VicinalException(ErrorCode.INTERNAL, name + " failed", failure);
  }

  /**
   * Another thread's part in some work. The work may be done before that thread is free: then the
   * part does not begin any more, and nobody waits for it.
   */
  private record Help(AtomicReference<@Nullable Runnable> offered, CompletableFuture<Void> end) {
    static Help with(Runnable work, Executor executor) {
      // A part that stays in the executor's queue must not keep the work's memory.
      AtomicReference<@Nullable Runnable> offered = new AtomicReference<>(work);
      Runnable part = () -> Optional.ofNullable(offered.getAndSet(null)).ifPresent(Runnable::run);
      return new Help(offered, CompletableFuture.runAsync(part, executor));
    }

    /** Whether it has begun; if not, it will not. For the one whose work it is, once. */
    boolean hasBegun() {
      return offered.getAndSet(null) == null;
    }
  }
}
