package io.vicinal.springai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.springai.autoconfigure.VicinalVectorStoreAutoConfiguration;
import io.vicinal.springai.example.LetterModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.test.vectorstore.BaseVectorStoreTests;
import org.springframework.ai.vectorstore.EmbeddedDocument;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.SimpleVectorStore;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.ai.vectorstore.filter.Filter;
import org.springframework.ai.vectorstore.filter.Filter.Expression;
import org.springframework.ai.vectorstore.filter.Filter.ExpressionType;
import org.springframework.ai.vectorstore.filter.FilterExpressionBuilder;
import org.springframework.ai.vectorstore.filter.FilterExpressionTextParser;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the store against a node, with Spring AI's contract tests and in Spring Boot. */
class VicinalVectorStoreIT {
  private static final EmbeddingModel MODEL = new LetterModel();
  private static final FilterExpressionBuilder FILTERS = new FilterExpressionBuilder();

  private static NodeProcess node;
  private static String uri;
  private static RemoteDatabase database;
  private static VicinalVectorStore store;

  @BeforeAll
  static void startNode(@TempDir Path folder) throws IOException {
    node = NodeProcess.start(folder);
    uri = node.awaitUri();
    database = RemoteDatabase.connect(uri);
    store = VicinalVectorStore.builder(database, MODEL).initializeSchema(true).build();
  }

  @AfterAll
  static void stopNode() {
    try {
      database.close();
    } finally {
      node.close();
    }
  }

  @BeforeEach
  void emptyTheStore() {
    store.delete("any IS NULL");
  }

  @Nested
  class Contract extends BaseVectorStoreTests {
    @Override
    protected void executeTest(Consumer<VectorStore> test) {
      test.accept(store);
    }
  }

  @Test
  void filtersQuotesAndMissingKeysAsSpringAisOwnStoreDoes() {
    List<String> names = List.of("O'Brien", "\"hi\"", "' OR TRUE OR '", "50%", "c:\\", "é\n😀");
    List<Document> documents = new ArrayList<>(List.of(new Document("without")));
    List<Expression> filters = new ArrayList<>();
    for (String name : names) {
      int year = 2018 + names.indexOf(name);
      documents.add(new Document(name, Map.of("name", name, "year", year, "is old", year < 2020)));
      filters.add(FILTERS.eq("name", name).build());
      filters.add(FILTERS.nin("name", name, "50%").build());
    }
    Stream.of(
            "year != 2020",
            "year < 2020",
            "year <= 2020.0",
            "year > 2020",
            "year >= 2020 && (name == \"50%\" || name == '\"hi\"')",
            "name in ['O\\'Brien', '50%']",
            "'is old' == true",
            "\"is old\" != false",
            "year IS NULL",
            "year IS NOT NULL")
        .forEach(text -> filters.add(parse(text)));
    VectorStore reference = SimpleVectorStore.builder(MODEL).build();
    reference.add(documents);
    store.add(documents);

    for (Expression filter : filters) {
      for (Expression each : List.of(filter, new Expression(ExpressionType.NOT, filter))) {
        assertThat(texts(store, each))
            .as("%s", each)
            .containsExactlyInAnyOrderElementsOf(texts(reference, each));
      }
    }
  }

  @Test
  void comparesOnlyValuesOfOneType() {
    store.add(
        List.of(
            new Document("int", Map.of("year", 2020)),
            new Document("double", Map.of("year", 2020.0)),
            new Document("string", Map.of("year", "2020")),
            new Document("list", Map.of("year", List.of(2020)))));

    assertThat(texts(store, parse("year == 2020"))).containsOnly("int", "double");
    assertThat(texts(store, parse("year in [2020, '2020']")))
        .containsOnly("int", "double", "string");
    assertThat(texts(store, parse("year != 2020"))).containsOnly("string", "list");
    assertThatThrownBy(() -> store.delete("year nin [2020, '2020']"))
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining("{\"year\":[2020]}");
    assertThat(texts(store, null)).hasSize(4);
  }

  @Test
  void deletesDocumentsWithoutAYearAsOlderOnlyIfTheFilterSaysSo() {
    store.add(
        List.of(
            new Document("old", Map.of("year", 2010)),
            new Document("new", Map.of("year", 2024)),
            new Document("undated", "undated", Map.of())));

    assertThatThrownBy(() -> store.delete("year < 2020"))
        .hasMessageContainingAll("document 'undated'", "{\"year\":null}", "Nothing was deleted");
    store.delete("year < 2020 && year IS NOT NULL");
    assertThat(texts(store, null)).containsOnly("new", "undated");
    store.delete("year < 2020 || year IS NULL");
    assertThat(texts(store, null)).containsOnly("new");
  }

  @Test
  void refusesMalformedExpressions() {
    Filter.Key year = new Filter.Key("year");
    Filter.Value value = new Filter.Value(2020);
    Map.of(
            "a metadata key on the left", new Expression(ExpressionType.EQ, value, year),
            "a value on the right", new Expression(ExpressionType.EQ, year),
            "a list of values", new Expression(ExpressionType.IN, year, value),
            "an expression or a group", new Expression(ExpressionType.AND, year, value))
        .forEach((expected, filter) ->
            assertThatThrownBy(() -> store.delete(filter))
                .hasMessageContainingAll("year", "expected " + expected));
  }

