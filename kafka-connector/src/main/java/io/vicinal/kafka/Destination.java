package io.vicinal.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VectorCollection;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The collection, over a connection that is made when it is needed. Its calls are tried once. */
final class Destination {
  private static final Logger LOG = LoggerFactory.getLogger(Destination.class);

  private final ConnectionOptions node;
  private final String name;
  private @Nullable RemoteDatabase database;
  private @Nullable RemoteCollection collection;

  Destination(ConnectionOptions node, String name) {
    this.node = node.withRetry(RetryPolicy.NONE);
    this.name = name;
  }

  RemoteCollection collection() {
    if (collection == null) {
      // In this form it spares the shards their statistics.
      collection = database().collection(name, ReadOptions.DEFAULT);
    }
    return collection;
  }

  <T> T call(Function<VectorCollection, T> step) {
    return step.apply(collection());
  }

  private RemoteDatabase database() {
    if (database == null) {
      database = RemoteDatabase.connect(node);
    }
    return database;
  }

  /** Asks the node: the collection may have got attributes. */
  CollectionSchema presentSchema() {
    collection = null;
    return collection().schema();
  }

  /** See {@link EmbeddingModel#register}. */
  void register(EmbeddingModel model, String field) {
    model.register(database(), name, field);
  }

  /** The next call connects anew, and may so reach another node of the same name. */
  void disconnect() {
    RemoteDatabase former = database;
    database = null;
    collection = null;
    try {
      if (former != null) {
        former.close();
      }
    } catch (RuntimeException e) {
      LOG.warn("closing a broken connection: {}", e.toString());
    }
  }
}
