package io.vicinal.server.flight.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.audit.ClientRequest;
import io.vicinal.server.text.DocumentModels;

/** Gives each caller the database that it may use. Thread safe. */
@FunctionalInterface
public interface FlightAccess {
  /**
   * The database for a call.
   *
   * @throws VicinalException {@link ErrorCode#UNAUTHENTICATED}
   */
  BatchDatabase open(ClientRequest request);

  /** What embeds the texts of writes. */
  default DocumentModels models() {
    return DocumentModels.NONE;
  }

  /** Lets a node refuse to make a collection shared. Without a node, nothing is refused. */
  default void requireSharedStore() {}

  /** The same access, to a node with those models and that check of its store. */
  default FlightAccess onNode(DocumentModels models, Runnable requireSharedStore) {
    return new FlightAccess() {
      @Override
      public BatchDatabase open(ClientRequest request) {
        return FlightAccess.this.open(request);
      }

      @Override
      public DocumentModels models() {
        return models;
      }

      @Override
      public void requireSharedStore() {
        requireSharedStore.run();
      }
    };
  }
}
