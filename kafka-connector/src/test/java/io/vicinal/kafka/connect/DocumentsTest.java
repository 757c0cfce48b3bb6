package io.vicinal.kafka.connect;

import static io.vicinal.kafka.Manuals.paragraph;
import static io.vicinal.kafka.Manuals.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.embedding.SharedEmbedder;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Manuals;
import io.vicinal.kafka.Platform;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(Platform.Shared.class)
class DocumentsTest {
  private record Message(String key, @Nullable Map<String, Object> value) {}

  private final Platform platform;
  private final Books books;
  private final MockEndpoint endpoint = MockEndpoint.start();
  private final Path model;

  DocumentsTest(Platform platform, @TempDir Path folder) throws IOException {
    this.platform = platform;
    this.books = Manuals.books(platform, Manuals.CHUNKS);
    this.model = endpoint.folder(folder, "'max_texts': 10");
  }

  @AfterEach
  void cleanUp() {
    endpoint.close();
    platform.dropCollections();
  }

  /** One that has claimed its partition. */
  private FakeWorker worker() {
    FakeWorker worker = new FakeWorker(books, Map.of("vicinal.embed.model", model.toString()), 0);
    worker.puts();
    return worker;
  }

  private List<String> embedded() {
    return endpoint.inputs().stream().flatMap(List::stream).toList();
  }

  private static Map<String, Object> ofParagraphs(int count) {
    return Map.of("body", text(IntStream.range(0, count).boxed().toArray()));
  }

  private void alter(SchemaChange... changes) {
    platform.database().updateSchema(books.name(), List.of(changes));
  }

  @Test
  // goesOnThroughAChangeToAModelThatOnlyTheNodeHas makes the same change to plain records.
  @Tag("slow")
  void goesOnWhenTheChunksMoveToAModelThatOnlyTheNodeHas() {
    VectorField next = VectorField.of("next", 384, Metric.COSINE).asNullable();
    try (FakeWorker worker = worker()) {
      books.alter(schema ->
          new EmbeddingSource("next", "body", EmbeddingSource.BUILT_IN_MODEL)
              .applyTo(schema.withColumns(List.of(next))));
      worker.reads("a", Map.of("body", "Both.")).puts();
      alter(
          new SchemaChange.SetProperty("chunking.vector", Optional.of("next")),
          new SchemaChange.Drop("v"));
      worker.reads("b", Map.of("body", "One.")).puts();
    }

    assertThat(books.records().values())
        .hasSize(2)
        .allMatch(chunk -> chunk.vectors().containsKey("next"));
    assertThat(embedded()).containsExactly("Both.");
  }

  @Test
  void randomEditsWithKillsEqualAFreshLoadAndNoReaderSeesTwoVersions() {
    Seed seed = Seed.ofRun();
    System.out.println(seed);
    SplittableRandom random = seed.random();
    Map<String, Map<String, Object>> table = new HashMap<>();
    List<Message> topic =
        IntStream.range(0, Sample.of(30, 600)).mapToObj(n -> edit(table, n, random)).toList();
    // The brokers are asked only whether the partition reaches the stored offset.
    topic.forEach(message -> books.publish(0, message.key(), ""));

    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> reader =
        CompletableFuture.runAsync(() -> {
          while (!done.get()) {
            assertOneVersionOfEach();
          }
        });
    try {
      while (books.stored(FakeWorker.GROUP, 0) < topic.size()) {
        readSomeAndDie(topic, random);
      }
    } finally {
      done.set(true);
    }
    reader.join();

    assertThat(books.records()).isNotEmpty().isEqualTo(freshLoad(table));
  }

