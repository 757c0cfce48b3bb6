package io.vicinal.server.flight;

import io.vicinal.api.internal.Daemons;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of the endpoint.
 *
 * @param streams run calls; one that waits for its client has a thread of its own
 * @param watch looks after calls that nothing else would end
 */
record FlightThreads(ExecutorService streams, ScheduledExecutorService watch) {
  private static final long SHUTDOWN_SECONDS = 10;

  static FlightThreads start() {
    return new FlightThreads(
        Executors.newCachedThreadPool(Daemons.numbered("flight-stream")), lookout());
  }

  /** What is no longer looked after is let go at once, with all that it holds. */
  private static ScheduledExecutorService lookout() {
    ScheduledThreadPoolExecutor watch =
        new ScheduledThreadPoolExecutor(1, Daemons.numbered("flight-watch"));
    watch.setRemoveOnCancelPolicy(true);
    return watch;
  }

  void shutDown() throws InterruptedException {
    streams.shutdown();
    streams.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    // Last: until here there may be calls to look after.
    watch.shutdownNow();
  }
}
