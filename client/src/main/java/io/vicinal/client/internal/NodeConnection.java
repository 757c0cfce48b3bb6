package io.vicinal.client.internal;

import io.vicinal.api.ReadOptions;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects at the first call, and again after {@link #close}. Connectors close it after a failure,
 * because gRPC would wait for up to two minutes to reconnect. For one thread at a time.
 */
public final class NodeConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

  private final Supplier<RemoteDatabase> connect;
  private final BiFunction<RemoteDatabase, String, RemoteCollection> open;
  private final Map<String, RemoteCollection> collections = new HashMap<>();
  private @Nullable RemoteDatabase database;

  /** Tries each call once, and opens collections without asking their shards for statistics. */
  public NodeConnection(ConnectionOptions node) {
    this(
        () -> RemoteDatabase.connect(node.withRetry(RetryPolicy.NONE)),
        (database, name) -> database.collection(name, ReadOptions.DEFAULT));
  }

  /** Connects and opens collections in the caller's way. */
  public NodeConnection(
      Supplier<RemoteDatabase> connect, BiFunction<RemoteDatabase, String, RemoteCollection> open) {
    this.connect = connect;
    this.open = open;
  }

  /** Returns the database, and connects if necessary. */
  public RemoteDatabase database() {
    if (database == null) {
      database = connect.get();
    }
    return database;
  }

  /** Returns the cached handle of a collection, and connects if necessary. */
  public RemoteCollection collection(String name) {
    return collections.computeIfAbsent(name, same -> open.apply(database(), name));
  }

  /** Asks the node for the collection's present schema. */
  public RemoteCollection reopen(String name) {
    collections.remove(name);
    return collection(name);
  }

  /** The next call connects anew, and may so reach another node of the same name. */
  @Override
  public void close() {
    RemoteDatabase former = database;
    database = null;
    collections.clear();
    try {
      if (former != null) {
        former.close();
      }
    } catch (RuntimeException e) {
      LOG.warn("closing a broken connection: {}", e.toString());
    }
  }
}
