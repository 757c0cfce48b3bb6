package io.vicinal.kafka.cli;

import static io.vicinal.kafka.Books.eventually;
import static io.vicinal.kafka.Books.json;
import static io.vicinal.kafka.cli.RunningCommand.group;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.CapturedLog;
import io.vicinal.kafka.Platform;
import io.vicinal.testkit.UnreliableRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import picocli.CommandLine.Model.OptionSpec;

@ExtendWith(Platform.Shared.class)
class IngestCommandTest {
  private static final String BY_TITLE = "--format-option=id-field=title";
  private static final String WRONG_DIMENSION = "{\"embedding\": [1, 2, 3]}";

  private final Platform platform;

  IngestCommandTest(Platform platform) {
    this.platform = platform;
  }

  @AfterEach
  void cleanUp() {
    platform.dropCollections();
  }

  @Test
  void takesTheCollectionFromTheTopicAndStartsAtAnOffsetAlsoInADryRun() {
    Books table = platform.books(1);
    Books topic = new Books(platform, "shop.public." + table.name());
    topic.createTopic(1);
    List.of("a", "b").forEach(key -> topic.publish(0, key, Books.json("first")));
    String start = "--start=" + topic.name() + ":0:1";

    try (var dry =
        RunningCommand.on(
            topic, "--collection=${table}", start, "--dry-run", "--metrics-host=127.0.0.1")) {
      assertThat(dry.status()).as(dry.err()).isZero();
      assertThat(dry.out()).contains("from offset 1");
      assertThat(dry.err()).containsOnlyOnce("warning").contains("--metrics-host has no effect");
    }
    try (var command = RunningCommand.on(topic, "--collection=${table}", start, "--until-end")) {
      assertThat(command.status()).as(command.err()).isZero();
    }
    assertThat(table.titles()).containsOnlyKeys("b");
  }

  @Test
  void warnsOfTablesOfOneNameInTwoSchemas() {
    Books table = platform.books(1);
    Books shop = new Books(platform, "shop." + table.name());
    Books archive = new Books(platform, "archive." + table.name());
    List.of(shop, archive).forEach(topic -> topic.createTopic(1));

    try (CapturedLog log = CapturedLog.open();
        var command =
            RunningCommand.on(
                shop, "--topic=" + archive.name(), "--collection=${table}", "--until-end")) {
      assertThat(command.status()).as(command.err()).isZero();
      assertThat(log.lines())
          .filteredOn(line -> line.contains("overwrite each other"))
          .singleElement()
          .asString()
          .contains(shop.name(), archive.name());
    }
  }

  @Test
  void loadsUntilTheEndAndDeletesAtTombstones() {
    Books books = platform.books(3);
    books.publish(0, "a", json("first"));
    books.publish(0, "a", json("second"));
    books.publish(1, "b", json("first"));
    assertThat(RunningCommand.on(books, "--until-end").status()).isZero();
    assertThat(books.titles()).isEqualTo(Map.of("a", "second", "b", "first"));

    books.publish(1, "b", null);
    assertThat(RunningCommand.on(books, "--until-end").status()).isZero();

    assertThat(books.titles()).isEqualTo(Map.of("a", "second"));
    assertThat(books.mirrored(group(books), 0)).isEqualTo(2);
    assertThat(books.mirrored(group(books), 1)).isEqualTo(2);
  }

  @Test
  void aTombstoneThatComesFirstAfterAnUpgradeDeletesIfEarlierKeysWereIds() {
    Books books = platform.books(1);
    books.storeAsFirstRelease(group(books), 0, Map.of("a", "a", "b", "b"));
    books.publish(0, "a", null);
    books.publish(0, "c", json("c"));

    RunningCommand command = RunningCommand.on(books, BY_TITLE, "--until-end");

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(books.titles()).containsOnlyKeys("b", "c");
  }

  @Test
  void aTombstoneThatComesFirstAfterAnUpgradeIsRefusedIfAnEarlierKeyWasNoId() {
    Books books = platform.books(1);
    books.storeAsFirstRelease(group(books), 0, Map.of("a", "b", "x", "a"));
    books.publish(0, "a", null);
    books.publish(0, "c", json("c"));

    RunningCommand command = RunningCommand.on(books, BY_TITLE, "--until-end");

    assertThat(command.status()).isOne();
    assertThat(command.err())
        .contains("offset 2: a tombstone of 'a' in a topic whose keys are not");
    assertThat(books.titles()).containsOnlyKeys("a", "b");
  }

