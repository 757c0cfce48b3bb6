package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Overlaps a few requests to an object store, and yields their results in order. A wait ends when
 * the work is stopped, even if the store hangs. For one thread.
 */
final class RequestWindow<T> implements AutoCloseable {
  private static final int SIZE = 4;
  private static final long POLL_MILLIS = 100;

  private final Executor executor;
  private final Runnable checkStopped;
  private final Deque<CompletableFuture<T>> running = new ArrayDeque<>();

  RequestWindow(Executor executor, Runnable checkStopped) {
    this.executor = executor;
    this.checkStopped = checkStopped;
  }

  boolean isFull() {
    return running.size() >= SIZE;
  }

  boolean isEmpty() {
    return running.isEmpty();
  }

  /** Starts a request. If the window is full, waits for the oldest and drops its result. */
  void submit(Supplier<T> request) {
    if (isFull()) {
      take();
    }
    running.add(CompletableFuture.supplyAsync(request, executor));
  }

  /** Waits for the oldest request, and throws what it threw. */
  T take() {
    checkStopped.run();
    return await(running.remove(), checkStopped);
  }

  /** The result of a request, unless a check throws while it is awaited. */
  static <T> T await(CompletableFuture<T> request, Runnable check) {
    while (!endsSoon(request)) {
      check.run();
    }
    return FutureValue.of(request);
  }

  private static boolean endsSoon(Future<?> request) {
    try {
      request.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return request.isDone();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted while copying a backup", e);
    }
  }

  void awaitAll() {
    while (!isEmpty()) {
      take();
    }
  }

  /** Gives up the remaining requests, which may still take effect. */
  @Override
  public void close() {
    running.forEach(request -> request.cancel(false));
    running.clear();
  }
}
