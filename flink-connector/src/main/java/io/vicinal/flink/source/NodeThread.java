package io.vicinal.flink.source;

import io.vicinal.api.internal.Daemons;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.connection.RetryingClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.flink.util.function.SupplierWithException;

/**
 * A thread that calls the node, one step after the other, so that those of Flink never wait for it
 * and go on with checkpoints while it is away. Thread safe.
 */
final class NodeThread {
  private final RetryingClient calls;
  private final ScheduledExecutorService executor;

  /** The thread starts with the first call. */
  NodeThread(String name, SourceOptions options) {
    this.calls = new RetryingClient(options.target(), options.patience());
    this.executor =
        Executors.newSingleThreadScheduledExecutor(steps -> {
          Thread thread = Daemons.thread(name, steps);
          thread.setContextClassLoader(ConnectorClassLoader.get());
          return thread;
        });
  }

  /** The outcome of a step that is run as {@link RetryingClient#call} does. */
  <T> CompletableFuture<T> call(Function<RemoteCollection, T> step) {
    return callAfter(Duration.ZERO, step);
  }

  /** As {@link #call}, after a pause, in which other steps may run. */
  <T> CompletableFuture<T> callAfter(Duration pause, Function<RemoteCollection, T> step) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    var unused =
        executor.schedule(
            () -> run(() -> calls.call(step), outcome), pause.toMillis(), TimeUnit.MILLISECONDS);
    return outcome;
  }

  /** As {@link #call}, of a step that needs the collection's database. */
  <T> CompletableFuture<T> callDatabase(Function<RemoteDatabase, T> step) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    executor.execute(() -> run(() -> calls.callDatabase(step), outcome));
    return outcome;
  }

  /** Ends the connection after the steps that are due. The next step connects again. */
  void disconnect() {
    executor.execute(calls::close);
  }

  private <T> void run(
      SupplierWithException<T, InterruptedException> step, CompletableFuture<T> outcome) {
    try {
      outcome.complete(step.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome.completeExceptionally(e);
    } catch (RuntimeException | Error e) {
      outcome.completeExceptionally(e);
    }
  }

  /**
   * Interrupts the step that runs, drops those that wait, and ends the connection.
   *
   * @param last frees what lives on the connection, when no step runs any more
   */
  void close(Runnable last) {
    executor.shutdownNow();
    awaitEnd();
    try {
      ConnectorClassLoader.run(last);
    } finally {
      calls.close();
    }
  }

  /** Also through an interrupt, by which Flink cancels a task: the connection has to be freed. */
  private void awaitEnd() {
    boolean interrupted = false;
    while (!executor.isTerminated()) {
      try {
        if (!executor.awaitTermination(1, TimeUnit.SECONDS)) {
          // A library may have swallowed the interrupt.
          executor.shutdownNow();
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
