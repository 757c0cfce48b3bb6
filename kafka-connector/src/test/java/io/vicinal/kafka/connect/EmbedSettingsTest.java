package io.vicinal.kafka.connect;

import static io.vicinal.kafka.Texts.MEAL;
import static io.vicinal.kafka.Texts.MEANING;
import static io.vicinal.kafka.Texts.STOCKS;
import static io.vicinal.kafka.Texts.assertEmbedded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.client.internal.NameHistory;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.Texts;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(Platform.Shared.class)
class EmbedSettingsTest {
  @Test
  // reportsTheRecordWhoseTextTheEndpointRefuses also embeds in a task and reports a record.
  @Tag("slow")
  void embedsWhatAConverterHasReadAndReportsARecordWithoutText(Platform platform) {
    Books books = Texts.books(platform, MEANING, VectorField.of("body", 384, Metric.COSINE));
    Map<String, String> embed = Map.of("vicinal.embed", "title=meaning, doc.body=body");

    try (FakeWorker worker = new FakeWorker(books, embed, 0)) {
      worker.puts();
      assertThat(books.collection().schema().layout().properties()).hasSize(2);
      worker.reads("a", Map.of("title", MEAL, "doc", Map.of("body", STOCKS)));
      worker.reads("b", Map.of("title", MEAL)).puts();

      assertThat(worker.reported).containsOnlyKeys(1L);
      assertThat(worker.reported.get(1L)).contains("field 'doc.body' is missing");
    }
    assertThat(books.records()).containsOnlyKeys("a");
    assertEmbedded(books.records().get("a"), "meaning", MEAL);
    assertEmbedded(books.records().get("a"), "body", STOCKS);

    Map<String, String> wrong = FakeWorker.properties(books);
    wrong.put("vicinal.embed", "title");
    assertThatThrownBy(() -> new VicinalSinkConnector().start(wrong))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("vicinal.embed is 'title'; expected FIELD=VECTOR_FIELD");
    platform.dropCollections();
  }

  @Test
  void stallsWhileItsEndpointFailsAndRepeatsNoRequestThatSucceeded(
      Platform platform, @TempDir Path folder) throws IOException {
    Books books = Texts.books(platform, VectorField.of("v", MockEndpoint.DIMENSION, Metric.COSINE));
    try (MockEndpoint endpoint = MockEndpoint.start();
        CapturedLog log = CapturedLog.open();
        FakeWorker worker = worker(books, endpoint.folder(folder, "'max_texts': 2"))) {
      worker.puts();
      endpoint.thenEmbeds().thenHangsUp().thenResponds(401, MockEndpoint.KEY, Map.of());
      endpoint.thenResponds(429, "slow down, " + MockEndpoint.KEY, Map.of());
      endpoint.thenResponds(403, MockEndpoint.KEY, Map.of());
      List.of("a", "b", "c").forEach(id -> worker.reads(id, Map.of("title", id)));
      worker.reads("again", Map.of("title", "a"));

      for (int attempt = 0; attempt < 4; attempt++) {
        worker.putsAfter(Duration.ofSeconds(10));
        assertThat(books.records()).isEmpty();
      }
      worker.putsAfter(Duration.ofSeconds(10));

      assertThat(Texts.vectors(books.records().get("c")))
          .containsEntry("v", DenseVector.of(MockEndpoint.vector("c")));
      assertThat(endpoint.inputs())
          .hasSize(6)
          .containsOnlyOnce(List.of("a", "b"))
          .endsWith(List.of("c"));
      assertThat(String.join("\n", log.lines()))
          .contains("stalled: attempt 3", "refuses the key", "denies access (403)")
          .doesNotContain(MockEndpoint.KEY);

      endpoint.thenResponds(200, "{'data': [{'index': 0, 'embedding': [1, 2]}]}", Map.of());
      assertThatThrownBy(() -> worker.reads("d", Map.of("title", "d")).puts())
          .hasMessageContaining("a vector of dimension 2; expected 3");
      assertThat(worker.reported).isEmpty();
    }
    assertThat(books.records()).containsOnlyKeys("a", "b", "c", "again");
    platform.dropCollections();
  }

