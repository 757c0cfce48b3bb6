package io.vicinal.kafka;

import static io.vicinal.kafka.Books.eventually;
import static io.vicinal.kafka.Books.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.RecordId;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.storage.StringConverter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what depends on a real worker: its converters, its consumer and its offsets API. */
@ExtendWith(Platform.Shared.class)
class ConnectWorkerTest {
  private final Platform platform;
  private final Books books;

  ConnectWorkerTest(Platform platform) {
    this.platform = platform;
    this.books = platform.books(1);
  }

  @AfterEach
  void cleanUp() {
    platform.dropCollections();
  }

  @Test
  void startsAtTheEndBehindABulkLoad() {
    books.publish(0, "a", json("old"));
    books.publish(0, "b", json("old"));
    books.collection().write(List.of(ScriptedConsumer.book("a", "loaded").get()));

    try (var connector =
        new Pipeline.Connector(books, Map.of("consumer.override.auto.offset.reset", "latest"))) {
      eventually().until(() -> books.stored("connect-" + books.name(), 0) == 2);
      books.publish(0, "c", json("new"));
      awaitTitles(connector, books, Map.of("a", "loaded", "c", "new"));
    }
  }

  @Test
  void readsAllOfATopicThatAPatternMatchesLater() {
    Books later = new Books(platform, books.name() + "_later");
    String group = "connect-" + books.name();
    Map<String, String> properties =
        Map.of(
            "topics", "",
            "topics.regex", books.name() + "(_later)?",
            "consumer.override.auto.offset.reset", "latest");
    books.publish(0, "a", json("old"));
    try (var connector = new Pipeline.Connector(books, properties)) {
      eventually().until(() -> books.stored(group, 0) == 1);
      books.publish(0, "b", json("new"));
      awaitTitles(connector, books, Map.of("b", "new"));
    }
    eventually().until(() -> books.mirrored(group, 0) == 2);
    later.createTopic(1);
    later.publish(0, "c", json("snapshot"));

    try (var connector = new Pipeline.Connector(books, properties)) {
      awaitTitles(connector, books, Map.of("b", "new", "c", "snapshot"));
    }
  }

  @Test
  void replaysAndSkipsThroughTheOffsetsApi() {
    books.publish(0, "a", json("first"));
    books.publish(0, "b", json("first"));
    List<RecordId> both = List.of(RecordId.of("a"), RecordId.of("b"));

    try (var connector = new Pipeline.Connector(books, Map.of())) {
      awaitTitles(connector, books, Map.of("a", "first", "b", "first"));
      books.collection().delete(both);
      connector.changeOffsets("DELETE", null);
      awaitTitles(connector, books, Map.of("a", "first", "b", "first"));

      books.collection().delete(both);
      connector.changeOffsets("PATCH", offset(1));
      awaitTitles(connector, books, Map.of("b", "first"));

      books.publish(0, "bad", "no JSON");
      books.publish(0, "c", json("behind"));
      eventually().until(() -> !connector.failures().isEmpty());
      connector.changeOffsets("PATCH", offset(3));
      awaitTitles(connector, books, Map.of("b", "first", "c", "behind"));
      String writer = books.writer("connect-" + books.name(), 0);
      assertThat(books.collection().lastCommit(writer).properties()).containsEntry("offset", "4");

      assertThatThrownBy(() -> connector.changeOffsets("PATCH", offset(9)))
          .hasMessageContaining("from offset 9: expected an offset from 0 to 4");
    }
  }

  @Test
  void writesEachTopicToItsCollectionAndWarnsOfWhatHasNoEffect() {
    Books dotted = new Books(platform, "shop." + books.name());
    Books underscored = new Books(platform, "shop_" + books.name());
    dotted.createTopic(1);
    underscored.createCollection();
    books.publish(0, "a", json("plain"));
    dotted.publish(0, "a", json("dotted"));
    Map<String, String> properties =
        Map.of(
            "topics",
            books.name() + "," + dotted.name(),
            "vicinal.collection",
            "${topic}",
            "key.converter",
            StringConverter.class.getName(),
            "errors.tolerance",
            "all",
            "vicnal.batch-rows",
            "5",
            "id-field",
            "title",
            "vicinal.kafka.auto.offset.reset",
            "latest",
            "vicinal.kafka.security.protocoll",
            "SSL");

    try (CapturedLog log = CapturedLog.open();
        var connector = new Pipeline.Connector(books, properties)) {
      awaitTitles(connector, books, Map.of("a", "plain"));
      awaitTitles(connector, underscored, Map.of("a", "dotted"));

      assertThat(log.lines()).filteredOn(line -> line.contains("has no effect")).hasSize(4);
      assertThat(String.join("\n", log.lines()))
          .contains(
              "errors.tolerance=all",
              "use vicinal.batch.rows",
              "use vicinal.format.id-field",
              "use vicinal.start",
              "security.protocoll");
    }
  }

  private Map<String, ?> offset(long offset) {
    Map<String, ?> partition = Map.of("kafka_topic", books.name(), "kafka_partition", 0);
    return Map.of(
        "offsets",
        List.of(Map.of("partition", partition, "offset", Map.of("kafka_offset", offset))));
  }

  private static void awaitTitles(Pipeline pipeline, Books collection, Map<String, String> titles) {
    eventually()
        .untilAsserted(
            () -> assertThat(collection.titles()).as("%s", pipeline.failures()).isEqualTo(titles));
  }
}
