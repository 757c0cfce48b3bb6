package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drops, renames and widenings, and the jobs and snapshots that are older than they. */
@ExtendWith(SparkFixture.Extension.class)
final class ColumnEvolutionTest {
  /** What the next row of a job does first. Tasks run in this JVM. */
  private static final AtomicReference<Runnable> DURING_ROW = new AtomicReference<>();

  private final SparkFixture spark;
  private final SparkSession session;

  ColumnEvolutionTest(SparkFixture spark) {
    this.spark = spark;
    this.session = spark.interpretingSession();
  }

  private void alter(String table, String... changes) {
    for (String change : changes) {
      session.sql("ALTER TABLE vec." + table + " " + change);
    }
  }

  private String rows(String query) {
    return session.sql(query).collectAsList().toString();
  }

  /** A table whose one record has a = 1, b = 2 and c = 3. */
  private void createLetters(String name) {
    session.sql(
        "CREATE TABLE vec."
            + name
            + " (id BIGINT, v ARRAY<FLOAT>, a INT, b INT, c INT)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1')");
    session.sql("INSERT INTO vec." + name + " VALUES (0, array(1f), 1, 2, 3)");
  }

  private void swapLetters(String name) {
    spark
        .database()
        .updateSchema(
            name,
            List.of(
                new SchemaChange.Rename("a", "x"),
                new SchemaChange.Rename("b", "a"),
                new SchemaChange.Rename("x", "b")));
  }

  @Test
  void changesFieldsInStructsArraysAndMaps() {
    session.sql(
        """
        CREATE TABLE vec.nested_ddl (id INT, v ARRAY<FLOAT>, s STRUCT<a: INT NOT NULL, b: STRING>,
          l ARRAY<STRUCT<x: INT, y: INT>>, m MAP<STRING, ARRAY<STRUCT<p: FLOAT>>>, t VARCHAR(2),
          k MAP<INT, INT>) TBLPROPERTIES ('vector.v.dimension' = '1')\
        """);
    session.sql(
        """
        INSERT INTO vec.nested_ddl VALUES (1, array(1f), struct(2, 'b'), array(struct(3, 4)),
          map('k', array(struct(0.5f))), 't', map(5, 6))\
        """);

    alter(
        "nested_ddl",
        "RENAME COLUMN ID TO key",
        "ALTER COLUMN key TYPE BIGINT",
        "RENAME COLUMN v TO w",
        "ALTER COLUMN w.element TYPE DOUBLE",
        "ALTER COLUMN w DROP NOT NULL",
        "ALTER COLUMN s.a DROP NOT NULL",
        "ALTER COLUMN S.B FIRST",
        "ALTER COLUMN s.b COMMENT 'text'",
        "DROP COLUMN l.element.y",
        "ADD COLUMNS (l.element.y STRING COMMENT 'new' FIRST)",
        "RENAME COLUMN l.element.x TO z",
        "ALTER COLUMN m.value.element.p TYPE DOUBLE",
        "ALTER COLUMN t TYPE VARCHAR(9)",
        "ALTER COLUMN k.value TYPE BIGINT",
        "DROP COLUMN IF EXISTS s.absent");
    session.sql(
        "INSERT INTO vec.nested_ddl VALUES "
            + "(5000000000, NULL, struct('c', NULL), NULL, NULL, 'longer', NULL)");

    assertThat(session.table("vec.nested_ddl").schema().catalogString())
        .isEqualTo(
            "struct<key:bigint,w:array<double>,s:struct<b:string,a:int>,"
                + "l:array<struct<y:string,z:int>>,m:map<string,array<struct<p:double>>>,"
                + "t:string,k:map<int,bigint>>");
    assertThat(session.table("vec.nested_ddl").schema().toDDL())
        .contains("COMMENT 'text'", "COMMENT 'new'");
    assertThat(
            rows("SELECT key, w[0], s, l[0], m['k'][0].p, t, k[5] FROM vec.nested_ddl ORDER BY 1"))
        .isEqualTo(
            "[[1,1.0,[b,2],[null,3],0.5,t,6], [5000000000,null,[c,null],null,null,longer,null]]");
    assertThatThrownBy(() -> alter("nested_ddl", "ALTER COLUMN k.key TYPE BIGINT"))
        .hasMessageContaining("'k.key': the keys of a map stay");
  }

  @Test
  void propertiesFollowTheirColumn() {
    createLetters("with_properties");
    alter(
        "with_properties",
        "SET TBLPROPERTIES ('spark.udt.v' = 'V', 'spark.udt.c' = 'C',"
            + " 'embedding.v.model' = 'M', 'vector.next.dimension' = '2')",
        "RENAME COLUMN v TO w",
        "DROP COLUMN c");

    assertThat(spark.database().collection("with_properties").schema().layout().properties())
        .isEqualTo(
            Map.of("spark.udt.w", "V", "embedding.w.model", "M", "vector.next.dimension", "2"));
    assertThatThrownBy(() -> alter("with_properties", "RENAME COLUMN a TO next"))
        .hasMessageContaining("[vector.next.dimension] wait for a new column");
  }

