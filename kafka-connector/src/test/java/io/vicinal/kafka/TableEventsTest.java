package io.vicinal.kafka;

import static io.vicinal.kafka.Books.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Expiry;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.kafka.LifeCycleTest.Kind;
import io.vicinal.kafka.cli.RunningCommand;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What happens to a source table beside changes of single rows, and the remedy of each stop. */
@ExtendWith(Platform.Shared.class)
class TableEventsTest {
  private static final String UNCHANGED = "'body': '__debezium_unavailable_value'";
  private static final String TRUNCATE = "{\"op\": \"t\"}";

  private final Platform platform;
  private final MockEndpoint endpoint = MockEndpoint.start();
  private final Path model;

  TableEventsTest(Platform platform, @TempDir Path folder) throws IOException {
    this.platform = platform;
    this.model = endpoint.folder(folder);
  }

  @AfterEach
  void cleanUp() {
    endpoint.close();
    platform.dropCollections();
  }

  @ParameterizedTest
  @EnumSource(names = "COMMAND")
  @FullRunSource("CONNECT")
  void aRenamedTextAndATruncateStopTheReaderUntilItHasTheirOptions(Kind kind) {
    Books books = Manuals.books(platform, Manuals.CHUNKS);
    row(books, "c", "a", "'title': 'old', 'body': 'Oil it.'");
    row(books, "u", "a", "'title': 'new', 'prose': '__debezium_unavailable_value'");
    books.publish(0, "", TRUNCATE);
    row(books, "c", "b", "'title': 'later', 'prose': 'Drain it.'");

    assertThat(stop(kind, books, Map.of())).contains("offset 1", "'rename.prose' to be 'body'");
    assertThat(Manuals.values(books, "body")).containsExactly("a0=Oil it.");

    assertThat(stop(kind, books, Map.of("rename.prose", "body")))
        .contains("offset 2", "'truncate' to be 'apply'");
    assertThat(Manuals.values(books, "title")).containsExactly("a0=new");

    readUpTo(4, kind, books, Map.of("rename.prose", "body", "truncate", "apply"));
    assertThat(Manuals.values(books, "body")).containsExactly("b0=Drain it.");
  }

  @Test
  @Tag("slow") // AbsentRecordsTest refuses the same renewal in the decoder.
  void theRenewalOfAnExpiredDocumentStopsTheReader() {
    CollectionSchema chunks =
        Manuals.CHUNKS.withAttributes(List.of(new Attribute("due", ScalarType.TIMESTAMP)));
    Books books = Manuals.books(platform, new Expiry("due", Duration.ZERO).applyTo(chunks));
    row(books, "c", "a", "'title': 'a', 'due': '2001-01-01T00:00:00Z', 'body': 'Oil it.'");
    row(books, "c", "b", "'title': 'b', 'due': '2098-01-01T00:00:00Z', 'body': 'Drain it.'");
    readUpTo(2, Kind.COMMAND, books, Map.of());
    eventually().until(() -> Manuals.values(books, "title").equals(List.of("b0=b")));
    platform.database().updateSchema(books.name(), List.of(new SchemaChange.Rename("due", "ends")));
    row(books, "u", "b", "'title': 'b2', 'due': '2099-01-01T00:00:00Z', " + UNCHANGED);
    row(books, "u", "a", "'title': 'a2', 'due': '2099-01-01T00:00:00Z', " + UNCHANGED);

    assertThat(stop(Kind.COMMAND, books, Map.of()))
        .contains("offset 3", "REPLICA IDENTITY FULL", "'absent-records' to be 'warn'");

    row(books, "u", "a", "'title': 'a2', 'due': '2099-01-01T00:00:00Z', 'body': 'Oil it.'");
    readUpTo(5, Kind.COMMAND, books, Map.of("absent-records", "warn"));
    assertThat(Manuals.values(books, "title")).containsExactly("a0=a2", "b0=b2");
  }

  @Test
  @Tag("slow") // namesTheVersionThatAMessageLacks has the same warning in the decoder.
  void anUpdateWithoutItsVersionTakesEffectOnceItIsSentAgain() {
    Books books =
        Manuals.books(
            platform,
            Manuals.DOCUMENTS
                .withAttributes(List.of(new Attribute("rev", ScalarType.INT64)))
                .withVersionField("rev"));
    String columns = "'v': [1, 2, 3], 'body': 'Oil it.', ";
    row(books, "c", "a", columns + "'title': 'old', 'rev': 1");
    row(books, "c", "b", columns + "'title': 'old', 'rev': 1");
    row(books, "u", "a", columns + "'title': 'new'");
    row(books, "u", "b", columns + "'title': 'new', 'edition': 2");

    try (CapturedLog log = CapturedLog.open()) {
      readUpTo(4, Kind.CONNECT, books, Map.of());
      assertThat(String.join("\n", log.lines()))
          .contains(
              "record a has no value in the version column 'rev'",
              "send the updates that had no effect again");
    }
    assertThat(books.titles()).isEqualTo(Map.of("a", "old", "b", "old"));

    row(books, "u", "a", columns + "'title': 'new', 'rev': 2");
    row(books, "u", "b", columns + "'title': 'new', 'edition': 2");
    readUpTo(6, Kind.CONNECT, books, Map.of("rename.edition", "rev", "rename.rev", "rev"));
    assertThat(books.titles()).isEqualTo(Map.of("a", "new", "b", "new"));
  }

