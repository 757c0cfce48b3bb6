package io.vicinal.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.from_json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.write.StagingWriter;
import io.vicinal.spark.write.metrics.RefusedRows;
import io.vicinal.spark.write.row.OnError;
import io.vicinal.testkit.FullRunSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.CommandResultExec;
import org.apache.spark.sql.internal.SessionState;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The option {@code on-error}. Tasks that are retried are tested with PySpark, on executors. */
@ExtendWith(SparkFixture.Extension.class)
final class BadRowsTest {
  /** For {@link NumberedRows}: of ten rows, the one whose id ends in 3 is refused. */
  private static final String SPOILED = "if(id % 10 = 3, array(1f), array(float(id), 1f)) AS v";

  private final SparkFixture spark;

  BadRowsTest(SparkFixture spark) {
    this.spark = spark;
  }

  @AfterEach
  void holdsNoMemoryOfBatches() {
    await().until(() -> Connections.allocatedBytes() == 0);
  }

  @Test
  void keepsEachRefusedRowWithItsReasonAndNothingOfItInTheCollection(@TempDir Path folder) {
    spark.sql(
        "CREATE TABLE vec.sifted (id STRING, v ARRAY<FLOAT>, s STRING, tags ARRAY<STRING>,"
            + " at TIMESTAMP) TBLPROPERTIES ('vector.v.dimension' = '2')");

    spark.sql(
        ("INSERT INTO vec.sifted " + deadLetters(folder) + " SELECT /*+ COALESCE(1) */ *,")
            + """
            timestamp_micros(7) FROM VALUES
             ('first', array(1f, 0f), 'a', array('b')),
             (NULL, array(1f, 0f), 'x', array('x')),
             ('', array(1f, 0f), 'x', array('x')),
             ('absent', NULL, 'x', array('x')),
             ('short', array(1f), 'x', array('x')),
             ('nan', array(1f, float('NaN')), 'x', array('x')),
             ('zero', array(0f, 0f), 'x', array('x')),
             ('bytes', array(1f, 0f), string(X'FF'), array('x')),
             ('element', array(1f, 0f), 'x', array('x', string(X'FF'))),
             ('hole', array(1f, NULL), 'x', array('x', NULL)),
             ('last', array(0f, 1f), NULL, NULL)\
            """);

    assertThat(spark.rows("SELECT id, v[1], s, string(tags) FROM vec.sifted ORDER BY id"))
        .hasToString("[[first,0.0,a,[b]], [last,1.0,null,null]]");
    Dataset<Row> letters = spark.session().read().json(folder.toString());
    assertThat(letters.select("key", "column").collectAsList())
        .hasToString(
            "[[null,id], [,id], [absent,v], [short,v], [nan,v], [zero,v], [bytes,s],"
                + " [element,tags], [hole,v]]");
    Dataset<Row> parsed =
        letters
            .where("key = 'nan'")
            .withColumn("r", from_json(col("row"), spark.session().table("vec.sifted").schema()))
            .selectExpr("collection", "code", "reason", "string(r.v)", "unix_micros(r.at)");
    assertThat(parsed.collectAsList())
        .hasToString(
            "[[sifted,INVALID_VECTOR,record nan, vector field 'v': component 1 is NaN; expected a"
                + " finite number,[1.0, NaN],7]]");
  }

  @ParameterizedTest
  @CsvSource({"atomic, 100", "direct, 100"})
  @FullRunSource("atomic, 23000")
  void skipsAndCounts(String mode, int rows) {
    NumberedRows table = NumberedRows.create(spark, "skipping_" + mode + rows);

    Dataset<Row> insert =
        spark.sql(
            ("INSERT INTO " + table + " WITH ('onError' = 'skip', 'write-mode' = '" + mode + "')")
                + (" SELECT id, " + SPOILED + ", 1 FROM range(0, " + rows + ", 1, 2)"));

    CommandResultExec result = (CommandResultExec) insert.queryExecution().executedPlan();
    assertThat(result.commandPhysicalPlan().metrics().apply(RefusedRows.NAME).value())
        .isEqualTo(rows / 10);
    assertThat(table.census()).isEqualTo("[[1," + rows * 9 / 10 + "]]");
  }

