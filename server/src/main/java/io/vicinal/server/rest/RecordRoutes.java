package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.FacetCountsRequest;
import io.vicinal.protocol.ScanOptions;
import io.vicinal.protocol.records.DeleteRequest;
import io.vicinal.protocol.records.GetRequest;
import io.vicinal.protocol.records.IdCodec;
import io.vicinal.protocol.records.PatchRequest;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.records.RecordList;
import io.vicinal.protocol.records.UpsertRequest;
import io.vicinal.protocol.records.WriteRequest;
import io.vicinal.protocol.transaction.LastCommitResponse;
import io.vicinal.protocol.transaction.TransactionReference;
import io.vicinal.server.access.Caller;
import io.vicinal.server.text.DocumentModels;
import io.vicinal.server.text.TextInput;
import io.vicinal.server.text.TextIntake;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Records: writing, reading by id, deleting, scanning, counting. */
final class RecordRoutes {
  private static final String RECORDS = COLLECTION + "/records";
  private static final String ID = "id";
  private static final String FIELDS = "fields";
  private static final String WRITER = "writer";

  private final Function<Caller, VectorDatabase> database;
  private final DocumentModels models;
  private final Function<String, Optional<SchemaHistory>> schemas;
  private final int scanLimit;

  RecordRoutes(
      Function<Caller, VectorDatabase> database,
      DocumentModels models,
      Function<String, Optional<SchemaHistory>> schemas,
      int scanLimit) {
    this.models = models;
    this.schemas = schemas;
    this.database = database;
    this.scanLimit = scanLimit;
  }

  List<Route> routes() {
    return List.of(
        Route.post(RECORDS, this::upsert),
        Route.get(RECORDS, this::getByParameters),
        Route.delete(RECORDS, this::deleteByParameters),
        Route.post(RECORDS + "/write", exchange -> write(exchange, false)),
        Route.post(COLLECTION + "/documents", exchange -> write(exchange, true)),
        Route.get(COLLECTION + "/last-committed", this::lastCommitted),
        Route.get(COLLECTION + "/last-commit", this::lastCommit),
        Route.post(RECORDS + "/get", this::get),
        Route.post(RECORDS + "/delete", this::delete),
        Route.post(RECORDS + "/patch", this::patch),
        Route.post(COLLECTION + "/scan", this::scan),
        Route.post(COLLECTION + "/count", this::count),
        Route.post(COLLECTION + "/facets", this::facets));
  }

  private void upsert(Exchange exchange) {
    exchange.advise(Remedy.WRITE);
    exchange.allowParameters();
    VectorCollection collection = collection(exchange);
    UpsertRequest upsert = exchange.body(UpsertRequest.class);
    TextIntake intake =
        intake(exchange, collection, TextInput.of(false, upsert.embed(), upsert.models()));
    List<Mutation> changes =
        upsert.decode(new RecordCodec(intake.schema())).stream()
            .<Mutation>map(Mutation.Upsert::new)
            .toList();
    answerWrite(
        exchange,
        intake,
        collection.write(intake.complete(changes, DocumentBatch.MAX_DOCUMENT_BYTES)));
  }

  private void write(Exchange exchange, boolean ofDocuments) {
    exchange.advise(Remedy.WRITE);
    exchange.allowParameters();
    VectorCollection collection = collection(exchange);
    WriteRequest write = exchange.body(WriteRequest.class);
    TextIntake intake =
        intake(exchange, collection, TextInput.of(ofDocuments, write.embed(), write.models()));
    List<Mutation> changes =
        intake.complete(write.decode(intake.schema()), DocumentBatch.MAX_DOCUMENT_BYTES);
    TransactionReference transaction = write.transaction();
    answerWrite(
        exchange,
        intake,
        transaction == null
            ? collection.write(changes)
            : collection.commit(transaction.toId(), changes));
  }

  private static void answerWrite(Exchange exchange, TextIntake intake, WriteResult result) {
    intake.takeWarning().ifPresent(exchange::warn);
    exchange.answer(200, result);
  }

  private TextIntake intake(Exchange exchange, VectorCollection collection, TextInput input) {
    if (!input.equals(TextInput.NONE) || SourceProperties.hasAny(collection.schema())) {
      // The write would refuse a reader too, but only after the model has run.
      exchange.caller().require(Role.WRITE, collection.name());
    }
    return new TextIntake(
        collection,
        () -> schemas.apply(collection.name()),
        input,
        field -> models.of(database.apply(exchange.caller()), collection, field),
        RequestMeter.current()::requireWanted);
  }

  private void lastCommitted(Exchange exchange) {
    exchange.allowParameters(WRITER);
    VectorCollection collection = collection(exchange);
    String writer = writer(exchange);
    exchange.answer(200, new TransactionReference(writer, collection.lastCommitted(writer)));
  }

