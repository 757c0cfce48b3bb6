package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IndexType;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** ALTER TABLE, and writes that add columns. */
@ExtendWith(SparkFixture.Extension.class)
final class SchemaChangesTest {
  /** What a function does in tasks, which run in this JVM. */
  private static final AtomicReference<Runnable> DURING_ROW = new AtomicReference<>();

  private final SparkFixture spark;

  SchemaChangesTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void addsColumnsCommentsAndProperties() {
    NumberedRows table = NumberedRows.create(spark, "altered");
    table.append(table.rows(0, 2, "1"));

    spark.sql(
        "ALTER TABLE vec.altered SET TBLPROPERTIES ('team' = 'a',"
            + " 'gone' = 'b', 'vector.w.dimension' = '3')");
    spark.sql(
        "ALTER TABLE vec.altered ADD COLUMNS (lang CHAR(2) COMMENT"
            + " 'ISO' FIRST, w ARRAY<FLOAT> AFTER id)");
    spark.sql("ALTER TABLE vec.altered ALTER COLUMN n COMMENT 'a number'");
    spark.sql("ALTER TABLE vec.altered UNSET TBLPROPERTIES ('gone')");
    spark.sql("COMMENT ON TABLE vec.altered IS 'of a test'");
    spark.sql("UPDATE vec.altered SET w = array(1, 2, 3), lang = 'e' WHERE id = 1");

    assertThat(spark.session().table("vec.altered").columns())
        .containsExactly("lang", "id", "w", "v", "n");
    assertThat(spark.rows("SELECT lang, w[2] FROM vec.altered ORDER BY id"))
        .hasToString("[[null,null], [e ,3.0]]");
    String created = spark.rows("SHOW CREATE TABLE vec.altered").get(0).getString(0);
    assertThat(created)
        .contains(
            "COMMENT 'ISO'",
            "COMMENT 'a number'",
            "COMMENT 'of a test'",
            "'team' = 'a'",
            "'vector.w.nullable' = 'true'")
        .doesNotContain("gone");
    spark.sql(created.replace("altered", "altered_again"));
    assertThat(spark.session().table("vec.altered_again").schema())
        .isEqualTo(spark.session().table("vec.altered").schema());
  }

  @Test
  void refusesOtherChanges() {
    NumberedRows table = NumberedRows.create(spark, "unaltered");
    CollectionSpec before = spark.database().collection(table.collection()).spec();
    Map.of(
            "DROP COLUMNS (n, id)",
            "'id': it is in the primary key",
            "DROP COLUMN v",
            "'v': it is the last vector",
            "ALTER COLUMN n TYPE STRING",
            "'n' from int64 to string",
            "ALTER COLUMN v.element TYPE STRING",
            "a vector cannot hold STRING",
            "ADD COLUMNS (a INT, b INT NOT NULL)",
            "'b' cannot be added as NOT NULL",
            "SET TBLPROPERTIES ('vector.v.metric' = 'dot')",
            "stay as they were created",
            "SET TBLPROPERTIES ('vector.vv.metric' = 'dot')",
            "fit no column",
            "SET TBLPROPERTIES ('api-key' = 'k')",
            "does not store",
            "UNSET TBLPROPERTIES ('shards')",
            "stay as they were created")
        .forEach((change, message) ->
            assertThatThrownBy(() -> spark.sql("ALTER TABLE " + table + " " + change))
                .hasMessageContaining(message));

    assertThat(spark.database().collection(table.collection()).spec()).isEqualTo(before);
  }

