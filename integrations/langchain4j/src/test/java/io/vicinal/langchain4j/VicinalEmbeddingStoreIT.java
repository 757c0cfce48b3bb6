package io.vicinal.langchain4j;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.EmbeddingStoreAddAllContract;
import dev.langchain4j.store.embedding.EmbeddingStoreRemoveAllContract;
import dev.langchain4j.store.embedding.EmbeddingStoreWithFilteringIT;
import dev.langchain4j.store.embedding.EmbeddingStoreWithRemovalIT;
import dev.langchain4j.store.embedding.filter.Filter;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the store against a node, with LangChain4j's contract tests and with awkward metadata. */
class VicinalEmbeddingStoreIT {
  private static final EmbeddingModel MODEL = new LetterModel();
  private static final Embedding QUERY = MODEL.embed("query").content();

  private static Node node;
  private static RemoteDatabase database;
  private static VicinalEmbeddingStore store;

  @BeforeAll
  static void startNode(@TempDir Path data) {
    List<Setting> settings =
        List.of(
            new Setting("data.directory", data.toString(), "test"),
            new Setting("rest.port", "0", "test"),
            new Setting("flight.port", "0", "test"),
            new Setting("search.warm-up", "0s", "test"));
    node = Node.start(NodeConfiguration.of(Settings.of(settings)));
    database = RemoteDatabase.connect(node.flightUri());
    store = VicinalEmbeddingStore.builder(database, "segments").build();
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
    store.removeAll();
  }

  /** Its superclasses include {@code EmbeddingStoreIT}. */
  @Nested
  class FilteringContract extends EmbeddingStoreWithFilteringIT {
    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return store;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }

