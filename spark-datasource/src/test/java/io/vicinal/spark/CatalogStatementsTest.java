package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.table.VicinalTable;
import io.vicinal.spark.table.definition.TableProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs statements as users of other catalogs write them. */
@ExtendWith(SparkFixture.Extension.class)
final class CatalogStatementsTest {
  private final SparkFixture spark;

  CatalogStatementsTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void proceduresTakeQualifiedNames() {
    NumberedRows.create(spark, "qualified");

    spark.sql("CALL vec.system.create_snapshot('vec.Qualified', 's')");
    spark.sql("CALL vec.system.restore_snapshot('vec.default.qualified', 's', 'vec.`q-copy`')");

    assertThat(spark.database().collectionNames()).contains("q-copy");
    assertThatThrownBy(() -> spark.sql("CALL vec.system.flush('prod.qualified')"))
        .hasMessageContaining("Cannot use collection 'prod.qualified' in catalog vec");
  }

  @Test
  void namesIgnoreCaseUnlessThatIsAmbiguousOrDestroysACollection() {
    NumberedRows.create(spark, "Cased");

    spark.sql("CREATE TABLE IF NOT EXISTS vec.cased AS SELECT 1 AS id, array(1f) AS v");
    spark.sql("ALTER TABLE vec.CASED ADD COLUMN s STRING");
    spark.sql("INSERT INTO vec.DEFAULT.cased VALUES (1, array(1f, 1f), 1, 'a')");
    for (String destroying :
        List.of("DROP TABLE IF EXISTS vec.cased", "CREATE OR REPLACE TABLE vec.cased (id INT)")) {
      assertThatThrownBy(() -> spark.sql(destroying)).hasMessageContaining("is spelled 'Cased'");
    }

    SparkSession sensitive = spark.interpretingSession();
    sensitive.conf().set("spark.sql.caseSensitive", true);
    sensitive.sql("CREATE TABLE vec.cased AS SELECT 2 AS id, array(1f) AS v");
    assertThat(spark.rows("SELECT id FROM vec.cased")).hasToString("[[2]]");
    assertThatThrownBy(() -> spark.rows("SELECT id FROM vec.CASED"))
        .hasMessageContaining("spell one of them exactly");
    spark.sql("DROP TABLE vec.cased PURGE");
    assertThat(spark.rows("SELECT s FROM vec.CASED")).hasToString("[[a]]");
  }

  @Test
  void aDroppedOrReplacedTableComesBackUnlessItWasPurged(@TempDir Path data) {
    try (Node node = start(data, "data.drop-retention", "24h")) {
      spark.catalog("retaining", node.flightUri(), Map.of());
      spark.sql("CREATE TABLE retaining.t AS SELECT 1 AS id, array(1f) AS v");
      spark.sql("REPLACE TABLE retaining.t AS SELECT 2 AS id, array(1f) AS v");
      spark.sql("DROP TABLE retaining.t");
      String listing = "FROM vicinal_call('retaining.system.list_dropped')";
      assertThat(
              spark.rows(
                  "SELECT name, replaced, datediff(HOUR, dropped_at, expires_at) " + listing))
          .hasToString("[[t,true,24], [t,false,24]]");
      long first = spark.sql("SELECT min(id) " + listing).first().getLong(0);

      spark.sql("CALL retaining.system.undrop('t', 'retaining.first', id => " + first + ")");
      spark.sql("CALL retaining.system.undrop('t')");

      assertThat(spark.rows("SELECT id FROM retaining.first")).hasToString("[[1]]");
      assertThat(spark.rows("SELECT id FROM retaining.t")).hasToString("[[2]]");
      spark.sql("DROP TABLE retaining.t PURGE");
      assertThat(spark.rows("SELECT * " + listing)).isEmpty();
      assertThatThrownBy(() -> spark.sql("CALL retaining.system.undrop('t')"))
          .hasMessageContaining("no dropped collection 't'");
      String byNumber = "SELECT * FROM vicinal_call('retaining.system.undrop', 't', id => 7)";
      assertThatThrownBy(() -> spark.rows(byNumber)).hasMessageContaining("no dropped collection");
    }
  }