  @Test
  @Tag("slow") // aDirectoryRefusesThePlaceholderThatItWasCreatedWith also refuses the placeholder.
  void noKindOfWriteStoresThePlaceholderThatACollectionRefuses(@TempDir Path folder) {
    spark.sql(
        "CREATE TABLE vec.guarded (id BIGINT, v ARRAY<FLOAT>, s STRING) TBLPROPERTIES ("
            + "'vector.v.dimension' = '2', 'refused-placeholder' = 'n/a')");
    String refusal = "record 1 has the placeholder 'n/a' in 's'";
    String content = "SELECT id, s FROM vec.guarded ORDER BY id";
    String load = "CALL vec.system.load('guarded', '" + folder + "')";
    withPlaceholder(2).format("vicinal").save(folder.toString());

    for (DataFrameWriter<Row> write :
        List.of(
            withPlaceholder(2),
            withPlaceholder(2).option("write-mode", "direct"),
            withPlaceholder(StagingWriter.MOST_PLAIN_ROWS + 4))) {
      assertThatThrownBy(() -> write.saveAsTable("vec.guarded")).hasStackTraceContaining(refusal);
    }
    assertThatThrownBy(() -> spark.rows(load)).hasStackTraceContaining(refusal);
    assertThat(spark.rows(content)).isEmpty();

    withPlaceholder(2).option("on-error", "skip").saveAsTable("vec.guarded");
    assertThat(spark.rows(content)).hasToString("[[2,text]]");

    spark.sql("ALTER TABLE vec.guarded UNSET TBLPROPERTIES ('refused-placeholder')");
    spark.rows(load);
    assertThat(spark.rows(content)).hasToString("[[1,n/a], [2,text]]");
  }

  @Test
  void aDirectoryRefusesThePlaceholderThatItWasCreatedWith(@TempDir Path folder) {
    String path = folder.toString();
    withPlaceholder(2)
        .format("vicinal")
        .options(Map.of("refused-placeholder", "n/a", "on-error", "skip"))
        .save(path);

    assertThatThrownBy(() -> withPlaceholder(2).format("vicinal").save(path))
        .hasStackTraceContaining("record 1 has the placeholder 'n/a' in 's'");
    assertThat(spark.session().read().format("vicinal").load(path).select("s").collectAsList())
        .hasToString("[[text]]");
  }

  /** An append of one task, whose last row has the id 1 and the placeholder. */
  private DataFrameWriter<Row> withPlaceholder(int rows) {
    return spark
        .session()
        .range(rows, 0, -1, 1)
        .selectExpr("id", "array(float(id), 1f) AS v", "if(id = 1, 'n/a', 'text') AS s")
        .write()
        .mode("append");
  }

  @Test
  void aJobThatFailsLeavesNoLetters(@TempDir Path folder) {
    NumberedRows table = NumberedRows.create(spark, "letterless");
    String insert =
        ("INSERT INTO " + table + " " + deadLetters(folder) + " SELECT id, " + SPOILED)
            + ", if(id = 99, raise_error('the last row'), 1) FROM range(0, 100, 1, 4)";

    assertThatThrownBy(() -> spark.sql(insert)).hasStackTraceContaining("the last row");

    assertThat(folder).isDirectoryNotContaining("glob:**/write=*");
    assertThat(table.census()).isEqualTo("[]");
  }

  /** Spark speculates only on other hosts, so the test does what it would. */
  @Test
  void ofAttemptsThatAllFinishOnlyTheFirstLeavesItsLetters(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "speculated");
    String insert = "INSERT INTO " + table + " " + deadLetters(folder) + " SELECT 1, NULL, 1";
    SessionState state = spark.session().sessionState();
    LogicalPlan planned =
        state
            .executePlan(
                state.sqlParser().parsePlan(Dialect.statement(spark, insert)),
                CommandExecutionMode.SKIP())
            .optimizedPlan();
    BatchWrite job = ((AppendData) planned).write().get().toBatch();
    DataWriterFactory writers = job.createBatchWriterFactory(() -> 1);
    List<WriterCommitMessage> finished = new ArrayList<>();