  @Test
  @Tag("slow") // DocumentsTest also sets aside a placeholder that the collection refuses.
  void aPlaceholderThatOnlyTheCollectionNamesStopsTheReaderUntilItIsSetAside() {
    Books books = platform.books(1);
    books.alter(schema ->
        schema.withLayout(schema.layout().withProperties(Map.of("refused-placeholder", "n/a"))));
    Stream.of("old", "n/a", "new").forEach(title -> books.publish(0, "a", Books.json(title)));

    assertThat(error(books)).contains("offset 1: record a has the placeholder 'n/a' in 'title'");
    assertThat(books.titles()).isEqualTo(Map.of("a", "old"));

    assertThat(error(books, "--dead-letter-topic=" + platform.topic(1).name())).isEmpty();
    assertThat(books.titles()).isEqualTo(Map.of("a", "new"));
  }

  @Test
  void aTruncateIsNeitherADeadLetterNorAppliedAmongSeveralPartitions() {
    Books books = platform.books(2);
    String letters = "--dead-letter-topic=" + platform.topic(1).name();
    String format = "--format=debezium-json";
    String apply = "--format-option=truncate=apply";
    books.publish(0, "\"a\"", "{\"op\": \"c\", \"after\": " + Books.json("kept") + "}");
    books.publish(0, "", TRUNCATE);

    assertThat(error(books, format, letters)).contains("offset 1: the table was truncated");
    assertThat(error(books, format, apply))
        .contains("the topic has 2 partitions", "load a new collection from a new snapshot");

    Books reloaded = platform.books(2);
    reloaded.publish(1, "\"b\"", "{\"op\": \"r\", \"after\": " + Books.json("later") + "}");
    assertThat(error(reloaded, format, "--group=vicinal-" + books.name())).isEmpty();
    assertThat(reloaded.titles()).isEqualTo(Map.of("b", "later"));

    assertThat(error(books, format, "--format-option=truncate=ignore")).isEmpty();
    assertThat(books.titles()).isEqualTo(Map.of("a", "kept"));
  }

  private static String error(Books books, String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--until-end");
    try (var command = RunningCommand.on(books, all.toArray(String[]::new))) {
      eventually().until(command::hasEnded);
      return command.err();
    }
  }

  private String stop(Kind kind, Books books, Map<String, String> options) {
    try (Pipeline pipeline = start(kind, books, options)) {
      return eventually().until(pipeline::failures, found -> !found.isEmpty()).get(0);
    }
  }

  private void readUpTo(long offset, Kind kind, Books books, Map<String, String> options) {
    try (Pipeline pipeline = start(kind, books, options)) {
      eventually().until(() -> books.stored(books.name(), 0) == offset);
      assertThat(pipeline.failures()).isEmpty();
    }
  }

  private Pipeline start(Kind kind, Books books, Map<String, String> more) {
    Map<String, String> options = new HashMap<>(more);
    options.put("unknown-fields", "ignore");
    if (kind == Kind.COMMAND) {
      List<String> flags = new ArrayList<>(List.of("--format=debezium-json"));
      flags.addAll(List.of("--group=" + books.name(), "--embed-model=" + model));
      options.forEach((name, value) -> flags.add("--format-option=" + name + "=" + value));
      return new Pipeline.Commands(books, 1, flags);
    }
    Map<String, String> properties = new HashMap<>(Map.of("vicinal.format", "debezium-json"));
    properties.put("consumer.override.group.id", books.name());
    if (Chunking.in(books.collection().schema()).isPresent()) {
      properties.put("vicinal.embed.model", model.toString());
    }
    options.forEach((name, value) -> properties.put("vicinal.format." + name, value));
    return new Pipeline.Connector(books, properties);
  }

  private static void row(Books books, String op, String doc, String columns) {
    String value = "{'op': '%s', 'after': {'doc': '%s', %s}}".formatted(op, doc, columns);
    books.publish(0, "{\"doc\": \"" + doc + "\"}", value.replace('\'', '"'));
  }
}