  @Test
  void mergesSchemasUnlessTheJobFails() {
    NumberedRows table = NumberedRows.create(spark, "merging");
    Dataset<Row> rows = table.rows(0, 2, "1").selectExpr("'en' AS lang", "*");
    Dataset<Row> bad = rows.withColumn("v", functions.expr("array(1f)"));

    assertThatThrownBy(() -> bad.writeTo(table.toString()).option("mergeSchema", "true").append())
        .hasStackTraceContaining("dimension 1");
    assertThat(spark.session().table(table.toString()).columns()).hasSize(3);
    rows.write().mode("append").option("mergeSchema", "true").saveAsTable(table.toString());
    assertThat(spark.rows("SELECT DISTINCT lang FROM vec.merging")).hasToString("[[en]]");
    Dialect.assume("4.2");
    spark.sql(
        "INSERT WITH SCHEMA EVOLUTION INTO vec.merging SELECT 2, array(1, 2), 2, 'fr', 7 AS rank");
    spark.sql(
        "MERGE WITH SCHEMA EVOLUTION INTO vec.merging t USING (SELECT"
            + " int(id) AS id, array(1f, 2f) AS v, 3 AS n,"
            + " 'de' AS lang, 8 AS rank, true AS seen FROM range(1, 4, 2)) s ON t.id = s.id"
            + " WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *");

    assertThat(spark.rows("SELECT lang, rank, seen FROM vec.merging ORDER BY id"))
        .hasToString("[[en,null,null], [de,8,true], [fr,7,null], [de,8,true]]");
  }

  @Test
  @Tag("slow") // mergesSchemasUnlessTheJobFails also adds no column for a job that fails.
  void aMergeThatFailsOrIsOnlyExplainedAddsNoColumn() {
    Dialect.assume("4.1");
    NumberedRows table = NumberedRows.create(spark, "failing_merge");
    table.append(table.rows(0, 3, "id"));
    CollectionSpec before = spark.database().collection(table.collection()).spec();
    String merge =
        "MERGE WITH SCHEMA EVOLUTION INTO vec.failing_merge t"
            + " USING (SELECT %s, 'en' AS lang FROM range(1, 5)) s ON t.id = s.id ";
    String insert = " WHEN NOT MATCHED THEN INSERT *";
    String upsert = " WHEN MATCHED THEN UPDATE SET *" + insert;
    String fit = merge.formatted("id, array(1f, 2f) AS v");

    assertThatThrownBy(() -> spark.sql(merge.formatted("id, array(1f) AS v") + insert))
        .hasStackTraceContaining("dimension 1");
    Map.of(
            "id, array(1f) AS v", "dimension 1",
            "1L AS id, array(1f, 2f) AS v", "MERGE_CARDINALITY_VIOLATION",
            "id, array(1f, 2f) AS v, 'one' AS n",
                Dialect.has("4.2") ? "Cannot safely cast" : "cast the column in the source")
        .forEach((source, message) ->
            assertThatThrownBy(() -> spark.sql(merge.formatted(source) + upsert))
                .hasStackTraceContaining(message));
    assertThat(spark.rows("EXPLAIN " + fit + upsert).toString()).contains("WriteDelta");
    assertThat(spark.database().collection(table.collection()).spec()).isEqualTo(before);

    spark.sql(
        fit
            + "WHEN MATCHED AND t.n = 1 THEN DELETE"
            + " WHEN MATCHED AND t.lang IS NULL THEN UPDATE SET lang = s.lang"
            + " WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = 9");
    spark.sql(merge.formatted("id, array(1f, 2f) AS v, -id AS rank") + insert);
    assertThat(spark.rows("SELECT id, n, lang, rank FROM " + table + " ORDER BY id"))
        .hasToString(
            "[[0,9,null,null], [1,null,en,-1], [2,2,en,null], [3,null,en,-3], [4,null,en,-4]]");
  }