  @Test
  void aTombstoneThatComesFirstAfterAnUpgradeIsRefusedForAKeyOfAnotherPartition() {
    Books books = platform.books(2);
    books.storeAsFirstRelease(group(books), 1, Map.of("x", "a"));
    books.publish(0, "a", null);

    RunningCommand command = RunningCommand.on(books, BY_TITLE, "--until-end");

    assertThat(command.status()).isOne();
    assertThat(command.err()).contains("a tombstone of 'a' in a topic whose keys are not");
    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void aLookbackScanOfAllPartitionsLosesNoMessageOfThem() {
    Books books = platform.books(2);
    books.storeAsFirstRelease(group(books), 1, Map.of("a", "a", "b", "b"));
    books.publish(0, "a", null);
    books.publish(0, "c", json("c"));
    books.publish(1, "d", json("d"));

    RunningCommand command = RunningCommand.on(books, BY_TITLE, "--until-end");

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(books.titles()).containsOnlyKeys("b", "c", "d");
  }

  @Test
  void ingestsDebeziumsChangesWithTheOptionsOfTheGuide() throws IOException {
    String options =
        "--format debezium-json --format-option unknown-fields=ignore"
            + " --format-option absent-columns=fail --format-option absent-records=fail";
    String guide = Files.readString(Path.of("../docs/kafka/debezium.md"));
    assertThat(guide.replace("\\\n", "")).containsIgnoringWhitespaces(options);
    Books books = platform.books(1);
    publishChange(books, "r", "a", "read");
    publishChange(books, "c", "b", "created");
    publishChange(books, "u", "a", "updated");
    publishChange(books, "d", "b", "created");

    RunningCommand command = RunningCommand.on(books, (options + " --until-end").split(" ", -1));

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(books.titles()).isEqualTo(Map.of("a", "updated"));
    assertThat(books.stored(group(books), 0)).isEqualTo(4);
  }

  private static void publishChange(Books books, String operation, String isbn, String title) {
    String row =
        """
        {"isbn": "%s", "embedding": [1, 2], "title": "%s", "pages": 9, "printed": null, "stock": 3}\
        """
            .formatted(isbn, title);
    String image = operation.equals("d") ? "before" : "after";
    books.publish(
        0,
        "{\"isbn\": \"%s\"}".formatted(isbn),
        "{\"op\": \"%s\", \"%s\": %s}".formatted(operation, image, row));
  }

  @Test
  void leavesOutAbortedMessagesAndPassesTheMarkers()
      throws ExecutionException, InterruptedException {
    Books books = platform.books(1);
    try (Producer<String, String> producer = platform.producer(Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(books.name(), "a", json("aborted"))).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(books.name(), "b", json("committed"))).get();
      producer.commitTransaction();
    }

    try (RunningCommand command = RunningCommand.on(books)) {
      eventually().until(() -> books.stored(group(books), 0) == 4);
      assertThat(command.err()).isEmpty();
    }
    assertThat(books.titles()).containsOnlyKeys("b");
  }

  @Test
  void stopsAtAPoisonPillAndNamesTopicPartitionAndOffset() {
    Books books = platform.books(2);
    books.publish(1, "a", json("before"));
    books.publish(1, "b", WRONG_DIMENSION);
    books.publish(1, "c", json("behind"));

    RunningCommand command = RunningCommand.on(books);

    assertThat(command.status()).isEqualTo(1);
    assertThat(command.err())
        .startsWith("vicinal: topic " + books.name() + ", partition 1, offset 1: ")
        .contains("--dead-letter-topic")
        .hasLineCount(1);
    assertThat(books.titles()).containsOnlyKeys("a");
    assertThat(books.stored(group(books), 1)).isEqualTo(1);
  }

