package io.vicinal.server.rest;

import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.backup.Promotion;
import io.vicinal.protocol.collection.PromotionResponse;
import java.util.List;
import java.util.function.Supplier;

/** Promotes the standby of a shared collection. */
record StandbyRoutes(Supplier<ClusterAdmin> admin) {
  List<Route> routes() {
    return List.of(Route.post(CollectionRoutes.COLLECTION + "/promote", this::promote));
  }

  private void promote(Exchange exchange) {
    // It takes the store of all shared collections from another cluster.
    exchange.caller().requireEverything();
    exchange.allowParameters();
    String name = exchange.collectionName();
    Promotion.Result promoted = admin.get().promote(name);
    exchange.answer(
        201,
        new PromotionResponse(
            name, promoted.version(), promoted.createdAt().toString(), promoted.records()));
  }
}
