package io.vicinal.kafka.connect;

import static io.vicinal.kafka.Books.json;
import static io.vicinal.kafka.connect.FakeWorker.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Platform;
import io.vicinal.testkit.TestPorts;
import io.vicinal.testkit.UnreliableRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The first of these are defects that sinks of other vector databases have. */
@ExtendWith(Platform.Shared.class)
class VicinalSinkTaskTest {
  private static final Map<String, String> BY_TITLE = Map.of("vicinal.format.id-field", "title");
  private static final Schema KEY =
      SchemaBuilder.struct().field("isbn", Schema.STRING_SCHEMA).build();
  private static final Schema MICROS =
      SchemaBuilder.int64().optional().name("io.debezium.time.MicroTimestamp").build();
  private static final Schema ROW =
      SchemaBuilder.struct()
          .optional()
          .field("embedding", SchemaBuilder.array(Schema.FLOAT32_SCHEMA).build())
          .field("title", Schema.OPTIONAL_STRING_SCHEMA)
          .field("pages", SchemaBuilder.int32().optional().defaultValue(0).build())
          .field("printed", MICROS)
          .build();
  private static final Schema ENVELOPE =
      SchemaBuilder.struct()
          .field("before", ROW)
          .field("after", ROW)
          .field("op", Schema.STRING_SCHEMA)
          .build();

  private final Books books;
  private final List<FakeWorker> workers = new ArrayList<>();

  VicinalSinkTaskTest(Platform platform) {
    this.books = platform.books(1);
  }

  @AfterEach
  void cleanUp() {
    workers.forEach(FakeWorker::close);
    books.platform().dropCollections();
  }

  @Test
  void keepsTheOrderOfWritesOfOneKeyWithinOnePoll() {
    FakeWorker worker = worker("json");
    for (int i = 0; i < 100; i++) {
      worker.reads("rewritten", row("title " + i));
    }
    worker.reads("deleted", row("first")).reads("deleted", null);
    worker.reads("revived", row("first")).reads("revived", null).reads("revived", row("again"));

    worker.puts();

    assertThat(books.titles()).isEqualTo(Map.of("rewritten", "title 99", "revived", "again"));
  }

  @Test
  void doesNotDeleteOnAnUpdate() {
    FakeWorker worker = worker("debezium-json");
    worker.reads(key("a"), event("c", null, row("old")));
    worker.reads(key("a"), event("u", row("old"), row("new")));
    worker.reads(key("b"), event("r", null, row("old")));
    worker.reads(key("b"), event("d", row("old"), null)).reads(key("b"), null);

    worker.puts();

    assertThat(worker.reported).isEmpty();
    assertThat(books.titles()).isEqualTo(Map.of("a", "new"));
  }

  @Test
  void passesOverTheTombstoneOfATableWithoutAKey() {
    FakeWorker worker =
        new FakeWorker(
            books,
            Map.of("vicinal.format", "debezium-json", "vicinal.format.id-field", "title"),
            0);
    claimed(worker)
        .reads(null, event("c", null, row("kept")))
        .reads(null, event("c", null, row("gone")));
    worker.reads(null, event("d", row("gone"), null)).reads(null, null).puts();

    assertThat(worker.reported).isEmpty();
    assertThat(books.titles()).containsOnlyKeys("kept");
    assertThat(worker.commits()).isEqualTo(4);
  }

  @Test
  void aRestartedTaskRefusesTheTombstoneOfAKeyThatIsNoId() {
    // A task goes on only at an offset that the topic has.
    List.of("b", "c").forEach(key -> books.publish(0, key, "{}"));
    claimed(new FakeWorker(books, BY_TITLE, 0)).reads("b", row("a")).reads("c", row("b")).puts();

    FakeWorker restarted = claimed(new FakeWorker(books, BY_TITLE, 2));
    restarted.reads("b", null).puts();

    assertThat(restarted.reported).hasSize(1);
    assertThat(books.titles()).containsOnlyKeys("a", "b");
  }

  @Test
  void aTombstoneBeforeAnyEvidenceIsDecidedByEarlierRowsAsTheWorkerConvertsThem() {
    books.storeAsFirstRelease(FakeWorker.GROUP, 0, Map.of("a", "a", "b", "b"));
    FakeWorker upgraded = claimed(new FakeWorker(books, BY_TITLE, 2));

    upgraded.reads("a", null).puts();
    upgraded.reads("a", row("a")).reads("b", row("b")).reads("a", null).puts();
    assertThat(upgraded.commits()).isEqualTo(2);
    upgraded.reads("a", null).puts();

    assertThat(upgraded.commits()).isEqualTo(3);
    assertThat(upgraded.reported).isEmpty();
    assertThat(books.titles()).containsOnlyKeys("b");
  }