  /** The title numbers the versions. A placeholder stands for the body that the table has. */
  private static Message edit(
      Map<String, Map<String, Object>> table, int n, SplittableRandom random) {
    String key = "d" + random.nextInt(6);
    Map<String, Object> row = table.remove(key);
    int kind = random.nextInt(5);
    if (kind == 0) {
      return new Message(key, null);
    }
    boolean keepsBody = kind == 1 && row != null;
    Object body =
        keepsBody
            ? Objects.requireNonNull(row).get("body")
            : text(random.ints(random.nextInt(9), 0, 12).boxed().toArray());
    table.put(key, Map.of("title", "v" + n, "body", Objects.requireNonNull(body)));
    return new Message(
        key, Map.of("title", "v" + n, "body", keepsBody ? "__debezium_unavailable_value" : body));
  }

  private void readSomeAndDie(List<Message> topic, SplittableRandom random) {
    try (FakeWorker worker = worker()) {
      for (int left = 1 + random.nextInt(25);
          left > 0 && worker.position() < topic.size();
          left--) {
        Message next = topic.get(worker.position());
        worker.reads(next.key(), next.value());
        if (random.nextInt(3) == 0) {
          worker.putsAfter(Duration.ofMillis(random.nextInt(400)));
        }
        if (random.nextInt(8) == 0) {
          worker.puts();
        }
      }
      assertThat(worker.reported).isEmpty();
    }
  }

  private void assertOneVersionOfEach() {
    Map<String, Set<Object>> titles = new HashMap<>();
    books
        .records()
        .forEach((id, chunk) ->
            titles
                .computeIfAbsent(id.substring(0, id.indexOf(',')), none -> new HashSet<>())
                .add(chunk.attributes().get("title")));
    assertThat(titles.values()).allSatisfy(versions -> assertThat(versions).hasSize(1));
  }

  private Map<String, VectorRecord> freshLoad(Map<String, Map<String, Object>> table) {
    Books fresh = Manuals.books(platform, Manuals.CHUNKS);
    List<Mutation> rows = new ArrayList<>();
    table.forEach((key, row) ->
        rows.add(new Mutation.Upsert(new VectorRecord(RecordId.of(key), Map.of(), row))));
    try (SharedEmbedder embedder = SharedEmbedder.open(model.toString(), 1)) {
      fresh.collection().write(embedder.forNewField().chunk(fresh.collection(), rows));
    }
    return fresh.records();
  }

  @Test
  void embedsOnlyTheParagraphThatChanged() {
    try (FakeWorker worker = worker()) {
      String body = text(IntStream.range(0, 50).boxed().toArray());
      worker.reads("a", Map.of("body", body)).puts();
      worker.reads("a", Map.of("body", body.replace("Part 20 ", "Part twenty "))).puts();

      assertThat(embedded()).hasSize(51).endsWith(paragraph("twenty"));
      assertThat(worker.metric("embedded-chunks-total")).isEqualTo(51);
      assertThat(worker.metric("reused-chunks-total")).isEqualTo(49);
      assertThat(worker.metric("records-total")).isEqualTo(2);
    }
    assertThat(books.records().values())
        .hasSize(50)
        .allSatisfy(chunk ->
            assertThat(chunk.vectors())
                .containsEntry(
                    "v",
                    DenseVector.of(
                        MockEndpoint.vector(String.valueOf(chunk.attributes().get("body"))))));
  }

  @Test
  void blamesAMessageForItsSizeButNotForTheEndpoint() {
    try (FakeWorker worker = worker()) {
      endpoint.thenEmbeds().thenHangsUp().thenResponds(503, "busy", Map.of());
      worker.reads("huge", Map.of("body", "x".repeat((16 << 20) + 1)));
      worker.reads("empty", Map.of("body", "")).reads("stop", Map.of("body", "the of and"));
      worker.reads("long", ofParagraphs(14));
      for (int attempt = 0; attempt < 2; attempt++) {
        worker.putsAfter(Duration.ofSeconds(10));
        assertThat(books.records()).isEmpty();
      }
      worker.putsAfter(Duration.ofSeconds(10));

      assertThat(worker.reported).containsOnlyKeys(0L);
      assertThat(worker.reported.get(0L))
          .contains("offset 0", "16777217 characters", "divide the document");
    }
    assertThat(Manuals.values(books, "body")).hasSize(15).contains("stop0=the of and");
    assertThat(embedded()).containsOnlyOnce("the of and");
  }

