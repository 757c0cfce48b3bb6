package io.vicinal.flink;

import io.vicinal.api.VicinalException;
import io.vicinal.client.Retries;
import io.vicinal.flink.connection.Patience;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes the task's thread wait for a service that elements need, such as a schema registry or an
 * embedding endpoint, as for a node.
 */
final class Stall {
  private final Patience patience;

  /** When the present step began to wait, by {@link System#nanoTime}. */
  private volatile OptionalLong since = OptionalLong.empty();

  Stall(Patience patience) {
    this.patience = patience;
  }

  /** Runs a step, and again as {@link Retries} says. */
  <T> T call(Supplier<T> step) throws InterruptedException {
    try {
      return step.get();
    } catch (VicinalException e) {
      if (!Retries.isRetryable(e)) {
        throw e;
      }
      since = OptionalLong.of(System.nanoTime());
      try {
        return new Retries(patience.retryTimeout(), System::nanoTime)
            .loggedAs(Stall.class)
            .run(step);
      } finally {
        since = OptionalLong.empty();
      }
    }
  }

  /** As {@link #call}, of a step without a result. */
  void run(Runnable step) throws InterruptedException {
    Boolean unused =
        call(() -> {
          step.run();
          return true;
        });
  }

  /** For how long a step has been waiting; 0 if none is. For any thread. */
  long millis() {
    OptionalLong start = since;
    return start.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start.getAsLong());
  }
}