  @Test
  void renamesATableWithItsSnapshots() {
    createLetters("before_rename");
    spark.database().collection("before_rename").createSnapshot("monday", Optional.empty());
    NumberedRows.create(spark, "taken_name");

    alter("before_rename", "RENAME TO half_renamed");
    alter("half_renamed", "RENAME TO vec.after_rename");

    assertThat(spark.database().collectionNames()).doesNotContain("before_rename", "half_renamed");
    assertThat(rows("SELECT a FROM vec.after_rename VERSION AS OF 'monday'")).isEqualTo("[[1]]");
    assertThatThrownBy(() -> alter("after_rename", "RENAME TO Taken_Name"))
        .isInstanceOf(TableAlreadyExistsException.class);
    assertThatThrownBy(() -> alter("after_rename", "RENAME TO other.t"))
        .hasMessageContaining("the one namespace");
  }

  @Test
  void aSnapshotShowsItsOwnColumnsAndNullsForLaterOnes() {
    createLetters("own_columns");
    spark.database().collection("own_columns").createSnapshot("monday", Optional.empty());
    alter(
        "own_columns",
        "RENAME COLUMN a TO x",
        "DROP COLUMN b",
        "ALTER COLUMN c TYPE BIGINT",
        "ADD COLUMNS (b STRING, later CHAR(2) FIRST)");
    String monday = " FROM vec.own_columns VERSION AS OF 'monday'";

    assertThat(session.sql("SELECT *" + monday).schema().catalogString())
        .isEqualTo("struct<id:bigint,v:array<float>,a:int,b:int,c:int,later:string>");
    assertThat(rows("SELECT a, b, c, later" + monday + " WHERE later IS NULL"))
        .isEqualTo("[[1,2,3,null]]");
    assertThat(rows("SELECT count(later), max(b)" + monday)).isEqualTo("[[0,2]]");
  }

  /** The tasks after the first begin when the columns have changed. */
  @ParameterizedTest
  @CsvSource({"atomic, 3", "direct, 3", "atomic, 7000"})
  void aJobGoesOnInItsOwnColumns(String mode, int rowsOfATask) {
    String name = "running_" + mode + rowsOfATask;
    createLetters(name);
    UDF1<Long, Integer> ten =
        id -> {
          synchronized (DURING_ROW) {
            Objects.requireNonNull(DURING_ROW.getAndSet(() -> {})).run();
          }
          return 10;
        };
    session.udf().register("ten", ten, DataTypes.IntegerType);
    DURING_ROW.set(() -> {
      swapLetters(name);
      spark
          .database()
          .updateSchema(
              name,
              List.of(
                  new SchemaChange.Drop("c"),
                  new SchemaChange.Add(new Attribute("c", ScalarType.INT32)),
                  new SchemaChange.Widen("a", ScalarType.INT64)));
    });

    session
        .range(0, 3L * rowsOfATask, 1, 3)
        .selectExpr("id", "array(1f) AS v", "ten(id) AS a", "20 AS b", "30 AS c")
        .write()
        .option("write-mode", mode)
        .mode("append")
        .saveAsTable("vec." + name);

    assertThat(rows("SELECT a, b, c, count(*) FROM vec." + name + " GROUP BY ALL"))
        .isEqualTo("[[20,10,null," + 3 * rowsOfATask + "]]");
  }

  @Test
  void aStreamGoesOnInTheColumnsThatItHasAdded(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "running_stream");
    alter("running_stream", "DROP COLUMN n");
    FileStream files = new FileStream(table, folder);
    files.arrive(table.rows(0, 2, "1"));
    StreamingQuery query = files.start(Map.of("mergeSchema", "true"), Trigger.ProcessingTime(0));
    try {
      query.processAllAvailable();
      alter(
          "running_stream", "RENAME COLUMN n TO m", "RENAME COLUMN v TO w", "ADD COLUMN n BIGINT");
      files.arrive(table.rows(2, 3, "2"));
      query.processAllAvailable();
    } finally {
      query.stop();
    }

