package io.vicinal.examples.flinkjob;

import static io.vicinal.examples.flinkjob.GoVulnerabilities.EMBEDDING;
import static io.vicinal.examples.flinkjob.GoVulnerabilities.SEQUENCE;
import static io.vicinal.examples.flinkjob.KafkaClients.header;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.examples.broker.KafkaBroker;
import io.vicinal.examples.flinkjob.GoVulnerabilities.Checkpoint;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.testkit.SharedData;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real change log through a real broker, Flink and the exactly-once sink into a node. The
 * collection has no version field: only the order of a key's messages makes it right.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow") // Its data set is not in the repository.
class ReplayIT {
  private static final String NAME = "vulnerabilities";
  private static final String DEAD_LETTERS = "vulnerabilities-dead-letters";
  private static final int PARTITIONS = 3;
  private static final int PARALLELISM = 2;
  private static final int NEIGHBORS = 20;

  /**
   * The default of 64 finds 0.99 to 0.995, by the order in which partitions were read; at 128 the
   * planner compares all rows.
   */
  private static final int EF = 80;

  /** Of a sum of 384 products in float32. */
  private static final double TOLERANCE = 1e-5;

  private static final String EVENT =
      """
      {"type": "record", "name": "Event", "fields": [
        {"name": "embedding", "type": {"type": "array", "items": "float"}},
        {"name": "seq", "type": "long"},
        {"name": "ts", "type": {"type": "long", "logicalType": "timestamp-millis"}},
        {"name": "package", "type": ["null", "string"]},
        {"name": "summary", "type": ["null", "string"]},
        {"name": "withdrawn", "type": ["null", "string"]},
        {"name": "aliases", "type": ["null", {"type": "array", "items": "string"}]}]}\
      """;
  private static final Schema EVENT_SCHEMA = new Schema.Parser().parse(EVENT);

  private final Map<RecordId, VectorRecord> live = new HashMap<>();

  @Test
  void holdsExactlyTheTruthAtEveryCheckpoint(@TempDir Path data) throws Exception {
    GoVulnerabilities log = GoVulnerabilities.read(SharedData.require("stream"));
    try (KafkaBroker broker = KafkaBroker.start(data.resolve("kafka"), KafkaBroker.ANY_PORT);
        Node node = Node.start(configuration(data.resolve("node")));
        RemoteDatabase database = RemoteDatabase.connect(node.flightUri());
        KafkaProducer<String, byte[]> producer = KafkaClients.producer(broker)) {
      Topics.create(broker.bootstrapServers(), PARTITIONS, NAME, DEAD_LETTERS);
      VectorCollection collection =
          database.createCollection(CollectionSpec.of(NAME, GoVulnerabilities.SCHEMA));
      byte[] poison = {-2, -1, -1, -1, 15};
      RecordMetadata poisoned = producer.send(new ProducerRecord<>(NAME, "GO-0", poison)).get();
      JobClient job = startJob(broker.bootstrapServers(), node.flightUri());
      try {
        int sent = 0;
        for (Checkpoint checkpoint : log.checkpoints()) {
          replay(log.events().subList(sent, checkpoint.events()), producer, collection);
          sent = checkpoint.events();
          assertRows(collection, checkpoint);
          await().atMost(Duration.ofMinutes(2)).until(() -> hasLinkedAllRows(node));
          assertSearches(collection, checkpoint, log.queries());
        }
        assertThat(sent).isEqualTo(log.events().size());
      } finally {
        job.cancel().get();
      }

      ConsumerRecord<String, byte[]> letter = KafkaClients.read(broker, DEAD_LETTERS, 1).get(0);
      assertThat(letter.value()).isEqualTo(poison);
      assertThat(header(letter, "vicinal.error.message"))
          .startsWith(
              "topic %s, partition %d, offset 0: field 'embedding': malformed Avro"
                  .formatted(NAME, poisoned.partition()));
    }
  }

  private static JobClient startJob(String kafka, String node) throws Exception {
    KafkaSource<Message> source =
        KafkaSource.<Message>builder()
            .setBootstrapServers(kafka)
            .setTopics(NAME)
            .setDeserializer(KafkaMessages.deserializer())
            .build();
    MessageFormat format = MessageFormat.of(Map.of("format", "avro", "avro-schema", EVENT));
    VicinalSink<Message> sink =
        VicinalSink.<Message>builder()
            .setUri(node)
            .setCollection(NAME)
            .setConverter(KafkaMessages.converter(format))
            .setInvalidRecordHandler(KafkaMessages.deadLetters(kafka, DEAD_LETTERS))
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalId("replay")
            .build();
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.getExecutionEnvironment(
            LocalCluster.configuration(PARALLELISM, Duration.ofMillis(500)));
    env.fromSource(source, WatermarkStrategy.noWatermarks(), NAME).sinkTo(sink);
    return env.executeAsync("replay");
  }

