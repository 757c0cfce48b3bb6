package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Texts.EATING;
import static io.vicinal.kafka.Texts.MEAL;
import static io.vicinal.kafka.Texts.MEANING;
import static io.vicinal.kafka.Texts.STOCKS;
import static io.vicinal.kafka.Texts.assertEmbedded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.embedding.SharedEmbedder;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.Texts;
import io.vicinal.testkit.BuiltInFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(Platform.Shared.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EmbedCommandTest {
  private static final String PROPERTY = "embedding.meaning.model";

  /** Keeps the model loaded from one command to the next. */
  private final SharedEmbedder loaded = SharedEmbedder.open(SentenceEmbedder.BUILT_IN, 1);

  private final Platform platform;

  EmbedCommandTest(Platform platform) {
    this.platform = platform;
  }

  @AfterEach
  void cleanUp() {
    platform.dropCollections();
  }

  @AfterAll
  void unload() {
    loaded.close();
  }

  @Test
  void embedsStoredAndNestedTextsAndGoesOnWhereItStopped() {
    VectorField body = VectorField.of("body", 384, Metric.COSINE).asNullable();
    Books books = Texts.books(platform, MEANING, body);
    String[] options = {"--embed=title=meaning", "--embed=parts[0].text=body", "--batch-rows=2"};
    books.publish(0, "a", json("{'title': '%s', 'parts': [{'text': '%s'}]}", STOCKS, STOCKS));
    books.publish(0, "b", json("{'TITLE': '%s', 'parts': [{'text': ' '}]}", MEAL));
    books.publish(0, "a", json("{'title': '%s', 'parts': [{'text': '%s'}]}", EATING, MEAL));
    books.publish(0, "c", json("{'title': '%s'}", MEAL));
    books.publish(0, "c", null);

    assertSucceeds(books, options);

    Map<String, VectorRecord> records = books.records();
    assertThat(books.titles()).isEqualTo(Map.of("a", EATING, "b", MEAL));
    assertEmbedded(records.get("a"), "meaning", EATING);
    assertEmbedded(records.get("a"), "body", MEAL);
    assertEmbedded(records.get("b"), "meaning", MEAL);
    assertThat(Texts.vectors(records.get("b"))).containsOnlyKeys("meaning");
    assertThat(books.collection().schema().layout().properties())
        .isEqualTo(
            Map.of(PROPERTY, "all-MiniLM-L6-v2", "embedding.body.model", "all-MiniLM-L6-v2"));

    // It would come back if its message were applied again.
    books.collection().delete(List.of(RecordId.of("b")));
    books.publish(0, "d", json("{'title': '%s'}", STOCKS));
    assertSucceeds(books, options);
    assertThat(books.records()).containsOnlyKeys("a", "d");
  }

  @Test
  // setsAsideMessagesWithoutATextOrWithAVector also refuses a message that lacks the text.
  @Tag("slow")
  void refusesAMessageWhoseTextHasTheNewNameOfTheEmbeddedColumn() {
    Books books = Texts.books(platform, MEANING.asNullable());
    platform
        .database()
        .updateSchema(books.name(), List.of(new SchemaChange.Rename("title", "name")));
    books.publish(0, "old", json("{'title': '%s'}", MEAL));
    books.publish(0, "new", json("{'name': '%s'}", MEAL));

    try (var command = RunningCommand.on(books, "--embed=title=meaning", "--batch-rows=1")) {
      Books.eventually().until(command::hasEnded);
      assertThat(command.err()).contains("offset 1: the text to embed, 'title', has another name");
    }
    assertThat(books.records()).doesNotContainKey("new");
  }

  @Test
  void countsTruncatedTextsAndNamesTheFirstRecord() throws IOException {
    Books books = Texts.books(platform, MEANING);
    books.publish(0, "short", json("{'title': '%s'}", MEAL));
    books.publish(0, "long", json("{'title': '%s'}", "oak ".repeat(300) + STOCKS));

    try (CapturedLog log = CapturedLog.open();
        var command =
            RunningCommand.on(
                books, "--embed=title=meaning", "--embed-threads=1", "--metrics-port=0")) {
      Books.eventually().until(() -> books.records().size() == 2);

      assertThat(command.total("truncated_texts_total")).isEqualTo(1);
      assertThat(log.lines()).anyMatch(line -> line.matches("record .?long.* truncated .*"));
    }
  }

  @Test
  void keepsTheVectorOfATextThatDebeziumLeftOut() {
    Books books = Texts.books(platform, MEANING.asNullable());
    for (String id : List.of("kept", "changed", "emptied")) {
      publishChange(books, "c", id, "'" + EATING + "'", 1);
    }
    publishChange(books, "u", "kept", "'__debezium_unavailable_value'", 2);
    publishChange(books, "u", "changed", "'" + STOCKS + "'", 2);
    publishChange(books, "u", "emptied", "null", 2);

    assertSucceeds(books, "--format=debezium-json", "--embed=summary=meaning");

    Map<String, VectorRecord> records = books.records();
    assertEmbedded(records.get("kept"), "meaning", EATING);
    assertEmbedded(records.get("changed"), "meaning", STOCKS);
    assertThat(Texts.vectors(records.get("emptied"))).isEmpty();
    assertThat(records.values())
        .extracting(VectorRecord::attributes)
        .containsOnly(Map.of("pages", 2));
  }

  private static void publishChange(Books books, String op, String id, String text, int pages) {
    books.publish(
        0,
        json("{'id': '%s'}", id),
        json(
            "{'op': '%s', 'after': {'id': '%s', 'summary': %s, 'pages': %s}}",
            op, id, text, pages));
  }

  @Test
  @Tag("slow") // patchesAVectorWithItsTextOnly also embeds partial rows.
  void mergesATextAndOtherFieldsInEitherOrder() {
    Books books = Texts.books(platform, MEANING.asNullable());
    books.publish(0, "a", json("{'pages': 7}"));
    books.publish(0, "a", json("{'title': '%s'}", STOCKS));
    books.publish(0, "b", json("{'title': '%s'}", EATING));
    books.publish(0, "b", json("{'pages': 8}"));

    assertSucceeds(books, "--format-option=write-mode=merge", "--embed=title=meaning");

    Map<String, VectorRecord> records = books.records();
    assertEmbedded(records.get("a"), "meaning", STOCKS);
    assertEmbedded(records.get("b"), "meaning", EATING);
    assertThat(records.values())
        .allSatisfy(each -> assertThat(each.attributes()).containsKeys("title", "pages"));
  }

  @Test
  void patchesAVectorWithItsTextOnly() {
    Books books = Texts.books(platform, MEANING.asNullable());
    for (String id : List.of("kept", "changed", "emptied", "blank")) {
      books.collection().upsert(List.of(record(id, EATING)));
    }
    name(books, SentenceEmbedder.BUILT_IN);
    books.publish(0, "kept", json("{'pages': 7, 'meaning': null}"));
    books.publish(0, "changed", json("{'name': '%s'}", STOCKS));
    books.publish(0, "emptied", json("{'name': null}"));
    books.publish(0, "blank", json("{'name': ''}"));

    assertSucceeds(
        books,
        "--format-option=write-mode=patch",
        "--format-option=rename.name=title",
        "--embed=name=meaning");

    Map<String, VectorRecord> records = books.records();
    assertEmbedded(records.get("kept"), "meaning", EATING);
    assertEmbedded(records.get("changed"), "meaning", STOCKS);
    assertThat(Texts.vectors(records.get("emptied"))).isEmpty();
    assertThat(Texts.vectors(records.get("blank"))).isEmpty();
    assertThat(books.titles()).containsEntry("kept", EATING).containsEntry("changed", STOCKS);
  }

  @Test
  @Tag("slow") // embedsStoredAndNestedTextsAndGoesOnWhereItStopped embeds other fields.
  void embedsAKeyThatIsTheText() {
    Books books = Texts.books(platform, MEANING);
    books.publish(0, MEAL, "{}");

    assertSucceeds(books, "--embed=id=meaning");

    assertEmbedded(books.records().get(MEAL), "meaning", MEAL);
  }

  @Test
  void setsAsideMessagesWithoutATextOrWithAVector() {
    Books books = Texts.books(platform, MEANING);
    Books bad = platform.topic(1);
    books.publish(0, "missing", "{}");
    books.publish(0, "blank", json("{'text': ' '}"));
    books.publish(0, "good", json("{'text': '%s'}", MEAL));
    books.publish(0, "array", json("{'text': ['%s']}", MEAL));
    books.publish(0, "own", json("{'text': 'x', 'meaning': %s}", Collections.nCopies(384, 1)));

    assertSucceeds(books, "--embed=text=meaning", "--dead-letter-topic=" + bad.name());

    assertThat(books.records()).containsOnlyKeys("good");
    assertEmbedded(books.records().get("good"), "meaning", MEAL);
    List<String> reasons =
        bad.messages(4).stream()
            .map(letter -> letter.headers().lastHeader("vicinal.error.message").value())
            .map(reason -> new String(reason, UTF_8))
            .toList();
    assertThat(reasons.get(0)).contains("offset 0: field 'text' is missing, null or blank");
    assertThat(reasons.get(1)).contains("offset 1", "'meaning' to be created as nullable");
    assertThat(reasons.get(2)).contains("offset 3: field 'text'", "expected a string");
    assertThat(reasons.get(3)).contains("offset 4: a vector of an unknown model for 'meaning'");
  }

  @Test
  void startsWhileAnotherReaderNamesItsModel() {
    Books books =
        Texts.books(platform, MEANING, VectorField.of("body", 384, Metric.COSINE).asNullable());
    List<RunningCommand> readers = new ArrayList<>();
    for (String group : List.of("a", "b")) {
      String body = "--embed=" + group + "=body";
      readers.add(
          run(books, List.of("--group=" + books.name() + group, "--embed=title=meaning", body)));
    }

    assertThat(readers).allSatisfy(reader -> assertThat(reader.status()).as(reader.err()).isZero());
  }

  @Test
  void refusesAnotherOrAnUnknownModelUntilItsAdviceIsFollowed() {
    Books books = Texts.books(platform, MEANING);
    books.collection().upsert(List.of(record("old", EATING)));
    books.publish(0, "new", json("{'title': '%s'}", MEAL));
    String advice = "set the collection's property '" + PROPERTY + "' to 'all-MiniLM-L6-v2'";

    assertRefused(books, List.of("--embed=title=meaning"), "vectors of an unknown model", advice);
    name(books, "e5-small-v2@3f9c01a2b7de");
    assertRefused(books, List.of("--embed=title=meaning"), "of model 'e5-small-v2@3f9c", advice);
    assertThat(books.records()).containsOnlyKeys("old");

    name(books, "all-MiniLM-L6-v2");
    assertSucceeds(books, "--embed=title=meaning");
    assertEmbedded(books.records().get("new"), "meaning", MEAL);
  }

  @Test
  void embedsWithAModelInAFolderAndThenRefusesTheBuiltInOne(@TempDir Path folder)
      throws IOException {
    BuiltInFolder.create(folder).addPrompts();
    Books books = Texts.books(platform, MEANING, VectorField.of("body", 384, Metric.COSINE));
    // Release 0.2.0 stored this fingerprint, and vectors without the document prompt.
    name(books, "mini@f629118785d7");
    books.publish(0, "a", json("{'title': '%s'}", EATING));

    assertSucceeds(books, "--embed=title=meaning", "--embed=title=body", "--embed-model=" + folder);

    assertEmbedded(books.records().get("a"), "meaning", EATING);
    assertThat(Texts.vectors(books.records().get("a")))
        .containsEntry(
            "body", DenseVector.of(loaded.embedAll(List.of("passage: " + EATING)).get(0)));
    assertRefused(books, List.of("--embed=title=body"), "of model '" + folder.getFileName() + "@");
  }

  @Test
  void refusesWrongOptionsBeforeItNamesTheModel() {
    Books books = Texts.books(platform, MEANING, VectorField.of("small", 2, Metric.COSINE));

    assertRefused(books, List.of("--embed=title"), "'title'; expected FIELD=VECTOR_FIELD");
    assertRefused(books, List.of("--embed=meaning=title"), "no vector field 'title'");
    assertRefused(books, List.of("--embed=title=small"), "has dimension 2; expected the 384");
    assertRefused(books, List.of("--embed=pages=meaning"), "column 'pages' holds no text");
    assertRefused(books, List.of("--embed=a=meaning", "--embed=b=meaning"), "'meaning' twice");
    assertRefused(books, List.of("--embed-model=e5"), "has no effect; expected it with --embed");
    assertRefused(books, List.of("--embed=a=meaning", "--embed-model=e5"), "no such folder");

    assertThat(EmbeddingModel.nameIn(books.collection().schema(), "meaning")).isEmpty();
  }

  private VectorRecord record(String id, String title) {
    DenseVector vector = DenseVector.of(loaded.embedAll(List.of(title)).get(0));
    return new VectorRecord(RecordId.of(id), Map.of("meaning", vector), Map.of("title", title));
  }

  private static void name(Books books, String model) {
    books.alter(
        schema -> schema.withLayout(schema.layout().withProperties(Map.of(PROPERTY, model))));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The quotes change first.
  private static String json(String singleQuoted, Object... values) {
    return singleQuoted.formatted(values).replace('\'', '"');
  }

  private static void assertSucceeds(Books books, String... options) {
    RunningCommand command = run(books, Arrays.asList(options));
    assertThat(command.status()).as(command.err()).isZero();
  }

  private static void assertRefused(Books books, List<String> options, String... message) {
    RunningCommand command = run(books, options);
    assertThat(command.status()).as(command.err()).isEqualTo(3);
    assertThat(command.err()).contains(message);
  }

  private static RunningCommand run(Books books, List<String> options) {
    List<String> all = new ArrayList<>(List.of("--until-end", "--embed-threads=1"));
    all.addAll(options);
    return RunningCommand.on(books, all.toArray(String[]::new));
  }
}