  @Test
  void setsBadMessagesAsideAndCountsThem() throws IOException {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publish(0, "a", "no JSON");
    books.publish(0, "b", json("good"));
    books.publish(0, "c", WRONG_DIMENSION);

    try (RunningCommand command =
        RunningCommand.on(books, "--dead-letter-topic=" + bad.name(), "--metrics-port=0")) {
      eventually().until(() -> books.mirrored(group(books), 0) == 3);
      assertThat(command.metric("records_total")).containsExactly(1.0);
      assertThat(command.metric("dead_letters_total")).containsExactly(2.0);
      assertThat(command.metric("freshness_seconds_count")).containsExactly(1.0);
      assertThat(command.metric("lag")).containsExactly(0.0);
    }

    assertThat(books.titles()).containsOnlyKeys("b");
    assertThat(bad.messages(2))
        .extracting(
            ConsumerRecord::key,
            ConsumerRecord::value,
            letter -> header(letter, "vicinal.offset"),
            letter -> header(letter, "vicinal.error.code"))
        .containsExactly(
            tuple("a", "no JSON", "0", "INVALID_RECORD"),
            tuple("c", WRONG_DIMENSION, "2", "INVALID_VECTOR"));
  }

  @Test
  @Tag("slow") // VicinalSinkTaskTest has the same outage of the registry.
  void stallsWhileTheRegistryIsDownAndLogsOnlyWhatItRefusesAfterwards() throws IOException {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publish(0, "a", UnreliableRegistry.VALUE);
    books.publish(0, "b", UnreliableRegistry.VALUE.replace("\4\0\0\0@", "\2"));

    try (CapturedLog log = CapturedLog.open();
        UnreliableRegistry registry = UnreliableRegistry.start()) {
      try (RunningCommand command =
          RunningCommand.on(
              books,
              "--format=avro-confluent",
              "--format-option=registry-url=" + registry.url(),
              "--dead-letter-topic=" + bad.name(),
              "--metrics-port=0")) {
        eventually().until(() -> command.metric("stalled_seconds").get(0) > 0);
        assertThat(books.stored(group(books), 0)).isZero();
        assertThat(log.lines())
            .anyMatch(line -> line.startsWith("stalled: ") && line.contains(registry.url()))
            .noneMatch(line -> line.startsWith("refused"));

        registry.recover();
        eventually().until(() -> books.mirrored(group(books), 0) == 2);
        assertThat(command.metric("stalled_seconds")).containsExactly(0.0);
      }
      assertThat(log.lines())
          .contains(
              "refused: topic %s, partition 0, offset 1: record b, vector field 'embedding':"
                      .formatted(books.name())
                  + " dimension 1; expected 2",
              "1 refused in all: 1 INVALID_VECTOR in field 'embedding'");
    }
    assertThat(books.records()).containsOnlyKeys("a");
    assertThat(bad.messages(1)).extracting(ConsumerRecord::key).containsExactly("b");
  }

  @Test
  @Tag("slow") // It sends 35 MB; abridgesDeadLettersThatAreTooLarge also has large dead letters.
  void setsAsideWholeWhatFitsOnlyCompressedAndExceedsAProducersUsualBuffer() {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publishCompressed("a", "?".repeat(35_000_000));
    books.publish(0, "b", json("good"));

    RunningCommand command =
        RunningCommand.on(books, "--dead-letter-topic=" + bad.name(), "--until-end");

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(books.titles()).containsOnlyKeys("b");
    assertThat(bad.messages(1))
        .extracting(letter -> letter.value().length())
        .containsExactly(35_000_000);
  }

  /** The topic refuses the first, whose headers make it too large, and the producer the second. */
  @Test
  void abridgesDeadLettersThatAreTooLarge() {
    Books books = platform.books(1);
    Books bad = platform.topic(1);
    books.publish(0, "a", "?".repeat(1_048_400));
    books.publishCompressed("b", "?".repeat(3_000_000));
    books.publish(0, "c", json("good"));

    RunningCommand command =
        RunningCommand.on(
            books,
            "--dead-letter-topic=" + bad.name(),
            "--kafka-property=compression.type=none",
            "--kafka-property=max.request.size=2000000",
            "--until-end");

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(books.titles()).containsOnlyKeys("c");
    assertThat(bad.messages(2))
        .extracting(
            ConsumerRecord::key,
            ConsumerRecord::value,
            letter -> header(letter, "vicinal.offset"),
            letter -> header(letter, "vicinal.abridged"))
        .containsExactly(tuple("a", "", "0", "true"), tuple("b", "", "1", "true"));
  }