  @Test
  void aTaskThatContinuesTheFirstReleaseDeletesByKeyIfRetentionLeftNoRow() {
    books.storeAsFirstRelease(FakeWorker.GROUP, 0, Map.of("a", "a", "b", "b", "c", "c"));
    books.expireBelow(3);
    FakeWorker upgraded = claimed(new FakeWorker(books, BY_TITLE, 3));
    upgraded.reads("a", null).puts();

    try (CapturedLog log = CapturedLog.open()) {
      upgraded.putsAfter(Duration.ofMinutes(1));
      upgraded.reads("a", null).reads("b", null).puts();

      assertThat(log.lines()).filteredOn(line -> line.contains("to be 'delete'")).hasSize(1);
    }
    assertThat(books.titles()).containsOnlyKeys("c");
  }

  @Test
  void aTombstoneThatNoRowDecidesStopsANewPipelineUntilTheOptionDoes() {
    List.of("a", "b").forEach(key -> books.publish(0, key, "{}"));
    claimed(new FakeWorker(books, BY_TITLE, 0)).reads(null, row("a")).reads(null, row("b")).puts();
    books.expireBelow(2);
    FakeWorker restarted = claimed(new FakeWorker(books, BY_TITLE, 2));
    restarted.reads("a", null).puts();

    assertThatThrownBy(() -> restarted.putsAfter(Duration.ofMinutes(1)))
        .isInstanceOf(VicinalException.class)
        .hasMessageContainingAll(place(2), "'tombstones' to be 'delete'");
    assertThat(restarted.reported).isEmpty();
    assertThat(books.titles()).containsOnlyKeys("a", "b");

    Map<String, String> told = new HashMap<>(BY_TITLE);
    told.put("vicinal.format.tombstones", "delete");
    claimed(new FakeWorker(books, told, 2)).reads("a", null).puts();
    assertThat(books.titles()).containsOnlyKeys("b");
  }

  @Test
  void logsARecordThatTheWorkerSkippedBeforeItsOffsetIsStored() {
    List.of("a", "b", "c").forEach(key -> books.publish(0, key, null));
    Map<String, String> tolerant =
        Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "dead");
    FakeWorker worker = claimed(new FakeWorker(books, tolerant, 0));
    worker.reads("a", null).filters();

