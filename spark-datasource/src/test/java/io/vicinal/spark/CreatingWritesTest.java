package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.SparseField;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes that create or replace their table. */
@ExtendWith(SparkFixture.Extension.class)
final class CreatingWritesTest {
  private final SparkFixture spark;

  CreatingWritesTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void replacesATableByAQueryOfItselfOrNotAtAll() {
    spark.sql(
        "CREATE TABLE vec.renewed AS SELECT 'x' AS note, array(1D, id) AS v, id FROM range(4)");
    String replace = "CREATE OR REPLACE TABLE vec.renewed AS SELECT id, ";

    assertThatThrownBy(() -> spark.sql(replace + "if(id = 3, NULL, v) AS v FROM vec.renewed"))
        .hasStackTraceContaining("'vector.v.nullable'");
    assertThat(spark.rows("SELECT count(note) FROM vec.renewed")).hasToString("[[4]]");
    spark.sql(replace + "v || v AS w FROM vec.renewed WHERE id > 2");

    assertThat(spark.rows("SELECT id, string(w) FROM vec.renewed"))
        .hasToString("[[3,[1.0, 3.0, 1.0, 3.0]]]");
    spark.sql(
        "REPLACE TABLE vec.renewed (id INT, v ARRAY<FLOAT>)"
            + " TBLPROPERTIES ('vector.V.dimension' = '5')");
    assertThat(spark.rows("SELECT * FROM vec.renewed")).isEmpty();
  }

  @Test
  void createsNothingWithoutADimension() {
    assertThatThrownBy(
            () -> spark.sql("CREATE TABLE vec.unborn AS SELECT id, array(1f) AS v FROM range(0)"))
        .hasMessageContaining("'vector.v.dimension'");
    assertThat(spark.session().catalog().tableExists("vec.unborn")).isFalse();
  }

  @Test
  void savesInEveryModeAndKeepsTheProperties() {
    Dataset<Row> rows =
        spark.sql("SELECT 'd' AS doc, array(1f, id) AS v, int(id) AS part FROM range(6)");
    rows.where("part < 2")
        .write()
        .option("primary-key", "doc,part")
        .option("vector.v.metric", "dot")
        .option("write-batch-rows", 5)
        .saveAsTable("vec.kept");
    assertThatThrownBy(() -> rows.write().saveAsTable("vec.kept"))
        .hasMessageContaining("ALREADY_EXISTS");
    rows.write().mode("ignore").saveAsTable("vec.kept");
    rows.where("part = 2")
        .write()
        .mode("append")
        .option("vector.v.metric", "DOT")
        .saveAsTable("vec.kept");
    assertThat(spark.rows("SELECT sum(part) FROM vec.kept")).hasToString("[[3]]");
    assertThatThrownBy(
            () -> rows.write().mode("append").option("shards", 2).saveAsTable("vec.kept"))
        .hasMessageContaining("property 'shards' = '2' would change");

    rows.where("part > 3")
        .selectExpr("part", "doc", "v || v AS v")
        .write()
        .mode("overwrite")
        .saveAsTable("vec.kept");

    assertThat(spark.rows("SELECT sum(part) FROM vec.kept")).hasToString("[[9]]");
    assertThat(spark.rows("SHOW TBLPROPERTIES vec.kept").toString())
        .contains("[primary-key,doc,part]", "[vector.v.metric,dot]", "[vector.v.dimension,4]")
        .doesNotContain("write-batch-rows");
  }

