package io.vicinal.flink.table;

import static java.util.Objects.requireNonNull;
import static org.apache.flink.util.ExceptionUtils.stringifyException;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs statements about keys, versions and deletes, and reads what they warn of. */
final class StatementsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String EXACTLY_ONCE =
      "'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id' = 'job'";
  private static final String COLUMNS = "id BIGINT, v ARRAY<FLOAT>";
  private static TestNode node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void keepsTheOrderOfAKeyThatIsAnOptionAlsoWithAnEventTime() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());
    String columns = "n INT, part INT, v ARRAY<FLOAT>, doc STRING, seen TIMESTAMP_LTZ(3)";
    create(sql, "ordered", columns, "'primary-key' = 'doc,part'");
    declare(sql, "ordered", columns, "'primary-key' = 'part,doc', 'sink.parallelism' = '2'");
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE numbers (n INT, seen TIMESTAMP_LTZ(3), WATERMARK FOR seen AS seen)
        WITH ('connector' = 'datagen',
          'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '105')\
        """);

    sql.executeSql("INSERT INTO t SELECT n, n % 3, ARRAY[1, 1], HEX(n % 7), seen FROM numbers")
        .await();

    assertThat(numbers("ordered")).hasSize(21).allMatch(n -> n > 105 - 21);
  }

  @Test
  void keepsTheOrderOfAPrimaryKeyWithoutThePlannersShuffle() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("table.exec.sink.keyed-shuffle", "NONE");
    sql.getConfig().set("table.exec.sink.require-on-conflict", "false");
    create(sql, "unshuffled", COLUMNS + ", n INT", "'shards' = '1'");
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE numbers (n INT) WITH ('connector' = 'datagen',
          'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '105')\
        """);

    sql.executeSql(
            """
            INSERT INTO unshuffled /*+ OPTIONS('sink.parallelism' = '2') */
            SELECT n % 21, ARRAY[1, 1], n FROM numbers\
            """)
        .await();

    assertThat(numbers("unshuffled")).hasSize(21).allMatch(n -> n > 105 - 21);
  }

  @Test
  void theHighestVersionWinsAndRowsWithoutOneAreWarnedOf() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());
    create(sql, "versions", COLUMNS + ", n INT", "'version-field' = 'n'");
    declare(sql, "versions", COLUMNS, "'primary-key' = 'id'");

    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      sql.executeSql("INSERT INTO versions VALUES (1, ARRAY[1, 1], 2)").await();
      sql.executeSql("INSERT INTO versions VALUES (1, ARRAY[1, 1], 1)").await();
      assertThat(numbers("versions")).containsExactly(2);
      assertThat(warnings.containing("version")).isEmpty();

      sql.explainSql("INSERT INTO t VALUES (1, ARRAY[1, 1])");
      sql.explainSql("INSERT INTO versions (id, v) VALUES (1, ARRAY[1, 1])");
      assertThat(warnings.containing("lack the collection's version column 'n'")).hasSize(2);
    }
    assertThat(sql.executeSql("SHOW CREATE TABLE versions").collect().next().toString())
        .contains("'version-field' = 'n'");
    assertThatThrownBy(() -> create(sql, "wrong", COLUMNS, "'version-field' = 'v'"))
        .hasStackTraceContaining("version field 'v'");
  }

  @Test
  @Tag("slow") // deletesFromAPartitionedTableAtAnotherParallelism also runs DELETE.
  void deletesRecordsWhateverTheModesOfTheTable() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inBatchMode());
    create(sql, "chunks", "v ARRAY<FLOAT>, n INT, doc STRING", "'primary-key' = 'doc,n'");
    sql.executeSql(
            "INSERT INTO chunks SELECT ARRAY[1, 1], n, 'a' FROM (VALUES 1, 2, 3, 4) AS t (n)")
        .await();

    sql.executeSql("DELETE FROM chunks WHERE n > 1 AND MOD(n, 2) = 1 AND v[1] > 0").await();
    assertThat(numbers("chunks")).containsExactlyInAnyOrder(1, 2, 4);

    String modes = "'primary-key' = 'n,doc', 'sink.write-mode' = 'patch', " + EXACTLY_ONCE;
    declare(sql, "chunks", "twice AS 2 * n, doc STRING, n INT", modes);
    sql.executeSql("DELETE FROM t WHERE twice = 4").await();
    assertThat(numbers("chunks")).containsExactlyInAnyOrder(1, 4);
    assertThat(node.collection("chunks").lastCommitted("flink/job")).isZero();

    sql.executeSql("DELETE FROM chunks").await();
    assertThat(numbers("chunks")).isEmpty();
  }

  @Test
  @Tag("layer")
  void deletesFromAPartitionedTableAtAnotherParallelism() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inBatchMode());
    sql.executeSql(
        """
        CREATE TABLE tenants (
          v ARRAY<FLOAT>, tenant STRING, n INT, id BIGINT PRIMARY KEY NOT ENFORCED)
        PARTITIONED BY (tenant)
        WITH ('vector.v.dimension' = '2', 'shards' = '2')\
        """);
    sql.executeSql(
            """
            INSERT INTO tenants SELECT ARRAY[1, 1], HEX(n % 2), n, n
            FROM (VALUES 1, 2, 3, 4) AS t (n)\
            """)
        .await();

    sql.executeSql("DELETE FROM tenants /*+ OPTIONS('sink.parallelism' = '2') */ WHERE n = 2")
        .await();
    assertThat(numbers("tenants")).containsExactlyInAnyOrder(1, 3, 4);

    sql.executeSql("DELETE FROM tenants WHERE tenant = '1'").await();
    assertThat(numbers("tenants")).containsExactly(4);
  }

  @Test
  void aTableAsksForSharedSegmentsByItsProperty() {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());

    create(sql, "lake", COLUMNS, "'property.vicinal.shared' = 'true'");
    assertThat(SharingRules.isShared(node.collection("lake").schema())).isTrue();

    sql.executeSql("ALTER TABLE lake SET ('property.vicinal.shared' = 'false')");
    assertThat(SharingRules.isShared(node.collection("lake").schema())).isFalse();
  }

  @Test
  void warnsOfOptionsWithoutEffect() {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      create(sql, "idle", COLUMNS, "'ttl' = '1 d', 'shard' = '2', 'property.owner' = 'me'");
      sql.executeSql("ALTER TABLE idle SET ('version-field' = 'id', 'embedding.v.model' = 'm')");
      sql.explainSql("SELECT id FROM idle /*+ OPTIONS('property.team' = 'a') */");

      assertThat(warnings.containing("has no effect"))
          .map(warning -> warning.split("'", -1)[1])
          .containsOnly("ttl", "shard", "version-field", "property.team");
    }
  }

  @Test
  @Tag("layer")
  void refusesTwoSinksOfOneIdBeforeTheJobStarts() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("table.optimizer.reuse-sink-enabled", "false");
    create(sql, "both", COLUMNS, "'shards' = '1'");
    declare(sql, "both", COLUMNS, EXACTLY_ONCE);
    String set =
        """
        EXECUTE STATEMENT SET BEGIN
          INSERT INTO t VALUES (1, ARRAY[1, 1]);
          INSERT INTO t %s VALUES (2, ARRAY[1, 1]);
        END\
        """;

    assertThatThrownBy(() -> sql.executeSql(set.formatted("")))
        .hasStackTraceContaining("two sinks with the transactional id 'job'");

    sql.executeSql(set.formatted("/*+ OPTIONS('sink.transactional-id' = 'other') */")).await();
    assertThat(node.records("both")).containsOnlyKeys("1", "2");
  }

  @Test
  @Tag("layer")
  void anErrorAboutAnOptionHidesTheApiKey() {
    TableEnvironment sql = session(EnvironmentSettings.inBatchMode());
    String options = "'api-key' = 'hush-hush', 'sink.mistyped' = '1'";
    declare(sql, "any", COLUMNS, options);
    for (String statement :
        List.of(
            "INSERT INTO t VALUES (1, ARRAY[1, 1])",
            "SELECT * FROM t",
            "SELECT * FROM t /*+ OPTIONS('api_key' = 'hush-hush') */",
            "DELETE FROM t",
            "CREATE CATALOG c WITH ('type' = 'vicinal', 'uri' = '%s', %s)"
                .formatted(node.uri(), options))) {
      assertThatThrownBy(() -> sql.executeSql(statement), statement)
          .hasStackTraceContaining("sink.mistyped")
          .satisfies(e -> assertThat(stringifyException(e)).doesNotContain("hush-hush"));
    }
    assertThat(sql.listCatalogs()).doesNotContain("c");
  }

  @Test
  void readsAndWritesThroughAnAliasAndDropsNothingByIt() throws Exception {
    TableEnvironment sql = session(EnvironmentSettings.inBatchMode());
    create(sql, "books_1", COLUMNS, "'shards' = '1'");
    node.setAlias("books_live", "books_1");
    declare(
        sql,
        "books_live",
        COLUMNS,
        "'sink.create-collection' = 'true', 'vector.v.dimension' = '2'");

    sql.executeSql("INSERT INTO t VALUES (4, ARRAY[1, 1])").await();

    assertThat(CollectionUtil.iteratorToList(sql.executeSql("SELECT id FROM books_live").collect()))
        .containsExactly(Row.of(4L));
    assertThatThrownBy(() -> sql.executeSql("DROP TABLE books_live"))
        .hasStackTraceContaining("'books_live' is an alias");
    for (String absent : List.of("books_dead", "`no name!`", "`books_1@never`")) {
      assertThatThrownBy(() -> sql.sqlQuery("SELECT id FROM " + absent))
          .hasMessageContaining("not found");
    }
  }

  private static TableEnvironment session(EnvironmentSettings mode) {
    TableEnvironment sql = TableEnvironment.create(mode);
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.useCatalog("vec");
    sql.getConfig().set("parallelism.default", "1");
    return sql;
  }

  private static void create(TableEnvironment sql, String name, String columns, String options) {
    sql.executeSql(
        "CREATE TABLE `%s` (%s) WITH ('vector.v.dimension' = '2', %s)"
            .formatted(name, columns, options));
  }

  /** Makes {@code t} a table of that collection. */
  private static void declare(TableEnvironment sql, String name, String columns, String options) {
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE t (%s)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = '%s', %s)\
        """
            .formatted(columns, node.uri(), name, options));
  }

  private static List<Integer> numbers(String collection) {
    return node.records(collection).values().stream()
        .map(record -> (Integer) requireNonNull(record.attributes().get("n")))
        .toList();
  }
}