    try (CapturedLog log = CapturedLog.open()) {
      worker.reads("c", null).putsAfter(Duration.ZERO);

      assertThat(log.lines())
          .anyMatch(
              line -> line.contains(books.name() + ", partition 0, offsets 1 to 1: the worker"));
      assertThat(worker.commits()).isZero();
    }
  }

  @Test
  void decodesAKeyInJsonForACollectionThatHasNoneAsAnId() {
    worker("json").reads("{\"isbn\": \"a\"}", row("first")).puts();

    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void losesNoRowsWhenATimedFlushFails() {
    FakeWorker worker = worker("json");
    worker.reads("a", row("first")).putsAfter(Duration.ZERO);

    books.platform().withoutNode(worker::puts);
    assertThat(worker.isPaused()).isTrue();
    assertThat(worker.commits()).isZero();
    worker.putsAfter(Duration.ofSeconds(1));

    assertThat(worker.isPaused()).isFalse();
    assertThat(worker.commits()).isEqualTo(1);
    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void doesNotTurnNullsIntoZeros() {
    Instant printed = Instant.parse("1970-01-01T00:00:01.000002Z");
    FakeWorker worker = worker("json");

    worker.reads("nulls", row(null));
    worker.reads("zeros", row("").put("pages", 0).put("printed", 1_000_002L)).puts();

    assertThat(books.records().values())
        .extracting(VectorRecord::attributes)
        .containsExactly(Map.of(), Map.of("title", "", "pages", 0, "printed", printed));
  }

  @Test
  void makesUpNoIdsWhenRecordsComeAgain() {
    Map<String, Object> book = Map.of("id", "a", "embedding", List.of(1.0, 2.0), "title", "first");
    FakeWorker former = worker("json");
    former.reads(null, book).putsAfter(Duration.ZERO);

    worker("json").reads(null, book).puts();
    former.puts();

    assertThat(books.titles()).isEqualTo(Map.of("a", "first"));
  }

  @Test
  void reportsARecordWithoutAnIdAndNoOtherOfItsPoll() {
    FakeWorker worker = worker("json");

    worker.reads("a", row("first")).reads(null, row("no id")).reads("b", row("first")).puts();

    assertThat(worker.reported).containsOnlyKeys(1L);
    assertThat(worker.reported.get(1L)).startsWith(place(1)).contains("expected the record's id");
    assertThat(books.titles()).containsOnlyKeys("a", "b");
    assertThat(worker.commits()).isEqualTo(3);
  }

  /** The fake's reports are done at once, as those are that a worker's producer has refused. */
  @Test
  void writesADeadLetterItselfIfTheWorkerDoesNotVouchForIt() {
    Books bad = books.platform().topic(1);
    FakeWorker worker = workerWithDeadLetters(bad.name());

    worker.reads(bytes("a"), bytes("no JSON")).reads("b", Map.of("embedding", List.of(1.0))).puts();

    assertThat(worker.commits()).isEqualTo(2);
    assertThat(bad.messages(2))
        .extracting(
            ConsumerRecord::key,
            ConsumerRecord::value,
            letter -> letter.headers().lastHeader("vicinal.abridged") != null)
        .containsExactly(tuple("a", "no JSON", false), tuple("", "", true));
  }

  @Test
  void passesNoRecordWhoseDeadLetterNobodyCanWrite() {
    FakeWorker worker = workerWithDeadLetters("no name of a topic");

    worker.reads(bytes("a"), bytes("no JSON"));

    assertThatThrownBy(worker::puts).hasMessageContaining("cannot be set aside");
    assertThat(books.stored(GROUP, 0)).isZero();
  }

  @Test
  void failsAtARecordWithoutAnIdIfThereIsNoReporter() {
    FakeWorker worker = worker("json");
    worker.hasReporter = false;

    worker.reads("a", row("first")).reads(null, row("no id"));

    assertThatThrownBy(worker::puts).hasMessageStartingWith(place(1));
    assertThat(books.stored(GROUP, 0)).isEqualTo(1);
  }

  @Test
  void readsBytesAndTextsInTheFormat() {
    FakeWorker worker = worker("json");
    worker.reads(bytes("a"), bytes(json("first"))).reads(bytes("b"), bytes(json("first")));
    worker.reads(bytes("a"), null).puts();
    assertThat(books.titles()).containsOnlyKeys("b");

    worker.reads("c", bytes(json("bytes"))).reads("d", json("text")).reads("b", null).puts();
    assertThat(books.titles()).isEqualTo(Map.of("c", "bytes", "d", "text"));
    assertThat(worker.reported).isEmpty();
  }

  @Test
  void readsAKeyOfBytesAlikeForAConvertedValueAndForItsTombstone() {
    FakeWorker worker = worker("debezium-json");
    worker.reads(bytes("{\"isbn\": \"a\"}"), event("c", null, row("first")));
    worker.reads(bytes("{\"isbn\": \"b\"}"), event("c", null, row("first")));

    worker.reads(bytes("{\"isbn\": \"a\"}"), null).puts();

    assertThat(books.titles()).containsOnlyKeys("b");
  }

  @Test
  void passesRecordsThatTheWorkerDropped() {
    FakeWorker worker = worker("json");
    worker.filters();
    assertThat(worker.commits()).isZero();

    worker.puts();

    assertThat(worker.commits()).isEqualTo(1);
  }

  @Test
  void doesNotTakeAMarkerThatRetentionDeletedForALoss() {
    try (var producer = books.platform().producer(Map.of("transactional.id", books.name()))) {
      producer.initTransactions();
      producer.beginTransaction();
      var unused = producer.send(new ProducerRecord<>(books.name(), "a", json("first")));
      producer.commitTransaction();
    }
    FakeWorker worker = worker("json");
    assertThat(worker.commitsAndPuts()).as("before a message that is still to come").isZero();
    worker.reads("a", row("first")).puts();

    Books.eventually().until(() -> worker.commitsAndPuts() == 2);
    books.expireBelow(2);
    worker.reads("b", row("first")).puts();

    assertThat(worker.commitsAndPuts()).isEqualTo(3);
    assertThat(books.titles()).containsOnlyKeys("a", "b");
  }

  @Test
  void stallsWhileTheRegistryIsDownAndLogsOnlyWhatItRefusesAfterwards() throws IOException {
    try (CapturedLog log = CapturedLog.open();
        UnreliableRegistry registry = UnreliableRegistry.start()) {
      Map<String, String> format =
          Map.of("vicinal.format", "avro-confluent", "vicinal.format.registry-url", registry.url());
      try (FakeWorker worker = new FakeWorker(books, format, 0)) {
        worker.putsAfter(Duration.ZERO);
        worker.reads(new byte[] {'a'}, UnreliableRegistry.VALUE.getBytes(StandardCharsets.UTF_8));
        worker.reads(null, Map.of("id", "b", "embedding", List.of(1, 2), "pages", "many")).puts();
        assertThat(worker.metric("stalled-ms")).isPositive();
        assertThat(worker.reported).isEmpty();
        assertThat(log.lines()).anyMatch(line -> line.startsWith("stalled: "));

        registry.recover();
        Books.eventually()
            .pollInSameThread()
            .until(() -> {
              worker.puts();
              return books.stored(GROUP, 0) == 2;
            });
        assertThat(worker.metric("stalled-ms")).isZero();
        assertThat(worker.metric("dead-letters-total")).isEqualTo(1);
        assertThat(worker.reported).containsOnlyKeys(1L);
      }
      String place = "refused: topic " + books.name() + ", partition 0, offset 1: ";
      assertThat(log.lines())
          .anyMatch(line -> line.startsWith(place + "field 'pages': 'many'; expected"))
          .contains("1 refused in all: 1 INVALID_RECORD in field 'pages'");
    }
    assertThat(books.records()).containsOnlyKeys("a");
  }

  /** As after a restore of the collection. */
  @Test
  void doesNotFollowAGroupThatIsAheadOfTheCollection() {
    FakeWorker worker = new FakeWorker(books, "json", 50);
    workers.add(worker);
    assertThat(worker.commits()).isEqualTo(-1);
    worker.putsAfter(Duration.ZERO);
    assertThat(worker.commits()).isEqualTo(-1);

    worker.reads("a", row("first")).puts();

    assertThat(books.stored(GROUP, 0)).isEqualTo(1);
  }

  @Test
  void refusesPropertiesThatAreWrongAndDocumentsTheOthers() throws IOException {
    assertRefused("vicinal.colection", "books", "vicinal.colection is unknown");
    assertRefused("vicinal.format.id-feld", "isbn", "'id-feld' is unknown");
    assertRefused("consumer.override.isolation.level", "read_uncommitted", "read_committed");
    String page = Files.readString(Path.of("../docs/kafka/ingest.md"));
    assertThat(new VicinalSinkConnector().config().names())
        .filteredOn(name -> !name.startsWith("vicinal.format."))
        .allSatisfy(name -> assertThat(page).contains(name));
  }

  @Test
  void handsEveryFormatOptionOnAndHidesTheSecrets() {
    var defined = new VicinalSinkConnector().config().configKeys();
    for (String option : MessageFormat.optionNames()) {
      String property = option.equals("format") ? "vicinal.format" : "vicinal.format." + option;
      assertThat(defined).containsKey(property);
      assertRefused(property, " ", "option '" + option + "' is empty");
    }
    assertThat(defined)
        .extractingByKeys("vicinal.format.registry-password", "vicinal.format.registry-token")
        .allMatch(key -> key.type == ConfigDef.Type.PASSWORD);
  }

  @Test
  void writesThoughNothingListensAtTheFirstAddress() {
    String uri = books.platform().uri().replace("://", "://127.0.0.1:" + TestPorts.reserve() + ",");

    claimed(new FakeWorker(books, Map.of("vicinal.uri", uri), 0)).reads("a", row("first")).puts();

    assertThat(books.titles()).isEqualTo(Map.of("a", "first"));
  }

  private void assertRefused(String name, String value, String message) {
    Map<String, String> properties = FakeWorker.properties(books);
    properties.put(name, value);
    assertThatThrownBy(() -> new VicinalSinkConnector().start(properties))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  /** A worker whose task has claimed the partition. */
  private FakeWorker worker(String format) {
    return claimed(new FakeWorker(books, format, 0));
  }

  private FakeWorker workerWithDeadLetters(String topic) {
    return claimed(new FakeWorker(books, Map.of("errors.deadletterqueue.topic.name", topic), 0));
  }

  private FakeWorker claimed(FakeWorker worker) {
    workers.add(worker);
    worker.puts();
    return worker;
  }

  private String place(long offset) {
    return "topic " + books.name() + ", partition 0, offset " + offset + ": ";
  }

  private static Struct key(String isbn) {
    return new Struct(KEY).put("isbn", isbn);
  }

  private static Struct row(@Nullable String title) {
    return new Struct(ROW).put("embedding", List.of(1f, 2f)).put("title", title);
  }

  private static Struct event(String op, @Nullable Struct before, @Nullable Struct after) {
    return new Struct(ENVELOPE).put("op", op).put("before", before).put("after", after);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