  /** The function passes the check of the rows, and fails once the table has the column. */
  @Test
  void aWriteThatFailsLateOrIsCancelledTakesItsColumnsBack() {
    NumberedRows table = NumberedRows.create(spark, "late");
    table.append(table.rows(0, 3, "id"));
    Supplier<CollectionSchema> schema = () -> spark.database().collection("late").schema();
    CollectionSchema before = schema.get();
    UDF1<Long, String> late =
        id -> {
          Objects.requireNonNull(DURING_ROW.get()).run();
          return "en";
        };
    spark.session().udf().register("late", late, DataTypes.StringType);
    String rows = "SELECT id, array(1f, 2f) AS v, 1 AS n, late(id) AS lang FROM range(2, 5, 1, 1)";
    String merge =
        "MERGE WITH SCHEMA EVOLUTION INTO vec.late t USING ("
            + rows
            + ") s ON t.id = s.id"
            + " WHEN MATCHED THEN UPDATE SET lang = s.lang, n = length(late(t.id))";
    Runnable append =
        () ->
            spark
                .session()
                .sql(rows)
                .write()
                .option("mergeSchema", "true")
                .mode("append")
                .saveAsTable("vec.late");

    DURING_ROW.set(() -> assertThat(schema.get()).as("too late").isEqualTo(before));
    assertThatThrownBy(append::run).hasStackTraceContaining("too late");
    assertThat(schema.get()).isEqualTo(before);

    Dialect.assume("4.1");
    DURING_ROW.set(() -> {
      if (!schema.get().equals(before)) {
        spark.session().sparkContext().cancelStage(TaskContext.get().stageId(), "by its user");
        await().until(TaskContext.get()::isInterrupted);
        // A task that went on could stage its row, which would keep the column.
        throw new IllegalStateException("interrupted");
      }
    });
    assertThatThrownBy(() -> spark.sql(merge)).hasStackTraceContaining("by its user");
    assertThat(schema.get()).isEqualTo(before);

    spark.sql("ALTER TABLE vec.late ADD COLUMN lang INT");
    assertThat(spark.rows("SELECT id, lang FROM vec.late ORDER BY id"))
        .hasToString("[[0,null], [1,null], [2,null]]");
  }

  @Test
  @Tag("slow") // mergesSchemasUnlessTheJobFails also adds columns in a MERGE.
  void aMergeAddsColumnsThatAreNamedLikeMetadataColumns() {
    Dialect.assume("4.1");
    NumberedRows table = NumberedRows.create(spark, "shadowing_merge");
    table.append(table.rows(0, 2, "1"));
    String merge =
        "WITH s AS (SELECT id + 1 AS id, v, 'm' AS _id, 0.5D AS _Distance FROM vec.shadowing_merge)"
            + " MERGE WITH SCHEMA EVOLUTION INTO vec.shadowing_merge t USING s ON t.id = s.id ";

    spark.sql(merge + "WHEN MATCHED THEN UPDATE SET _id = s._id");
    assertThat(spark.session().table(table.toString()).columns()).endsWith("n", "_id");
    spark.sql(merge + "WHEN NOT MATCHED THEN INSERT *");

    assertThat(spark.rows("SELECT id, _id, _Distance FROM " + table + " ORDER BY id"))
        .hasToString("[[0,null,null], [1,m,null], [2,m,0.5]]");
  }

  @Test
  @Tag("slow") // mergesSchemasUnlessTheJobFails also adds columns in a MERGE.
  void aMergeNeverDropsTheColumnsThatItWasToAdd() {
    Dialect.assume("4.0");
    NumberedRows.create(spark, "evolving");
    String merge =
        "MERGE WITH SCHEMA EVOLUTION INTO vec.evolving t USING (SELECT "
            + (Dialect.has("4.2") ? "1 AS id, array(1, 2) AS v" : "1L AS id, array(1f, 2f) AS v")
            + ", 1L AS n, 'en' AS lang) s ON t.id = s.id WHEN NOT MATCHED THEN INSERT *";

    if (Dialect.has("4.1")) {
      spark.sql(merge);
      assertThat(spark.rows("SELECT lang FROM vec.evolving")).hasToString("[[en]]");
    } else {
      assertThatThrownBy(() -> spark.sql(merge)).hasMessageContaining("ALTER TABLE ADD COLUMNS");
    }
  }