  @Test
  void aDeleteWithAConditionIsAudited(@TempDir Path folder) {
    try (Node node = start(folder, "audit.directory", folder.resolve("audit").toString())) {
      spark.catalog("audited", node.flightUri(), Map.of());
      spark.sql("CREATE TABLE audited.t AS SELECT id, array(1f) AS v FROM range(9)");

      spark.sql("DELETE FROM audited.t WHERE id IN (SELECT id FROM range(5, 100))");
      spark.sql("UPDATE audited.t SET v = array(2f) WHERE id = 0");
      spark.sql("DELETE FROM audited.t WHERE id > 1");

      assertThat(spark.rows("SELECT id FROM audited.t ORDER BY id")).hasToString("[[0], [1]]");
      spark.sql("DELETE FROM audited.t");
      assertThat(folder.resolve("audit/deletions.jsonl"))
          .content(StandardCharsets.UTF_8)
          .hasLineCount(6)
          .containsSubsequence(
              "{\"collection\":\"t\"},\"count\":4",
              "{\"collection\":\"t\"},\"count\":3",
              "{\"collection\":\"t\"},\"count\":2");
    }
  }

  @Test
  void aTableAsksForSharedSegmentsByItsProperty() {
    spark.sql(
        "CREATE TABLE vec.lake TBLPROPERTIES ('primary-key' = 'id', 'vicinal.shared' = 'true') AS"
            + " SELECT 1L AS id, array(1F, 2F) AS v");
    assertThat(SharingRules.isShared(spark.database().collection("lake").schema())).isTrue();

    spark.sql("ALTER TABLE vec.lake UNSET TBLPROPERTIES ('vicinal.shared')");
    assertThat(SharingRules.isShared(spark.database().collection("lake").schema())).isFalse();

    spark.sql("ALTER TABLE vec.lake SET TBLPROPERTIES ('vicinal.shared' = 'true')");
    assertThat(SharingRules.isShared(spark.database().collection("lake").schema())).isTrue();
  }

  @Test
  void createTableLikeCopiesTheDefinitionWithoutRowsOrSyncState() {
    Dialect.assume("4.2");
    spark.sql(
        "CREATE TABLE vec.pattern TBLPROPERTIES ('primary-key' = 'k,id', 'vector.v.metric' = 'dot',"
            + " 'sync.source' = 'lake') AS SELECT array(1f) AS v, 1 AS id, 'a' AS k, 2 AS n");

    spark.sql("CREATE TABLE vec.alike LIKE vec.pattern TBLPROPERTIES ('shards' = '2')");

    Map<String, String> expected =
        TableProperties.of(spark.database().collection("pattern").spec());
    expected.remove("sync.source");
    expected.put("shards", "2");
    assertThat(TableProperties.of(spark.database().collection("alike").spec())).isEqualTo(expected);
    assertThat(spark.rows("DESCRIBE vec.alike")).isEqualTo(spark.rows("DESCRIBE vec.pattern"));
    assertThat(spark.rows("SELECT * FROM vec.alike")).isEmpty();
  }

  @Test
  void timeTravelWarnsIfItReadsAnOlderStateThanWasAskedFor() {
    NumberedRows table = NumberedRows.create(spark, "rounded_down");
    spark.sql("CALL vec.system.create_snapshot('rounded_down', 'monday')");

    table.append(table.rows(0, 2, "1"));
    long monday =
        spark.rows("SELECT sequence_number FROM vec.rounded_down.snapshots").get(0).getLong(0);
    String between = "VERSION AS OF " + (monday + 1);

    for (String asOf : List.of("VERSION AS OF 'monday'", between, "TIMESTAMP AS OF '2999-01-01'")) {
      try (Warnings warnings = Warnings.of(VicinalTable.class)) {
        spark.sql("SELECT * FROM vec.rounded_down " + asOf);
        assertThat(warnings.messages().toString().contains("reads the older snapshot 'monday'"))
            .as(asOf)
            .isEqualTo(asOf.equals(between));
      }
    }
  }

  @Test
  void anUpsertWarnsThatItErasesSparseVectors() {
    List<VectorField> dense = List.of(VectorField.of("v", 1, Metric.DOT));
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, dense, List.of(new SparseField("words")), List.of());
    spark.database().createCollection(CollectionSpec.of("sparsely", schema));

    try (Warnings warnings = Warnings.of(CollectionHandle.class)) {
      spark.sql("INSERT INTO vec.sparsely SELECT * FROM vec.sparsely");
      assertThat(warnings.messages()).singleElement().asString().contains("sparse fields [words]");
    }
  }

  /** A node of its own, with one setting. */
  private static Node start(Path folder, String key, String value) {
    Map<String, String> settings =
        Map.of(
            "data.directory",
            folder.resolve("data").toString(),
            "rest.port",
            "0",
            "flight.port",
            "0",
            "search.warm-up",
            "0s",
            key,
            value);
    return Node.start(
        NodeConfiguration.of(
            Settings.of(
                settings.entrySet().stream()
                    .map(each -> new Setting(each.getKey(), each.getValue(), "test"))
                    .toList())));
  }
}
