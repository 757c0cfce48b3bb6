package io.vicinal.server.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.collection.AlterationRequest;
import io.vicinal.protocol.collection.AttachRequest;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CollectionList;
import io.vicinal.protocol.collection.CollectionReference;
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.protocol.collection.NewAttributes;
import io.vicinal.protocol.collection.NewName;
import io.vicinal.protocol.collection.SchemaUpdate;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.transport.WarningHeader;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.function.Function;

/** Collections as wholes. */
final class CollectionRoutes {
  static final String COLLECTIONS = "/v1/collections";
  static final String COLLECTION = COLLECTIONS + "/{name}";

  private static final String PURGE = "purge";

  private final Function<Caller, VectorDatabase> database;
  private final Runnable requireSharedStore;

  CollectionRoutes(Function<Caller, VectorDatabase> database, Runnable requireSharedStore) {
    this.database = database;
    this.requireSharedStore = requireSharedStore;
  }

  List<Route> routes() {
    return List.of(
        Route.get(COLLECTIONS, this::list),
        Route.post(COLLECTIONS, this::create),
        Route.post("/v1/federations", this::federate),
        Route.post("/v1/attachments", this::attach),
        Route.get(COLLECTION, this::describe),
        Route.delete(COLLECTION, this::drop),
        Route.post(COLLECTION + "/attributes", this::addAttributes),
        Route.get(COLLECTION + "/schema", this::schema),
        Route.post(COLLECTION + "/schema", this::alter),
        Route.post(COLLECTION + "/rename", this::rename),
        Route.post(COLLECTION + "/flush", this::flush));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(200, new CollectionList(database.apply(exchange.caller()).collectionNames()));
  }

  private void create(Exchange exchange) {
    exchange.advise(Remedy.SCHEMA);
    exchange.allowParameters();
    CollectionSpec spec = exchange.body(CollectionJson.class).toSpec(requireSharedStore);
    exchange.answer(201, describe(database.apply(exchange.caller()).createCollection(spec)));
  }

  private void federate(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(
        201, exchange.body(FederationRequest.class).createIn(database.apply(exchange.caller())));
  }

  private void attach(Exchange exchange) {
    exchange.allowParameters();
    AttachRequest wanted = exchange.body(AttachRequest.class);
    exchange.answer(201, describe(wanted.attachIn(database.apply(exchange.caller()))));
  }

  private void describe(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(200, describe(exchange.collectionIn(database.apply(exchange.caller()))));
  }

  private void drop(Exchange exchange) {
    exchange.allowParameters(PURGE);
    VectorDatabase allowed = database.apply(exchange.caller());
    if (BackupRequests.flag(exchange, PURGE).orElse(false)) {
      allowed.dropCollectionPermanently(exchange.collectionName());
    } else {
      allowed.dropCollection(exchange.collectionName());
    }
    exchange.answer(200, new CollectionReference(exchange.collectionName()));
  }

  private void addAttributes(Exchange exchange) {
    exchange.advise(Remedy.SCHEMA);
    exchange.allowParameters();
    List<Attribute> added = exchange.body(NewAttributes.class).toAttributes();
    VectorDatabase allowed = database.apply(exchange.caller());
    exchange.answer(200, describe(allowed.addAttributes(exchange.collectionName(), added)));
  }

  private void alter(Exchange exchange) {
    exchange.advise(Remedy.SCHEMA);
    exchange.allowParameters();
    JsonNode body = exchange.body(JsonNode.class);
    if (body.has("changes")) {
      SchemaUpdate update = Json.read(body, SchemaUpdate.class, "body");
      VectorCollection updated =
          warned(exchange, allowed -> update.applyTo(allowed, exchange.collectionName()));
      exchange.answer(200, describe(updated).withSchemaId(updated.schemaId()));
      return;
    }
    AlterationRequest wanted = AlterationRequest.read(body);
    if (!wanted.to().name().equals(exchange.collectionName())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "name '%s' in a new schema; expected '%s', as in the path"
              .formatted(wanted.to().name(), exchange.collectionName()));
    }
    VectorCollection altered =
        warned(exchange, allowed -> wanted.applyTo(allowed, requireSharedStore));
    exchange.answer(200, describe(altered));
  }

  /** Makes an alteration, and passes on the node's warning of a changed model. */
  private VectorCollection warned(
      Exchange exchange, Function<VectorDatabase, VectorCollection> alteration) {
    VectorDatabase allowed = database.apply(exchange.caller());
    CollectionSchema before = allowed.collection(exchange.collectionName()).schema();
    VectorCollection altered = alteration.apply(allowed);
    ModelChange.warning(before, altered)
        .ifPresent(warning -> exchange.answerHeader(WarningHeader.NAME, warning));
    return altered;
  }

  /** A route of its own: the command line of 0.2.0 refuses a description with more keys. */
  private void schema(Exchange exchange) {
    exchange.allowParameters();
    VectorCollection found = exchange.collectionIn(database.apply(exchange.caller()));
    exchange.answer(200, CollectionDefinition.of(found).withSchemaId(found.schemaId()));
  }

  private void rename(Exchange exchange) {
    exchange.allowParameters();
    String name = exchange.body(NewName.class).name();
    VectorDatabase allowed = database.apply(exchange.caller());
    exchange.answer(200, describe(allowed.renameCollection(exchange.collectionName(), name)));
  }

  private void flush(Exchange exchange) {
    exchange.allowParameters();
    VectorCollection collection = exchange.collectionIn(database.apply(exchange.caller()));
    collection.flush();
    exchange.answer(200, new CollectionReference(collection.name()));
  }

  static CollectionDescription describe(VectorCollection collection) {
    return CollectionDescription.of(collection);
  }
}