  @Test
  void appliesEachMessageOnceThroughRebalances() throws IOException {
    Books books = platform.books(2);
    Map<String, String> truth = new TreeMap<>();
    try (RunningCommand first = RunningCommand.on(books, "--metrics-port=0")) {
      eventually().until(() -> first.metric("lag").size() == 2);
      int rounds = 0;
      long ofSecond;
      try (RunningCommand second = RunningCommand.on(books, "--metrics-port=0")) {
        do {
          publishRound(books, rounds++, truth);
        } while (second.total("records_total") == 0);
        awaitMirrored(books, rounds);
        ofSecond = second.total("records_total");
      }
      publishRound(books, rounds++, truth);

      awaitMirrored(books, rounds);
      assertThat(first.total("records_total") + ofSecond).isEqualTo(2L * rounds);
    }
    assertThat(books.titles()).isEqualTo(truth);
  }

  private static void publishRound(Books books, int round, Map<String, String> truth) {
    for (int partition = 0; partition < 2; partition++) {
      String key = partition + "-" + round % 5;
      books.publish(partition, key, json("round " + round));
      truth.put(key, "round " + round);
    }
  }

  /** The metrics have counted by then. */
  private static void awaitMirrored(Books books, long offset) {
    eventually().until(() -> books.mirrored(group(books), 0) == offset);
    eventually().until(() -> books.mirrored(group(books), 1) == offset);
  }

  @Test
  // pausesWhileTheNodeIsAwayAndGivesUpAfterTheRetryTimeout also stops the node under a reader.
  @Tag("slow")
  void keepsItsPartitionWhileTheNodeIsAway() throws IOException {
    Books books = platform.books(1);
    try (RunningCommand command = RunningCommand.on(books, "--metrics-port=0")) {
      eventually().until(() -> command.metric("lag").size() == 1);

      platform.withoutNode(() -> {
        books.publish(0, "a", json("first"));
        books.publish(0, "a", json("second"));
        eventually().until(() -> command.total("lag") == 2);
      });

      eventually().until(() -> command.total("records_total") == 2);
      assertThat(command.err()).isEmpty();
    }
    assertThat(books.titles()).isEqualTo(Map.of("a", "second"));
    assertThat(books.collection().staging().claim(books.writer(group(books), 0)).epoch())
        .as("the claim after the command's only one")
        .isEqualTo(2);
  }

  @Test
  void dryRunSamplesEveryPartitionFromTheStoredOffsetAndLeavesNoTrace() {
    Books books = platform.books(3);
    books.publish(0, "stored", json("first"));
    assertThat(RunningCommand.on(books, "--until-end").status()).isZero();
    books.publish(0, "a", "{\"vec\": [1, 2]}");
    books.publish(0, "beyond", json("the sample"));
    books.publish(2, "stored", null);

    RunningCommand refusing = RunningCommand.on(books, "--dry-run=1");
    RunningCommand other = RunningCommand.on(books, "--dry-run=1", "--group=other");

    assertThat(refusing.status()).as(refusing.err()).isEqualTo(1);
    assertThat(refusing.out())
        .containsSubsequence(
            "partition 0: from offset 1",
            "offset 1: refused: unknown field 'vec'",
            "partition 1: no messages",
            "offset 0: delete stored",
            "1 of 2 messages fit.",
            "--format-option rename.vec=embedding")
        .doesNotContain("beyond");
    assertThat(other.status()).as(other.err()).isZero();
    assertThat(other.out()).contains("offset 0: upsert stored");
    assertThat(books.titles()).containsOnlyKeys("stored");
    assertThat(books.stored(group(books), 0)).isEqualTo(1);
    assertThat(books.mirrored(group(books), 0)).isEqualTo(1);
    assertThat(books.mirrored("other", 0)).isEqualTo(-1);
    assertThat(books.collection().staging().claim(books.writer("other", 0)).epoch()).isEqualTo(1);
  }

