package io.vicinal.flink.table;

import static org.apache.flink.types.RowKind.DELETE;
import static org.apache.flink.types.RowKind.UPDATE_AFTER;
import static org.apache.flink.types.RowKind.UPDATE_BEFORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Deletes rows that come with only their key, or that need their version. */
@Tag("layer")
final class DeletedRowsTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final String VERSIONED = "'sink.versioned-deletes' = 'true'";
  private static final String LIVE = "WHERE tenant = 'live'";

  private static TestNode node;
  private static int tables;

  private StreamExecutionEnvironment env;
  private StreamTableEnvironment sql;
  private String table;

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void createTable() {
    env = StreamExecutionEnvironment.getExecutionEnvironment().setParallelism(1);
    sql = StreamTableEnvironment.create(env);
    useCatalog(sql);
    table = "rows" + tables++;
    try (Warnings warnings = Warnings.of(IdleOptions.class.getName())) {
      sql.executeSql(
          """
          CREATE TABLE %s (
            id BIGINT PRIMARY KEY NOT ENFORCED, tenant STRING NOT NULL, rev BIGINT, v ARRAY<FLOAT>
          ) WITH ('vector.v.dimension' = '2',
            'version-field' = 'rev', 'tombstone-retention' = 'P1D')\
          """
              .formatted(table));
      assertThat(warnings.containing("has no effect")).isEmpty();
    }
  }

  @Test
  void aTombstoneDeletesDespiteARequiredColumn() throws Exception {
    changes(ChangelogMode.upsert(), Row.of(1L, "a", 1L), Row.of(2L, "b", 1L), tombstone(1));

    insert("'sink.parallelism' = '2'", "");

    assertThat(node.records(table)).containsOnlyKeys("2");
  }

  @Test
  void aSourceThatPromisesWholeRowsDeletesByKeyWhileInvalidRowsAreDropped() throws Exception {
    backfill(1, 3);
    sql.getConfig().set("table.exec.sink.not-null-enforcer", "DROP");
    changes(ChangelogMode.all(), tombstone(3), Row.of(4L, null, 1L));

    insert("'sink.max-in-flight' = '1'", "");

    assertThat(node.records(table)).containsOnlyKeys("1");
  }

  @Test
  @Tag("slow") // aTombstoneDeletesDespiteARequiredColumn has the same delete with a numeric key.
  void aTombstoneOfAKeyWithALengthDeletesOnceTheWarningIsFollowed() throws Exception {
    sql.getConfig().set("table.exec.sink.type-length-enforcer", "TRIM_PAD");

    try (Warnings warnings = Warnings.of(VicinalTableSink.class.getName())) {
      sql.executeSql(insertCodes("unbounded", "STRING", false)).await();
      sql.executeSql(insertCodes("padded", "CHAR(2)", true)).await();
      assertThat(warnings.containing("trims or pads the keys")).isEmpty();

      sql.explainSql(insertCodes("warned", "CHAR(2)", false));
      assertThat(warnings.containing("trims or pads the keys")).isNotEmpty();
    }
    assertThat(node.records("unbounded")).containsOnlyKeys("b");
    assertThat(node.records("padded")).containsOnlyKeys("b ");
  }

  private String insertCodes(String name, String keyType, boolean wholeDeletes) {
    var rows =
        env.fromData(
            List.of(Row.of("a", "x"), Row.of("b", "x"), Row.ofKind(DELETE, "a", null)),
            Types.ROW(Types.STRING, Types.STRING));
    Schema keyed =
        Schema.newBuilder()
            .column("f0", keyType + " NOT NULL")
            .column("f1", "STRING")
            .primaryKey("f0")
            .build();
    sql.dropTemporaryView("codes");
    sql.createTemporaryView("codes", sql.fromChangelogStream(rows, keyed, ChangelogMode.upsert()));
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE `%s` (
          id %s PRIMARY KEY NOT ENFORCED, tenant STRING NOT NULL, v ARRAY<FLOAT>
        ) WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = '%1$s',
          'sink.create-collection' = 'true', 'vector.v.dimension' = '2',
          'sink.whole-deletes' = '%s')\
        """
            .formatted(name, keyType, node.uri(), wholeDeletes));
    return "INSERT INTO `" + name + "` SELECT *, ARRAY[1, 1] FROM codes";
  }

  /** Without a required column, the job is as the planner makes it. */
  @Test
  void aRequiredColumnChangesNoOperatorOfASavepoint() {
    changes(ChangelogMode.upsert(), tombstone(1));
    for (String parallelism : List.of("", ", 'sink.parallelism' = '2'")) {
      assertThat(operators("tenant STRING NOT NULL", parallelism))
          .isEqualTo(operators("tenant STRING", parallelism));
    }
  }

  private List<OperatorID> operators(String tenant, String option) {
    String name = "declared" + tables++;
    sql.executeSql(
        """
        CREATE TEMPORARY TABLE %s (
          id BIGINT PRIMARY KEY NOT ENFORCED, %s, rev BIGINT, v ARRAY<FLOAT>
        ) WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = '%s' %s)\
        """
            .formatted(name, tenant, node.uri(), table, option));
    sql.createStatementSet()
        .addInsertSql("INSERT INTO " + name + " SELECT *, ARRAY[1, 1] FROM changes")
        .attachAsDataStream();
    env.getTransformations().subList(0, env.getTransformations().size() - 1).clear();
    return env.getStreamGraph().getJobGraph().getVerticesSortedTopologicallyFromSources().stream()
        .flatMap(vertex -> vertex.getOperatorIDs().stream())
        .map(ids -> ids.getGeneratedOperatorID())
        .toList();
  }

  @Test
  void aTombstoneGetsTheVersionOfItsRow() throws Exception {
    changes(ChangelogMode.upsert(), Row.of(1L, "a", 1L), tombstone(1));

    insert(VERSIONED + ", 'sink.whole-deletes' = 'true'", "");

    assertThat(backfill(1, 2)).containsOnly("2");
  }

  @Test
  void versionedDeletesChangeNoOperatorOfASavepoint() {
    changes(ChangelogMode.upsert(), tombstone(1));

    assertThat(operators("tenant STRING", ", " + VERSIONED))
        .isEqualTo(operators("tenant STRING", ""));
  }

  /** Flink 1.20 completes every delete, and drops those of keys that it has not seen. */
  @Test
  void aTombstoneOfAnUnseenKeyDeletesWithoutAVersionAndWarns() throws Exception {
    backfill(1, 2);
    changes(ChangelogMode.upsert(), tombstone(1));
    String unversioned = statement("'sink.versioned-deletes' = 'false'", "");
    assumeFalse(sql.explainSql(unversioned).contains("ChangelogNormalize"));

    try (Warnings warnings = Warnings.of("io.vicinal.flink.columns")) {
      insert(VERSIONED, "");
      assertThat(warnings.containing("delete of record 1 has no version")).hasSize(1);
    }

    assertThat(node.records(table)).containsOnlyKeys("2");
  }

  @Test
  void aRowThatLeavesAFilterStaysDeletedOnceTheWarningIsFollowed() throws Exception {
    changes(
        ChangelogMode.all(),
        Row.of(1L, "live", 1L),
        Row.of(2L, "live", 1L),
        Row.ofKind(UPDATE_BEFORE, 1L, "live", 1L),
        Row.ofKind(UPDATE_AFTER, 1L, "withdrawn", 2L),
        Row.ofKind(UPDATE_BEFORE, 2L, "live", 1L),
        Row.ofKind(UPDATE_AFTER, 2L, "live", 2L));

    try (Warnings warnings = Warnings.of(VicinalTableSink.class.getName())) {
      insert(VERSIONED + ", 'sink.versioned-updates' = 'true'", LIVE);
      assertThat(warnings.containing("backfill")).isEmpty();
      sql.explainSql(statement(VERSIONED, LIVE));
      assertThat(warnings.containing("Set 'sink.versioned-updates' to 'true'")).isNotEmpty();
    }

    assertThat(backfill(1, 2)).containsOnly("2");
    assertThat(Objects.requireNonNull(node.records(table).get("2")).attributes())
        .containsEntry("rev", 2L);
  }

  @Test
  void anUpdateThatKeepsItsVersionIsNotLost() throws Exception {
    changes(
        ChangelogMode.all(),
        Row.ofKind(UPDATE_BEFORE, 1L, "live", 5L),
        Row.ofKind(UPDATE_AFTER, 1L, "live", 5L));

    assertThatThrownBy(() -> insert(VERSIONED + ", 'sink.versioned-updates' = 'true'", LIVE))
        .hasStackTraceContaining("Cannot update record 1 from version 5 to 5")
        .hasStackTraceContaining("raise 'rev' of this row above 5");

    // A job that fails may have sent its tombstone. Of two such rows, only the first is raised.
    node.collection(table)
        .write(
            List.of(Mutation.Delete.at(RecordId.of(1), 5), Mutation.Delete.at(RecordId.of(2), 5)));
    sql.dropTemporaryView("changes");
    changes(
        ChangelogMode.all(),
        Row.ofKind(UPDATE_BEFORE, 1L, "live", 5L),
        Row.ofKind(UPDATE_AFTER, 1L, "live", 5L),
        Row.ofKind(UPDATE_BEFORE, 2L, "live", 5L),
        Row.ofKind(UPDATE_AFTER, 2L, "live", 5L),
        Row.ofKind(UPDATE_BEFORE, 3L, "live", 5L),
        Row.ofKind(UPDATE_AFTER, 3L, "live", 5L),
        Row.ofKind(UPDATE_BEFORE, 1L, "live", 5L),
        Row.ofKind(UPDATE_AFTER, 1L, "live", 6L));
    insert(VERSIONED + ", 'sink.versioned-updates' = 'false'", LIVE);

    assertThat(node.records(table).values())
        .map(record -> record.id() + "=" + record.attributes().get("rev"))
        .containsExactly("1=6", "3=5");
  }

  @Test
  @Tag("slow") // aTombstoneGetsTheVersionOfItsRow also deletes with a version.
  void aDeleteStatementCarriesVersionsToo() throws Exception {
    backfill(1, 2);
    TableEnvironment batch = TableEnvironment.create(EnvironmentSettings.inBatchMode());
    batch.getConfig().set("parallelism.default", "1");
    useCatalog(batch);

    batch.executeSql("CREATE TEMPORARY TABLE t WITH (%s) LIKE %s".formatted(VERSIONED, table));
    batch.executeSql("DELETE FROM t WHERE id = 1").await();

    assertThat(backfill(1, 2)).containsOnly("2");
  }

  private static Row tombstone(long id) {
    return Row.ofKind(DELETE, id, null, null);
  }

  private void changes(ChangelogMode mode, Row... rows) {
    String[] names = {"id", "tenant", "rev"};
    Schema schema =
        Schema.newBuilder()
            .column("id", "BIGINT NOT NULL")
            .column("tenant", "STRING")
            .column("rev", "BIGINT")
            .primaryKey("id")
            .build();
    var stream =
        env.fromData(List.of(rows), Types.ROW_NAMED(names, Types.LONG, Types.STRING, Types.LONG));
    sql.createTemporaryView("changes", sql.fromChangelogStream(stream, schema, mode));
  }

  private String statement(String options, String condition) {
    return "INSERT INTO %s /*+ OPTIONS(%s) */ SELECT *, ARRAY[1, 1] FROM changes %s"
        .formatted(table, options, condition);
  }

  private void insert(String options, String condition) throws Exception {
    sql.executeSql(statement(options, condition)).await();
  }

  /** Writes records of version 1, and returns the ids that the collection then has. */
  private Set<String> backfill(long... ids) {
    for (long id : ids) {
      VectorRecord old =
          VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 1))
              .withAttributes(Map.of("tenant", "live", "rev", 1L));
      node.collection(table).write(List.of(new Mutation.Upsert(old)));
    }
    return node.records(table).keySet();
  }

  private static void useCatalog(TableEnvironment sql) {
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.executeSql("USE CATALOG vec");
  }
}
