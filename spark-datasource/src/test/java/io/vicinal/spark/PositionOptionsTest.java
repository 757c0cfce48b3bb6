package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.testkit.FullRunSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options of time travel and of start positions are applied or refused, on every path. */
@ExtendWith(SparkFixture.Extension.class)
@TestInstance(Lifecycle.PER_CLASS)
final class PositionOptionsTest {
  private static final String NAME = "positioned";
  private static final String TABLE = "vec.default." + NAME;
  private static final String CHANGES = TABLE + ".changes";

  private final SparkFixture spark;
  private final SparkSession session;

  PositionOptionsTest(SparkFixture spark) {
    this.spark = spark;
    this.session = spark.session();
  }

  /** Nine records in the snapshot before, of which three are deleted since. */
  @BeforeAll
  void deleteSinceASnapshot() {
    NumberedRows table = NumberedRows.create(spark, NAME);
    table.append(table.rows(0, 9, "1"));
    spark.sql("CALL vec.system.create_snapshot('" + NAME + "', 'before')");
    spark.sql("DELETE FROM " + table + " WHERE id < 3");
    spark.sql("CALL vec.system.create_snapshot('" + NAME + "', 'after')");
  }

  private DataFrameReader format(String collection) {
    return session
        .read()
        .format("vicinal")
        .option("uri", spark.uri())
        .option("collection", collection);
  }

  private static long nearest(Dataset<Row> targets) {
    Dataset<Row> query = targets.sparkSession().sql("SELECT array(0F, 1F) AS w");
    Dataset<Row> joined = KnnJoin.of(query, "w").with(targets, "v").k(1).join();
    return joined.hint("knn_probe").select("id").first().getLong(0);
  }

  @Test
  void theFormatAndCatalogsReadAndJoinASnapshot() {
    String moment =
        spark
            .rows("SELECT string(created_at) FROM " + TABLE + ".snapshots WHERE name = 'before'")
            .get(0)
            .getString(0);
    spark.catalog("vec_before", spark.uri(), Map.of("versionAsOf", "before"));

    for (Dataset<Row> earlier :
        List.of(
            format(NAME).option("versionAsOf", "before").load(),
            format(NAME).option("timestampAsOf", moment).load(),
            format(NAME + "@before").option("versionAsOf", "before").load(),
            session.read().option("versionAsOf", "before").table(TABLE),
            session.read().option("timestamp-as-of", moment).table(TABLE),
            session.table("vec_before." + NAME))) {
      assertThat(earlier.collectAsList()).hasSize(9);
      assertThat(nearest(earlier)).isZero();
    }
    assertThat(format(NAME).option("branch", "main").option("readChangeFeed", false).load().count())
        .isEqualTo(6);
    for (String statement :
        List.of(
            "DELETE FROM vec_before.%s WHERE id = 5",
            "MERGE INTO vec_before.%1$s t USING vec.%1$s s ON t.id = s.id"
                + " WHEN NOT MATCHED THEN INSERT *")) {
      assertThatThrownBy(() -> session.sql(statement.formatted(NAME)))
          .hasMessageContaining("'versionAsOf' = 'before' to a write");
    }
  }