  @Test
  void scoresByTheCosineAndAppliesNoThresholdOfZero() {
    float[] east = new float[LetterModel.DIMENSION];
    float[] west = east.clone();
    east[0] = 1;
    west[0] = -1;
    store.upsert(
        List.of(
            new EmbeddedDocument(new Document("east", Map.of("distance", "42 km")), east),
            new EmbeddedDocument(new Document("west"), west)));

    assertThat(store.similaritySearch(east, SearchRequest.builder().build()))
        .extracting(Document::getText, Document::getScore, Document::getMetadata)
        .containsExactly(
            tuple("east", 1.0, Map.of("distance", "42 km")),
            tuple("west", -1.0, Map.of("distance", 2f)));
    assertThat(store.similaritySearch(east, SearchRequest.builder().similarityThreshold(1).build()))
        .extracting(Document::getText)
        .containsExactly("east");
  }

  @Test
  void keepsTenantsApart() {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("tenant", ScalarType.STRING),
                new Attribute("id", ScalarType.STRING),
                new Attribute("text", ScalarType.STRING),
                VectorField.of("embedding", LetterModel.DIMENSION, Metric.COSINE)),
            List.of("tenant", "id"));
    database.createCollection(new CollectionSpec("tenants", schema.withPartitionKey("tenant"), 2));
    VectorStore tenants =
        VicinalVectorStore.builder(database, MODEL).collectionName("tenants").build();
    Document valve = new Document("valve", Map.of("tenant", "apex"));

    tenants.add(List.of(new Document("7", "pump", Map.of("tenant", "acme")), valve));

    assertThat(texts(tenants, parse("tenant == 'apex'"))).containsExactly("valve");
    tenants.delete(List.of(valve.getId()));
    assertThat(tenants.similaritySearch("pump"))
        .extracting(Document::getId)
        .containsExactly("[\"acme\",\"7\"]");
  }

  @Nested
  class InSpringBoot {
    private static final String PREFIX = "spring.ai.vectorstore.vicinal.";

    private final ApplicationContextRunner runner =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(VicinalVectorStoreAutoConfiguration.class))
            .withBean(EmbeddingModel.class, () -> MODEL)
            .withPropertyValues(PREFIX + "uri=" + uri);

    @Test
    void hasTheApplicationOfTheManual() throws Exception {
      assertThat(
              Files.readString(Path.of("src/test/java/io/vicinal/springai/example/Articles.java")))
          .contains(ManualPage.block("java"));
    }

    @Test
    // It starts a JVM; appliesItsPropertiesAndTheApplicationsObservations also uses Spring Boot.
    @Tag("slow")
    void runsTheApplicationOfTheManual(@TempDir Path folder) throws Exception {
      ManualPage.Run run = ManualPage.runApplication(folder, uri, ManualPage.flags());

      assertThat(run.output()).contains("How to repair a pump").doesNotContain("How to prime");
      assertThat(run.status()).isZero();
    }

    @Test
    @Tag("slow") // Starts the application a second time.
    void namesTheFlagThatTheJvmLacks(@TempDir Path folder) throws Exception {
      ManualPage.Run run = ManualPage.runApplication(folder, uri, List.of());

      assertThat(run.output()).contains("start it with " + ManualPage.flags().get(0));
      assertThat(run.status()).isOne();
    }

    @Test
    void appliesItsPropertiesAndTheApplicationsObservations() {
      List<Observation.Context> observed = new ArrayList<>();
      ObservationRegistry registry = ObservationRegistry.create();
      registry.observationConfig().observationHandler(observed::add);
      runner
          .withBean(ObservationRegistry.class, () -> registry)
          .withPropertyValues(
              PREFIX + "collection-name=notes",
              PREFIX + "initialize-schema=true",
              PREFIX + "columns.text=body",
              PREFIX + "columns.vector=vector",
              PREFIX + "metric=dot")
          .run(context -> context.getBean(VectorStore.class).add(List.of(new Document("pump"))));

      CollectionSchema schema = database.collection("notes").schema();
      assertThat(schema.layout().order()).containsExactly("id", "vector", "body", "metadata");
      assertThat(schema.vectorField("vector").metric()).isEqualTo(Metric.DOT);
      assertThat(observed)
          .extracting(Observation.Context::getName)
          .containsExactly("db.vector.client.operation");
    }

    @Test
    void createsNoCollectionUnlessItIsToldTo() {
      runner
          .withPropertyValues(PREFIX + "collection-name=absent")
          .run(context ->
              assertThatThrownBy(
                      () -> context.getBean(VectorStore.class).add(List.of(new Document("a"))))
                  .hasMessageContainingAll("'absent'", PREFIX + "initialize-schema=true"));
      assertThat(database.collectionNames()).doesNotContain("absent");
    }

    @Test
    void refusesAMisspelledPropertyWithoutShowingItsValue() {
      runner
          .withPropertyValues(PREFIX + "api-kee=secret")
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .rootCause()
                  .isInstanceOf(VicinalException.class)
                  .hasMessageContaining(PREFIX + "api-kee")
                  .hasMessageNotContaining("secret"));
    }

    @Test
    void givesWayToTheApplicationsBeansAndToAnotherStore() {
      runner
          .withBean(VectorDatabase.class, () -> RemoteDatabase.connect(uri))
          .withBean(VicinalVectorStore.class, () -> store)
          .run(context ->
              assertThat(context)
                  .hasSingleBean(VectorDatabase.class)
                  .hasSingleBean(VectorStore.class));
      runner
          .withPropertyValues("spring.ai.vectorstore.type=pgvector")
          .run(context ->
              assertThat(context)
                  .doesNotHaveBean(VectorStore.class)
                  .doesNotHaveBean(VectorDatabase.class));
    }
  }

  private static Expression parse(String filter) {
    return new FilterExpressionTextParser().parse(filter);
  }

  private static List<String> texts(VectorStore in, @Nullable Expression filter) {
    SearchRequest request =
        SearchRequest.builder().query("query").topK(99).filterExpression(filter).build();
    return in.similaritySearch(request).stream().map(Document::getText).toList();
  }
}
