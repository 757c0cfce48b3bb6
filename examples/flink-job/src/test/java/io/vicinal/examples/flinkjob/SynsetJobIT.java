package io.vicinal.examples.flinkjob;

import static io.vicinal.examples.flinkjob.KafkaClients.header;
import static io.vicinal.examples.flinkjob.SynsetMessages.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.RecordId;
import io.vicinal.examples.broker.KafkaBroker;
import io.vicinal.examples.flinkjob.JobSettings.Extent;
import java.io.DataInputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The job on a cluster inside this process and a real broker. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class SynsetJobIT {
  private static final String TOPIC = "synsets";
  private static final String DEAD_LETTERS = "synsets-dead-letters";
  private static final int PARTITIONS = 2;
  private static final int SYNSETS = 200;

  @Test
  @Tag("slow") // QuickstartIT runs this job, and KafkaMessagesTest has deletes and dead letters.
  void appliesUpdatesAndDeletesInOrderAndPutsTheUnreadableAside(@TempDir Path data)
      throws Exception {
    FollowedCollection.RECORDS.clear();
    try (KafkaBroker broker = KafkaBroker.start(data, KafkaBroker.ANY_PORT)) {
      Topics.create(broker.bootstrapServers(), PARTITIONS, TOPIC, DEAD_LETTERS);
      byte[] cutShort = Arrays.copyOf(value(0, "cut short"), 9);
      try (KafkaProducer<String, byte[]> producer = KafkaClients.producer(broker)) {
        for (int i = 0; i < SYNSETS; i++) {
          send(producer, id(i), value(i, "first"));
        }
        send(producer, id(0), cutShort);
        send(producer, null, value(1, "no key"));
        for (int i = 0; i < 50; i++) {
          send(producer, id(i), value(i, "second"));
        }
        for (int i = 25; i < 75; i++) {
          send(producer, id(i), null);
        }
        send(producer, id(30), value(30, "third"));
      }

      job(broker.bootstrapServers(), Extent.BOUNDED).execute("test");

      assertThat(FollowedCollection.RECORDS.keySet())
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, SYNSETS)
                  .filter(i -> i < 25 || i == 30 || i >= 75)
                  .mapToObj(i -> RecordId.of(id(i)))
                  .toList());
      assertThat(text(0)).isEqualTo("second");
      assertThat(text(24)).isEqualTo("second");
      assertThat(text(30)).isEqualTo("third");
      assertThat(text(75)).isEqualTo("first");

      List<ConsumerRecord<String, byte[]>> letters = KafkaClients.read(broker, DEAD_LETTERS, 2);
      assertThat(letters)
          .extracting(letter -> header(letter, "vicinal.error.message"))
          .allMatch(reason -> reason.startsWith("topic " + TOPIC + ", partition "))
          .extracting(reason -> reason.substring(reason.indexOf(": ") + 2))
          .containsExactlyInAnyOrder(
              "field 'text': expected a length of at most the 2 bytes that are left of 9, found 9",
              "the key: expected the id of a synset, found none");
      ConsumerRecord<String, byte[]> first =
          letters.stream().filter(letter -> letter.key() != null).findFirst().orElseThrow();
      assertThat(first.key()).isEqualTo(id(0));
      assertThat(first.value()).isEqualTo(cutShort);
      assertThat(header(first, "vicinal.topic")).isEqualTo(TOPIC);
      assertThat(header(first, "vicinal.partition")).isIn("0", "1");
      assertThat(header(first, "vicinal.offset")).containsOnlyDigits();
    }
  }

  @Test
  void hasAnOperatorForAllStateInASavepointOfTheFirstRelease() throws Exception {
    List<OperatorID> claimed = new ArrayList<>();
    for (JobVertex vertex :
        job("localhost:9092", Extent.UNBOUNDED).getStreamGraph().getJobGraph().getVertices()) {
      vertex
          .getOperatorIDs()
          .forEach(ids ->
              claimed.add(ids.getUserDefinedOperatorID().orElse(ids.getGeneratedOperatorID())));
    }

    try (DataInputStream file = new DataInputStream(Files.newInputStream(savepoint()))) {
      assertThat(
              Checkpoints.loadCheckpointMetadata(
                      file, getClass().getClassLoader(), savepoint().toString())
                  .getOperatorStates())
          .filteredOn(
              operator -> operator.getStates().stream().anyMatch(OperatorSubtaskState::hasState))
          .extracting(OperatorState::getOperatorID)
          .hasSize(3)
          .isSubsetOf(claimed);
    }
  }

  @Test
  @Tag("slow") // It starts a broker and a cluster of its own.
  void goesOnWhereASavepointOfTheFirstReleaseStopped(@TempDir Path data) throws Exception {
    FollowedCollection.RECORDS.clear();
    try (KafkaBroker broker = KafkaBroker.start(data, KafkaBroker.ANY_PORT);
        KafkaProducer<String, byte[]> producer = KafkaClients.producer(broker)) {
      Topics.create(broker.bootstrapServers(), PARTITIONS, TOPIC, DEAD_LETTERS);
      for (int i = 0; i < 2 * PARTITIONS; i++) {
        producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, id(i), value(i, "text"))).get();
      }
      StreamExecutionEnvironment env = job(broker.bootstrapServers(), Extent.UNBOUNDED);
      env.configure(
          new Configuration()
              .set(StateRecoveryOptions.SAVEPOINT_PATH, savepoint().toUri().toString()));

      JobClient running = env.executeAsync("test");
      try {
        await()
            .atMost(Duration.ofMinutes(2))
            .until(() ->
                FollowedCollection.RECORDS.containsKey(RecordId.of(id(2)))
                    && FollowedCollection.RECORDS.containsKey(RecordId.of(id(3))));
        assertThat(FollowedCollection.RECORDS).hasSize(2);
      } finally {
        running.cancel().get();
      }
    }
  }

  /** Taken when the job had read one message of each partition. */
  private static Path savepoint() throws URISyntaxException {
    return Path.of(
        Objects.requireNonNull(SynsetJobIT.class.getResource("/golden/0.1.0/_metadata")).toURI());
  }

  private static StreamExecutionEnvironment job(String brokers, Extent extent) {
    JobSettings settings =
        new JobSettings(brokers, TOPIC, DEAD_LETTERS, "test", extent, BatchLimits.DEFAULT);
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.getExecutionEnvironment(
            LocalCluster.configuration(PARTITIONS, Duration.ofMillis(200)));
    SynsetJob.define(env, settings, new LengthEmbedder(), new FollowedCollection());
    return env;
  }

  private static String id(int i) {
    return "n%04d".formatted(i);
  }

  private static byte[] value(int i, String text) {
    return encode(new SynsetEvent(id(i), text, "noun.act", List.of("word " + i), i));
  }

  private static @Nullable Object text(int i) {
    return Objects.requireNonNull(FollowedCollection.RECORDS.get(RecordId.of(id(i))))
        .attributes()
        .get(SynsetCollection.TEXT);
  }

  // Kafka's key and value may be null; its parameters do not say so.
  @SuppressWarnings("NullAway")
  private static void send(
      KafkaProducer<String, byte[]> producer, @Nullable String key, byte @Nullable [] value)
      throws Exception {
    producer.send(new ProducerRecord<>(TOPIC, key, value)).get();
  }
}
