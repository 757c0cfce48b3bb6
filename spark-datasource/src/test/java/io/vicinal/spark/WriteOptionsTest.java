package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.IndexDirectory;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.write.metrics.ReplacedRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.executor.OutputMetrics;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.execution.CommandResultExec;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a write does beyond an upsert, or refuses to do. */
@ExtendWith(SparkFixture.Extension.class)
final class WriteOptionsTest {
  private final SparkFixture spark;

  WriteOptionsTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void overwritesByACondition() throws NoSuchTableException {
    NumberedRows table = NumberedRows.create(spark, "filtered_overwrite");
    table.append(table.rows(0, 12, "id % 4"));

    table
        .rows(20, 21, "0")
        .write()
        .mode("overwrite")
        .option("replaceWhere", "n = 0")
        .insertInto(table.toString());
    table.rows(1, 2, "1").writeTo(table.toString()).overwrite(functions.expr("hex(n) = '1'"));
    table
        .rows(30, 32, "2")
        .write()
        .mode("overwrite")
        .option("replaceWhere", "n = 2")
        .saveAsTable(table.toString());
    assertThat(table.census()).isEqualTo("[[0,1], [1,1], [2,2], [3,3]]");
    spark.sql("INSERT INTO " + table + " REPLACE WHERE n > 1 SELECT 40, array(1, 2), 4");
    assertThatThrownBy(() ->
            table
                .rows(50, 52, "id - 50")
                .write()
                .mode("overwrite")
                .option("replaceWhere", "n = 0")
                .insertInto(table.toString()))
        .hasStackTraceContaining("{\"id\":51} is outside of replaceWhere 'n = 0'");

    assertThat(table.content()).isEqualTo("[[1,1], [20,0], [40,4]]");
  }

  @Test
  void aDynamicOverwriteReplacesATableWithoutPartitionsUnlessItHasNoRows() {
    NumberedRows table = NumberedRows.create(spark, "dynamic_overwrite");
    table.append(table.rows(0, 4, "1"));
    SparkSession dynamic = spark.interpretingSession();
    dynamic.conf().set("spark.sql.sources.partitionOverwriteMode", "dynamic");
    String overwrite =
        "INSERT OVERWRITE " + table + " SELECT id, array(1F, 1F), 2 FROM range(3, %d)";

    dynamic.sql(overwrite.formatted(5));
    dynamic.sql(overwrite.formatted(3));

    assertThat(table.content()).isEqualTo("[[3,2], [4,2]]");
  }

