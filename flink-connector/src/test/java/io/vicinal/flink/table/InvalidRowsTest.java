package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the page about Flink says of the origins of invalid rows, and of rows without a key. */
final class InvalidRowsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String WITHOUT_KEY =
      "FROM (VALUES ('a', ARRAY[1]), (CAST(NULL AS STRING), ARRAY[2])) AS given (k, v)";

  private TableEnvironment sql;
  private TestNode node;
  private Path letters;

  @BeforeEach
  void start(@TempDir Path directory, @TempDir Path folder) {
    sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    node = TestNode.start(directory);
    letters = folder;
    sql.getConfig().set("parallelism.default", "1");
    sql.executeSql(
        """
        CREATE TABLE documents (doc_key STRING PRIMARY KEY NOT ENFORCED, embedding ARRAY<FLOAT>)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'documents',
          'sink.create-collection' = 'true', 'vector.embedding.dimension' = '1',
          'sink.invalid-records' = 'dead-letter', 'sink.dead-letter.path' = '%s')\
        """
            .formatted(node.uri(), letters.toUri()));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void theExampleFitsKafkasTableAndPutsOriginsIntoDeadLetters() throws Exception {
    String page = Files.readString(Path.of("../docs/reference/flink.md"));
    int start = page.indexOf("CREATE TEMPORARY TABLE messages");
    String[] example = page.substring(start, page.indexOf("```", start)).split(";", -1);
    sql.executeSql(
        """
        CREATE TABLE changes (doc_key STRING, embedding AS ARRAY[1]) WITH ('connector' = 'kafka',
          'topic' = 'changes', 'properties.bootstrap.servers' = 'kafka:9092', 'format' = 'raw',
          'scan.startup.mode' = 'earliest-offset')\
        """);
    sql.executeSql(example[0]);
    sql.executeSql(example[1]);
    assertThat(sql.explainSql(example[2])).contains("metadata=[topic, partition, offset]");

    // A view stands in for the broker.
    sql.executeSql("DROP TEMPORARY TABLE messages");
    sql.executeSql(
        """
        CREATE TEMPORARY VIEW messages AS SELECT * FROM (VALUES
          ('a', ARRAY[1], 'changes', 2, 16), ('b', ARRAY[1, 2], 'changes', 2, 17),
          ('c', ARRAY[1, 2], CAST(NULL AS STRING), CAST(NULL AS INT), CAST(NULL AS INT)))\
        """);
    sql.executeSql(example[2]).await();

    assertThat(node.records("documents").values())
        .containsExactly(VectorRecord.of(RecordId.of("a"), "embedding", DenseVector.of(1)));
    assertThat(deadLetters())
        .satisfiesExactlyInAnyOrder(
            b -> assertThat(b).contains(":\"topic changes, partition 2, offset 17: record b,"),
            c -> assertThat(c).contains(":\"record c, vector field 'embedding': dimension 2"));
  }

  @Test
  void theErrorOfAJobNamesWhatTheTableHasOfTheOrigin() {
    sql.executeSql(
        """
        CREATE TABLE traced (place INT METADATA FROM 'offset', topic STRING METADATA)
        WITH ('sink.invalid-records' = 'fail') LIKE documents\
        """);

    assertThatThrownBy(() -> run("INSERT INTO traced VALUES ('b', ARRAY[1, 2], 17, 'changes')"))
        .rootCause()
        .hasMessageStartingWith(
            "topic changes, offset 17: record b, vector field 'embedding': dimension 2");
  }

  @Test
  void aNullKeyFailsTheJobUnlessFlinkDropsItOrItIsMadeEmpty() throws Exception {
    assertThatThrownBy(() -> run("INSERT INTO documents SELECT k, v " + WITHOUT_KEY))
        .hasStackTraceContaining("Column 'doc_key' is NOT NULL");

    sql.getConfig().set("table.exec.sink.not-null-enforcer", "DROP");
    run("INSERT INTO documents SELECT k, v " + WITHOUT_KEY);
    assertThat(node.records("documents")).containsOnlyKeys("a");
    assertThat(letters).isEmptyDirectory();

    run("INSERT INTO documents SELECT COALESCE(k, ''), v " + WITHOUT_KEY);
    assertThat(deadLetters()).singleElement().asString().contains("\"embedding\":[2.0]");
  }

  private void run(String statement) throws Exception {
    sql.executeSql(statement).await();
  }

  private List<String> deadLetters() throws IOException {
    try (Stream<Path> files = Files.list(letters)) {
      return Files.readAllLines(files.findFirst().orElseThrow());
    }
  }
}
