package io.vicinal.flink.connection;

import io.vicinal.api.internal.Daemons;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Connects for one request, in a thread that ends with it. Netty leaves thread-local values in each
 * thread that calls it. In a thread of a SQL gateway or a JobManager, which outlives the session or
 * the job, those would keep the connector's class loader.
 */
public final class ShortConnection {
  private ShortConnection() {}

  /** The result of a request, or its error. An interrupt is passed on to the request. */
  public static <T> T ask(ConnectionOptions options, Function<RemoteDatabase, T> request) {
    CompletableFuture<T> answer =
        CompletableFuture.supplyAsync(
            () -> {
              try (RemoteDatabase database = RemoteDatabase.connect(options)) {
                return request.apply(database);
              }
            },
            ShortConnection::runToEnd);
    try {
      return answer.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
    }
  }

  private static void runToEnd(Runnable work) {
    Thread thread = Daemons.thread("vicinal-request", work);
    thread.setContextClassLoader(ConnectorClassLoader.get());
    thread.start();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
        thread.interrupt();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
