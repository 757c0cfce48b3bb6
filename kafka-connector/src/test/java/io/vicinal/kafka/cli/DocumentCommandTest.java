package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Manuals.paragraph;
import static io.vicinal.kafka.Manuals.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Manuals;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.Texts;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(Platform.Shared.class)
class DocumentCommandTest {
  private static final String PLACEHOLDER = "'__debezium_unavailable_value'";

  /** Has the key of chunks, and no property. */
  private static final CollectionSchema OWN_VECTORS =
      CollectionSchema.ofTable(
              List.of(
                  new Attribute("doc", ScalarType.STRING),
                  new Attribute("n", ScalarType.INT64),
                  VectorField.of("v", 2, Metric.EUCLIDEAN),
                  new SparseField("words"),
                  new Attribute("title", ScalarType.STRING),
                  new Attribute("page", ScalarType.INT32).notNull()),
              List.of("doc", "n"))
          .withPartitionKey("doc");

  private final Platform platform;
  private final MockEndpoint endpoint = MockEndpoint.start();
  private final String model;

  DocumentCommandTest(Platform platform, @TempDir Path folder) throws IOException {
    this.platform = platform;
    this.model = "--embed-model=" + endpoint.folder(folder);
  }

  @AfterEach
  void cleanUp() {
    endpoint.close();
    platform.dropCollections();
  }

  @Test
  void followsATableWhoseUpdatesLeaveTheTextOut() throws IOException {
    Books books = Manuals.books(platform, Manuals.CHUNKS);
    publishRow(books, "c", "a", "'title': 'old', 'body': '%s'".formatted(text(1, 2)));
    publishRow(books, "c", "b", "'title': 'b', 'body': '%s'".formatted(text(3, 4)));
    publishRow(books, "u", "a", "'title': 'new', 'body': " + PLACEHOLDER);
    books.publish(0, json("{'doc': 'b'}"), json("{'op': 'd', 'before': {'doc': 'b'}}"));
    books.publish(0, json("{'doc': 'b'}"), null);

    try (var command =
        RunningCommand.on(books, model, "--format=debezium-json", "--metrics-port=0")) {
      Books.eventually().until(() -> command.hasEnded() || command.total("records_total") == 5);
      assertThat(Manuals.values(books, "title")).containsExactly("a0=new", "a1=new");

      publishRow(books, "u", "a", "'title': 'last', 'body': " + PLACEHOLDER);
      Books.eventually().until(() -> command.total("reused_chunks_total") == 4);
      assertThat(command.total("embedded_chunks_total")).isEqualTo(4);
    }
    assertThat(Manuals.values(books, "title")).containsExactly("a0=last", "a1=last");
    assertThat(Manuals.values(books, "body")).containsExactly("a0=" + text(1), "a1=" + text(2));
  }

  @Test
  // stopsAtARefusedTextWithAllBeforeItStored also stops at a refused text and gets past it.
  @Tag("slow")
  void getsPastARefusedTextAndAChangedKeyWithDeadLetters() {
    endpoint.refusesTextsWith("taboo");
    Books books = Manuals.books(platform, Manuals.CHUNKS);
    Books bad = platform.topic(1);
    String format = "--format=debezium-json";
    String letters = "--dead-letter-topic=" + bad.name();
    publishRow(books, "c", "a", "'title': 't', 'body': 'Oil it.'");
    publishRow(books, "c", "b", "'title': 't', 'body': 'taboo'");
    publishRow(books, "u", "b", "'title': 't', 'body': 'Drain it.'");

    assertRefused(books, "name an existing topic in --dead-letter-topic", model, format);
    assertThat(Manuals.values(books, "body")).containsExactly("a0=Oil it.");
    assertSucceeds(books, model, format, letters);
    assertThat(Manuals.values(books, "body")).containsExactly("a0=Oil it.", "b0=Drain it.");

    books.publish(0, json("{'doc': 'a'}"), json("{'op': 'd', 'before': {'doc': 'a'}}"));
    publishRow(books, "c", "c", "'title': 't', 'body': " + PLACEHOLDER);
    assertRefused(books, "update that row again, and set this message aside", model, format);
    publishRow(books, "u", "c", "'title': 't', 'body': 'Oil it.'");
    assertSucceeds(books, model, format, letters);

    assertThat(Manuals.values(books, "body")).containsExactly("b0=Drain it.", "c0=Oil it.");
    assertThat(bad.messages(2))
        .extracting(letter -> letter.key())
        .containsExactly(json("{'doc': 'b'}"), json("{'doc': 'c'}"));
  }