    for (long attempt = 0; attempt < 2; attempt++) {
      try (DataWriter<InternalRow> writer = writers.createWriter(0, attempt)) {
        writer.write(new GenericInternalRow(new Object[] {attempt, null, 1L}));
        finished.add(writer.commit());
      }
    }
    job.commit(new WriterCommitMessage[] {finished.get(0)});

    assertThat(keys(folder)).containsExactly("0");
    assertThat(folder).isDirectoryNotContaining("glob:**/_*");
  }

  @Test
  void aRefusedChangeLeavesItsRecord(@TempDir Path folder) {
    NumberedRows table = NumberedRows.create(spark, "spared");
    table.append(table.rows(2, 5, "0"));
    // These statements have no options of their own.
    spark.catalog(
        "lenient",
        spark.uri(),
        Map.of("on-error", "deadletter", "dead-letter-path", folder.toString()));
    String target = "lenient.spared";

    spark.sql("UPDATE " + target + " SET id = id + 10, v = if(id = 3, NULL, v)");
    spark.sql(
        ("MERGE INTO " + target + " t USING (SELECT id, " + SPOILED + ", 1L AS n")
            + " FROM range(11, 14)) s ON t.id = s.id"
            + " WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *");

    assertThat(table.content()).isEqualTo("[[3,0], [11,1], [12,1], [14,0]]");
    assertThat(keys(folder)).containsExactly("13", "13");
  }

  @Test
  void anEpochThatIsReplayedKeepsItsLettersOnce(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "relettered");
    FileStream stream = new FileStream(table, folder);
    Path letters = folder.resolve("letters");
    Map<String, String> options =
        Map.of("on-error", "deadletter", "dead-letter-path", letters.toString());
    stream.arrive(table.rows(0, 20, "1").selectExpr("id", SPOILED, "n"));
    stream.run(options);

    stream.forgetCommit(0);
    stream.arrive(table.rows(20, 30, "2").selectExpr("id", SPOILED, "n"));
    stream.run(options);

    assertThat(table.census()).isEqualTo("[[1,18], [2,9]]");
    assertThat(keys(letters)).containsExactlyInAnyOrder("3", "13", "23");
    assertThat(letters).isDirectoryNotContaining("glob:**/_*");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'onError' = 'ignore' | option 'on-error' is 'ignore'; expected one of [fail, skip, dead",
        "'onError' = 'skip', 'on-error' = 'fail' | option 'on-error' is set with and without",
        "'onError' = 'deadletter' | option 'dead-letter-path' is missing",
        "'onError' = 'deadletter', 'deadLetterPath' = 'nfs9://a' | can be kept in 'nfs9://a'",
      })
  void refusesOptionsBeforeAnyTaskRuns(String options, String message) {
    spark.sql(
        "CREATE TABLE IF NOT EXISTS vec.optioned (id BIGINT, v ARRAY<FLOAT>)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1')");

    assertThatThrownBy(
            () -> spark.sql("INSERT INTO vec.optioned WITH (" + options + ") SELECT 1, array(1f)"))
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aWriteOverridesItsCatalogInEitherSpelling() {
    CaseInsensitiveStringMap merged =
        TableOption.merge(
            new CaseInsensitiveStringMap(Map.of("on-error", "skip")),
            new CaseInsensitiveStringMap(Map.of("onError", "fail")));

    assertThat(OnError.of(merged)).isEqualTo(new OnError.Fail());
  }

  private static String deadLetters(Path folder) {
    return "WITH ('on-error' = 'deadletter', 'dead-letter-path' = '" + folder + "')";
  }

  private List<String> keys(Path folder) {
    Dataset<Row> letters = spark.session().read().schema("key STRING").json(folder.toString());
    return letters.collectAsList().stream().map(letter -> letter.getString(0)).toList();
  }
}
