package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.server.access.Caller;
import io.vicinal.server.model.ModelChanges;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts changes of the embedding model. */
record ModelRoutes(Function<Caller, VectorDatabase> database, Supplier<ModelChanges> changes) {
  List<Route> routes() {
    return List.of(Route.post(CollectionRoutes.COLLECTION + "/change-model", this::change));
  }

  private void change(Exchange exchange) {
    // Only such a caller can watch and cancel the job.
    exchange.caller().requireEverything();
    exchange.allowParameters(BackupRequests.WAIT);
    VectorCollection collection = exchange.collectionIn(database.apply(exchange.caller()));
    if (!collection.members().isEmpty() || collection.attachment().isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection '" + collection.name() + "' cannot change its model; expected one in shards");
    }
    ModelChangeRequest request = exchange.body(ModelChangeRequest.class);
    BackupRequests.answerWithJob(
        exchange, 200, () -> changes.get().start(collection.name(), request));
  }
}