  @Test
  void givesEveryChunkTheVectorOfTheTitleToo() {
    VectorField heading = VectorField.of("heading", MockEndpoint.DIMENSION, Metric.EUCLIDEAN);
    Books books =
        Manuals.books(
            platform,
            Chunking.of("body", "v")
                .withTokens(32, 0)
                .chunks(Manuals.DOCUMENTS.withColumns(List.of(heading.asNullable())), "chunk"));
    publish(books, "a", "{'title': 'Pumps', 'body': '%s'}".formatted(text(1, 2)));

    assertSucceeds(books, model, "--embed=title=heading", "--embed=body=v");

    assertThat(books.records().values())
        .hasSize(2)
        .allSatisfy(chunk ->
            assertThat(chunk.vectors())
                .containsEntry("heading", DenseVector.of(MockEndpoint.vector("Pumps"))));
  }

  @Test
  void replacesADocumentByTheTextsThatItsMessageLists() {
    Books books = Manuals.books(platform, Manuals.CHUNKS);
    publish(books, "a", "{'title': 't', 'body': ['one', 'two', 'three']}");
    publish(books, "b", "{'body': ['four']}");
    publish(books, "c", "{'body': ['five']}");
    assertSucceeds(books, model, "--chunk-texts=body");
    publish(books, "a", "{'title': 't', 'BODY': ['three', ' ', 'six']}");
    publish(books, "a", "{'title': 'u', 'body': [%s]}".formatted(PLACEHOLDER));
    publish(books, "b", "{'body': []}");
    publish(books, "c", null);

    assertSucceeds(books, model, "--chunk-texts=body");

    assertThat(Manuals.values(books, "body")).containsExactly("a0=three", "a2=six");
    assertThat(Manuals.values(books, "title")).containsExactly("a0=u", "a2=u");
    assertThat(endpoint.inputs()).endsWith(List.of("six"));
  }

  @Test
  void replacesADocumentByObjectsWithTheirOwnVectors() {
    Books books = Manuals.books(platform, OWN_VECTORS);
    Books bad = platform.topic(1);
    String[] options = {
      "--format=debezium-json", "--chunk-objects=parts", "--dead-letter-topic=" + bad.name()
    };
    publishRow(
        books, "c", "a", "'page': 1, 'parts': [{'v': [1, 1]}, {'v': [2, 2]}, {'v': [3, 3]}]");
    publishRow(books, "c", "b", "'parts': [{'v': [1, 1], 'page': 1}]");
    // As PostgreSQL's jsonb comes.
    publishRow(books, "c", "c", "'parts': '[{\\'v\\': [5, 5], \\'page\\': 5}]'");
    assertSucceeds(books, options);
    publishRow(
        books,
        "u",
        "a",
        "'page': 2, 'parts': [{'v': [4, 4], 'words': {'indices': [7], 'values': [2]}},"
            + " {'n': 9, 'v': [9, 9], 'page': 9}]");
    publishRow(books, "u", "a", "'title': 'new', 'parts': " + PLACEHOLDER);
    publishRow(books, "u", "c", "'title': 'too', 'parts': " + PLACEHOLDER);
    publishRow(books, "u", "a", "'page': 1, 'parts': [{'v': [1, 1]}, {'v': [1]}]");
    publishRow(books, "u", "a", "'page': 1, 'parts': [{'v': [1, 1], 'n': 1}, {'v': [1, 1]}]");
    publishRow(books, "u", "a", "'title': %s, 'parts': []".formatted(PLACEHOLDER));
    books.publish(0, json("{'doc': 'b'}"), null);

    assertSucceeds(books, options);

    assertThat(Manuals.values(books, "page")).containsExactly("a0=2", "a9=9", "c0=5");
    assertThat(Manuals.values(books, "title")).containsExactly("a0=new", "a9=new", "c0=too");
    assertThat(books.records().values())
        .first()
        .satisfies(chunk -> {
          assertThat(chunk.vectors()).containsEntry("v", DenseVector.of(4, 4));
          assertThat(chunk.sparseVectors())
              .containsEntry("words", SparseVector.of(new int[] {7}, new float[] {2}));
        });
    assertThat(bad.messages(3))
        .extracting(letter ->
            new String(letter.headers().lastHeader("vicinal.error.message").value(), UTF_8))
        .satisfiesExactly(
            reason -> assertThat(reason).contains("offset 6", "'v'", "expected 2"),
            reason -> assertThat(reason).contains("offset 7", "occurs twice"),
            reason -> assertThat(reason).contains("offset 8", "REPLICA IDENTITY FULL"));
  }