    @Override
    protected boolean supportsContains() {
      return true;
    }
  }

  @Nested
  @Tag("slow") // Repeats the contract on a collection with a partition key.
  class PartitionedContract extends FilteringContract {
    @BeforeAll
    static void createCollection() {
      create("partitioned", "tenant", List.of("id"));
    }

    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return VicinalEmbeddingStore.builder(database, "partitioned").build();
    }

    @Override
    protected void clearStore() {
      embeddingStore().removeAll();
    }
  }

  @Nested
  class RemovalContract extends EmbeddingStoreWithRemovalIT
      implements EmbeddingStoreAddAllContract, EmbeddingStoreRemoveAllContract {
    @Override
    public EmbeddingStore<TextSegment> embeddingStore() {
      return store;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }
  }

  @Test
  void runsTheExampleOfTheManual() throws IOException {
    String page = Files.readString(Path.of("../../docs/java/langchain4j.md"));
    String example = page.split("```java\n", -1)[1].split("```", -1)[0];
    assertThat(Path.of("src/test/java/io/vicinal/langchain4j/ManualExample.java"))
        .content()
        .containsIgnoringWhitespaces(example);

    assertThat(ManualExample.run(node.flightUri(), MODEL)).isEqualTo("How to repair a pump");
  }

  @Test
  void filtersQuotesWildcardsAndMissingKeysAsLangChain4jDoes() {
    List<String> awkward =
        List.of(
            "O'Brien", "\"hi\"", "' OR TRUE OR '", "50%", "a_b", "axb", "c:\\", "`a`.b", "é\n😀");
    List<TextSegment> segments = new ArrayList<>(List.of(TextSegment.from("without")));
    List<Filter> filters = new ArrayList<>(List.of(metadataKey("name").isNotIn(awkward)));
    for (String text : awkward) {
      segments.add(TextSegment.from(text, new Metadata().put("name", text).put(text, 1)));
      filters.add(metadataKey("name").isEqualTo(text));
      filters.add(metadataKey("name").isLessThan(text));
      filters.add(metadataKey("name").containsString(text.substring(1)));
      filters.add(metadataKey(text).isNotEqualTo(1));
    }
    add(store, segments);

    for (Filter filter : filters.stream().flatMap(f -> Stream.of(f, Filter.not(f))).toList()) {
      assertThat(search(store, filter))
          .as("%s", filter)
          .extracting(EmbeddingMatch::embedded)
          .containsExactlyInAnyOrderElementsOf(
              segments.stream().filter(each -> filter.test(each.metadata())).toList());
    }
  }

  @Test
  void comparesNumbersOfAllClassesButNoStringWithANumber() {
    add(
        store,
        List.of(
            TextSegment.from("int", new Metadata().put("year", 2020)),
            TextSegment.from("double", new Metadata().put("year", 2020.0)),
            TextSegment.from("string", new Metadata().put("year", "2020")),
            TextSegment.from("without")));
    Filter otherYears = metadataKey("year").isNotEqualTo(2020L);

    assertThat(texts(metadataKey("year").isEqualTo(2020f))).containsOnly("int", "double");
    assertThat(texts(metadataKey("year").containsString("20"))).containsOnly("string");
    assertThat(texts(otherYears)).containsOnly("string", "without");
    assertThatThrownBy(() -> store.removeAll(otherYears))
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining("{\"year\":\"2020\"}");
    assertThat(texts(null)).hasSize(4);

    store.removeAll(metadataKey("year").isNotIn(List.of(2020, "2020")));
    assertThat(texts(null)).containsOnly("int", "double", "string");
  }

  @Test
  void returnsValuesThatMetadataCannotHoldAsJsonText() {
    store.add("a", QUERY);
    String metadata = "{\"seen\": true, \"tags\": [\"x\", 1], \"none\": null, \"year\": 2020}";
    VectorRecord record =
        VectorRecord.of(RecordId.of("a"), "embedding", DenseVector.of(QUERY.vector()))
            .withAttributes(Map.of("text", "from Python", "metadata", metadata));
    database.collection("segments").upsert(List.of(record));

    assertThat(search(store, null).get(0).embedded().metadata().toMap())
        .isEqualTo(Map.of("seen", "true", "tags", "[\"x\",1]", "year", 2020));
  }

  @Test
  void refusesWhatItCannotStoreOrSend() {
    store.add(QUERY);
    TextSegment halfALetter = TextSegment.from("a", new Metadata().put("k", "\ud83d"));

    assertThatThrownBy(() -> search(store, any -> true))
        .hasMessageContaining("MetadataFilterBuilder");
    assertThatThrownBy(() -> store.add(Embedding.from(new float[] {1, 2, 3})))
        .hasMessageContainingAll("3", "32");
    assertThatThrownBy(() -> store.add(QUERY, halfALetter)).hasMessageContaining("surrogate");
    assertThat(search(store, null)).hasSize(1);
  }

  @Test
  void keepsTenantsApart() {
    create("tenants", "tenant", List.of("tenant", "id"));
    VicinalEmbeddingStore tenants = VicinalEmbeddingStore.builder(database, "tenants").build();
    TextSegment acme = TextSegment.from("pump", Metadata.from("tenant", "acme"));
    TextSegment apex = TextSegment.from("valve", Metadata.from("tenant", "apex"));

    tenants.addAll(List.of("7", "7"), List.of(QUERY, QUERY), List.of(acme, apex));
    String generated = tenants.add(QUERY, acme);

    assertThat(search(tenants, metadataKey("tenant").isEqualTo("acme")))
        .extracting(EmbeddingMatch::embeddingId)
        .containsExactlyInAnyOrder("[\"acme\",\"7\"]", generated);
    assertThatThrownBy(() -> tenants.remove("7"))
        .hasMessageContainingAll("[\"acme\",\"7\"]", "[\"apex\",\"7\"]");
    tenants.removeAll(metadataKey("tenant").isEqualTo("apex"));
    tenants.remove("7");
    assertThat(search(tenants, null))
        .extracting(EmbeddingMatch::embeddingId)
        .containsExactly(generated);
    tenants.removeAll();
    assertThat(search(tenants, null)).isEmpty();
  }

  private static void create(String name, String partitionKey, List<String> key) {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute(partitionKey, ScalarType.STRING),
                new Attribute("id", ScalarType.STRING),
                new Attribute("text", ScalarType.STRING),
                new Attribute("metadata", ScalarType.JSON),
                VectorField.of("embedding", LetterModel.DIMENSION, Metric.COSINE)),
            key);
    database.createCollection(new CollectionSpec(name, schema.withPartitionKey(partitionKey), 2));
  }

  private static void add(EmbeddingStore<TextSegment> to, List<TextSegment> segments) {
    to.addAll(MODEL.embedAll(segments).content(), segments);
  }

  private static List<String> texts(@Nullable Filter filter) {
    return search(store, filter).stream().map(match -> match.embedded().text()).toList();
  }

  private static List<EmbeddingMatch<TextSegment>> search(
      EmbeddingStore<TextSegment> in, @Nullable Filter filter) {
    EmbeddingSearchRequest request =
        EmbeddingSearchRequest.builder()
            .queryEmbedding(QUERY)
            .maxResults(99)
            .filter(filter)
            .build();
    return in.search(request).matches();
  }
}