  @Test
  // stallsWhileItsEndpointFailsAndRepeatsNoRequestThatSucceeded also gets the status 429.
  @Tag("slow")
  void getsPastAQuotaWithFewerTextsInARequest(Platform platform, @TempDir Path folder)
      throws IOException {
    Books books = Texts.books(platform, VectorField.of("v", MockEndpoint.DIMENSION, Metric.COSINE));
    List<String> ids = List.of("a", "b", "c");

    try (MockEndpoint endpoint =
            MockEndpoint.start().refuses(texts -> texts.size() > 2, 429, "{}");
        CapturedLog log = CapturedLog.open()) {
      for (int most : List.of(3, 2)) {
        assertThat(books.records()).isEmpty();
        try (FakeWorker worker = worker(books, endpoint.folder(folder, "'max_texts': " + most))) {
          worker.puts();
          ids.forEach(id -> worker.reads(id, Map.of("title", id)));
          worker.puts();
        }
      }
      assertThat(log.lines()).anyMatch(line -> line.contains("lower 'max_texts'"));
    }

    for (String id : ids) {
      assertThat(Texts.vectors(books.records().get(id)))
          .containsEntry("v", DenseVector.of(MockEndpoint.vector(id)));
    }
    platform.dropCollections();
  }

  @Test
  void reportsTheRecordWhoseTextTheEndpointRefuses(Platform platform, @TempDir Path folder)
      throws IOException {
    Books books = Texts.books(platform, VectorField.of("v", MockEndpoint.DIMENSION, Metric.COSINE));
    try (MockEndpoint endpoint = MockEndpoint.start().refusesTextsWith("taboo");
        FakeWorker worker = worker(books, endpoint.folder(folder, "'max_texts': 2"))) {
      worker.puts();
      List.of("a", "b", "c", "taboo", "d").forEach(id -> worker.reads(id, Map.of("title", id)));
      worker.puts();

      assertThat(worker.reported).containsOnlyKeys(3L);
      assertThat(worker.reported.get(3L)).contains("offset 3: record taboo", "not allowed");
    }
    assertThat(books.records()).containsOnlyKeys("a", "b", "c", "d");
    assertThat(Texts.vectors(books.records().get("c")))
        .containsEntry("v", DenseVector.of(MockEndpoint.vector("c")));
    platform.dropCollections();
  }

  @Test
  void embedsADeclaredSourceOnTheWorkerWithoutAnOption(Platform platform) throws IOException {
    Books books = Texts.books(platform, Texts.MEANING.asNullable());
    books.alter(new EmbeddingSource("meaning", "title", EmbeddingSource.BUILT_IN_MODEL)::applyTo);
    // A backfill would embed on the node.
    SchemaChange manual =
        new SchemaChange.SetProperty("vicinal.embedding.later.backfill", Optional.of("manual"));
    platform.database().updateSchema(books.name(), List.of(manual));
    String before = platform.embeddedTexts();

    try (FakeWorker worker = new FakeWorker(books, Map.of(), 0)) {
      worker.puts();
      worker.reads("a", Map.of("title", MEAL));
      worker.reads("b", Map.of("title", MEAL, "meaning", Collections.nCopies(384, 1f))).puts();
      books.alter(schema ->
          new EmbeddingSource("later", "title", EmbeddingSource.BUILT_IN_MODEL)
              .applyTo(schema.withColumns(List.of(Texts.MEANING.named("later").asNullable()))));
      worker.reads("c", Map.of("title", STOCKS)).puts();
    }

    assertEmbedded(books.records().get("a"), "meaning", MEAL);
    assertEmbedded(books.records().get("b"), "meaning", MEAL);
    assertEmbedded(books.records().get("c"), "meaning", STOCKS);
    assertEmbedded(books.records().get("c"), "later", STOCKS);
    assertThat(platform.embeddedTexts()).isEqualTo(before);
    platform.dropCollections();
  }