  @Test
  // dryRunSamplesEveryPartitionFromTheStoredOffsetAndLeavesNoTrace also has a dry run that fails.
  @Tag("slow")
  void dryRunFailsWhereAReaderWouldStop() {
    Books books = platform.books(1);
    books.publish(0, "a", json("first"));
    assertThat(RunningCommand.on(books, "--until-end").status()).isZero();
    books.deleteTopic();
    books.createTopic(1);
    List.of("a", "b", "c").forEach(key -> books.publish(0, key, json("of another topic")));
    books.expireBelow(1);
    books.mirror("earlier", 1);

    RunningCommand anew = RunningCommand.on(books, "--dry-run");
    RunningCommand earlier = RunningCommand.on(books, "--dry-run", "--group=earlier");

    assertThat(List.of(anew.status(), earlier.status())).containsOnly(1);
    assertThat(anew.out()).contains("A reader would stop: ", "a former topic of this name");
    assertThat(earlier.out()).contains("A reader would stop: ", "has none of its offsets");
    assertThat(RunningCommand.on(books, "--dry-run", "--group=new").status()).isZero();
    assertThat(books.stored("new", 0)).isZero();
  }

  @Test
  void dryRunEndsOnAnEmptyTopicAndBehindAbortedMessages()
      throws ExecutionException, InterruptedException {
    Books books = platform.books(2);
    try (Producer<String, String> producer = platform.producer(Map.of("transactional.id", "d"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(books.name(), 0, "a", json("aborted"))).get();
      producer.abortTransaction();
    }

    RunningCommand command = RunningCommand.on(books, "--dry-run");

    assertThat(command.status()).as(command.err()).isZero();
    assertThat(command.out()).contains("0 of 0 messages fit.");
  }

  @Test
  void dryRunDoesWithoutACollectionButNotWithoutTheRegistry() throws IOException {
    Books topic = platform.topic(1);
    topic.publish(0, "a", UnreliableRegistry.VALUE);

    try (UnreliableRegistry registry = UnreliableRegistry.start()) {
      String[] flags = {
        "--dry-run", "--format=avro-confluent", "--format-option=registry-url=" + registry.url()
      };
      assertThat(RunningCommand.on(topic, flags).status()).isEqualTo(7);

      registry.recover();
      RunningCommand command = RunningCommand.on(topic, flags);
      assertThat(command.status()).as(command.err()).isEqualTo(1);
      assertThat(command.out())
          .containsSubsequence("A reader would not start", "curl ", "1 of 1 messages fit.");
    }
    assertThat(
            new IngestCommand()
                .commandLine()
                .setErr(new PrintWriter(new StringWriter()))
                .execute("--topic=t"))
        .as("without --collection and --dry-run")
        .isEqualTo(2);
  }

  @Test
  void refusesAtOnceWhatCannotWork() {
    Books books = platform.books(1);

    assertRefused(books, "--topic=nosuch", 7, "topic nosuch is not known");
    assertRefused(books, "--dead-letter-topic=" + books.name(), 3, "a topic that is not read");
    assertRefused(books, "--kafka-property=acks=1", 3, "acks is '1'; expected 'all'");
    assertRefused(books, "--format-option=rename.name=titel", 3, "is 'titel'; expected one of");
    assertRefused(books, "--dry-run=0", 3, "--dry-run is '0'; expected 1 to");
    assertRefused(books, "--batch-rows=0", 3, "batches of 0 rows; expected 1 to 32000");
    assertRefused(books, "--batch-rows=many", 2, "See vicinal ingest kafka --help");
  }

  @Test
  void hasEveryOptionInItsPage() throws IOException {
    String page = Files.readString(Path.of("../docs/kafka/ingest.md"));

    assertThat(new IngestCommand().commandLine().getCommandSpec().options())
        .extracting(OptionSpec::longestName)
        .allSatisfy(option -> assertThat(page).contains(option));
  }

  @Test
  void handsEveryFormatOptionOnAndNamesItInItsHelp() {
    Books books = new Books(platform, "unused");
    String help = new IngestCommand().commandLine().getUsageMessage().replaceAll("\\s", "");

    for (String option : MessageFormat.optionNames()) {
      assertThat(help).contains(option);
      assertRefused(books, "--format-option=" + option + "= ", 3, "'" + option + "' is empty");
    }
    assertThat(help).contains(MessageFormat.choices("format"));
  }

  private static void assertRefused(Books books, String argument, int status, String message) {
    RunningCommand command = RunningCommand.on(books, argument);
    assertThat(command.status()).as(command.err()).isEqualTo(status);
    assertThat(command.err()).contains(message);
  }

  private static String header(ConsumerRecord<?, ?> letter, String name) {
    return new String(letter.headers().lastHeader(name).value(), UTF_8);
  }
}