  @Test
  void aSnapshotWithOtherColumnsIsReadInThoseOrRefused() {
    NumberedRows table = NumberedRows.create(spark, "repositioned");
    spark.sql("CALL vec.system.create_snapshot('repositioned', 'before')");
    spark.sql("ALTER TABLE " + table + " RENAME COLUMN n TO m");

    assertThatThrownBy(() -> format("repositioned").option("versionAsOf", "before").load().count())
        .hasMessageContaining("'collection' = 'repositioned@before'");
    assertThat(format("repositioned@before").load().select("n").count()).isZero();
    assertThatThrownBy(
            () -> session.read().option("version-as-of", "before").table("" + table).count())
        .hasMessageContainingAll("columns have changed", "VERSION AS OF");
    assertThat(spark.rows("SELECT n FROM " + table + " VERSION AS OF 'before'")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource("snapshot-id, 7, versionAsOf")
  @FullRunSource({
    "tag, before, versionAsOf",
    "as-of-timestamp, 1700000000000, timestampAsOf",
    "startingVersion, before, vicinal_changes",
    "end-snapshot-id, 7, vicinal_changes",
    "readChangeFeed, true, vicinal_changes"
  })
  void aBatchReadRefusesTheOptionsOfOtherFormats(
      String option, String value, String remedy, @TempDir Path folder) {
    for (ThrowingCallable read :
        List.<ThrowingCallable>of(
            () -> format(NAME).option(option, value).load().count(),
            () -> session.read().option(option, value).table(TABLE).collectAsList(),
            () -> nearest(session.read().option(option, value).table(TABLE)))) {
      assertThatThrownBy(read)
          .hasStackTraceContaining("'" + option + "'")
          .hasStackTraceContaining(remedy);
    }
    String directory = "" + folder.resolve("written");
    session
        .sql("SELECT 1L AS id, array(0F, 1F) AS v")
        .write()
        .format("vicinal")
        .option("vector.v.dimension", 2)
        .option("shards", 1)
        .save(directory);
    assertThatThrownBy(
            () -> session.read().format("vicinal").option(option, value).load(directory).count())
        .hasMessageContainingAll("'" + option + "'", "'versionAsOf'");
    assertThat(session.read().format("vicinal").option("versionAsOf", 1).load(directory).count())
        .isOne();
  }

  @Test
  void theRemediesOfABatchReadGiveThePresentRecordsOrTheChanges() {
    String changes = "vicinal_changes('" + TABLE + "', 'before', 'after')";

    assertThat(ids(session.table(TABLE).collectAsList())).containsOnly(3L, 4L, 5L, 6L, 7L, 8L);
    assertThat(spark.rows("SELECT id, _change_type FROM " + changes + " ORDER BY id"))
        .hasToString("[[0,delete], [1,delete], [2,delete]]");
  }

  private static List<Long> ids(List<Row> rows) {
    return rows.stream().map(row -> row.<Long>getAs("id")).toList();
  }

  @Test
  void refusesTimeTravelThatHasNoMeaning() {
    assertThatThrownBy(() -> format(NAME).option("timestampAsOf", "noon").load().count())
        .hasMessageContaining("expected a time");
    assertThatThrownBy(() ->
            format(NAME).option("timestampAsOf", "2030").option("versionAsOf", 1).load().count())
        .hasMessageContaining("keep one of the two");
    assertThatThrownBy(() -> format(NAME + "@before").option("versionAsOf", 1).load().count())
        .hasMessageContaining("name either");
    assertThatThrownBy(
            () -> session.read().option("versionAsOf", "before").table(TABLE + ".shards").count())
        .hasMessageContaining("only its present rows");
    assertThatThrownBy(
            () -> session.read().option("startingVersion", "before").table(CHANGES).count())
        .hasStackTraceContaining("vicinal_changes");
  }

  @Test
  // anOverwriteByAConditionReplacesThePresentRecords also writes with an option of time travel.
  @Tag("slow")
  void anAppendThatSharesItsOptionsWithAReadGoesToThePresentRecords() {
    NumberedRows table = NumberedRows.create(spark, "appended_as_of");
    spark.sql("CALL vec.system.create_snapshot('appended_as_of', 'before')");
    Map<String, String> options =
        Map.of("uri", spark.uri(), "collection", "appended_as_of", "versionAsOf", "before");

    table.rows(0, 2, "0").write().format("vicinal").mode("append").options(options).save();

    assertThat(session.table(table.toString()).count()).isEqualTo(2);
    assertThat(session.read().format("vicinal").options(options).load().count()).isZero();
  }

  @ParameterizedTest
  @CsvSource("versionAsOf, before")
  @FullRunSource({"versionAsOf, missing", "snapshot-id, 7"})
  void anOverwriteByAConditionReplacesThePresentRecords(String option, String value) {
    String name = "overwritten_as_of_" + value;
    NumberedRows table = NumberedRows.create(spark, name);
    table.append(table.rows(0, 1, "1"));
    spark.sql("CALL vec.system.create_snapshot('%s', 'before')".formatted(name));
    table.append(table.rows(0, 2, "2 - id"));

    table
        .rows(5, 6, "1")
        .write()
        .format("vicinal")
        .mode("overwrite")
        .options(Map.of("uri", spark.uri(), "collection", name, option, value))
        .option("replaceWhere", "n = 1")
        .save();

    assertThat(table.content()).isEqualTo("[[0,2], [5,1]]");
  }

  @Test
  void aDataFrameOfThePresentDoesNotFallBackToASnapshot() {
    NumberedRows table = NumberedRows.create(spark, "overtaken");
    spark.sql("CALL vec.system.create_snapshot('overtaken', 'before')");
    table.append(table.rows(0, 2, "1"));
    String now = spark.rows("SELECT string(current_timestamp())").get(0).getString(0);
    Dataset<Row> present = format("overtaken").option("timestampAsOf", now).load();
    assertThat(present.count()).isEqualTo(2);

    table.append(table.rows(2, 3, "1"));

    assertThatThrownBy(present::count).hasStackTraceContaining("it was written since");
  }

  @Test
  void aTablePropertyNamedTagIsALabel() {
    Dialect.assume("4.0");
    spark.sql(
        "CREATE TABLE labelled USING vicinal OPTIONS (uri '%s', collection '%s')"
                .formatted(spark.uri(), NAME)
            + " TBLPROPERTIES ('tag' = 'prod')");

    assertThat(session.table("labelled").count()).isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        ".changes, startingVersion, before, 'stream-start' = '@before'",
        ".changes, stream-from-timestamp, 1700000000000, 'stream-start' = '@SNAPSHOT'",
        ".changes, versionAsOf, before, 'stream-start' = '@",
        ".changes, endingVersion, before, vicinal_changes",
        "\"\", startingOffsets, latest, 'stream-start' = 'new'",
        "\"\", versionAsOf, before, 'stream-start' = '@before'",
        "\"\", readChangeFeed, true, positioned.changes",
      })
  void aStreamRefusesOtherStarts(
      String suffix, String option, String value, String remedy, @TempDir Path checkpoint) {
    assertThatThrownBy(() -> stream(TABLE + suffix, Map.of(option, value), checkpoint))
        .hasMessageContaining(remedy);
  }

  @Test
  void theRemedyReadsTheDeletesAndARunningStreamKeepsItsOption(@TempDir Path checkpoint)
      throws Exception {
    Map<String, String> foreign = Map.of("startingVersion", "before");
    assertThatThrownBy(() -> stream(CHANGES, foreign, checkpoint))
        .hasMessageContaining("stream-start");

    // Whoever was sent here from the stream of the table may have kept Delta's switch.
    assertThat(
            stream(
                CHANGES, Map.of("stream-start", "@before", "readChangeFeed", "true"), checkpoint))
        .extracting(row -> row.<String>getAs("_change_type"))
        .containsExactly("delete", "delete", "delete");
    assertThat(stream(CHANGES, foreign, checkpoint)).isEmpty();
  }

  @Test
  @Tag("slow") // ChangeStreamTest also starts streams at new changes and at a snapshot.
  void theAdvisedStartsOfAStreamReadOnlyLaterRecords(@TempDir Path ofNew, @TempDir Path ofSnapshot)
      throws Exception {
    NumberedRows table = NumberedRows.create(spark, "started_later");
    table.append(table.rows(0, 1, "1"));
    spark.sql("CALL vec.system.create_snapshot('started_later', 'before')");
    assertThat(stream("" + table, Map.of("stream-start", "new"), ofNew)).isEmpty();

    table.append(table.rows(1, 2, "1"));

    assertThat(ids(stream("" + table, Map.of("stream-start", "new"), ofNew))).containsExactly(1L);
    assertThat(ids(stream("" + table, Map.of("stream-start", "@before"), ofSnapshot)))
        .containsExactly(1L);
  }

  @Test
  void aStreamTakesAStartThatMeansItsOwn(@TempDir Path checkpoint) throws Exception {
    assertThat(stream(TABLE, Map.of("startingOffsets", "earliest"), checkpoint)).hasSize(5);
  }

  /** All rows up to the present, but for the record 8. */
  private List<Row> stream(String table, Map<String, String> options, Path checkpoint)
      throws Exception {
    List<Row> rows = new CopyOnWriteArrayList<>();
    VoidFunction2<Dataset<Row>, Long> keep = (batch, epoch) -> rows.addAll(batch.collectAsList());
    session
        .readStream()
        .options(options)
        .table(table)
        .where("id <> 8")
        .writeStream()
        .option("checkpointLocation", checkpoint.toString())
        .trigger(Trigger.AvailableNow())
        .foreachBatch(keep)
        .start()
        .awaitTermination();
    return rows;
  }
}
