package io.vicinal.flink.connection;

import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to a collection, which is replaced after an error and not mended. Thread safe. */
public final class Link implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  private final RemoteDatabase database;
  private final RemoteCollection collection;

  private Link(RemoteDatabase database, RemoteCollection collection) {
    this.database = database;
    this.collection = collection;
  }

  /**
   * Connects, once.
   *
   * @param connect opens the database, which the link then owns
   * @throws VicinalException why not
   */
  public static Link open(Target target, Supplier<RemoteDatabase> connect) {
    return ConnectorClassLoader.call(
        () -> {
          RemoteDatabase database = connect.get();
          try {
            return new Link(database, target.openIn(database));
          } catch (RuntimeException | Error e) {
            release(database);
            throw e;
          }
        });
  }

  /** The collection; call it under the {@link ConnectorClassLoader}. */
  public RemoteCollection collection() {
    return collection;
  }

  /** The database; call it under the {@link ConnectorClassLoader}. */
  RemoteDatabase database() {
    return database;
  }

  /** What a broken connection cannot free any more is logged: it is no reason to fail the job. */
  @Override
  public void close() {
    ConnectorClassLoader.run(() -> release(database));
  }

  private static void release(RemoteDatabase database) {
    try {
      database.close();
    } catch (RuntimeException e) {
      LOG.warn("closing a broken connection: {}", e.toString());
    }
  }
}