  @Test
  // DirectorySyncTest.appliesUpsertsAndDeletesInOneVersionEach also loads such a directory.
  @Tag("slow")
  void loadsADirectoryOfACompositeKey(@TempDir Path folder) {
    spark.sql(
        "CREATE TABLE vec.parts (`a.b` STRING, v ARRAY<DOUBLE>, c SMALLINT, m MAP<STRING, INT>,"
            + (Dialect.has("4.1")
                ? " n INT NOT NULL, PRIMARY KEY (c, `a.b`)) TBLPROPERTIES ("
                : " n INT NOT NULL) TBLPROPERTIES ('primary-key' = 'c,`a.b`',")
            + " 'vector.v.dimension' = '2', 'shards' = '2')");
    String rows =
        "SELECT string(id % 2) AS `a.b`, array(1D, id) AS v,"
            + " smallint(id % 3) AS c, map('k', 1) AS m, ";
    String load = "CALL vec.system.load('parts', '" + folder + "')";
    Map<String, String> options = Map.of("primary-key", "c,a.b", "shards", "2");

    spark
        .sql(rows + "int(NULL) AS n FROM range(2)")
        .write()
        .format("vicinal")
        .options(options)
        .save(folder.toString());
    assertThatThrownBy(() -> spark.sql(load)).hasStackTraceContaining("NOT NULL");
    spark
        .sql(rows + "int(id) AS n FROM range(12)")
        .write()
        .format("vicinal")
        .options(options)
        .mode("overwrite")
        .save(folder.toString());
    spark.sql(load);
    spark.sql(
        "INSERT INTO vec.parts WITH ('distribution-mode' = 'hash') " + rows + "0 FROM range(2)");

    assertThat(spark.rows("SELECT count(*), sum(n) FROM vec.parts")).hasToString("[[6,38]]");
  }

  @Test
  void aReplacementKeepsTheKeyOrNamesAnother() {
    spark.sql(
        "CREATE TABLE vec.tenants TBLPROPERTIES ('primary-key' = 'tenant,id') AS"
            + " SELECT id AS tenant, 1 AS id, array(1f) AS v, 'x' AS note FROM range(3)");
    String replace = "CREATE OR REPLACE TABLE vec.tenants ";

    spark.sql(replace + "AS SELECT v, id, tenant AS Tenant FROM vec.tenants");
    assertThatThrownBy(() -> spark.sql(replace + "AS SELECT id, v FROM vec.tenants"))
        .hasMessageContaining("has the primary key [Tenant, id]");
    assertThatThrownBy(() -> spark.sql(replace + "(id INT, v ARRAY<FLOAT>)"))
        .hasMessageContaining("has the primary key [Tenant, id]");
    assertThat(spark.rows("SELECT * FROM vec.tenants")).hasSize(3);

    spark.sql(replace + "TBLPROPERTIES ('primary-key' = 'id') AS SELECT id, v FROM vec.tenants");
    assertThat(spark.rows("SELECT * FROM vec.tenants")).hasSize(1);
  }

  @Test
  void anOverwriteKeepsTheFieldsThatSparkCannotDeclare() {
    spark.sql("CREATE TABLE vec.model AS SELECT 1L AS id, array(1f) AS v, 1L AS n");
    CollectionSchema model = spark.database().collection("model").schema();
    List<SparseField> sparse = List.of(new SparseField("words"));
    CollectionSchema schema =
        new CollectionSchema(model.idType(), model.vectorFields(), sparse, model.attributes());
    spark
        .database()
        .createCollection(new CollectionSpec("hybrid", schema.withVersionField("n"), 1));
    Dataset<Row> rows = spark.sql("SELECT *, 'x' AS note FROM vec.model");

    assertThatThrownBy(() -> rows.drop("n").write().mode("overwrite").saveAsTable("vec.hybrid"))
        .hasMessageContaining("would lose its version field 'n'");
    rows.write().mode("overwrite").saveAsTable("vec.hybrid");

    CollectionSchema after = spark.database().collection("hybrid").schema();
    assertThat(after.versionField()).contains("n");
    assertThat(after.sparseFields()).isEqualTo(sparse);
    assertThat(spark.rows("SELECT id, note FROM vec.hybrid")).hasToString("[[1,x]]");
  }

  @Test
  void anOverwriteWithTheSameColumnsKeepsTheSnapshots() {
    NumberedRows table = NumberedRows.create(spark, "snapped");
    spark.sql("ALTER TABLE vec.snapped ALTER COLUMN n COMMENT 'a number'");
    table.append(table.rows(0, 2, "1"));
    spark.sql("CALL vec.system.create_snapshot('snapped', 'before')");

    table.rows(5, 6, "2").write().mode("overwrite").saveAsTable("vec.snapped");

    assertThat(table.content()).isEqualTo("[[5,2]]");
    assertThat(table.census("vec.snapped VERSION AS OF 'before'")).isEqualTo("[[1,2]]");
  }