  private void lastCommit(Exchange exchange) {
    exchange.allowParameters(WRITER);
    exchange.answer(200, LastCommitResponse.of(collection(exchange), writer(exchange)));
  }

  private static String writer(Exchange exchange) {
    List<String> writers = exchange.parameters(WRITER);
    if (writers.size() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          writers.size() + " query parameters 'writer'; expected one, as in ?writer=loader");
    }
    return writers.get(0);
  }

  private void get(Exchange exchange) {
    exchange.advise(Remedy.GET);
    exchange.allowParameters();
    GetRequest wanted = exchange.body(GetRequest.class);
    VectorCollection collection = collection(exchange);
    get(
        exchange,
        collection,
        new IdCodec(collection.schema()).decode(wanted.ids()),
        wanted.projection());
  }

  private void getByParameters(Exchange exchange) {
    exchange.advise(Remedy.GET);
    exchange.allowParameters(ID, FIELDS);
    VectorCollection collection = collection(exchange);
    get(exchange, collection, ids(exchange, collection), projection(exchange));
  }

  private static void get(
      Exchange exchange, VectorCollection collection, List<RecordId> ids, Projection projection) {
    projection.check(collection.schema());
    RecordCodec codec = new RecordCodec(collection.schema());
    exchange.stream(RecordList.of(collection.get(ids, projection), codec));
  }

  private void delete(Exchange exchange) {
    exchange.advise(Remedy.WRITE);
    exchange.allowParameters();
    VectorCollection collection = collection(exchange);
    exchange.answer(200, exchange.body(DeleteRequest.class).applyTo(collection));
  }

  private void patch(Exchange exchange) {
    exchange.advise(Remedy.WRITE);
    exchange.allowParameters();
    VectorCollection collection = collection(exchange);
    TextIntake intake = intake(exchange, collection, TextInput.NONE);
    PatchRequest patch = exchange.body(PatchRequest.class);
    answerWrite(
        exchange,
        intake,
        collection.patchWhere(
            patch.toFilter(), intake.complete(patch.toPatch(collection.schema()))));
  }

  private void deleteByParameters(Exchange exchange) {
    exchange.advise(Remedy.WRITE);
    exchange.allowParameters(ID);
    VectorCollection collection = collection(exchange);
    exchange.answer(200, collection.delete(ids(exchange, collection)));
  }

  private void scan(Exchange exchange) {
    exchange.advise(Remedy.SCAN);
    UnaryOperator<VectorCollection> reading = Consistency.ofScan(exchange);
    PageRequest request = exchange.body(ScanOptions.class).toRequest(scanLimit);
    VectorCollection collection = collection(exchange);
    request.projection().check(collection.schema());
    long limit = request.limit();
    if (limit > scanLimit) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "limit is "
              + limit
              + "; expected at most "
              + scanLimit
              + " (rest.scan-limit). Pass 'next' as 'cursor' for more, or use Arrow Flight");
    }
    try (RecordPage page = reading.apply(collection).page(request)) {
      exchange.stream(RecordList.of(page, new RecordCodec(collection.schema())));
    }
  }

  private void count(Exchange exchange) {
    exchange.advise(Remedy.COUNT);
    VectorCollection collection = Consistency.ofScan(exchange).apply(collection(exchange));
    exchange.answer(200, exchange.body(CountRequest.class).applyTo(collection));
  }

  private void facets(Exchange exchange) {
    exchange.advise(Remedy.FACETS);
    VectorCollection collection = Consistency.ofScan(exchange).apply(collection(exchange));
    exchange.stream(exchange.body(FacetCountsRequest.class).applyTo(collection));
  }

  private VectorCollection collection(Exchange exchange) {
    return exchange.collectionIn(database.apply(exchange.caller()));
  }

  private static List<RecordId> ids(Exchange exchange, VectorCollection collection) {
    List<String> texts = exchange.parameters(ID);
    if (texts.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "no query parameter 'id'; expected one or more, as in ?id=1&id=2");
    }
    return texts.stream().map(new IdCodec(collection.schema())::parse).toList();
  }

  private static Projection projection(Exchange exchange) {
    List<String> fields = exchange.parameters(FIELDS);
    if (fields.isEmpty()) {
      return Projection.ALL;
    }
    if (fields.size() > 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "more than one query parameter 'fields'; expected one, as in ?fields="
              + String.join(",", fields));
    }
    String text = fields.get(0);
    return switch (text) {
      case "all" -> Projection.ALL;
      case "id" -> Projection.ID_ONLY;
      case "attributes" -> Projection.ATTRIBUTES;
      default -> new Projection(Projection.Kind.NAMED, List.of(text.split(",", -1)));
    };
  }
}
