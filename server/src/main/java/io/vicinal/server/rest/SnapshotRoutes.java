package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.internal.schema.RestoredExpiry;
import io.vicinal.protocol.snapshot.NewSnapshot;
import io.vicinal.protocol.snapshot.RestoreRequest;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.snapshot.SnapshotReference;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.function.Function;

/** Collections as they were. What reads a collection reads a snapshot, too, by its address. */
final class SnapshotRoutes {
  private static final String SNAPSHOTS = COLLECTION + "/snapshots";
  private static final String SNAPSHOT = "snapshot";

  /** The schema and the properties of a snapshot are in its description. */
  private static final ProtocolVersion KEYS = ProtocolVersion.FIRST;

  private final Function<Caller, VectorDatabase> database;

  SnapshotRoutes(Function<Caller, VectorDatabase> database) {
    this.database = database;
  }

  List<Route> routes() {
    return List.of(
        Route.get(SNAPSHOTS, this::list),
        Route.post(SNAPSHOTS, this::create),
        Route.delete(SNAPSHOTS + "/{" + SNAPSHOT + "}", this::delete),
        Route.post(SNAPSHOTS + "/{" + SNAPSHOT + "}/verify", this::verify),
        Route.post("/v1/restore", this::restore));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(200, SnapshotList.of(collection(exchange).snapshots(), KEYS));
  }

  private void create(Exchange exchange) {
    exchange.allowParameters();
    NewSnapshot wanted = exchange.body(NewSnapshot.class);
    exchange.answer(
        201,
        SnapshotResponse.of(
            collection(exchange).createSnapshot(wanted.name(), wanted.duration()), KEYS));
  }

  private void delete(Exchange exchange) {
    exchange.allowParameters();
    String snapshot = exchange.pathParameter(SNAPSHOT);
    collection(exchange).deleteSnapshot(snapshot);
    exchange.answer(200, new SnapshotReference(exchange.collectionName(), snapshot));
  }

  private void verify(Exchange exchange) {
    exchange.allowParameters();
    String snapshot = exchange.pathParameter(SNAPSHOT);
    collection(exchange).verifySnapshot(snapshot);
    exchange.answer(200, new SnapshotReference(exchange.collectionName(), snapshot));
  }

  private void restore(Exchange exchange) {
    exchange.allowParameters();
    RestoreRequest wanted = exchange.body(RestoreRequest.class);
    VectorCollection restored =
        database
            .apply(exchange.caller())
            .restoreCollection(wanted.snapshot(), wanted.collection(), wanted.options());
    RestoredExpiry.warning(List.of(restored.spec())).ifPresent(exchange::warn);
    exchange.answer(201, CollectionRoutes.describe(restored));
  }

  private VectorCollection collection(Exchange exchange) {
    return database.apply(exchange.caller()).collection(exchange.collectionName());
  }
}
