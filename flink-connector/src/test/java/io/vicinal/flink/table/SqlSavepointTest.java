package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.flink.GoldenSavepoints;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores SQL jobs of releases. Their operators have no uids, so the graph must keep its shape.
 */
@Tag("layer")
final class SqlSavepointTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String TABLE =
      """
      CREATE TABLE %s (id BIGINT, v ARRAY<FLOAT>, seen TIMESTAMP_LTZ(3)) WITH (
        'connector' = 'vicinal', 'uri' = '%s', 'collection' = '%1$s', 'sink.parallelism' = '2',
        'sink.create-collection' = 'true', 'vector.v.dimension' = '2' %s)\
      """;

  static List<Path> savepoints() throws IOException {
    return GoldenSavepoints.of("sql");
  }

  @ParameterizedTest
  @MethodSource("savepoints")
  void bothKindsOfSinkGoOn(Path golden, @TempDir Path folder) throws Exception {
    try (TestNode node = TestNode.start(folder.resolve("node"))) {
      TableEnvironment sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
      if (!GoldenSavepoints.isRecording()) {
        sql.getConfig().set(StateRecoveryOptions.SAVEPOINT_PATH, golden.toUri().toString());
      }
      // A node without the savepoint's transactions takes only a new id.
      JobClient job = start(sql, node, GoldenSavepoints.isRecording() ? "recorded" : "restored");
      CompletableFuture<?> end = job.getJobExecutionResult();
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> end.isDone() || (node.exists("exact") && !node.records("exact").isEmpty()));
      assertThat(end).isNotDone();
      String savepoint =
          job.stopWithSavepoint(false, folder.toUri().toString(), SavepointFormatType.CANONICAL)
              .get();

      if (GoldenSavepoints.isRecording()) {
        GoldenSavepoints.keep(savepoint, golden);
      } else {
        assertThat(node.records("exact").keySet())
            .doesNotContain("1")
            .isEqualTo(node.records("plain").keySet());
      }
    }
  }

  private static JobClient start(TableEnvironment sql, TestNode node, String id) {
    sql.getConfig()
        .set("parallelism.default", "1")
        .set("restart-strategy.type", "none")
        .set("execution.checkpointing.interval", "100 ms");
    sql.executeSql(
        """
        CREATE TABLE numbers (id BIGINT, seen TIMESTAMP_LTZ(3), WATERMARK FOR seen AS seen) WITH (
          'connector' = 'datagen', 'rows-per-second' = '2',
          'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '400')\
        """);
    String exactlyOnce =
        ", 'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = '" + id + "'";
    sql.executeSql(TABLE.formatted("plain", node.uri(), ""));
    sql.executeSql(TABLE.formatted("exact", node.uri(), exactlyOnce));
    return sql.createStatementSet()
        .addInsertSql("INSERT INTO plain SELECT id, ARRAY[1, 1], seen FROM numbers")
        .addInsertSql("INSERT INTO exact SELECT id, ARRAY[1, 2], seen FROM numbers")
        .execute()
        .getJobClient()
        .orElseThrow();
  }
}