  @Test
  void changesTheDefaultsOfSearches() {
    NumberedRows table = NumberedRows.create(spark, "tuned");
    table.append(table.rows(0, 2, "1"));
    Supplier<SearchEffort> effort =
        () -> spark.database().collection("tuned").schema().vectorField("v").effort();
    String set = "ALTER TABLE vec.tuned SET TBLPROPERTIES (%s)";

    spark.sql(set.formatted("'vector.V.hnsw.ef-search' = '200', 'vector.v.metric' = 'l2'"));
    assertThat(effort.get()).isEqualTo(new SearchEffort.Width(200));
    spark.sql(set.formatted("'vector.v.recall-target' = '0.9'"));
    assertThat(effort.get()).isEqualTo(new SearchEffort.RecallTarget(0.9));
    spark.sql("ALTER TABLE vec.tuned UNSET TBLPROPERTIES ('vector.v.recall-target')");
    assertThatThrownBy(() -> spark.sql(set.formatted("'vector.v.hnsw.ef-search' = '0'")))
        .hasMessageContaining("efSearch is 0; expected 1..");

    assertThat(effort.get()).isEqualTo(new SearchEffort.Width(200));
    assertThat(table.census()).isEqualTo("[[1,2]]");
  }

  @Test
  void bulkLoadsAnInvertedFileAndAltersTheKindOfIndex() {
    spark.sql(
        "CREATE TABLE vec.rabitq (id BIGINT NOT NULL, v ARRAY<FLOAT>) USING vicinal TBLPROPERTIES"
            + " ('vector.v.dimension' = '2', 'vector.v.metric' = 'l2', 'vector.v.index' = 'IVF')");
    spark
        .sql("SELECT id, array(float(id % 100), float(id DIV 100)) AS v FROM range(21000)")
        .coalesce(1)
        .write()
        .insertInto("vec.rabitq");
    Supplier<IndexType> index =
        () -> spark.database().collection("rabitq").schema().vectorField("v").index();

    SearchResult found =
        spark
            .database()
            .collection("rabitq")
            .search(SearchRequest.nearest("v", DenseVector.of(7, 2), 1));
    assertThat(found.neighbors().get(0).record().id()).isEqualTo(RecordId.of(207));
    assertThat(found.statistics().plan()).contains("LIST_SCAN");

    spark.sql("ALTER TABLE vec.rabitq SET TBLPROPERTIES ('vector.v.index' = 'hnsw')");
    assertThat(index.get()).isEqualTo(IndexType.HNSW);
    spark.sql("ALTER TABLE vec.rabitq UNSET TBLPROPERTIES ('vector.v.index')");
    assertThat(index.get()).isEqualTo(IndexType.AUTO);
  }

  @Test
  void storesFloat16InATableAndADirectoryAndKeepsThatPrecision(@TempDir Path folder) {
    spark.sql(
        "CREATE TABLE vec.halves (id BIGINT NOT NULL, v ARRAY<FLOAT>) USING vicinal TBLPROPERTIES"
            + " ('vector.v.dimension' = '2', 'vector.v.metric' = 'l2',"
            + " 'vector.v.precision' = 'float16')");
    var rows =
        spark.sql("SELECT id, array(float(id + 2049), float(0.1)) AS v FROM range(3)").coalesce(1);
    String half = folder.resolve("half").toString();
    String single = folder.resolve("single").toString();
    rows.write()
        .format("vicinal")
        .option("vector.v.metric", "l2")
        .option("vector.v.precision", "float16")
        .save(half);
    rows.write().format("vicinal").option("vector.v.metric", "l2").save(single);

    spark.sql("CALL vec.system.load('halves', '%s')".formatted(half));
    spark.sql("CREATE TEMPORARY VIEW half_files USING vicinal OPTIONS (path '%s')".formatted(half));

    for (String table : List.of("vec.halves", "half_files")) {
      assertThat(spark.sql("SELECT v[0], v[1] FROM " + table + " ORDER BY id").collectAsList())
          .hasToString("[[2048.0,0.099975586], [2050.0,0.099975586], [2052.0,0.099975586]]");
    }
    assertThatThrownBy(() -> spark.sql("CALL vec.system.load('halves', '%s')".formatted(single)))
        .hasMessageContaining("'vector.v.precision' = 'float16'");
    assertThatThrownBy(() -> spark.sql("INSERT INTO vec.halves VALUES (9, array(7e4F, 0F))"))
        .hasMessageContainingAll("record 9", "70000.0", "float16");
    assertThatThrownBy(() ->
            spark.sql(
                "ALTER TABLE vec.halves SET TBLPROPERTIES ('vector.v.precision' = 'float32')"))
        .hasMessageContaining("stay as they were created");
  }

