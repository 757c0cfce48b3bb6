package io.vicinal.kafka.connection;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.VectorCollection;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.NodeConnection;
import java.util.function.Function;

/** Gives access to one collection over a shared connection. */
public record Destination(NodeConnection node, String name) {
  /** Returns the collection, and connects if necessary. */
  public RemoteCollection collection() {
    return node.collection(name);
  }

  /** Runs a step on the collection, without retries. */
  public <T> T call(Function<VectorCollection, T> step) {
    return step.apply(collection());
  }

  /** Asks the node: the collection may have other columns. */
  public RemoteCollection reopen() {
    return node.reopen(name);
  }

  /** See {@link EmbeddingModel#register}. */
  public void register(EmbeddingModel model, String field) {
    model.register(node.database(), name, field);
  }
}
