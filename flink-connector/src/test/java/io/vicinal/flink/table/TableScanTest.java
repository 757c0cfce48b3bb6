package io.vicinal.flink.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CloseableIterator;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tables and the catalog are read through SQL, from a node in the same process. */
final class TableScanTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final Instant SEEN = Instant.parse("2026-01-02T03:04:05.678901Z");
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(
              new Attribute("b", ScalarType.BOOLEAN),
              new Attribute("i", ScalarType.INT32),
              new Attribute("d", ScalarType.FLOAT64),
              new Attribute("s", ScalarType.STRING),
              new Attribute("j", ScalarType.JSON),
              new Attribute("born", ScalarType.DATE),
              new Attribute("seen", ScalarType.TIMESTAMP),
              new Attribute("payload", ScalarType.BINARY),
              new Attribute("tags", new ListType(ScalarType.STRING))));
  private static final Map<String, Object> EVERY_TYPE =
      Map.ofEntries(
          Map.entry("b", true),
          Map.entry("i", 7),
          Map.entry("d", 4.5),
          Map.entry("s", "fünf"),
          Map.entry("j", "null"),
          Map.entry("born", LocalDate.parse("2026-01-02")),
          Map.entry("seen", SEEN),
          Map.entry("payload", ByteBuffer.wrap(new byte[] {1, 2})),
          Map.entry("tags", List.of("a", "b")));
  private static final String COLUMNS =
      """
      k BIGINT, v ARRAY<FLOAT>, b BOOLEAN, i INT, d DOUBLE, s STRING, j STRING, born DATE,
      seen TIMESTAMP_LTZ(6), payload BYTES, tags ARRAY<STRING>\
      """;

  private static TestNode node;
  private TableEnvironment sql;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    RemoteCollection docs = node.create(new CollectionSpec("docs", SCHEMA, 2));
    docs.write(List.of(upsert(1, EVERY_TYPE), upsert(2, Map.of())));
    docs.createSnapshot("two", Optional.empty());
    docs.write(List.of(upsert(3, Map.of("b", false, "i", 9, "d", Double.NaN, "s", "sechs"))));
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void createTheSession() {
    sql = environment(EnvironmentSettings.inStreamingMode());
  }

  private static TableEnvironment environment(EnvironmentSettings mode) {
    TableEnvironment sql = TableEnvironment.create(mode);
    sql.getConfig().set("parallelism.default", "2");
    sql.getConfig().set("table.local-time-zone", "UTC");
    return sql;
  }

  private static Mutation upsert(long id, Map<String, Object> attributes) {
    return new Mutation.Upsert(
        VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, -1)).withAttributes(attributes));
  }

  private void createTable(String name, String collection, String columns, String more) {
    sql.executeSql(
        """
        CREATE TABLE %s (%s, PRIMARY KEY (k) NOT ENFORCED)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = '%s' %s)\
        """
            .formatted(name, columns, node.uri(), collection, more));
  }

  private List<Row> select(String query) {
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  /** The source of a query as its plan shows it. */
  private String scanOf(String query) {
    return sql.explainSql(query).lines().reduce((before, last) -> last).orElseThrow();
  }

  @Test
  void readsEveryTypeAndNullsOfANamedSnapshot() {
    createTable("docs", "docs", COLUMNS, ", 'scan.snapshot' = 'two'");
    Float[] vector = {1f, -1f};
    assertThat(select("SELECT * FROM docs"))
        .containsExactlyInAnyOrder(
            Row.of(
                1L,
                vector,
                true,
                7,
                4.5,
                "fünf",
                "null",
                LocalDate.parse("2026-01-02"),
                SEEN,
                new byte[] {1, 2},
                new String[] {"a", "b"}),
            Row.of(2L, vector, null, null, null, null, null, null, null, null, null));
  }

  @Test
  void pushesColumnsAndALimitDownInABatchJob() {
    sql = environment(EnvironmentSettings.inBatchMode());
    createTable("docs", "docs", "seen TIMESTAMP_LTZ(3), i INT, k BIGINT", "");
    String query = "SELECT seen FROM docs WHERE i = 7 LIMIT 1";
    assertThat(scanOf("SELECT seen FROM docs LIMIT 1")).contains("project=[seen]", "limit=[1]");
    assertThat(scanOf(query)).contains("filter=[=(i, 7)]").doesNotContain("limit=");
    assertThat(select(query)).containsExactly(Row.of(Instant.parse("2026-01-02T03:04:05.678Z")));
  }

  @Test
  @SuppressWarnings("try") // Flink's iterator may throw any exception when it is closed
  void aFilterOnAChangelogRetractsWhatCeasesToPass() throws Exception {
    RemoteCollection live = node.create(CollectionSpec.of("live", SCHEMA));
    live.write(List.of(upsert(1, Map.of("i", 7)), upsert(2, Map.of("i", 1))));
    createTable(
        "live",
        "live",
        "k BIGINT, i INT",
        ", 'scan.mode' = 'changelog', 'scan.poll-interval' = '20 ms'");
    try (CloseableIterator<Row> rows = sql.executeSql("SELECT * FROM live WHERE i > 5").collect()) {
      assertThat(rows.next()).hasToString("+I[1, 7]");
      live.write(List.of(upsert(1, Map.of("i", 2))));
      assertThat(rows.next()).hasToString("-U[1, 7]");
      live.write(List.of(upsert(2, Map.of("i", 8))));
      assertThat(rows.next()).hasToString("+U[2, 8]");
      live.write(List.of(new Mutation.Delete(RecordId.of(2))));
      assertThat(rows.next()).hasToString("-D[2, 8]");
    }
  }

  @Test
  void refusesWhatCannotBeReadWhenItIsPlanned() {
    createTable("wrong", "docs", "k BIGINT, i STRING", "");
    createTable("absent", "absent", "k BIGINT", "");
    createTable(
        "mixed", "docs", "k BIGINT", ", 'scan.mode' = 'changelog', 'scan.snapshot' = 'two'");
    assertThatThrownBy(() -> scanOf("SELECT * FROM wrong"))
        .hasStackTraceContaining("column 'i' STRING is an attribute of type");
    assertThatThrownBy(() -> scanOf("SELECT * FROM absent"))
        .hasStackTraceContaining("no collection 'absent'");
    assertThatThrownBy(() -> scanOf("SELECT * FROM mixed"))
        .hasStackTraceContaining("a changelog with a snapshot");
  }

  @Test
  void aNullInAColumnThatIsNotNullFailsTheJob() {
    createTable("docs", "docs", "k BIGINT, i INT NOT NULL", "");
    assertThatThrownBy(() -> select("SELECT * FROM docs"))
        .hasStackTraceContaining("record 2, column 'i' INT NOT NULL: null; expected INT without");
  }

  private void useCatalog() {
    sql.executeSql("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + node.uri() + "')");
    sql.executeSql("USE CATALOG vec");
  }

  @Test
  void aCatalogHasEveryCollectionAsItIsAndAsItWas() {
    useCatalog();
    Instant made =
        new SnapshotAddress("docs", "two").choose(node.collection("docs").snapshots()).createdAt();
    String then = "docs /*+ OPTIONS('scan.snapshot' = '" + made + "') */";

    assertThat(sql.listTables()).contains("docs");
    assertThat(sql.from("docs").getResolvedSchema().getColumnNames())
        .isEqualTo(SCHEMA.fieldNames());
    assertThat(select("SELECT id FROM docs UNION ALL SELECT -id FROM " + then))
        .extracting(row -> row.<Long>getFieldAs(0))
        .containsExactlyInAnyOrder(1L, 2L, 3L, -1L, -2L);
  }

  @Test
  void aCatalogRefusesTimeTravelWhichFlinkWouldTakeForThePresent() {
    useCatalog();
    String then = "docs FOR SYSTEM_TIME AS OF TIMESTAMP '2999-01-01 00:00:00'";
    assertThatThrownBy(() -> scanOf("SELECT id FROM docs UNION ALL SELECT id FROM " + then))
        .hasStackTraceContaining("`docs` /*+ OPTIONS('scan.snapshot' = '2999-01-01T00:00:00Z') */");
  }

  @Test
  void aCatalogCreatesAndDropsCollections() {
    useCatalog();
    String create = "CREATE TABLE made (%s) WITH ('vector.v.dimension' = '2', 'shards' = '3' %s)";
    String columns = "id STRING PRIMARY KEY NOT ENFORCED, v ARRAY<FLOAT>, i INT";
    assertThatThrownBy(() -> sql.executeSql(create.formatted(columns, ", 'scan.mode' = 'x'")))
        .hasStackTraceContaining("option 'scan.mode'; expected 'shards'");

    sql.executeSql(create.formatted(columns, ""));
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("v", 2, Metric.COSINE)),
            List.of(new Attribute("i", ScalarType.INT32)));
    assertThat(node.collection("made").spec()).isEqualTo(new CollectionSpec("made", schema, 3));
    assertThatThrownBy(() -> sql.executeSql(create.formatted(columns, "")))
        .hasStackTraceContaining("already exists");

    sql.executeSql("DROP TABLE made");
    sql.executeSql("DROP TABLE IF EXISTS made");
    assertThat(node.exists("made")).isFalse();
  }
}
