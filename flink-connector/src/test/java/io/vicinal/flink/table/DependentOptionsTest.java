package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSpec;
import io.vicinal.flink.KeyedChanges;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What planning says about options that have no effect. */
final class DependentOptionsTest {
  private static final String WRITE = "INSERT INTO points %s VALUES (1, ARRAY[1, 1])";
  private static final String READ = "SELECT id FROM points %s";

  private static TestNode node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void aForgottenModeIsRefused() {
    assertThatThrownBy(() -> warnings("'sink.transactional-id' = 'a'", WRITE.formatted("")))
        .hasStackTraceContaining(
            "'sink.transactional-id' has no effect without 'sink.delivery-guarantee' ="
                + " 'exactly-once'; expected that option, too, or 'sink.delivery-guarantee' ="
                + " 'at-least-once' if this is meant");
    assertThatThrownBy(() -> warnings("'sink.transaction.timeout' = '1 h'", WRITE.formatted("")))
        .hasStackTraceContaining("'sink.transaction.timeout' has no effect");
    assertThatThrownBy(() -> warnings("'sink.transaction.max-bytes' = '1 mb'", WRITE.formatted("")))
        .hasStackTraceContaining("'sink.transaction.max-bytes' has no effect");
    assertThatThrownBy(() -> warnings("'sink.dead-letter.path' = 'a'", WRITE.formatted("")))
        .hasStackTraceContaining(
            "'sink.dead-letter.path' has no effect without 'sink.invalid-records' = 'dead-letter'");
    assertThatThrownBy(() -> warnings("'scan.startup.mode' = 'latest'", READ.formatted("")))
        .hasStackTraceContaining(
            "'scan.startup.mode' has no effect without 'scan.mode' = 'changelog'");
  }

  @Test
  void aModeThatAHintSwitchesOffIsAWarning() {
    assertThat(
            warnings(
                "'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'a'",
                WRITE.formatted("/*+ OPTIONS('sink.delivery-guarantee' = 'at-least-once') */")))
        .containsOnly(
            "'sink.transactional-id' has no effect without 'sink.delivery-guarantee' ="
                + " 'exactly-once'; the statement has 'sink.delivery-guarantee' = 'at-least-once'");
    assertThat(
            warnings(
                "'scan.mode' = 'changelog', 'scan.startup.mode' = 'latest'",
                READ.formatted("/*+ OPTIONS('scan.mode' = 'snapshot') */")))
        .containsOnly(
            "'scan.startup.mode' has no effect without 'scan.mode' = 'changelog'; the statement"
                + " has 'scan.mode' = 'snapshot'");
  }

  @Test
  void aHintMaySupplyTheMode() {
    String changelog = READ.formatted("/*+ OPTIONS('scan.mode' = 'changelog') */");
    String letters = WRITE.formatted("/*+ OPTIONS('sink.invalid-records' = 'dead-letter') */");

    assertThat(warnings("'scan.startup.mode' = 'latest'", changelog)).isEmpty();
    assertThat(warnings("'sink.dead-letter.path' = 'a'", letters)).isEmpty();
  }

  @Test
  void readingAndWritingIgnoreTheOptionsOfEachOther() {
    assertThat(warnings("'scan.startup.mode' = 'latest'", WRITE.formatted(""))).isEmpty();
    assertThat(warnings("'sink.transactional-id' = 'a'", READ.formatted(""))).isEmpty();
  }

  /** Plans a statement about a table with these options. */
  private static List<String> warnings(String options, String statement) {
    TableEnvironment sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    sql.executeSql(
        """
        CREATE TABLE points (id BIGINT PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'points', %s)\
        """
            .formatted(node.uri(), options));
    try (Warnings warnings = Warnings.of(DependentOptions.class.getName())) {
      sql.explainSql(statement);
      return warnings.containing("");
    }
  }
}
