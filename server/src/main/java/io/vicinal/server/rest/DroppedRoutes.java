package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.function.Function;

/** Lists, brings back and deletes the dropped collections that are retained. */
record DroppedRoutes(Function<Caller, VectorDatabase> database) {
  private static final String DROPPED = "/v1/dropped";

  List<Route> routes() {
    return List.of(
        Route.get(DROPPED, this::list),
        Route.post(DROPPED + "/{name}/undrop", this::undrop),
        Route.delete(DROPPED + "/{name}/{id}", this::delete));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(
        200,
        DroppedCollectionJson.Listing.of(database.apply(exchange.caller()).droppedCollections()));
  }

  private void undrop(Exchange exchange) {
    exchange.allowParameters();
    DroppedCollectionJson.Undrop wanted = exchange.body(DroppedCollectionJson.Undrop.class);
    VectorDatabase allowed = database.apply(exchange.caller());
    exchange.answer(
        200, CollectionRoutes.describe(wanted.applyTo(allowed, exchange.collectionName())));
  }

  private void delete(Exchange exchange) {
    String name = exchange.collectionName();
    exchange.caller().require(Role.ADMIN, name);
    exchange.allowParameters();
    String text = exchange.pathParameter("id");
    if (!text.matches("[0-9]{1,18}")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "id '" + Printable.of(text) + "'; expected a number that GET " + DROPPED + " lists");
    }
    long id = Long.parseLong(text);
    database.apply(exchange.caller()).deleteDroppedCollection(name, id);
    exchange.answer(200, new DroppedCollectionJson.Reference(name, id));
  }
}
