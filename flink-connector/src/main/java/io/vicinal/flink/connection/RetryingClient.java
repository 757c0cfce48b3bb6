package io.vicinal.flink.connection;

import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.Retries;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls a collection, and retries while its node is unavailable. The client connects at the first
 * call, and anew after each failure, since gRPC would pause for up to two minutes. For one thread.
 */
public final class RetryingClient implements AutoCloseable {
  private final Target target;
  private final Patience patience;
  private @Nullable Link link;

  /** Creates a client of the target, and does not connect yet. */
  public RetryingClient(Target target, Patience patience) {
    this.target = target;
    this.patience = patience;
  }

  /**
   * Runs a step, and again as {@link Retries} says; so it has to bear being run twice.
   *
   * @throws VicinalException an error that no retry helps, or the last one
   */
  public <T> T call(Function<RemoteCollection, T> step) throws InterruptedException {
    return new Retries(patience.retryTimeout(), System::nanoTime)
        .loggedAs(RetryingClient.class)
        .run(() -> attempt(step));
  }

  /** As {@link #call}, of a step without a result. */
  public void run(Consumer<RemoteCollection> step) throws InterruptedException {
    Boolean unused =
        call(
            collection -> {
              step.accept(collection);
              return true;
            });
  }

  /** As {@link #call}, of a step that needs the collection's database. */
  public <T> T callDatabase(Function<RemoteDatabase, T> step) throws InterruptedException {
    return call(collection -> step.apply(link().database()));
  }

  /** Runs a step once, for a caller that tries again by itself. */
  public <T> T attempt(Function<RemoteCollection, T> step) {
    try {
      RemoteCollection collection = link().collection();
      return ConnectorClassLoader.call(() -> step.apply(collection));
    } catch (VicinalException e) {
      if (Retries.isRetryable(e)) {
        close();
      }
      throw e;
    }
  }

  /** As {@link #attempt}, of a step that needs the collection's database. */
  public <T> T attemptDatabase(Function<RemoteDatabase, T> step) {
    return attempt(collection -> step.apply(link().database()));
  }

  private Link link() {
    if (link == null) {
      ConnectionOptions options = target.connection(patience.requestTimeout(), 1);
      link = Link.open(target, () -> RemoteDatabase.connect(options));
    }
    return link;
  }

  /** Ends the connection; another call would open a new one. */
  @Override
  public void close() {
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
