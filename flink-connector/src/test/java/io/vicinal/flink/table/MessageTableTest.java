package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.formats.MessageFormat;
import io.vicinal.testkit.UnreliableRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The tables of the guide to Kafka, through which Flink SQL has the message formats. */
final class MessageTableTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String ROW =
      "('books', 2, %d, CAST('%s' AS BYTES), %s, CAST(NULL AS MAP<STRING, BYTES>))";

  private TableEnvironment sql;
  private String insert = "";

  @BeforeEach
  void declareTheTablesOfTheGuide() throws IOException {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    String page = Files.readString(Path.of("../docs/kafka/formats.md"));
    int start = page.indexOf("CREATE TEMPORARY TABLE");
    String[] example = page.substring(start, page.indexOf("```", start)).split(";", -1);
    sql.getConfig().set("parallelism.default", "1");
    sql.executeSql(example[0]);
    sql.executeSql(example[1]);
    insert = example[2];
  }

  @Test
  void storesAndDeletesByTheFormatAndNamesWhatItRefuses(@TempDir Path directory) throws Exception {
    assertThat(sql.explainSql(insert)).contains("metadata=");
    try (TestNode node = TestNode.start(directory)) {
      createBooks(node, 1);
      String into =
          "INSERT INTO books /*+ OPTIONS('uri' = '%s', 'sink.invalid-records' = '%%s') */ VALUES "
              .formatted(node.uri());
      String bad = row(17, "c", "{\"embedding\": [\"x\"]}");
      String tombstone = ROW.formatted(18, "a", "CAST(NULL AS BYTES)");
      String good =
          row(15, "a", "{\"embedding\": [1]}") + ", " + row(16, "b", "{\"embedding\": [2]}");

      run(into.formatted("skip") + good + ", " + bad);
      // In a job of its own: Flink keeps no order among computed VALUES.
      run(into.formatted("fail") + tombstone);

      assertThat(node.records("books").values())
          .containsExactly(VectorRecord.of(RecordId.of("b"), "embedding", DenseVector.of(2)));
      assertThatThrownBy(() -> run(into.formatted("fail") + bad))
          .rootCause()
          .hasMessageContainingAll("topic books, partition 2, offset 17: field 'embedding'", "'x'");
    }
  }

  @Test
  @Tag("slow") // HeldTombstonesTest refuses such tombstones without a job.
  void aLaterJobRefusesTheTombstoneOfAKeyThatIsNotKnownToBeAnId(@TempDir Path directory)
      throws Exception {
    try (TestNode node = TestNode.start(directory)) {
      createBooks(node, 1);
      String into =
          """
          INSERT INTO books /*+ OPTIONS('uri' = '%s', 'sink.invalid-records' = 'fail',
            'format.id-field' = 'sku') */ VALUES\
          """
              .formatted(node.uri());

      run(into + row(0, "b", "{\"sku\": \"a\", \"embedding\": [1]}"));

      assertThatThrownBy(() -> run(into + ROW.formatted(1, "b", "CAST(NULL AS BYTES)")))
          .hasStackTraceContaining("offset 1: a tombstone of 'b' in a topic whose keys are not");
      String ofUnseenTopic = ROW.formatted(0, "a", "CAST(NULL AS BYTES)").replace("books", "old");
      assertThatThrownBy(() -> run(into + ofUnseenTopic))
          .hasStackTraceContaining("offset 0: a tombstone of 'a', and no row of the topic has");
      assertThat(node.records("books")).containsOnlyKeys("a");
    }
  }

  @Test
  @Tag("slow") // waitsForAServiceOfTheConverter has the same wait without a job.
  void waitsForARegistryThatIsDownAndSkipsNothing(@TempDir Path directory) throws Exception {
    try (TestNode node = TestNode.start(directory);
        UnreliableRegistry registry = UnreliableRegistry.start()) {
      createBooks(node, 2);
      String value =
          HexFormat.of().formatHex(UnreliableRegistry.VALUE.getBytes(StandardCharsets.UTF_8));
      TableResult job =
          sql.executeSql(
              """
              INSERT INTO books /*+ OPTIONS('uri' = '%s', 'sink.invalid-records' = 'skip',
                'format' = 'avro-confluent', 'format.registry-url' = '%s') */ VALUES %s\
              """
                  .formatted(
                      node.uri(), registry.url(), ROW.formatted(0, "a", "x'" + value + "'")));

      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> registry.failures() > 4);
      registry.recover();
      job.await();

      assertThat(node.records("books")).containsOnlyKeys("a");
    }
  }

  @Test
  void handsEveryFormatOptionOn() {
    for (String option : MessageFormat.optionNames()) {
      String key = option.equals("format") ? option : "format." + option;
      String hinted =
          "INSERT INTO books /*+ OPTIONS('%s' = ' ') */ SELECT * FROM messages".formatted(key);

      assertThatThrownBy(() -> sql.explainSql(hinted))
          .hasStackTraceContaining("option '" + option + "' is empty");
    }
  }

  @Test
  void refusesOtherColumns() {
    sql.executeSql("CREATE TEMPORARY TABLE wider (title STRING) LIKE books");

    assertThatThrownBy(() -> sql.explainSql("INSERT INTO wider SELECT *, 'x' FROM messages"))
        .hasStackTraceContaining("`title` STRING); expected (`topic` STRING, ");
  }

  private static void createBooks(TestNode node, int dimension) {
    List<VectorField> vectors = List.of(VectorField.of("embedding", dimension, Metric.DOT));
    node.create(
        CollectionSpec.of("books", new CollectionSchema(IdType.STRING, vectors, List.of())));
  }

  private static String row(int offset, String key, String value) {
    return ROW.formatted(offset, key, "CAST('" + value + "' AS BYTES)");
  }

  private void run(String statement) throws Exception {
    sql.executeSql(statement).await();
  }
}