  @Test
  @Tag("slow") // embedsADeclaredSourceOnTheWorkerWithoutAnOption also gets a new source.
  void goesOnAndStartsAgainAfterARenameAndANewSource(Platform platform) {
    Books books = Texts.books(platform, Texts.MEANING.asNullable());
    platform
        .database()
        .updateSchema(books.name(), List.of(new SchemaChange.Rename(List.of("title"), "name")));
    NameHistory past = new NameHistory();
    past.followOrRestart(books.collection());
    assertThat(past.withFormerNames(books.collection())).hasSize(1);

    books.alter(new EmbeddingSource("meaning", "name", EmbeddingSource.BUILT_IN_MODEL)::applyTo);
    past.followOrRestart(books.collection());
    try (FakeWorker worker = new FakeWorker(books, Map.of(), 0)) {
      worker.puts();
      worker.reads("a", Map.of("name", MEAL)).puts();
    }

    assertThat(past.withFormerNames(books.collection())).isEmpty();
    assertEmbedded(books.records().get("a"), "meaning", MEAL);
    platform.dropCollections();
  }

  @Test
  void goesOnThroughAChangeToAModelThatOnlyTheNodeHas(Platform platform, @TempDir Path folder)
      throws IOException {
    Books books = Texts.books(platform, VectorField.of("v", 3, Metric.COSINE));
    try (MockEndpoint endpoint = MockEndpoint.start();
        FakeWorker worker = worker(books, endpoint.folder(folder))) {
      worker.puts();
      books.alter(schema ->
          new EmbeddingSource("meaning", "title", EmbeddingSource.BUILT_IN_MODEL)
              .applyTo(schema.withColumns(List.of(Texts.MEANING.asNullable()))));
      worker.reads("a", Map.of("title", MEAL)).puts();
      assertThat(Objects.requireNonNull(books.records().get("a")).vectors())
          .containsOnlyKeys("v", "meaning");

      platform.database().updateSchema(books.name(), List.of(new SchemaChange.Drop(List.of("v"))));
      worker.reads("b", Map.of("title", STOCKS)).puts();
      assertThat(endpoint.inputs()).containsExactly(List.of(MEAL));
    }

    assertEmbedded(books.records().get("a"), "meaning", MEAL);
    assertEmbedded(books.records().get("b"), "meaning", STOCKS);
    platform.dropCollections();
  }

  @Test
  @Tag("slow") // commitsAtSoManyRowsBytesOrAfterTheInterval also ends a batch by its bytes.
  void countsTheVectorsThatTheNodeAddsToMessagesWithFormerNames(Platform platform) {
    Books books = Texts.books(platform, VectorField.of("v", 3, Metric.COSINE).asNullable());
    platform
        .database()
        .updateSchema(books.name(), List.of(new SchemaChange.Rename(List.of("title"), "name")));
    books.alter(schema ->
        new EmbeddingSource("meaning", "name", EmbeddingSource.BUILT_IN_MODEL)
            .applyTo(schema.withColumns(List.of(MEANING.asNullable()))));

    try (FakeWorker worker = new FakeWorker(books, Map.of("vicinal.batch.bytes", "3000"), 0)) {
      worker.puts();
      List.of("a", "b", "c").forEach(key -> worker.reads(key, Map.of("title", MEAL)));
      worker.putsAfter(Duration.ZERO);

      assertThat(books.records()).containsOnlyKeys("a", "b");
    }
    platform.dropCollections();
  }

  private static FakeWorker worker(Books books, Path model) {
    return new FakeWorker(
        books, Map.of("vicinal.embed", "title=v", "vicinal.embed.model", model.toString()), 0);
  }
}
