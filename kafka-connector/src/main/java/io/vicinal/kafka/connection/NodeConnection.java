package io.vicinal.kafka.connection;

import io.vicinal.api.ReadOptions;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to a node when a call needs it. Calls are tried once. */
public final class NodeConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

  private final ConnectionOptions node;
  private final Map<String, RemoteCollection> collections = new HashMap<>();
  private @Nullable RemoteDatabase database;

  /** Keeps the options, and does not connect yet. */
  public NodeConnection(ConnectionOptions node) {
    this.node = node.withRetry(RetryPolicy.NONE);
  }

  RemoteDatabase database() {
    if (database == null) {
      database = RemoteDatabase.connect(node);
    }
    return database;
  }

  /** Returns the cached handle of a collection, and connects if necessary. */
  public RemoteCollection collection(String name) {
    // In this form it spares the shards their statistics.
    return collections.computeIfAbsent(
        name, same -> database().collection(name, ReadOptions.DEFAULT));
  }

  /** Asks the node for the collection's present schema. */
  RemoteCollection reopen(String name) {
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
