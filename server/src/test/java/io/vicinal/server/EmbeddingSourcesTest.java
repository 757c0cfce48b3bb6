package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.Attribute;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.TestNode.Answer;
import io.vicinal.server.text.TextIntake;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.SyncPutListener;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Writes to vector fields that declare a source, with models whose vectors are known. */
class EmbeddingSourcesTest {
  private static MockEndpoint endpoint;
  private static TestNode node;
  private static RemoteDatabase database;
  private static String model;
  private static String other;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    endpoint = MockEndpoint.start();
    model = modelIn(endpoint.folder(data.resolve("models/first")));
    other = modelIn(endpoint.folder(data.resolve("models/other"), "'document_prompt': 'other '"));
    node = TestNode.start(data.resolve("node"), "embedding.models=" + data.resolve("models"));
    database = node.connect();
  }

  @AfterAll
  static void stop() {
    database.close();
    node.close();
    endpoint.close();
  }

  @Test
  void embedsEachKindOfWriteOverFlightAndEqualTextsOnce() {
    RemoteCollection films = create("flight");
    int before = endpoint.inputs().size();
    films.upsert(
        List.of(film(1, "Up"), film(2, "Up"), film(3, "Up"), film(4, "Up"), film(5, "Up")));
    assertThat(endpoint.inputs().stream().skip(before)).containsExactly(List.of("Up"));

    films.write(
        List.of(
            new Mutation.Patch(film(1, "Heat")),
            new Mutation.Patch(film(2, " ")),
            new Mutation.Merge(film(6, "Alien"))));
    films.patchWhere(FilterParser.parse("id = 3"), RecordPatch.setting(Map.of("title", "Brazil")));
    films.delete(List.of(RecordId.of(4)));
    films.commit(new TransactionId("once", 1), List.of(new Mutation.Upsert(film(7, "Vertigo"))));
    Staging staging = films.staging();
    StagedPart part =
        staging.stage(List.of(new Mutation.Upsert(film(8, "Rashomon"))), Duration.ofMinutes(5));
    staging.commit(staging.claim("staged"), 1, List.of(part), CommitMode.APPEND);

    assertEmbedded(
        "flight", "title", "v", "Heat", " ", "Brazil", "Up", "Alien", "Vertigo", "Rashomon");
  }

  @Test
  void embedsOverRestAndDescribesTheSourceOnlyAsProperties() {
    create("rest");
    post("rest/records", "{'records': [{'id': 1, 'attributes': {'title': 'Up'}}, {'id': 2}]}");
    post("rest/records/write", "{'changes': [{'merge': {'id': 3, 'attributes': {'title': 'M'}}}]}");
    post("rest/records/patch", "{'filter': 'id = 2', 'patch': {'attributes': {'title': 'Heat'}}}");

    assertEmbedded("rest", "title", "v", "Up", "Heat", "M");
    assertThat(node.get("/v1/collections/rest").body())
        .contains("vicinal.embedding.v.source")
        .doesNotContain("\"source\"", "\"model\"", "splitter");
  }

  @Test
  void storesASentVectorOnlyIfTheWriteNamesItsModel() {
    RemoteCollection films = create("copied");
    VectorRecord own =
        new VectorRecord(
            RecordId.of(1), Map.of("v", DenseVector.of(7, 8, 9)), Map.of("title", "Up"));
    films.withModels(Map.of("v", model)).upsert(List.of(own));
    assertThat(records("copied")).containsExactly(own);

    for (String title : List.of("Heat", "Heat", "Alien", " ")) {
      films.upsert(List.of(own.withAttributes(Map.of("title", title))));
      assertEmbedded("copied", "title", "v", title);
    }
    post(
        "copied/records/patch",
        "{'filter': 'id = 1', 'patch': {'attributes': {'title': 'M'},"
            + " 'vectors': {'v': [7, 8, 9]}}}");
    assertThatThrownBy(() -> films.write(List.of(new Mutation.Patch(own.withAttributes(Map.of())))))
        .hasMessageContaining("without its source 'title'");
    assertEmbedded("copied", "title", "v", "M");
  }

  @Test
  void refusesTheVectorsOfAnotherModel() {
    RemoteCollection earlier = create("models");
    String write = "{'models': {'v': '%s'}, 'records': [{'id': 1, 'vectors': {'v': [1, 2, 3]}}]}";
    assertThat(node.post("/v1/collections/models/records", write.formatted(other)).body())
        .contains("INVALID_CONFIGURATION", model, other);

    database.updateSchema("models", new EmbeddingSource("v", "title", other).changes());

    assertThatThrownBy(() -> earlier.upsert(List.of(film(1, "Up"))))
        .hasMessageContainingAll("Cannot write in schema 0", other);
    assertThat(records("models")).isEmpty();
    post("models/records", write.formatted(other));
  }

  @Test
  void followsRenamesAndEndsWithItsColumn() {
    RemoteCollection earlier = create("renamed");
    post("renamed/schema", "{'changes': [{'op': 'rename', 'path': ['title'], 'name': 'name'}]}");
    post("renamed/schema", "{'changes': [{'op': 'rename', 'path': ['v'], 'name': 'w'}]}");
    earlier.upsert(List.of(film(1, "Up")));
    post("renamed/records", "{'records': [{'id': 2, 'attributes': {'name': 'Heat'}}]}");
    assertEmbedded("renamed", "name", "w", "Up", "Heat");

    post("renamed/schema", "{'changes': [{'op': 'drop', 'path': ['name']}]}");

    assertThat(EmbeddingSource.allIn(earlier.currentSchema())).isEmpty();
    assertThat(records("renamed")).allMatch(record -> record.vectors().containsKey("w"));
  }

  @Test
  void refusesABadDeclarationBeforeAnythingChanges() {
    RemoteCollection films = create("unchanged");
    Map.of(
            "'dimension': 3, 'source': 'year'",
            "expected a string column",
            "'dimension': 3, 'source': 'titel'",
            "which are [title]",
            "'dimension': 3, 'source': 'title', 'model': 'absent'",
            "lacks the model 'absent'",
            "'dimension': 4, 'source': 'title', 'model': '" + model + "'",
            "has dimension 4",
            "'dimension': 3, 'source': 'title', 'nullable': false",
            "nullable",
            "'dimension': 3, 'model': 'alone'",
            "source")
        .forEach((keys, error) -> {
          assertThat(List.of(tryToCreate("bad", keys), tryToAdd("unchanged", "w", keys)))
              .allSatisfy(answer -> assertThat(answer.body()).contains("INVALID_", error));
        });

    assertThat(database.collectionNames()).doesNotContain("bad");
    assertThat(films.currentSchema()).isEqualTo(films.schema());
  }

  @Test
  void aSplitterMakesChunksThatEveryFieldEmbeds() {
    RemoteCollection earlier = createManuals("manuals");
    assertOk(tryToAdd("manuals", "w", source("body")));
    assertOk(tryToAdd("manuals", "t", source("title")));
    String first = "Prime the pump with clean water before you start it.";
    String second = "Close each valve when the pressure has fallen.";
    String change = "{'changes': [{'%s': {'id': 'a', 'attributes': {%s}}}]}";

    post("manuals/documents", change.formatted("upsert", "'body': 'Soon.', 'title': 'Draft'"));
    post(
        "manuals/documents",
        change.formatted("patch", "'body': '" + first + "\\n\\n" + second + "'"));
    post("manuals/documents", change.formatted("patch", "'title': 'Pumps and valves'"));
    post(
        "manuals/records",
        "{'records': [{'id': ['b', 0], 'vectors': {'v': [7, 8, 9]},"
            + " 'attributes': {'body': 'Own.', 'title': ''}}]}");

    assertEmbedded("manuals", "body", "v", first, second, "Own.");
    assertEmbedded("manuals", "body", "w", first, second, "Own.");
    assertEmbedded("manuals", "title", "t", "Pumps and valves", "Pumps and valves", "");
    assertThat(
            node.post("/v1/collections/manuals/records", "{'embed': {'t': 'body'}, 'records': []}")
                .body())
        .contains("whose source is 'title'");

    List<VectorRecord> withDigests =
        records("manuals").stream()
            .filter(chunk -> first.equals(chunk.attributes().get("body")))
            .toList();
    int before = endpoint.inputs().size();
    database.collection("manuals").withModels(Map.of("w", model, "t", model)).upsert(withDigests);
    assertThat(endpoint.inputs()).hasSize(before);

    VectorRecord edited =
        new VectorRecord(withDigests.get(0).id(), Map.of(), Map.of("body", "New."));
    earlier.write(
        List.of(
            new Mutation.Replace(
                edited.id(), List.of(edited), OptionalLong.empty(), Set.of("title"))));
    assertEmbedded("manuals", "title", "t", "Pumps and valves", "");
  }

  @Test
  void anOpenWriterFillsALaterFieldAndOutlivesItsOwn() {
    RemoteCollection earlier = create("running").withModels(Map.of("v", model));
    try (BatchWriter stream = earlier.openWriter()) {
      stream
          .append(List.of(new Mutation.Upsert(film(1, "Up")), new Mutation.Upsert(film(2, "Up"))))
          .join();
      setProperty("running", "vicinal.embedding.w.backfill", "manual");
      assertOk(tryToAdd("running", "w", source("title")));
      database.updateSchema(
          "running",
          List.of(
              new SchemaChange.Rename(List.of("title"), "name"),
              new SchemaChange.Widen(List.of("year"), ScalarType.INT64)));

      stream.append(List.of(new Mutation.Upsert(film(3, "Alien")))).join();
      earlier.write(List.of(new Mutation.Patch(film(1, "Heat"))));
      earlier.patchWhere(
          FilterParser.parse("title = 'Up'"),
          RecordPatch.setting(Map.of("title", "Brazil", "year", 1985)));
      Staging staging = earlier.staging();
      StagedPart part =
          staging.stage(List.of(new Mutation.Upsert(film(4, "M"))), Duration.ofMinutes(5));
      staging.commit(staging.claim("staged"), 1, List.of(part), CommitMode.APPEND);
      for (String field : List.of("v", "w")) {
        assertEmbedded("running", "name", field, "Heat", "Brazil", "Alien", "M");
      }
      assertThat(records("running"))
          .extracting(record -> record.attributes().get("year"))
          .contains(1985L);

      post("running/schema", "{'changes': [{'op': 'drop', 'path': ['v']}]}");
      int before = endpoint.inputs().size();
      stream.append(List.of(new Mutation.Upsert(film(3, "Ran")))).join();
      earlier.delete(List.of(RecordId.of(4)));
      earlier.write(List.of(new Mutation.Patch(withOwnVector(1, "").withAttributes(Map.of()))));
      assertThat(endpoint.inputs().stream().skip(before)).containsExactly(List.of("Ran"));
    }
    assertEmbedded("running", "name", "w", "Heat", "Brazil", "Ran");
  }

  @Test
  void refusesAWriterFromBeforeTheFirstSourceOfItsField() {
    assertOk(tryToCreate("declared", "'dimension': 3, 'nullable': true"));
    setProperty("declared", "embedding.v.model", other);
    RemoteCollection earlier = database.collection("declared");
    setProperty("declared", "embedding.v.model", model);
    database.updateSchema("declared", new EmbeddingSource("v", "title", model).changes());

    assertThatThrownBy(() -> earlier.upsert(List.of(withOwnVector(1, "Up"))))
        .hasMessageContaining("Cannot write in schema 0");
    assertThat(records("declared")).isEmpty();
  }

  @Test
  void anEarlierWriterOfChunksPaysOnlyForNewTextsAndKeepsLaterColumns() {
    RemoteCollection earlier = createManuals("rewritten");
    assertOk(tryToAdd("rewritten", "w", source("body")));
    database.addAttributes("rewritten", List.of(new Attribute("owner", ScalarType.STRING)));
    earlier.write(List.of(document(earlier, Set.of(), "One.", "Two.")));
    post(
        "rewritten/records/patch",
        "{'filter': 'n >= 0', 'patch': {'attributes': {'owner': 'me'}}}");

    int before = endpoint.inputs().size();
    earlier.write(List.of(document(earlier, Set.of("title"), "New.", "Two.")));
    setProperty("rewritten", "chunking.vector", "w");
    post("rewritten/schema", "{'changes': [{'op': 'drop', 'path': ['v']}]}");
    earlier.write(List.of(document(earlier, Set.of("n", "body", "v"), "Ignored.")));

    assertThat(endpoint.inputs().stream().skip(before))
        .containsExactly(List.of("New."), List.of("New."));
    assertEmbedded("rewritten", "body", "w", "New.", "Two.");
    assertThat(records("rewritten")).allMatch(chunk -> chunk.attributes().containsKey("owner"));
  }

  @Test
  void reusesNoVectorOfAFieldWhoseModelWasChangedInPlace() {
    RemoteCollection manuals = createManuals("inplace");
    assertOk(tryToAdd("inplace", "w", source("body")));
    manuals.write(List.of(document(manuals, Set.of(), "One.")));
    database.updateSchema("inplace", new EmbeddingSource("w", "body", other).changes());

    int before = endpoint.inputs().size();
    manuals.write(List.of(document(manuals, Set.of(), "One.")));

    assertThat(endpoint.inputs().stream().skip(before)).containsExactly(List.of("other One."));
  }

  @Test
  void aLenientSourceFillsWhatIsMissingAndStopsNoWriter() {
    create("lenient");
    setProperty("lenient", "vicinal.embedding.v.mode", "lenient");
    RemoteCollection films = database.collection("lenient");
    films.upsert(List.of(withOwnVector(1, "Own"), film(2, "Up")));
    assertThat(records("lenient")).contains(withOwnVector(1, "Own"));
    post("lenient/records/patch", "{'filter': 'id = 1', 'patch': {'attributes': {'title': 'M'}}}");
    assertEmbedded("lenient", "title", "v", "M", "Up");

    try (BatchWriter stream = films.openWriter()) {
      stream.append(List.of(new Mutation.Upsert(film(1, "Heat")))).join();
      setProperty("lenient", "embedding.v.model", "absent");
      stream.append(List.of(new Mutation.Upsert(film(1, "Ran")))).join();
    }
    films.write(List.of(new Mutation.Patch(withOwnVector(2, "").withAttributes(Map.of()))));

    assertThat(records("lenient"))
        .containsExactlyInAnyOrder(film(1, "Ran"), withOwnVector(2, "Up"));
    assertThatThrownBy(() -> setProperty("lenient", "vicinal.embedding.v.mode", "lax"))
        .hasMessageContaining("expected 'strict' or 'lenient'");
  }

  @Test
  void aLenientSourceLogsEachBatchThatItsEndpointFails() {
    RemoteCollection films = createLenient("outage");
    films.upsert(List.of(film(1, "Up")));
    Logger logger = (Logger) LoggerFactory.getLogger(TextIntake.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    // An earlier test may have configured another level for the whole process.
    logger.setLevel(Level.WARN);
    logger.addAppender(events);

    try (BatchWriter stream = films.openWriter()) {
      endpoint.thenResponds(401, "{}", Map.of());
      post("outage/records/patch", "{'filter': 'id = 1', 'patch': {'attributes': {'title': 'M'}}}");
      endpoint.thenResponds(503, "{}", Map.of());
      stream.append(List.of(new Mutation.Upsert(film(2, "Ran")))).join();
      assertThat(records("outage")).containsExactlyInAnyOrder(film(1, "M"), film(2, "Ran"));
      stream
          .append(List.of(new Mutation.Upsert(film(1, "M")), new Mutation.Upsert(film(2, "Ran"))))
          .join();
    } finally {
      logger.detachAppender(events);
      logger.setLevel(null);
    }

    assertEmbedded("outage", "title", "v", "M", "Ran");
    assertThat(events.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            first -> assertThat(first).contains("'outage'", "401"),
            second -> assertThat(second).contains("record 2", "no 'v'", "503"));
  }

  @Test
  void theJavaClientLogsTheWarningOfEachKindOfWrite() {
    Map<String, Consumer<RemoteCollection>> writes =
        Map.of(
            "put", films -> films.upsert(List.of(film(1, "Up"))),
            "stage",
                films ->
                    films
                        .staging()
                        .stage(List.of(new Mutation.Upsert(film(1, "Up"))), Duration.ofMinutes(5)),
            "patch",
                films ->
                    films.patchWhere(
                        FilterParser.parse("id = 1"), RecordPatch.setting(Map.of("title", "Up"))));
    Logger logger = (Logger) LoggerFactory.getLogger("io.vicinal.client.NodeWarnings");
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(events);

    try {
      writes.forEach((kind, write) -> {
        RemoteCollection films = createLenient("warned_" + kind);
        events.list.clear();
        endpoint.thenResponds(503, "{}", Map.of());
        write.accept(films);
        assertThat(events.list).singleElement().asString().contains(films.name(), "vector in [v]");
      });
    } finally {
      logger.detachAppender(events);
      logger.setLevel(null);
    }
  }

  @Test
  @SuppressWarnings("try") // FlightClient.close() can be interrupted.
  void releasedClientsGetNoWarningBecauseTheyRefuseNewKeys() throws Exception {
    RemoteCollection films = createLenient("released");
    endpoint.thenResponds(503, "{}", Map.of());
    try (FlightClient plain =
            FlightClient.builder(films.allocator(), new Location(node.node().flightUri())).build();
        VectorSchemaRoot batch = batchOf(films, 1);
        SyncPutListener results = new SyncPutListener()) {
      var stream = plain.startPut(FlightDescriptor.path("released"), batch, results);
      stream.putNext();
      stream.completed();
      try (PutResult result = results.read()) {
        assertThat(
                StandardCharsets.UTF_8
                    .decode(result.getApplicationMetadata().nioBuffer())
                    .toString())
            .contains("upserted")
            .doesNotContain("warning");
      }
      stream.getResult();
    }
    assertThat(records("released")).containsExactly(film(0, "film 0"));
  }

  @Test
  void aReceiptCountsTheVectorsOfLaterFields() {
    RemoteCollection films = create("grown");
    Duration keep = Duration.ofMinutes(5);
    try (VectorSchemaRoot batch = batchOf(films, 1)) {
      assertThat(films.staging().stageWithReceipt(batch, keep).addedRowBytes()).isZero();

      assertOk(tryToAdd("grown", "w", source("title")));

      assertThat(films.staging().stageWithReceipt(batch, keep).addedRowBytes())
          .isEqualTo(3 * Float.BYTES);
    }
  }

  @Test
  void aWriterOfSegmentsGetsVectorsFromTheNodeOrOneWarning() {
    RemoteCollection films = createLenient("fetched");
    List<String> warnings = new ArrayList<>();
    try (VectorSchemaRoot batch = batchOf(films, 600)) {
      endpoint.thenResponds(503, "{}", Map.of());
      new NodeEmbedding(films, warnings::add).fill(batch);
      assertThat(batch.getVector("v").getNullCount()).isEqualTo(600);

      new NodeEmbedding(films, warnings::add).fill(batch);

      assertThat(warnings).singleElement().asString().contains("without a new vector in [v]");
      assertThat(WriteBatches.of(films.schema()).decode(batch))
          .map(each -> ((Mutation.Upsert) each).record())
          .allSatisfy(film ->
              assertThat(film.vectors())
                  .containsEntry("v", DenseVector.of(MockEndpoint.vector("film " + film.id()))));
    }
  }

  @Test
  void aWriterOfSegmentsOutlastsTheDropOfItsField() {
    create("outlasted");
    assertOk(tryToAdd("outlasted", "w", source("title")));
    setProperty("outlasted", "vicinal.embedding.w.replaces", "v");
    RemoteCollection films = database.collection("outlasted");
    database.updateSchema("outlasted", List.of(new SchemaChange.Drop("w")));

    try (VectorSchemaRoot batch = batchOf(films, 1)) {
      new NodeEmbedding(films, warning -> {}).fill(batch);
      assertThat(batch.getVector("w").getNullCount()).isZero();
    }
  }

  @Test
  void theLenientSourceOfAFormerFieldOfChunksLapses() {
    createManuals("moved");
    setProperty("moved", "vicinal.embedding.v.mode", "lenient");
    assertOk(tryToAdd("moved", "w", source("body")));
    setProperty("moved", "chunking.vector", "w");

    post("moved/documents", "{'changes': [{'upsert': {'id': 'a', 'attributes': {'body': 'A.'}}}]}");

    assertThat(records("moved").get(0).vectors()).containsOnlyKeys("w");
  }

  @Test
  void reusesOnlyTheVectorsOfAFieldThatWasAddedWithItsSource() {
    createManuals("reused");
    assertOk(tryToAdd("reused", "w", source("body")));
    assertOk(tryToAdd("reused", "plain", "'dimension': 3, 'nullable': true"));
    post(
        "reused/records",
        "{'models': {'w': '"
            + model
            + "'}, 'records': [{'id': ['a', 0],"
            + " 'vectors': {'w': [7, 8, 9], 'plain': [7, 8, 9]}, 'attributes': {'body': 'A.'}}]}");
    List<SchemaChange> changes = new ArrayList<>();
    changes.add(new SchemaChange.Rename(List.of("plain"), "late"));
    changes.addAll(new EmbeddingSource("late", "body", model).changes());
    changes.add(new SchemaChange.Add(VectorField.of("more", 3, Metric.DOT).asNullable()));
    database.updateSchema("reused", changes);
    RemoteCollection manuals = database.collection("reused");

    manuals.write(List.of(document(manuals, Set.of(), "A.")));
    post(
        "reused/documents", "{'changes': [{'upsert': {'id': 'a', 'attributes': {'body': 'A.'}}}]}");

    assertEmbedded("reused", "body", "late", "A.");
    assertThat(records("reused").get(0).vectors()).containsEntry("w", DenseVector.of(7, 8, 9));
  }

  private static Mutation document(
      RemoteCollection manuals, Set<String> inherited, String... texts) {
    DocumentKey key = DocumentKey.of(manuals.schema());
    List<VectorRecord> chunks = new ArrayList<>();
    for (String text : texts) {
      chunks.add(
          new VectorRecord(
              key.chunk(RecordId.of("a"), chunks.size()), Map.of(), Map.of("body", text)));
    }
    return new Mutation.Replace(chunks.get(0).id(), chunks, OptionalLong.empty(), inherited);
  }

  private static VectorRecord withOwnVector(long id, String title) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of(7, 8, 9)), Map.of("title", title));
  }

  private static void setProperty(String name, String key, String value) {
    database.updateSchema(name, List.of(new SchemaChange.SetProperty(key, Optional.of(value))));
  }

  private static void assertEmbedded(String name, String column, String field, String... texts) {
    List<String> found = new ArrayList<>();
    for (VectorRecord record : records(name)) {
      String text = String.valueOf(record.attributes().get(column));
      assertThat(record.vectors().get(field))
          .as(text)
          .isEqualTo(text.isBlank() ? null : DenseVector.of(MockEndpoint.vector(text)));
      found.add(text);
    }
    assertThat(found).containsExactlyInAnyOrder(texts);
  }

  private static List<VectorRecord> records(String name) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = database.collection(name).scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private static VectorRecord film(long id, String title) {
    return new VectorRecord(RecordId.of(id), Map.of(), Map.of("title", title));
  }

  private static String source(String column) {
    return "'dimension': 3, 'source': '%s', 'model': '%s'".formatted(column, model);
  }

  private static RemoteCollection create(String name) {
    assertOk(tryToCreate(name, source("title")));
    return database.collection(name);
  }

  private static RemoteCollection createLenient(String name) {
    create(name);
    setProperty(name, "vicinal.embedding.v.backfill", "manual");
    setProperty(name, "vicinal.embedding.v.mode", "lenient");
    return database.collection(name);
  }

  private static VectorSchemaRoot batchOf(RemoteCollection films, int rows) {
    return WriteBatches.of(films.schema())
        .encode(
            IntStream.range(0, rows)
                .<Mutation>mapToObj(id -> new Mutation.Upsert(film(id, "film " + id)))
                .toList(),
            films.allocator());
  }

  private static RemoteCollection createManuals(String name) {
    String definition =
        """
        {'name': '%s', 'primaryKey': ['doc', 'n'], 'partitionKey': 'doc',
         'vectors': {'v': {'metric': 'dot', %s, 'splitter': {'tokens': 16, 'overlap': 0}}},
         'attributes': {'doc': 'string', 'n': 'int64', 'body': 'string', 'title': 'string'}}
        """
            .formatted(name, source("body"));
    assertOk(node.post("/v1/collections", definition));
    return database.collection(name);
  }

  private static Answer tryToCreate(String name, String keys) {
    String definition =
        """
        {'name': '%s', 'shards': 2, 'vectors': {'v': {'metric': 'dot', %s}},
         'attributes': {'title': 'string', 'year': 'int32'}}
        """
            .formatted(name, keys);
    return node.post("/v1/collections", definition);
  }

  private static Answer tryToAdd(String name, String field, String keys) {
    return node.post(
        "/v1/collections/" + name + "/schema",
        "{'changes': [{'op': 'add', 'path': ['%s'], 'vector': {'metric': 'dot', %s}}]}"
            .formatted(field, keys));
  }

  private static void post(String path, String body) {
    assertOk(node.post("/v1/collections/" + path, body));
  }

  private static void assertOk(Answer answer) {
    assertThat(answer.status()).as(answer.body()).isLessThan(300);
  }

  private static String modelIn(Path folder) {
    try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
      return embedder.model().name();
    }
  }
}
