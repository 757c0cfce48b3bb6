package io.vicinal.kafka.debezium;

import static io.vicinal.kafka.Books.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.cli.RunningCommand;
import io.vicinal.kafka.connect.VicinalSinkConnector;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real databases through real Debezium, in a worker of Kafka Connect, into collections. */
@Tag("slow") // Installs and starts two databases and a worker.
@ExtendWith(Platform.Shared.class)
@SuppressWarnings("NullAway.Init") // The static fields are set before all tests.
class DebeziumIT {
  private static final String FLATTEN =
      "transforms=flat transforms.flat.type=io.debezium.transforms.ExtractNewRecordState"
          + " transforms.flat.replace.null.with.default=false";
  private static final String NO_SCHEMAS =
      " key.converter.schemas.enable=false value.converter.schemas.enable=false";

  /** How Debezium is set up for PostgreSQL, and the options of the format that read it. */
  enum Form {
    ENVELOPES("", "format=debezium-json"),
    FLATTENED(FLATTEN, "format=json key-format=json"),
    FLATTENED_WITHOUT_SCHEMAS(
        FLATTEN + " time.precision.mode=isostring decimal.handling.mode=double" + NO_SCHEMAS,
        "format=json key-format=json"),
    FLAGGED_WITHOUT_SCHEMAS(
        FLATTEN
            + " transforms.flat.delete.tombstone.handling.mode=rewrite-with-tombstone"
            + " time.precision.mode=structured decimal.handling.mode=string"
            + NO_SCHEMAS,
        "format=json key-format=json");

    final String debezium;
    final String options;

    Form(String debezium, String options) {
      this.debezium = debezium;
      this.options = options;
    }
  }

  /** The same for MongoDB. */
  enum MongoForm {
    WHOLE_DOCUMENTS("", "format=debezium-json"),
    CHANGED_FIELDS("capture.mode=change_streams" + NO_SCHEMAS, "format=debezium-json"),
    FLATTENED(
        "transforms=flat transforms.flat.type="
            + "io.debezium.connector.mongodb.transforms.ExtractNewDocumentState",
        "format=json key-format=json");

    final String debezium;
    final String options;

    MongoForm(String debezium, String options) {
      this.debezium = debezium;
      this.options = options;
    }
  }

  private static final Deque<AutoCloseable> running = new ArrayDeque<>();
  private static Platform platform;
  private static Postgres postgres;
  private static Mongo mongo;
  private static ConnectWorker worker;
  private static int tables;

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  static void start(Platform shared, @TempDir Path first, @TempDir Path second, @TempDir Path third)
      throws Exception {
    Installation installation = Installation.get();
    platform = shared;
    postgres = Postgres.start(installation, first);
    running.push(postgres);
    mongo = Mongo.start(installation, second);
    running.push(mongo);
    worker = ConnectWorker.start(installation, platform, third);
    running.push(worker);
    running.push(platform::dropCollections);
  }