  @Test
  void setsAsideOnlyTheVersionWhoseTextTheEndpointRefuses() {
    endpoint.refusesTextsWith("taboo");
    try (FakeWorker worker = worker()) {
      worker.reads("a", Map.of("title", "first", "body", text(1, 2))).puts();
      worker.reads("a", Map.of("title", "second", "body", text(3, "taboo")));
      worker.reads("b", Map.of("title", "other", "body", text(4)));
      worker.reads("a", Map.of("title", "third", "body", "__debezium_unavailable_value"));
      worker.reads("c", Map.of("body", text("taboo"))).reads("c", Map.of("body", text(5))).puts();

      assertThat(worker.reported).containsOnlyKeys(1L, 4L);
      assertThat(worker.reported.get(1L)).contains("offset 1: document a", "not allowed");
      assertThat(worker.metric("dead-letters-total")).isEqualTo(2);
    }
    assertThat(Manuals.values(books, "body"))
        .containsExactly("a0=" + text(1), "a1=" + text(2), "b0=" + text(4), "c0=" + text(5));
    assertThat(Manuals.values(books, "title")).contains("a0=third", "a1=third");
    assertThat(books.stored(FakeWorker.GROUP, 0)).isEqualTo(6);
  }

  @Test
  @Tag("slow") // TableEventsTest also truncates a collection of documents.
  void aMergeBehindATruncateBuildsOnNoEarlierChunk() {
    Map<String, String> options =
        Map.of(
            "vicinal.embed.model", model.toString(),
            "vicinal.format", "debezium-json",
            "vicinal.format.write-mode", "merge",
            "vicinal.format.delete-clears", "*",
            "vicinal.format.truncate", "apply");
    Map<String, String> key = Map.of("doc", "a");
    try (FakeWorker worker = new FakeWorker(books, options, 0)) {
      worker.puts();
      worker.reads(key, Map.of("op", "c", "after", Map.of("title", "old", "body", text(1)))).puts();
      worker.reads(null, Map.of("op", "t"));
      worker.reads(key, Map.of("op", "c", "after", Map.of("title", "new"))).puts();
      assertThat(Manuals.values(books, "body")).doesNotContain("a0=" + text(1));

      worker.reads(null, Map.of("op", "t")).puts();
      assertThat(books.stored(FakeWorker.GROUP, 0)).isEqualTo(4);
    }
  }

  @Test
  void stopsAtARefusedTextWithAllBeforeItStored() {
    endpoint.refusesTextsWith("taboo");
    try (FakeWorker worker = worker()) {
      worker.hasReporter = false;
      worker.reads("a", Map.of("body", text(1))).reads("b", Map.of("body", text("taboo")));
      worker.reads("c", Map.of("body", text(2)));

      assertThatThrownBy(worker::puts).hasMessageContaining("offset 1: document b");
    }
    assertThat(Manuals.values(books, "body")).containsExactly("a0=" + text(1));
    assertThat(books.stored(FakeWorker.GROUP, 0)).isEqualTo(1);

    // The brokers are asked only whether the partition reaches the stored offset.
    books.publish(0, "a", "");
    try (FakeWorker worker = worker()) {
      worker.reads("b", Map.of("body", text("taboo"))).reads("c", Map.of("body", text(2)));
      worker.reads("b", Map.of("body", text(3))).puts();

      assertThat(worker.reported).containsOnlyKeys(1L);
    }
    assertThat(Manuals.values(books, "body"))
        .containsExactly("a0=" + text(1), "b0=" + text(3), "c0=" + text(2));
  }