  @Test
  void aMisspeltPropertyMakesNoAttributeOfAVectorColumn() {
    String alter = "ALTER TABLE " + NumberedRows.create(spark, "misspelt_vector");
    spark.sql(alter + " SET TBLPROPERTIES ('vector.sumary.dimension' = '3')");

    assertThatThrownBy(() -> spark.sql(alter + " ADD COLUMN summary ARRAY<FLOAT>"))
        .hasMessageContainingAll("[vector.sumary.dimension] wait", "'vector.summary.dimension'");
    spark.sql(alter + " ADD COLUMNS (scores ARRAY<FLOAT>, sumary ARRAY<FLOAT>)");

    assertThat(spark.database().collection("misspelt_vector").schema().vectorFields())
        .extracting(VectorField::name)
        .containsExactly("v", "sumary");
  }

  @Test
  void storesNoTokens() {
    NumberedRows table = NumberedRows.create(spark, "tokenless");
    String set = "ALTER TABLE " + table + " SET TBLPROPERTIES ('%s' = 'x')";

    for (String key : List.of("token", "api-token", "github.token", "hfToken", "Authorization")) {
      assertThatThrownBy(() -> spark.sql(set.replace("%s", key)))
          .hasMessageContaining("does not store");
    }
    spark.sql(set.replace("%s", "tokenizer"));
    spark.sql(set.replace("%s", "max-tokens"));
  }

  @Test
  void addsNoColumnForAFailingQueryWhoseBadRowsAreSkipped() {
    NumberedRows table = NumberedRows.create(spark, "skipping_merge");
    Dataset<Row> rows = table.rows(0, 2, "1").selectExpr("*", "1 DIV id AS rank");

    assertThatThrownBy(() ->
            rows.writeTo(table.toString())
                .option("mergeSchema", "true")
                .option("on-error", "skip")
                .append())
        .hasStackTraceContaining("DIVIDE_BY_ZERO");

    assertThat(spark.session().table(table.toString()).columns()).hasSize(3);
  }

  @Test
  @Tag("slow") // mergesSchemasUnlessTheJobFails also adds no column for rows that do not fit.
  void addsNoColumnForAStreamThatDoesNotFit(@TempDir Path folder) {
    NumberedRows table = NumberedRows.create(spark, "mistyped_stream");
    Dataset<Row> rows = table.rows(0, 1, "1").selectExpr("id", "v", "'one' AS n", "1 AS rank");
    String source = folder.resolve("rows").toString();
    rows.write().json(source);

    assertThatThrownBy(() ->
            spark
                .session()
                .readStream()
                .schema(rows.schema())
                .json(source)
                .writeStream()
                .trigger(Trigger.AvailableNow())
                .option("checkpointLocation", folder.resolve("checkpoint").toString())
                .option("mergeSchema", "true")
                .toTable(table.toString())
                .awaitTermination())
        .hasStackTraceContaining("column 'n' has type STRING");

    assertThat(spark.session().table(table.toString()).columns()).hasSize(3);
  }
}