    assertThat(rows("SELECT m, n FROM vec.running_stream ORDER BY id"))
        .isEqualTo("[[1,null], [1,null], [2,null]]");
  }

  @Test
  void aReadFromBeforeAChangeNeverHasTheValuesOfAnotherColumn() {
    createLetters("planned");
    Dataset<Row> table = session.table("vec.planned");
    alter("planned", "ADD COLUMN d INT FIRST");
    assertThat(table.select("a").collectAsList()).hasToString("[[1]]");
    JavaRDD<Row> scan = table.select("a", "b").where("a = 1").javaRDD();
    JavaRDD<Row> join =
        session.sql("SELECT a FROM vector_search('vec.planned', array(1f), 1)").javaRDD();
    assertThat(List.of(scan.collect(), join.collect())).hasToString("[[[1,2]], [[1]]]");
    JavaRDD<Row> present = session.sql("SELECT a FROM vec.planned VERSION AS OF 1000000").javaRDD();
    Dataset<Row> withLast = session.table("vec.planned");

    alter("planned", "DROP COLUMN d", "ADD COLUMN d INT");
    assertThatThrownBy(withLast::collectAsList).hasStackTraceContaining("column 'd' was dropped");
    swapLetters("planned");

    assertThat(List.of(scan.collect(), present.collect())).hasToString("[[[1,2]], [[1]]]");
    assertThatThrownBy(join::collect).hasStackTraceContaining("after the query was planned");
    assertThatThrownBy(table::collectAsList).hasStackTraceContaining("column 'a' was dropped");
  }

  @Test
  void aReadFromBeforeAReplacementFailsWhereItNeedsTheFormerMetricOrType() {
    String create =
        "CREATE OR REPLACE TABLE vec.replaced_types TBLPROPERTIES ('vector.v.dimension' = '2',"
            + " 'vector.v.metric' = '%s') AS SELECT 1L id, array(1f, 2f) v, 'same' t, %s";
    session.sql(create.formatted("cosine", "1L n, 1.5 d, named_struct('x', array(1)) s"));
    Dataset<Row> table = session.table("vec.replaced_types");
    JavaRDD<Row> join =
        session
            .sql("SELECT id FROM vector_search('vec.replaced_types', array(1f, 0f), 1)")
            .javaRDD();

    session.sql(
        create.formatted(
            "euclidean", "TIMESTAMP'2001-02-03' n, 1.25 d, named_struct('x', array('a')) s"));

    assertThat(table.select("t").collectAsList()).hasToString("[[same]]");
    assertThatThrownBy(join::collect)
        .hasStackTraceContaining("column 'v' had the metric COSINE when the query was planned");
    for (String column : List.of("n", "d", "s")) {
      assertThatThrownBy(table.select(column)::collectAsList)
          .hasStackTraceContaining("Cannot read column '" + column + "': it had the type");
    }
  }

  @Test
  void aPlannedScanFailsAtRowsOfAColumnThatWasAddedAgain() {
    createLetters("added_again");
    JavaRDD<Row> scan =
        session
            .read()
            .format("vicinal")
            .option("uri", spark.uri())
            .option("collection", "added_again")
            .option("request-attempts", 1)
            .load()
            .select("c")
            .javaRDD();
    assertThat(scan.collect()).hasToString("[[3]]");

    alter("added_again", "DROP COLUMN c", "ADD COLUMN c INT");
    session.sql("INSERT INTO vec.added_again VALUES (1, array(1f), 7, 8, 9)");

    assertThatThrownBy(scan::collect).hasStackTraceContaining("column 'c' was dropped or changed");
  }

  @Test
  void aCachedTableForgetsTheValuesOfADroppedColumn() {
    createLetters("cached_letters");
    session.sql("CACHE TABLE vec.cached_letters");
    alter("cached_letters", "DROP COLUMN c", "ADD COLUMN c INT");

    assertThat(rows("SELECT b, c FROM vec.cached_letters")).isEqualTo("[[2,null]]");
  }

  @Test
  void aMergeAddsNoField() {
    Dialect.assume("4.1");
    session.sql("CREATE TABLE vec.fieldless AS SELECT 1 AS id, array(1f) v, struct(1 AS a) s");

    assertThatThrownBy(() ->
            session.sql(
                "MERGE WITH SCHEMA EVOLUTION INTO vec.fieldless t"
                    + " USING (SELECT 1 AS id, array(1f) v, struct(1 AS a, 2 AS b) s) n"
                    + " ON t.id = n.id WHEN MATCHED THEN UPDATE SET *"))
        .hasMessageContaining("add the field first with ALTER TABLE");
  }

  @Test
  void aDirectoryKeepsItsColumns(@TempDir Path folder) {
    Dialect.assume("4.0");
    String path = folder.resolve("table").toString();
    session.sql("SELECT 1 AS id, array(1f) AS v, 2 AS n").write().format("vicinal").save(path);
    session.sql("CREATE TABLE unaltered_directory USING vicinal OPTIONS (path '" + path + "')");
    try {
      for (String change : List.of("DROP COLUMN n", "RENAME COLUMN n TO x")) {
        assertThatThrownBy(() -> session.sql("ALTER TABLE unaltered_directory " + change))
            .hasMessageContaining("write the directory again in mode overwrite");
      }
    } finally {
      session.sql("DROP TABLE unaltered_directory");
    }
  }
}