  /** A table that the first release created with storage memory has auto. */
  @Test
  void writesThatDeclareStorageMemoryKeepATableWithAuto() {
    NumberedRows table = NumberedRows.create(spark, "resident");
    String storage = "vector.v.storage";
    table
        .rows(0, 2, "1")
        .write()
        .mode("append")
        .option(storage, "memory")
        .saveAsTable("vec.resident");
    spark.sql("CALL vec.system.create_snapshot('resident', 'before')");

    table
        .rows(5, 6, "2")
        .write()
        .mode("overwrite")
        .option(storage, "memory")
        .saveAsTable("vec.resident");

    assertThat(table.content()).isEqualTo("[[5,2]]");
    assertThat(table.census("vec.resident VERSION AS OF 'before'")).isEqualTo("[[1,2]]");
  }

  @ParameterizedTest
  @CsvSource({"shards,2", "team,search"})
  // savesInEveryModeAndKeepsTheProperties also refuses to change a property in a write.
  @Tag("slow")
  void aReplacementThatKeepsItsTableRefusesOtherProperties(String key, String value) {
    NumberedRows table = NumberedRows.create(spark, "unchanged_" + key);

    assertThatThrownBy(() ->
            table
                .rows(0, 1, "1")
                .writeTo(table.toString())
                .option("overwriteSchema", "false")
                .tableProperty(key, value)
                .createOrReplace())
        .hasMessageContaining(key);
    assertThat(table.content()).isEqualTo("[]");
  }

  @Test
  @Tag("slow") // savesInEveryModeAndKeepsTheProperties also keeps properties through an overwrite.
  void anOverwriteInheritsOnlyWhatWasChosenAndStillFits() {
    spark.sql(
        "CREATE TABLE vec.heir TBLPROPERTIES ('attribute.meta.type' = 'json', 'team' = 'a',"
            + " 'attribute.raw.type' = 'json', 'vector.v.hnsw.ef-search' = '99') AS"
            + " SELECT 1 AS id, array(1f) AS v, '{}' AS meta, '{}' AS raw");

    spark
        .sql("SELECT id, v, struct(1 AS a) AS meta, raw FROM vec.heir")
        .write()
        .mode("overwrite")
        .option("vector.v.hnsw.m", 32)
        .saveAsTable("vec.heir");

    assertThat(spark.rows("SHOW TBLPROPERTIES vec.heir").toString())
        .contains("hnsw.max-m,32]", "ef-search,99]", "[attribute.raw.type,json]", "[team,a]")
        .doesNotContain("attribute.meta.type");
  }

  @Test
  void takesArraysOfLiteralsForVectors() {
    spark.sql(
        "CREATE TABLE vec.of_decimals AS SELECT 1 AS id, array(0.1, 20.5) AS v, array(7) AS pages");
    spark.sql(
        "CREATE TABLE vec.of_integers TBLPROPERTIES ('vector.v.metric' = 'L2')"
            + " AS SELECT 1 AS id, array(1, 2) AS v, array(9.99) AS prices");
    spark
        .sql("SELECT 2 AS id, array(3, 4) AS v, array(0.50) AS prices")
        .write()
        .mode("overwrite")
        .saveAsTable("vec.of_integers");

    assertThat(spark.rows("SELECT typeof(v), v[0], typeof(pages) FROM vec.of_decimals"))
        .hasToString("[[array<float>,0.1,array<int>]]");
    assertThat(spark.rows("SELECT v[1], typeof(prices) FROM vec.of_integers"))
        .hasToString("[[4.0,array<decimal(2,2)>]]");
    assertThat(spark.database().collection("of_integers").schema().vectorField("v").metric())
        .isEqualTo(Metric.EUCLIDEAN);
  }
}