  @AfterAll
  static void stop() throws Exception {
    while (!running.isEmpty()) {
      running.pop().close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void theCollectionEqualsATableWithFullReplicaIdentity(Form form) throws Exception {
    Seed seed = Seed.ofRun();
    System.out.println(seed);
    SplittableRandom random = seed.random();
    Articles table = table("PRIMARY KEY", "FULL");
    table.changeAtRandom(random, 10);
    Books topic = capture(table, form, 3);
    String options = form.options + " replica-identity=full";
    Books ofSink = sink(topic, options, form.debezium.contains(NO_SCHEMAS));

    for (int round = 0; round < 2; round++) {
      try (RunningCommand command = ingest(topic, options)) {
        table.changeAtRandom(random, 75);
        awaitEqual(topic, table.rows(), command);
        awaitEqual(ofSink, table.rows(), command);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ENVELOPES", "FLAGGED_WITHOUT_SCHEMAS"})
  void followsATableWithoutAKey(Form form) throws Exception {
    Articles table = table("NOT NULL", "FULL");
    Books topic = capture(table, form, 1);
    postgres.sql(table.insert("a") + table.insert("b") + table.update("b", "pages = 77"));
    postgres.sql(table.delete("a") + table.insert("c"));

    try (RunningCommand command = ingest(topic, form.options + " id-field=id")) {
      awaitEqual(topic, table.rows(), command);
    }
  }

  /** Without the full identity, each large value is kept, or its message is refused. */
  @ParameterizedTest
  @EnumSource
  void losesNoLargeValueInSilence(Form form) throws Exception {
    Articles table = table("PRIMARY KEY", "DEFAULT");
    Books topic = capture(table, form, 1);
    String newVector = "embedding = embedding + embedding";
    String newScores = "scores = scores || 1::float8";
    postgres.sql(table.insert("a") + table.update("a", newVector + ", " + newScores));
    Map<String, VectorRecord> patched = table.rows();
    postgres.sql(table.update("a", newScores) + table.update("a", newVector));
    postgres.sql(
        table.insert("b") + table.update("b", "id = 'c', " + newVector + ", " + newScores));
    postgres.sql(table.insert("d"));
    postgres.sql(table.update("d", "id = 'e', body = '', meta = '1', tags = '{}', " + newScores));
    Books letters = platform.topic(1);

    try (RunningCommand command =
        ingest(topic, form.options, "--dead-letter-topic=" + letters.name())) {
      assertThat(letters.messages(4))
          .map(letter -> letter.headers().lastHeader("vicinal.error.message").value())
          .map(text -> new String(text, UTF_8))
          .allSatisfy(text -> assertThat(text).contains("REPLICA IDENTITY FULL"))
          .satisfiesExactly(
              text -> assertThat(text).contains("null in 'embedding'"),
              text -> assertThat(text).contains("null in 'scores'"),
              text -> assertThat(text).contains("a new row", "body"),
              text -> assertThat(text).contains("null in 'embedding'"));
      awaitEqual(topic, patched, command);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theCollectionEqualsOneOfMongoDb(MongoForm form) throws Exception {
    String name = "t" + ++tables;
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("v", 2, Metric.DOT)),
            List.of(
                new Attribute("title", ScalarType.STRING),
                new Attribute("views", ScalarType.INT64),
                new Attribute("at", ScalarType.TIMESTAMP)));
    Books topic = platform.books(name + "_shop_" + name, 2, schema);
    String oid = "65a1b2c3d4e5f60718293a4b";
    String insert = "{insert: '" + name + "', documents: [%s]}";
    String update = "{update: '" + name + "', updates: [{q: {_id: %s}, u: %s}]}";
    mongo.run("shop", insert.formatted("{_id: 'read', v: [1.5, 2.0], title: 'old', views: 1}"));
    source(name, mongo.connector(), "collection.include.list=shop." + name + " " + form.debezium);

    try (RunningCommand command = ingest(topic, form.options)) {
      awaitEqual(
          topic, Map.of("read", document("read", Map.of("title", "old", "views", 1L))), command);
      for (String id :
          List.of(
              "ObjectId('" + oid + "')",
              "'replaced'",
              "'gone'",
              "NumberLong(7)",
              "ObjectId('" + "0".repeat(24) + "')")) {
        mongo.run("shop", insert.formatted("{_id: " + id + ", v: [1.5, 2.0], title: 'new'}"));
      }
      String change =
          "{$set: {views: NumberLong('9007199254740993'), at: ISODate('2026-11-24T12:00:00.5Z')},"
              + " $unset: {title: 1}}";
      mongo.run("shop", update.formatted("ObjectId('" + oid + "')", change));
      mongo.run("shop", update.formatted("'replaced'", "{v: [1.5, 2.0], views: 3}"));
      String gone = "{_id: {$in: ['gone', 'read', 7, ObjectId('" + "0".repeat(24) + "')]}}";
      mongo.run("shop", "{delete: '" + name + "', deletes: [{q: " + gone + ", limit: 0}]}");

      Instant at = Instant.parse("2026-11-24T12:00:00.5Z");
      awaitEqual(
          topic,
          Map.of(
              oid,
              document(oid, Map.of("views", 9007199254740993L, "at", at)),
              "replaced",
              document("replaced", Map.of("views", 3L))),
          command);
    }
  }

  private static VectorRecord document(String id, Map<String, Object> attributes) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1.5f, 2))
        .withAttributes(attributes);
  }

  private static Articles table(String key, String identity) throws Exception {
    return new Articles(postgres, "t" + ++tables).create(key, identity);
  }

  /**
   * A topic with the table's changes, and an empty collection. Returns once the snapshot is made.
   */
  private static Books capture(Articles table, Form form, int partitions) throws Exception {
    String name = table.table();
    Books topic = platform.books(name + "_public_" + name, partitions, Articles.SCHEMA);
    source(
        name,
        postgres.connector(),
        "slot.name=%s table.include.list=public.%s %s".formatted(name, name, form.debezium));
    String streaming =
        "SELECT 1 FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid"
            + " WHERE state = 'streaming' AND slot_name = '"
            + name
            + "'";
    patiently().until(() -> !postgres.sql(streaming).isEmpty());
    return topic;
  }

  private static void source(String name, Map<String, String> database, String more)
      throws Exception {
    Map<String, String> properties = converters();
    properties.putAll(database);
    properties.putAll(
        pairs("topic.delimiter=_ poll.interval.ms=50 topic.prefix=" + name + " " + more));
    worker.add(name, properties);
  }

  /** A second collection, which our sink fills from the topic behind the worker's converter. */
  private static Books sink(Books topic, String options, boolean schemaless) throws Exception {
    Books books = platform.books(topic.name() + "_sink", 1, Articles.SCHEMA);
    Map<String, String> properties = converters();
    properties.putAll(pairs(schemaless ? NO_SCHEMAS : ""));
    pairs(options)
        .forEach((name, value) ->
            properties.put(
                name.equals("format") ? "vicinal.format" : "vicinal.format." + name, value));
    properties.putAll(
        Map.of(
            "connector.class", VicinalSinkConnector.class.getName(),
            "topics", topic.name(),
            "consumer.override.isolation.level", "read_committed",
            "vicinal.kafka.bootstrap.servers", platform.bootstrapServers(),
            "vicinal.uri", platform.uri(),
            "vicinal.collection", books.name()));
    worker.add(books.name(), properties);
    return books;
  }

  private static Map<String, String> converters() {
    return pairs(
        "key.converter=org.apache.kafka.connect.json.JsonConverter"
            + " value.converter=org.apache.kafka.connect.json.JsonConverter"
            + " value.converter.replace.null.with.default=false");
  }

  private static RunningCommand ingest(Books topic, String options, String... more) {
    List<String> arguments = new ArrayList<>(List.of(more));
    pairs(options)
        .forEach((name, value) ->
            arguments.add(
                name.equals("format")
                    ? "--format=" + value
                    : "--format-option=" + name + "=" + value));
    return RunningCommand.on(topic, arguments.toArray(String[]::new));
  }

  private static Map<String, String> pairs(String text) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : text.split(" ", -1)) {
      if (!pair.isEmpty()) {
        pairs.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
      }
    }
    return pairs;
  }

  private static void awaitEqual(
      Books books, Map<String, VectorRecord> expected, RunningCommand command) {
    patiently()
        .failFast(() -> assertThat(command.err()).isEmpty())
        .untilAsserted(() -> {
          worker.requireRunning();
          assertThat(differences(books.records(), expected)).isEmpty();
        });
  }

  /** Records are too large to print. */
  private static List<String> differences(
      Map<String, VectorRecord> found, Map<String, VectorRecord> expected) {
    List<String> differences = new ArrayList<>();
    found.keySet().stream()
        .filter(id -> !expected.containsKey(id))
        .forEach(id -> differences.add(id + " is left over"));
    expected.forEach((id, row) -> {
      VectorRecord record = found.get(id);
      if (record == null) {
        differences.add(id + " is missing");
      } else if (!record.equals(row)) {
        differences.add(
            id
                + " differs in "
                + Articles.SCHEMA.fieldNames().stream()
                    .filter(name -> !record.only(Set.of(name)).equals(row.only(Set.of(name))))
                    .toList());
      }
    });
    return differences;
  }

  private static ConditionFactory patiently() {
    return eventually().pollInterval(Duration.ofMillis(500));
  }
}
