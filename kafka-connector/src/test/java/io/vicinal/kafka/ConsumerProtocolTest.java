package io.vicinal.kafka;

import static io.vicinal.kafka.Books.eventually;
import static io.vicinal.kafka.Books.json;
import static io.vicinal.kafka.cli.RunningCommand.CONSUMER_PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordId;
import io.vicinal.kafka.cli.RunningCommand;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Readers with {@code group.protocol=consumer}, whose partitions the broker assigns, and whose
 * client works in a thread of its own.
 */
@ExtendWith(Platform.Shared.class)
class ConsumerProtocolTest {
  private final Platform platform;
  private final Books books;
  private final String group;

  ConsumerProtocolTest(Platform platform) {
    this.platform = platform;
    this.books = platform.books(2);
    this.group = books.name() + "-readers";
  }

  @AfterEach
  void cleanUp() {
    platform.dropCollections();
  }

  @Test
  void commandsShareThePartitionsAndTakeThemOver() {
    books.publishNumbered(0, 4);
    try (var first = command()) {
      awaitOffsets(2);
      try (var second = command()) {
        awaitMembers(2);
        books.publishNumbered(4, 8);
        awaitOffsets(4);
        assertThat(second.hasEnded()).as(second.err()).isFalse();
      }
      books.publishNumbered(8, 12);
      awaitOffsets(6);
      assertThat(first.hasEnded()).as(first.err()).isFalse();
    }
    assertThat(books.titles()).hasSize(12);
  }

  @Test
  // leavesOutAbortedMessagesAndPassesTheMarkers has the markers with the classic protocol.
  @Tag("slow")
  void theCommandEndsBehindTheMarkersOfTransactionsAlsoInADryRun() throws Exception {
    try (Producer<String, String> producer = platform.producer(Map.of("transactional.id", group))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(books.name(), 0, "a", json("committed"))).get();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(books.name(), 1, "b", json("aborted"))).get();
      producer.abortTransaction();
    }

    for (String flag : List.of("--dry-run", "--until-end")) {
      try (var command = RunningCommand.on(books, CONSUMER_PROTOCOL, "--group=" + group, flag)) {
        eventually().until(command::hasEnded);
        assertThat(command.err()).isEmpty();
      }
    }
    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  // commandsShareThePartitionsAndTakeThemOver has this protocol, and ConnectWorkerTest a worker.
  @Tag("slow")
  void connectResumesAtTheStoredOffsetsOfTheClassicProtocol() {
    books.publishNumbered(0, 4);
    try (var classic = RunningCommand.on(books, "--group=" + group)) {
      awaitOffsets(2);
      assertThat(classic.err()).isEmpty();
    }
    books.collection().delete(List.of(RecordId.of("0")));
    Map<String, String> properties =
        Map.of(
            "tasks.max", "2",
            "consumer.override.group.id", group,
            "consumer.override.group.protocol", "consumer");

    try (var connector = new Pipeline.Connector(books, properties)) {
      awaitMembers(2);
      books.publishNumbered(4, 8);
      eventually().until(() -> books.titles().size() == 7);
      assertThat(books.titles()).doesNotContainKey("0");

      connector.changeOffsets("DELETE", null);
      eventually().until(() -> books.titles().size() == 8);
      assertThat(connector.failures()).isEmpty();
    }
  }

  private RunningCommand command() {
    return RunningCommand.on(books, CONSUMER_PROTOCOL, "--group=" + group);
  }

  private void awaitOffsets(long offset) {
    for (int partition : List.of(0, 1)) {
      eventually().until(() -> books.mirrored(group, partition) == offset);
      assertThat(books.stored(group, partition)).isEqualTo(offset);
    }
  }

  private void awaitMembers(int count) {
    ConsumerGroupDescription settled =
        eventually()
            .until(
                () ->
                    platform.admin().describeConsumerGroups(List.of(group)).all().get().get(group),
                found ->
                    found.members().stream()
                            .filter(member -> member.assignment().topicPartitions().size() == 1)
                            .count()
                        == count);
    assertThat(settled.type()).isEqualTo(GroupType.CONSUMER);
  }
}
