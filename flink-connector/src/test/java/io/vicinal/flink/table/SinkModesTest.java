package io.vicinal.flink.table;

import static org.apache.flink.table.api.EnvironmentSettings.inBatchMode;
import static org.apache.flink.table.api.EnvironmentSettings.inStreamingMode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.KeyedChanges;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Transactions, patches and dead letters through SQL. */
final class SinkModesTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String WHOLE = "id BIGINT, v ARRAY<FLOAT>, version BIGINT";
  private static final String EXACTLY_ONCE =
      ", 'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'sql'";

  private TestNode node;

  @BeforeEach
  void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void aJobThatEndsIsOneTransactionInEitherMode() throws Exception {
    insert(inStreamingMode(), WHOLE, EXACTLY_ONCE, "(1, ARRAY[1, 1], 10), (2, ARRAY[2, 1], 20)");
    insert(inBatchMode(), WHOLE, EXACTLY_ONCE, "(2, ARRAY[2, 1], 21), (3, ARRAY[3, 1], 30)");

    assertThat(KeyedChanges.versions(node)).isEqualTo(Map.of("1", 10L, "2", 21L, "3", 30L));
    assertThat(node.collection("points").lastCommitted("flink/sql")).isEqualTo(2);
    assertThatThrownBy(() ->
            insert(
                inBatchMode(),
                WHOLE,
                ", 'sink.delivery-guarantee' = 'exactly-once'",
                "(1, ARRAY[1, 1], 1)"))
        .hasStackTraceContaining("'exactly-once' without 'sink.transactional-id'");
  }

  @Test
  void patchesChangeOnlyTheirColumnsOfRecordsThatExist() throws Exception {
    node.collection("points").write(List.of(KeyedChanges.change(1, 9), KeyedChanges.change(2, 9)));
    String patch = ", 'sink.write-mode' = 'patch'";

    insert(inStreamingMode(), "id BIGINT, version BIGINT", patch, "(1, 11), (2, NULL), (3, 33)");
    insert(
        inStreamingMode(), "id BIGINT, v ARRAY<FLOAT>", patch + EXACTLY_ONCE, "(1, ARRAY[7, 7])");

    assertThat(node.records("points").values())
        .containsExactly(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(7, 7))
                .withAttributes(Map.of("version", 11L)),
            VectorRecord.of(RecordId.of(2), "v", DenseVector.of(2, 1)));
  }

  @Test
  void mergesInsertOrKeepTheOtherColumnsAndNeedTheRequiredOnes() throws Exception {
    node.collection("points").write(List.of(KeyedChanges.change(1, 9)));
    String merge = ", 'sink.write-mode' = 'merge'";
    String vectors = "id BIGINT, v ARRAY<FLOAT>";

    insert(inStreamingMode(), vectors, merge, "(1, ARRAY[7, 7]), (2, ARRAY[8, 8])");
    insert(inStreamingMode(), vectors, merge + EXACTLY_ONCE, "(3, ARRAY[9, 9])");

    assertThat(node.records("points").values())
        .containsExactly(
            VectorRecord.of(RecordId.of(1), "v", DenseVector.of(7, 7))
                .withAttributes(Map.of("version", 1L)),
            VectorRecord.of(RecordId.of(2), "v", DenseVector.of(8, 8)),
            VectorRecord.of(RecordId.of(3), "v", DenseVector.of(9, 9)));
    assertThatThrownBy(
            () -> insert(inStreamingMode(), "id BIGINT, version BIGINT", merge, "(4, 4)"))
        .hasStackTraceContaining("would lack the required columns [v]");
  }

  @Test
  void aRowThatDoesNotFitBecomesADeadLetterWithItsError(@TempDir Path letters) throws Exception {
    String options =
        ", 'sink.invalid-records' = 'dead-letter', 'sink.dead-letter.path' = '%s'"
            .formatted(letters.toUri());

    insert(inStreamingMode(), WHOLE, options, "(1, ARRAY[1, 1], 10), (2, ARRAY[1, 2, 3], NULL)");

    assertThat(node.records("points")).containsOnlyKeys("1");
    try (Stream<Path> files = Files.list(letters)) {
      assertThat(Files.readAllLines(files.findFirst().orElseThrow()))
          .singleElement()
          .asString()
          .contains("INVALID_VECTOR", "dimension 3; expected 2", "\"id\":2,\"v\":[1.0,2.0,3.0]");
    }
  }

  private void insert(EnvironmentSettings mode, String columns, String options, String rows)
      throws Exception {
    TableEnvironment sql = TableEnvironment.create(mode);
    sql.getConfig().set("parallelism.default", "2");
    sql.executeSql(
        """
        CREATE TABLE points (%s, PRIMARY KEY (id) NOT ENFORCED)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'points'%s)\
        """
            .formatted(columns, node.uri(), options));
    sql.executeSql("INSERT INTO points VALUES " + rows.replace("NULL", "CAST(NULL AS INT)"))
        .await();
  }
}
