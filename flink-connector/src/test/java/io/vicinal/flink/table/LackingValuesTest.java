package io.vicinal.flink.table;

import static io.vicinal.flink.Manuals.assertHas;
import static io.vicinal.flink.Manuals.chunk;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Expiry;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.flink.Manuals;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import io.vicinal.formats.mapping.UnavailableValue;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Rows and messages that lack a value which their source has. */
final class LackingValuesTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String UNCHANGED = "'" + UnavailableValue.DEFAULT + "'";
  private static final String MESSAGES =
      "topic STRING, `partition` INT, `offset` BIGINT, `key` BYTES, `value` BYTES,"
          + " headers MAP<STRING, BYTES>";

  private static TestNode node;
  private static MockEndpoint endpoint;
  private static Path model;

  private StreamExecutionEnvironment env;
  private StreamTableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = TestNode.start(directory.resolve("node"));
    endpoint = MockEndpoint.start();
    model = endpoint.folder(directory.resolve("model"));
  }

  @AfterAll
  static void stop() {
    endpoint.close();
    node.close();
  }

  @BeforeEach
  void createTheSession() {
    env = StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    sql = StreamTableEnvironment.create(env);
  }

  @Test
  void aDocumentKeepsItsTextIfARowHasThePlaceholderOrNoSuchColumn() throws Exception {
    node.create(CollectionSpec.of("guides", Manuals.SCHEMA));
    declare("guides", "vicinal", "doc STRING PRIMARY KEY NOT ENFORCED, title STRING, body STRING");
    String mention = "See " + UnavailableValue.DEFAULT + " there.";
    run("INSERT INTO guides VALUES ('a', 'old', '%s')".formatted(mention));

    assertThatThrownBy(() -> run("INSERT INTO guides VALUES ('a', 'new', " + UNCHANGED + ")"))
        .rootCause()
        .hasMessageContainingAll("record a: 'body'", "REPLICA IDENTITY FULL");
    assertThatThrownBy(() -> run("INSERT INTO guides (doc, title) VALUES ('a', 'new')"))
        .rootCause()
        .hasMessageContaining("no column 'body'");
    assertHas(node, "guides", chunk("a", 0, "old", mention));

    run(
        "INSERT INTO guides /*+ OPTIONS('sink.unavailable-value' = '?') */ VALUES ('a', 'new', %s)"
            .formatted(UNCHANGED));
    assertHas(node, "guides", chunk("a", 0, "new", UnavailableValue.DEFAULT));
  }

  @Test
  void noFormOfThePlaceholderIsStoredAndAMissingVersionIsNamed() throws Exception {
    sql.executeSql(
        """
        CREATE TABLE items (id INT PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>, rev INT, note STRING,
          scan BYTES, tags ARRAY<STRING>, counts ARRAY<INT>)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'items',
          'sink.create-collection' = 'true', 'vector.v.dimension' = '1', 'version-field' = 'rev',
          'sink.invalid-records' = 'skip')\
        """
            .formatted(node.uri()));
    String numbers =
        UnavailableValue.DEFAULT.chars().mapToObj("%d"::formatted).collect(joining(","));

    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      run(
          """
          INSERT INTO items SELECT id, ARRAY[1], NULLIF(id, 7),
            CASE id WHEN 1 THEN %1$s WHEN 2 THEN 'Title: ' || %1$s ELSE 'plain' END,
            CAST(CASE id WHEN 3 THEN %1$s ELSE 'plain' END AS BYTES),
            ARRAY[CASE id WHEN 4 THEN %1$s ELSE 'plain' END],
            CASE id WHEN 5 THEN ARRAY[%2$s] ELSE ARRAY[1] END
          FROM (VALUES 1, 2, 3, 4, 5, 6, 7) AS ids (id)\
          """
              .formatted(UNCHANGED, numbers));

      assertThat(warnings.containing("Record 7 has no value in the version column 'rev'"))
          .hasSize(1);
      assertThat(warnings.containing("Record 2 has Debezium's placeholder within 'note'"))
          .hasSize(1);
    }
    assertThat(node.records("items")).containsOnlyKeys("2", "6", "7");
  }

  @Test
  void messagesStopAtARenamedTextAndAtATruncateUntilTheyHaveTheirOptions() throws Exception {
    node.create(CollectionSpec.of("leaflets", Manuals.SCHEMA));
    declare("leaflets", "vicinal-messages", MESSAGES);
    List<byte[]> events =
        Stream.of(
                "{'op': 'c', 'after': {'doc': 'a', 'title': 'old', 'body': 'Oil it.'}}",
                "{'op': 't'}",
                "{'op': 'c', 'after': {'doc': 'b', 'title': 'old', 'prose': 'Drain it.'}}",
                "{'op': 'u', 'after': {'doc': 'b', 'title': 'new', 'prose': " + UNCHANGED + "}}")
            .map(event -> event.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
            .toList();
    sql.createTemporaryView("events", env.fromData(events));
    String insert =
        """
        INSERT INTO leaflets /*+ OPTIONS('format' = 'debezium-json', 'format.id-field' = 'doc',
          'format.unknown-fields' = 'ignore', 'format.absent-records' = 'fail'%s) */
        SELECT 't', 0, 0, CAST(NULL AS BYTES), f0, CAST(NULL AS MAP<STRING, BYTES>) FROM events\
        """;
    String apply = ", 'format.truncate' = 'apply'";
    String rename = ", 'format.rename.prose' = 'body', 'format.rename.body' = 'body'";

    assertThatThrownBy(() -> run(insert.formatted(", 'sink.invalid-records' = 'skip'")))
        .rootCause()
        .hasMessageContaining("'truncate' to be 'apply'");
    assertThatThrownBy(() -> run(insert.formatted(apply)))
        .rootCause()
        .hasMessageContaining("'rename.prose' to be 'body'");
    run(insert.formatted(apply + rename));

    assertHas(node, "leaflets", chunk("b", 0, "new", "Drain it."));
  }

  @Test
  void aTruncateForgetsTombstonesAndStopsWhereItWouldDeleteOtherRows() throws Exception {
    CollectionSchema columns =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.STRING),
                new Attribute("rev", ScalarType.INT64),
                VectorField.of("v", 1, Metric.DOT)),
            List.of("id"));
    node.create(
        CollectionSpec.of(
            "parts", columns.withVersionField("rev").withTombstoneRetention(Duration.ofDays(1))));
    node.collection("parts").write(List.of(Mutation.Delete.at(RecordId.of("a"), 9)));
    declare("parts", "vicinal-messages", MESSAGES);
    String row = "{'op': 'c', 'after': {'id': '%s', 'rev': 1, 'v': [1]}}";
    String truncate = "{'op': 't'}";

    run(messages("first", "apply", truncate, row.formatted("a")));
    assertThat(node.records("parts")).containsOnlyKeys("a");

    env.setParallelism(2);
    sql.getConfig().set("parallelism.default", "2");
    assertThatThrownBy(() -> run(messages("first", "apply", truncate)))
        .hasStackTraceContaining("a parallelism of 1");
    env.setParallelism(1);
    sql.getConfig().set("parallelism.default", "1");

    env.enableCheckpointing(100);
    sql.getConfig().set("restart-strategy.type", "none");
    String exactlyOnce =
        "OPTIONS('sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'b', ";
    run(messages("second", "fail", row.formatted("b")).replace("OPTIONS(", exactlyOnce));
    assertThatThrownBy(() -> run(messages("first", "apply", truncate)))
        .hasStackTraceContaining("rows of another topic");
    assertThat(node.records("parts")).containsOnlyKeys("a", "b");
  }

  @Test
  void theRenewalOfAnExpiredRowStopsTheJobButAReplayDoesNot() throws Exception {
    CollectionSchema columns =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.STRING),
                new Attribute("terms", ScalarType.STRING),
                new Attribute("ends", ScalarType.TIMESTAMP),
                VectorField.of("v", 1, Metric.DOT)),
            List.of("id"));
    node.create(CollectionSpec.of("leases", new Expiry("ends", Duration.ZERO).applyTo(columns)));
    declare("leases", "vicinal-messages", MESSAGES);
    String row =
        "{'op': '%s', 'after': {'id': '%s', 'terms': %s, 'ends': '%d-01-01T00:00:00Z', 'v': [1]}}";
    List<String> topic =
        List.of(
            row.formatted("c", "lapsed", "'Long.'", 2001),
            row.formatted("c", "ended", "'Long.'", 2098),
            row.formatted("u", "ended", UNCHANGED, 2099),
            "{'op': 'd', 'before': {'id': 'ended'}}",
            row.formatted("u", "lapsed", UNCHANGED, 2099),
            row.formatted("u", "lapsed", "'Long.'", 2099));
    run(leases(topic, 0, 4, ""));

    assertThatThrownBy(() -> run(leases(topic, 2, 5, "")))
        .hasStackTraceContaining("the prefix 'format.'")
        .rootCause()
        .hasMessageContainingAll("record lapsed", "REPLICA IDENTITY FULL", "to be 'warn'");
    assertThatThrownBy(() -> run(leases(topic, 2, 6, ", 'absent-records' = 'warn'")))
        .hasStackTraceContaining("the prefix 'format.'");
    run(leases(topic, 2, 6, ", 'format.absent-records' = 'warn'"));

    assertThat(node.records("leases")).containsOnlyKeys("lapsed");
    assertThat(node.records("leases").values())
        .allSatisfy(record -> assertThat(record.attributes()).containsEntry("terms", "Long."));
  }

  /** A statement that writes a range of a topic's offsets to the table {@code leases}. */
  private String leases(List<String> topic, int from, int to, String options) {
    List<Tuple2<Integer, String>> events =
        IntStream.range(from, to)
            .mapToObj(offset -> Tuple2.of(offset, topic.get(offset).replace('\'', '"')))
            .toList();
    sql.dropTemporaryView("events");
    sql.createTemporaryView("events", env.fromData(events));
    return """
    INSERT INTO leases /*+ OPTIONS('format' = 'debezium-json', 'format.id-field' = 'id'%s) */
    SELECT 't', 0, f0, CAST(NULL AS BYTES), CAST(f1 AS BYTES), CAST(NULL AS MAP<STRING, BYTES>)
    FROM events\
    """
        .formatted(options);
  }

  /** A statement that writes events of a topic to the table {@code parts}. */
  private String messages(String topic, String truncate, String... events) {
    List<byte[]> values =
        Stream.of(events)
            .map(event -> event.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
            .toList();
    sql.dropTemporaryView("events");
    sql.createTemporaryView(
        "events", env.fromData(values).map(value -> value).returns(byte[].class));
    return """
    INSERT INTO parts /*+ OPTIONS('format' = 'debezium-json', 'format.id-field' = 'id',
      'format.tombstones' = 'ignore', 'format.truncate' = '%s') */
    SELECT '%s', 0, 0, CAST(NULL AS BYTES), f0, CAST(NULL AS MAP<STRING, BYTES>) FROM events\
    """
        .formatted(truncate, topic);
  }

  private void declare(String collection, String connector, String columns) {
    sql.executeSql(
        """
        CREATE TABLE %s (%s) WITH ('connector' = '%s', 'uri' = '%s', 'collection' = '%1$s',
          'sink.embedding-model' = '%s')\
        """
            .formatted(collection, columns, connector, node.uri(), model));
  }

  private void run(String statement) throws Exception {
    sql.executeSql(statement).await();
  }
}