  @Test
  void tasksReportTheRecordsAndBytesThatTheyWrite(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "reported_output");
    Dataset<Row> rows = table.rows(0, 7, "1");
    AtomicLong records = new AtomicLong();
    AtomicLong bytes = new AtomicLong();
    SparkListener listener =
        new SparkListener() {
          @Override
          public void onTaskEnd(SparkListenerTaskEnd task) {
            OutputMetrics output = task.taskMetrics().outputMetrics();
            records.addAndGet(output.recordsWritten());
            bytes.addAndGet(output.bytesWritten());
          }
        };
    SparkContext context = spark.session().sparkContext();
    context.listenerBus().waitUntilEmpty();
    context.addSparkListener(listener);
    try {
      for (Runnable write :
          List.<Runnable>of(
              () -> table.append(rows),
              () ->
                  rows.write()
                      .mode("append")
                      .option("write-mode", "direct")
                      .saveAsTable("" + table),
              () -> rows.write().format("vicinal").save(folder.resolve("index").toString()))) {
        write.run();
        context.listenerBus().waitUntilEmpty();

        assertThat(records.getAndSet(0)).isEqualTo(7);
        assertThat(bytes.getAndSet(0)).isGreaterThanOrEqualTo(7 * 2 * Float.BYTES);
      }
    } finally {
      context.removeSparkListener(listener);
    }
  }

  @Test
  void refusesOptionsThatItCannotHonour() {
    NumberedRows table = NumberedRows.create(spark, "unhonoured");
    Map.of("txnAppId", "a", "partitionOverwriteMode", "dynamic", "replaceWhere", "n = 1")
        .forEach((option, value) ->
            assertThatThrownBy(() ->
                    table.rows(0, 1, "1").writeTo(table.toString()).option(option, value).append())
                .hasMessageContaining("option '" + option + "' is '" + value + "'"));
  }

  @Test
  void holdsRowsToNotNull() {
    spark.sql(
        "CREATE TABLE vec.required (id INT, t STRING NOT NULL, v ARRAY<FLOAT>)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1')");
    String rows = " VALUES (1, 'a', array(1)), (2, NULL, array(1))";

    assertThatThrownBy(() -> spark.sql("INSERT INTO vec.required" + rows))
        .hasStackTraceContaining("record 2, attribute 't'");
    spark.sql("INSERT INTO vec.required WITH ('on-error' = 'skip')" + rows);
    assertThatThrownBy(() -> spark.sql("UPDATE vec.required SET t = NULL"))
        .hasStackTraceContaining("NOT NULL");

    assertThat(spark.rows("SELECT id, t FROM vec.required")).hasToString("[[1,a]]");
    assertThat(spark.session().table("vec.required").schema().apply("t").nullable()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"atomic", "direct"})
  void countsRowsThatReplaceEachOtherAcrossTasks(String mode) {
    Dialect.assume("4.0");
    NumberedRows table = NumberedRows.create(spark, "repeating_" + mode);

    Dataset<Row> insert =
        spark.sql(
            "INSERT INTO "
                + table
                + " WITH ('write-mode' = '"
                + mode
                + "') SELECT id % 7, array(1, 2), id FROM range(0, 20, 1, 2)");

    CommandResultExec result = (CommandResultExec) insert.queryExecution().executedPlan();
    assertThat(result.commandPhysicalPlan().metrics().apply(ReplacedRows.NAME).value())
        .isEqualTo(13);
  }

  @Test
  void aFailedJobLeavesNoPartThatHoldsUpAChangeOfSchema() {
    NumberedRows table = NumberedRows.create(spark, "tidied");
    for (int job = 0; job < 3; job++) {
      assertThatThrownBy(() ->
              spark.sql(
                  "INSERT INTO "
                      + table
                      + " SELECT id, array_repeat(1f, int(id)), 1 FROM range(2, 4, 1, 2)"))
          .hasStackTraceContaining("dimension 3");
    }

    spark.sql("ALTER TABLE " + table + " ADD COLUMN lang STRING");

    assertThat(spark.rows("SELECT lang FROM " + table)).isEmpty();
  }

  @Test
  void refusesOverwriteSchemaOnlyForOtherColumns() {
    NumberedRows table = NumberedRows.create(spark, "same_schema");
    Dataset<Row> rows = table.rows(0, 1, "7");
    Map<String, String> options =
        Map.of("uri", spark.uri(), "collection", table.collection(), "overwriteSchema", "true");

    rows.write().format("vicinal").options(options).mode("overwrite").save();
    for (Dataset<Row> other : List.of(rows.drop("n"), rows.withColumn("n", functions.lit(0.5)))) {
      assertThatThrownBy(
              () -> other.write().format("vicinal").options(options).mode("overwrite").save())
          .hasMessageContaining("option 'overwriteSchema' is 'true'");
    }

    assertThat(table.content()).isEqualTo("[[0,7]]");
  }

  @Test
  void refusesMergeSchemaOnlyIfADirectoryWouldLoseAColumn(@TempDir Path folder) {
    Dataset<Row> rows = spark.sql("SELECT 1L AS id, array(1f) AS v, 'x' AS note");
    Consumer<Dataset<Row>> save =
        some ->
            some.write()
                .format("vicinal")
                .option("mergeSchema", true)
                .mode("overwrite")
                .save(folder.toString());

    save.accept(rows);
    save.accept(rows);

    assertThatThrownBy(() -> save.accept(rows.drop("note")))
        .hasMessageContaining("lack the column note");
  }

  @Test
  void givesADirectoryTheTextIndexOfItsOptions(@TempDir Path folder) throws IOException {
    spark
        .sql("SELECT id, array(1f) AS v, if(id = 2, 'White whales', 'ships') AS Body FROM range(4)")
        .write()
        .format("vicinal")
        .option("text.Body.analyzer", "english")
        .mode("overwrite")
        .save(folder.toString());

    try (IndexDirectory directory = IndexDirectory.open(folder);
        Stream<Path> files = Files.walk(folder)) {
      assertThat(files).anyMatch(file -> file.endsWith("Body.terms"));
      assertThat(
              directory
                  .search(SearchRequest.nearest("Body", MatchQuery.of("whale"), 9))
                  .neighbors())
          .extracting(hit -> hit.record().id())
          .containsExactly(RecordId.of(2));
    }
  }

  /** The vectors of these records would take more than 512 MiB. */
  @Test
  @Tag("slow")
  void overwritesByFilterWhateverTheSizeOfTheVectors() {
    NumberedRows table = NumberedRows.create(spark, "wide");
    table.append(table.rows(0, 8300, "int(id > 0)"));
    spark.sql("ALTER TABLE vec.wide SET TBLPROPERTIES ('vector.w.dimension' = '16384')");
    spark.sql("ALTER TABLE vec.wide ADD COLUMN w ARRAY<FLOAT>");

    spark.sql("INSERT INTO vec.wide REPLACE WHERE n = 1 SELECT 5, array(1, 2), 1, NULL");

    assertThat(table.content()).isEqualTo("[[0,0], [5,1]]");
  }

  @Test
  void warnsOfAnUnknownOptionOnceAndWithoutItsValue() throws NoSuchTableException {
    NumberedRows table = NumberedRows.create(spark, "warned");

    try (Warnings warnings = Warnings.of(ForeignOptions.class)) {
      table
          .rows(0, 2, "1")
          .writeTo(table.toString())
          .option("on-eror", "secret")
          .option("writeBatchRows", "7")
          .append();
      spark.session().read().option("api-kee", "secret").table(table.toString()).collectAsList();

      assertThat(warnings.messages())
          .containsExactly(
              "table vec.default.warned: option 'on-eror' is unknown and has no effect;"
                  + " the nearest known one is 'on-error'",
              "table vec.default.warned: option 'api-kee' is unknown and has no effect;"
                  + " the nearest known one is 'api-key'");
    }
    assertThat(table.census()).isEqualTo("[[1,2]]");
  }

  /** To Spark they are strings: in capitals, one would match nothing and then replace a record. */
  @Test
  void refusesAUuidInCapitals() {
    String uuid = "123e4567-e89b-12d3-a456-426614174abc";
    spark
        .sql("SELECT '" + uuid + "' AS id, array(1.0) AS v, 1 AS n")
        .write()
        .option("attribute.id.type", "uuid")
        .saveAsTable("vec.uuids");
    spark
        .sql("SELECT upper(id) AS id, v, 2 AS n FROM vec.uuids")
        .createOrReplaceTempView("capitals");
    String merge =
        "MERGE INTO vec.uuids t USING (SELECT %s AS id, v, n FROM capitals) s ON s.id = t.id"
            + " WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED THEN INSERT *";

    assertThatThrownBy(() -> spark.sql(merge.formatted("id")))
        .hasMessageContaining("in lower case");
    spark.sql(merge.formatted("lower(id)"));

    assertThat(spark.rows("SELECT id, n FROM vec.uuids")).hasToString("[[" + uuid + ",3]]");
  }
}
