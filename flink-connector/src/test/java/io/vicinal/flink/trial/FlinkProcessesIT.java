package io.vicinal.flink.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.trial.ExactlyOnceTrial.Outcome;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.Prerequisite;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.util.FileUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The packaged jar between real processes; their logs stay in {@code target/flink-processes}. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class FlinkProcessesIT {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
  private static final Seed SEED = Seed.ofRun();

  private static @Nullable Pipeline started;

  @BeforeAll
  static void start() throws Exception {
    if (!Pipeline.installFlink(CHECKOUT)) {
      Prerequisite.missing("the wheels of Flink from PyPI");
    }
    Path directory = Jars.target().resolve("flink-processes");
    FileUtils.deleteDirectory(directory.toFile());
    started = Pipeline.start(CHECKOUT, Files.createDirectories(directory));
  }

  @AfterAll
  static void stop() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  void dataStreamJobThatBringsTheConnectorAppliesEachChangeOnceThroughKills() throws Exception {
    Outcome outcome =
        new ExactlyOnceTrial(
                requireNonNull(started), DeliveryGuarantee.EXACTLY_ONCE, SEED, System.out::println)
            .run(Sample.of(3, 6));

    System.out.println(outcome.summary());
    assertThat(outcome.findings()).as(outcome.summary()).isEmpty();
  }

  @Test
  @Tag("slow") // The trial above has the same kills, and the job below the jar in lib.
  void sqlJobWithTheConnectorInLibEndsRightThoughItWritesAtLeastOnce() throws Exception {
    Pipeline pipeline = requireNonNull(started);
    FlinkRest flink = pipeline.flink().rest();
    try (Traffic traffic = Traffic.start(pipeline, "docs", SEED.random())) {
      Path jar = pipeline.jar(SqlStatements.class);
      String job = flink.run(jar, SqlStatements.class, copyOfDocs(pipeline), Optional.empty());
      traffic.awaitFlow();

      pipeline.node().killAndRestart();
      traffic.awaitFlow();
      assertThat(flink.failures(job)).as("a node that is away only delays the job").isEmpty();

      pipeline.flink().taskManager().killAndRestart();
      traffic.awaitFlow();
      assertThat(flink.failures(job)).isNotEmpty();

      History history = traffic.drain();
      flink.stop(job);
      assertThat(traffic.scans()).last().isEqualTo(history.end());
    }
  }

  @Test
  @Tag("slow") // MessageTableTest has the guide's tables, and KafkaMessagesTest sends dead letters.
  void sqlOfTheKafkaGuideDeletesAtATombstoneAndSendsItsDeadLetters() throws Exception {
    Pipeline pipeline = requireNonNull(started);
    Map<String, Object> kafka = Map.of("bootstrap.servers", pipeline.bootstrapServers());
    publishBooks(kafka);
    try (RemoteDatabase database = RemoteDatabase.connect(pipeline.nodeUri());
        var consumer =
            new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
      List<VectorField> vectors = List.of(VectorField.of("embedding", 1, Metric.DOT));
      VectorCollection books =
          database.createCollection(
              CollectionSpec.of("books", new CollectionSchema(IdType.STRING, vectors, List.of())));
      FlinkRest flink = pipeline.flink().rest();
      Path jar = pipeline.jar(SqlStatements.class);

      flink.awaitFinished(flink.run(jar, SqlStatements.class, guide(pipeline), Optional.empty()));

      assertThat(books.get(Stream.of("a", "b", "c").map(RecordId::of).toList(), Projection.ALL))
          .containsExactly(VectorRecord.of(RecordId.of("b"), "embedding", DenseVector.of(2)));
      List<TopicPartition> dead = List.of(new TopicPartition("books.dead", 0));
      assertThat(consumer.endOffsets(dead).values()).containsExactly(1L);
      consumer.assign(dead);
      consumer.seekToBeginning(dead);
      ConsumerRecord<String, String> letter = consumer.poll(Waiting.LONGEST).iterator().next();
      assertThat(List.of(letter.key(), letter.value())).containsExactly("c", "no JSON");
      assertThat(letter.headers())
          .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
          .contains("trace=7", "vicinal.topic=books", "vicinal.offset=3");
    }
  }

  @Test
  void aJobThatBringsTheConnectorEmbedsAndLeavesNothingBehind(@TempDir Path folder)
      throws Exception {
    Pipeline pipeline = requireNonNull(started);
    FlinkProcesses flink = pipeline.flink();
    Path model = BuiltInFolder.create(folder).path();
    GuestJobs shipping =
        new GuestJobs(
            flink.rest(), pipeline.jarWithConnector(SqlStatements.class), pipeline.nodeUri());
    GuestJobs plain =
        new GuestJobs(flink.rest(), pipeline.jar(SqlStatements.class), pipeline.nodeUri());
    try (JvmProbe jobManager = JvmProbe.attach(flink.jobManager());
        JvmProbe taskManager = JvmProbe.attach(flink.taskManager());
        RemoteDatabase database = RemoteDatabase.connect(pipeline.nodeUri())) {
      long inJobManager = jobManager.usage().loaders();
      long inTaskManager = taskManager.usage().loaders();
      VectorRecord point = VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 1));
      database.createCollection(GuestJobs.POINTS).write(List.of(new Mutation.Upsert(point)));

      shipping.writeDocuments("shipped", model);
      plain.writeDocuments("unshipped", model);
      shipping.insert(2);

      for (String name : List.of("shipped", "unshipped")) {
        assertThat(database.collection(name).statistics().records()).isOne();
      }
      Waiting.await("the TaskManager to collect the jobs' class loaders")
          .until(taskManager::usage, usage -> usage.keepsOnly(inTaskManager));
      // Flink's planner keeps the class loader of the first job that uses it.
      Waiting.await("the JobManager to collect the jobs' class loaders")
          .until(jobManager::usage, usage -> usage.keepsOnly(inJobManager + 1));
    }
  }

  private static void publishBooks(Map<String, Object> kafka) throws Exception {
    try (Admin admin = Admin.create(kafka);
        var producer = new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
      List<NewTopic> topics =
          Stream.of("books", "books.dead").map(name -> new NewTopic(name, 1, (short) 1)).toList();
      admin.createTopics(topics).all().get();
      producer.send(new ProducerRecord<>("books", "a", "{\"embedding\": [1]}")).get();
      producer.send(new ProducerRecord<>("books", "b", "{\"embedding\": [2]}")).get();
      producer.send(new ProducerRecord<>("books", "a", null)).get();
      var bad = new ProducerRecord<>("books", "c", "no JSON");
      bad.headers().add("trace", "7".getBytes(UTF_8));
      producer.send(bad).get();
    }
  }

  /** Bounded, and with letters that linger until the sink flushes them. */
  private static List<String> guide(Pipeline pipeline) throws IOException {
    String page = Files.readString(CHECKOUT.resolve("docs/kafka/formats.md"));
    int start = page.indexOf("CREATE TEMPORARY TABLE");
    return List.of(
        page.substring(start, page.indexOf(";\n```", start))
            .replace("kafka:9092", pipeline.bootstrapServers())
            .replace("grpc://127.0.0.1:8741", pipeline.nodeUri())
            .replace(
                "'earliest-offset'", "'earliest-offset', 'scan.bounded.mode' = 'latest-offset'")
            .replace("'books.dead'", "'books.dead', 'properties.linger.ms' = '80000'")
            .split(";", -1));
  }

  private static List<String> copyOfDocs(Pipeline pipeline) {
    return List.of(
        """
        CREATE TABLE messages (k STRING, v ARRAY<FLOAT>, n BIGINT, PRIMARY KEY (k) NOT ENFORCED)
        WITH ('connector' = 'upsert-kafka', 'properties.bootstrap.servers' = '%s',
          'topic' = 'docs', 'key.format' = 'raw', 'value.format' = 'json',
          'value.fields-include' = 'EXCEPT_KEY')\
        """
            .formatted(pipeline.bootstrapServers()),
        """
        CREATE TABLE docs (id STRING, v ARRAY<FLOAT>, n BIGINT, PRIMARY KEY (id) NOT ENFORCED)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'docs',
          'sink.buffer-flush.interval' = '100 ms')\
        """
            .formatted(pipeline.nodeUri()),
        "INSERT INTO docs SELECT * FROM messages");
  }
}
