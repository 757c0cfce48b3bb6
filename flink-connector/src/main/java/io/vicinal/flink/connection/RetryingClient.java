package io.vicinal.flink.connection;

import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.Retries;
import io.vicinal.client.internal.NodeConnection;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls a collection under the {@link ConnectorClassLoader}, with retries. For one thread. */
public final class RetryingClient implements AutoCloseable {
  private final Target target;
  private final Patience patience;
  private final NodeConnection node;

  /** Creates a client of the target, and does not connect yet. */
  public RetryingClient(Target target, Patience patience) {
    this(
        target,
        patience,
        () -> RemoteDatabase.connect(target.connection(patience.requestTimeout(), 1)));
  }

  /** Creates a client that connects in the caller's way. */
  public RetryingClient(Target target, Patience patience, Supplier<RemoteDatabase> connect) {
    this.target = target;
    this.patience = patience;
    this.node = new NodeConnection(connect, (database, name) -> target.openIn(database));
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
        call(collection -> {
          step.accept(collection);
          return true;
        });
  }

  /** As {@link #call}, of a step that needs the collection's database. */
  public <T> T callDatabase(Function<RemoteDatabase, T> step) throws InterruptedException {
    return call(collection -> step.apply(node.database()));
  }

  /** Runs a step once, for a caller that tries again by itself. */
  public <T> T attempt(Function<RemoteCollection, T> step) {
    RemoteCollection collection = collection();
    try {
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
    return attempt(collection -> step.apply(node.database()));
  }

  private RemoteCollection collection() {
    try {
      return ConnectorClassLoader.call(() -> node.collection(target.collection()));
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** Ends the connection; another call would open a new one. */
  @Override
  public void close() {
    ConnectorClassLoader.run(node::close);
  }
}