  /** Returns when the last event of each partition is visible: all before it must be, then. */
  private void replay(
      List<VectorRecord> events,
      KafkaProducer<String, byte[]> producer,
      VectorCollection collection)
      throws Exception {
    List<Future<RecordMetadata>> sent =
        events.stream().map(ReplayIT::message).map(producer::send).toList();
    Map<Integer, VectorRecord> last = new HashMap<>();
    for (int i = 0; i < events.size(); i++) {
      last.put(sent.get(i).get().partition(), events.get(i));
      live.put(events.get(i).id(), events.get(i));
    }
    List<RecordId> ids = last.values().stream().map(VectorRecord::id).toList();
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() ->
            assertThat(collection.get(ids, Projection.ALL))
                .extracting(record -> record.attributes().get(SEQUENCE))
                .containsExactlyInAnyOrderElementsOf(
                    last.values().stream().map(e -> e.attributes().get(SEQUENCE)).toList()));
  }

  private void assertRows(VectorCollection collection, Checkpoint checkpoint) {
    Map<RecordId, VectorRecord> unseen = new HashMap<>(live);
    assertThat(unseen).hasSize(checkpoint.live());
    try (RecordCursor rows = collection.scan(ScanRequest.ALL)) {
      rows.forEachRemaining(row -> assertThat(row).isEqualTo(unseen.remove(row.id())));
    }
    assertThat(unseen.keySet()).isEmpty();
  }

  /** Graphs are built behind the writes, and a search scans the rows that are not linked yet. */
  private static boolean hasLinkedAllRows(Node node) throws IOException {
    try (InputStream metrics = URI.create(node.restUri() + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), UTF_8).contains("\nvicinal_unindexed_rows 0.0\n");
    }
  }

  /** By distance and not by id, since entries with the same text tie. */
  private static void assertSearches(
      VectorCollection collection, Checkpoint checkpoint, List<DenseVector> queries) {
    double deviation = 0;
    long found = 0;
    long computed = 0;
    for (int q = 0; q < queries.size(); q++) {
      List<Double> truth = checkpoint.distances().get(q);
      SearchRequest request = SearchRequest.nearest(EMBEDDING, queries.get(q), NEIGHBORS);
      SearchResult exact = collection.search(request.in(SearchMode.EXACT));
      for (int rank = 0; rank < NEIGHBORS; rank++) {
        double distance = exact.neighbors().get(rank).distance();
        deviation = Math.max(deviation, Math.abs(distance - truth.get(rank)));
      }
      SearchResult approximate = collection.search(request.withEf(EF));
      double farthest = truth.get(NEIGHBORS - 1) + TOLERANCE;
      found += approximate.neighbors().stream().filter(each -> each.distance() <= farthest).count();
      computed += approximate.statistics().distanceComputations();
    }
    double recall = (double) found / (NEIGHBORS * queries.size());
    System.out.printf(
        Locale.ROOT,
        "after %d events: %d rows; exact distances off by %.1e; recall %.4f at %d distances%n",
        checkpoint.events(),
        checkpoint.live(),
        deviation,
        recall,
        computed / queries.size());
    assertThat(deviation).isLessThan(TOLERANCE);
    assertThat(recall).isGreaterThanOrEqualTo(0.99);
    if (checkpoint.live() > 4_000) {
      assertThat(computed / queries.size()).as("the index was used").isLessThan(checkpoint.live());
    }
  }

  private static ProducerRecord<String, byte[]> message(VectorRecord event) {
    GenericRecord value = new GenericData.Record(EVENT_SCHEMA);
    event
        .attributes()
        .forEach(
            (name, each) -> value.put(name, each instanceof Instant at ? at.toEpochMilli() : each));
    DenseVector vector = Objects.requireNonNull(event.vectors().get(EMBEDDING));
    value.put(
        EMBEDDING, IntStream.range(0, vector.dimension()).mapToObj(vector::component).toList());
    return new ProducerRecord<>(NAME, event.id().toString(), SynsetMessages.encode(value));
  }

  private static NodeConfiguration configuration(Path data) {
    return NodeConfiguration.of(
        Settings.of(
            List.of(
                new Setting("data.directory", data.toString(), "test"),
                new Setting("rest.port", "0", "test"),
                new Setting("flight.port", "0", "test"))));
  }
}