  @Test
  void dryRunShowsTheChunksAndEmbedsNothing() {
    Books books = Manuals.books(platform, Manuals.CHUNKS);
    publish(books, "a", "{'body': '%s'}".formatted(text(1, 2, 3)));
    publish(books, "a", null);
    publish(books, "b", "{'body': 'x', 'v': [1, 2, 3]}");

    RunningCommand dry = RunningCommand.on(books, model, "--dry-run");

    assertThat(dry.status()).as(dry.err()).isOne();
    assertThat(dry.out())
        .contains(
            "offset 0: replace a document by 3 chunks",
            "v = the vector of '" + paragraph(1),
            "offset 1: delete",
            "offset 2: refused: Cannot write document")
        .doesNotContain("--embed");
    assertThat(endpoint.requests()).isEmpty();
  }

  @Test
  @Tag("slow") // It starts four commands for one warning of an option without effect.
  void warnsOfThreadsOnlyWhereNothingIsEmbedded() {
    Books plain = platform.books(1);
    plain.publish(0, "a", Books.json("first"));
    Books chunked = Manuals.books(platform, Manuals.CHUNKS);
    publish(chunked, "a", "{'body': 'Pumps'}");

    assertThat(idleOptions(plain, "--embed-threads=2", "--dry-run")).hasSize(1);
    assertThat(idleOptions(plain, "--embed-threads=2", "--until-end"))
        .singleElement()
        .asString()
        .contains("--embed-threads has no effect on collection " + plain.name());
    assertThat(idleOptions(plain, "--until-end")).isEmpty();
    assertThat(idleOptions(chunked, model, "--embed-threads=2", "--until-end")).isEmpty();
  }

  private static List<String> idleOptions(Books books, String... options) {
    try (CapturedLog log = CapturedLog.open();
        RunningCommand command = RunningCommand.on(books, options)) {
      assertThat(command.status()).as(command.err()).isZero();
      return log.lines().stream().filter(line -> line.contains("has no effect")).toList();
    }
  }

  @Test
  // It starts five commands for the wording of errors; other tests here use these options.
  @Tag("slow")
  void refusesOptionsThatTheCollectionCannotServe() {
    Books chunked = Manuals.books(platform, Manuals.CHUNKS);
    Books own = Manuals.books(platform, OWN_VECTORS);

    assertRefused(chunked, "rename.content=body", model, "--embed=content=v");
    assertRefused(chunked, "has dimension 3; expected the 384", "--embed-threads=1");
    assertRefused(own, "property 'chunking.text'", "--chunk-texts=parts");
    assertRefused(own, "expected one of the options", "--chunk-texts=a", "--chunk-objects=b");
    assertRefused(platform.books(1), "Cannot keep documents", "--chunk-objects=parts");
  }

  @Test
  @Tag("slow") // The built-in model takes minutes.
  @Timeout(1800)
  void staysInItsGroupThroughADocumentOfTenMegabytes() {
    CollectionSchema documents =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("doc", ScalarType.STRING),
                Texts.MEANING,
                new Attribute("body", ScalarType.STRING)),
            List.of("doc"));
    Books books =
        Manuals.books(platform, Chunking.of("body", "meaning").chunks(documents, "chunk"));
    // Repeated paragraphs keep the embedding within minutes, and still above the poll interval.
    String body = text(IntStream.range(0, 125_000).mapToObj(n -> n % 20_000).toArray());
    books.publishCompressed("a", json("{'body': '%s'}".formatted(body)));

    try (CapturedLog log = CapturedLog.open()) {
      assertSucceeds(books, "--kafka-property=max.poll.interval.ms=60000");
      assertThat(log.lines()).filteredOn(line -> line.contains("reading from offset")).hasSize(1);
    }
    assertThat(body.length()).isGreaterThan(10_000_000);
    assertThat(
            books.records().values().stream()
                .mapToInt(chunk ->
                    String.valueOf(chunk.attributes().get("body")).split("Part ", -1).length - 1)
                .sum())
        .isGreaterThanOrEqualTo(125_000);
  }

  private static void publishRow(Books books, String op, String key, String fields) {
    publish(
        books,
        json("{'doc': '%s'}".formatted(key)),
        "{'op': '%s', 'after': {'doc': '%s', %s}}".formatted(op, key, fields));
  }

  private static void publish(Books books, String key, @Nullable String singleQuoted) {
    books.publish(0, key, singleQuoted == null ? null : json(singleQuoted));
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"').replace("\n", "\\n");
  }

  private static void assertSucceeds(Books books, String... options) {
    RunningCommand command = run(books, options);
    assertThat(command.status()).as(command.err()).isZero();
  }

  private static void assertRefused(Books books, String message, String... options) {
    RunningCommand command = run(books, options);
    assertThat(command.status()).isNotZero();
    assertThat(command.err()).contains(message);
  }

  private static RunningCommand run(Books books, String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("--until-end");
    return RunningCommand.on(books, all.toArray(String[]::new));
  }
}