  @Test
  void setsAsideThePlaceholderThatTheCollectionRefusesUntilThePropertyIsUnset() {
    try (FakeWorker worker = worker()) {
      worker.reads("a", Map.of("body", text(1))).puts();
      alter(new SchemaChange.SetProperty("refused-placeholder", Optional.of("n/a")));
      worker.reads("a", Map.of("body", "n/a")).reads("b", Map.of("body", text(2))).puts();

      assertThat(worker.reported.get(1L)).contains("offset 1", "record a has the placeholder");

      alter(new SchemaChange.SetProperty("refused-placeholder", Optional.empty()));
      worker.reads("c", Map.of("body", "n/a")).puts();
    }
    assertThat(Manuals.values(books, "body"))
        .containsExactly("a0=" + text(1), "b0=" + text(2), "c0=n/a");
  }

  @Test
  void returnsToThePollWhileALongDocumentIsEmbedded() {
    try (FakeWorker worker = worker()) {
      worker.elapsed = () -> Duration.ofMinutes(endpoint.requests().size()).toNanos();
      worker.reads("a", ofParagraphs(40));
      for (int requests = 1; requests < 4; requests++) {
        worker.putsAfter(Duration.ZERO);
        assertThat(endpoint.requests()).hasSize(requests);
        assertThat(worker.isPaused()).isTrue();
        assertThat(books.records()).isEmpty();
      }
      worker.putsAfter(Duration.ZERO);

      assertThat(worker.isPaused()).isFalse();
    }
    assertThat(books.records()).hasSize(40);
    assertThat(embedded()).doesNotHaveDuplicates();
  }

  @Test
  void followsRenamedAddedAndDroppedColumnsAndAnotherSize() {
    try (FakeWorker worker = worker()) {
      worker.reads("a", Map.of("title", "t", "body", text(1, 2))).puts();
      alter(new SchemaChange.Rename("body", "content"), new SchemaChange.Rename("doc", "manual"));
      alter(new SchemaChange.Add(new Attribute("year", ScalarType.INT32)));
      alter(new SchemaChange.Drop("title"));
      worker.reads("a", Map.of("title", "t", "body", text(2, 1), "year", 1999));
      worker.reads("b", Map.of("content", text(3))).puts();

      assertThat(Manuals.values(books, "content"))
          .containsExactly("a0=" + text(2), "a1=" + text(1), "b0=" + text(3));
      assertThat(Manuals.values(books, "year")).containsExactly("a0=1999", "a1=1999", "b0=null");
      assertThat(embedded()).hasSize(3);

      alter(new SchemaChange.SetProperty("chunking.tokens", Optional.of("16")));
      worker.reads("a", null).reads("b", Map.of("body", text(3))).puts();

      assertThat(books.records()).containsOnlyKeys("[\"b\",0]", "[\"b\",1]");
      assertThat(worker.reported).isEmpty();
    }
  }

  @Test
  // followsRenamedAddedAndDroppedColumnsAndAnotherSize also renames the text under a task.
  @Tag("slow")
  void readsMessagesAgainIfAColumnIsRenamedBeforeTheirChunksWereLookedUp() {
    try (FakeWorker worker = worker();
        CapturedLog log = CapturedLog.open()) {
      worker.reads("a", ofParagraphs(2)).puts();
      // A clock by which each turn ends after its first message.
      AtomicLong ticks = new AtomicLong();
      worker.elapsed = () -> Duration.ofSeconds(2 * ticks.incrementAndGet()).toNanos();
      worker.reads("a", ofParagraphs(3)).reads("b", ofParagraphs(1)).putsAfter(Duration.ZERO);
      long frozen = worker.elapsed.getAsLong();
      worker.elapsed = () -> frozen;

      alter(new SchemaChange.Rename("body", "content"));
      worker.puts();
      assertThat(worker.position()).isEqualTo(1);
      worker.reads("a", ofParagraphs(3)).reads("b", ofParagraphs(1)).puts();

      assertThat(log.lines()).anyMatch(line -> line.contains("reading them again"));
      assertThat(worker.reported).isEmpty();
    }
    assertThat(Manuals.values(books, "content"))
        .hasSize(4)
        .contains("a2=" + text(2), "b0=" + text(0));
    assertThat(embedded()).hasSize(3);
  }
}
