package io.vicinal.kafka;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.VectorCollection;
import io.vicinal.client.RemoteCollection;
import java.util.function.Function;

/** Reaches one collection, over a connection that others share. */
record Destination(NodeConnection node, String name) {
  RemoteCollection collection() {
    return node.collection(name);
  }

  <T> T call(Function<VectorCollection, T> step) {
    return step.apply(collection());
  }

  /** Asks the node: the collection may have other columns. */
  RemoteCollection reopen() {
    return node.reopen(name);
  }

  /** See {@link EmbeddingModel#register}. */
  void register(EmbeddingModel model, String field) {
    model.register(node.database(), name, field);
  }
}
