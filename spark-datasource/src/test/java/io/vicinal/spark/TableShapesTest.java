package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.spark.applications.KnnGraph;
import io.vicinal.spark.applications.Neighborhood;
import io.vicinal.spark.applications.RecallAudit;
import io.vicinal.spark.join.IndexHint;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every way to read, on a table with a key of two columns, a column {@code id} that is no key,
 * vectors of doubles of which one is null, and columns named as the connector's own.
 */
@ExtendWith(SparkFixture.Extension.class)
final class TableShapesTest {
  private static final String PROPERTIES =
      """
      TBLPROPERTIES ('primary-key' = 'doc name,chunk', 'vector.v.dimension' = '1',
        'vector.v.metric' = 'euclidean', 'vector.v.nullable' = 'true')
      """;
  private static final String ROWS =
      """
      SELECT * FROM VALUES
        ('far', 7, named_struct('a', 1, 'b', 'x'), 1, array(0D), 'a', 'mine'),
        ('near', 7, named_struct('a', 2, 'b', 'y'), 2, array(1D), 'a', 'mine'),
        (NULL, 8, NULL, 1, array(3D), 'b', 'mine'),
        ('none', 9, named_struct('a', 4, 'b', 'z'), 2, NULL, 'b', 'mine')
      AS (_distance, id, s, chunk, v, `doc name`, _change_type)
      """;

  private final SparkFixture spark;

  TableShapesTest(SparkFixture spark) {
    this.spark = spark;
  }

  @BeforeAll
  static void createRows(SparkFixture spark) {
    spark.sql("CREATE TABLE vec.shaped " + PROPERTIES + " AS " + ROWS);
  }

  private static String sorted(Dataset<Row> rows) {
    return String.join(" ", rows.collectAsList().stream().map(Row::toString).sorted().toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true | '' | [[none], [near]]",
        "true | NULLS LAST | [[near], [far]]",
        "v IS NOT NULL | '' | [[near], [far]]",
        "id > 7 | NULLS LAST | [[null], [none]]",
      })
  void aSearchPutsRowsWithoutAVectorWhereSparkSortsNulls(String filter, String nulls, String rows) {
    Dataset<Row> nearest =
        spark.sql(
            ("SELECT _distance FROM vec.shaped WHERE %s ORDER BY"
                    + " vec.l2_distance(v, array(1)) %s LIMIT 2")
                .formatted(filter, nulls));

    assertThat(nearest.collectAsList()).hasToString(rows);
    assertThat(SparkFixture.plan(nearest)).contains("exact search by euclidean");
  }

  @Test
  void theDistanceGivesWayToAColumnOfItsName() {
    assertThat(
            spark.rows(
                "SELECT _distance, __distance, s.b FROM"
                    + " vector_search('vec.shaped', array(1.25), 9)"))
        .hasToString("[[near,0.25,y], [far,1.25,x], [null,1.75,null]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "vec.l2_distance(q.v, t.v)",
        "vector_l2_distance(CAST(q.v AS ARRAY<FLOAT>), CAST(t.v AS ARRAY<FLOAT>))"
      })
  void vectorsOfDoublesJoinOnTheIndex(String distance) {
    Dialect.assume("4.2");
    Dataset<Row> joined =
        spark.sql(
            "SELECT t._distance, t.__distance, t.s.a FROM (SELECT array(0.75D) AS v) q"
                + (" JOIN vec.shaped t APPROX NEAREST 2 BY DISTANCE " + distance));

    assertThat(sorted(IndexHint.force(joined))).isEqualTo("[far,0.75,1] [near,0.25,2]");
  }

  @Test
  // JoinStrategiesTest.evaluatesAConditionForEachQuery has such conditions with a plain key.
  @Tag("slow")
  void aColumnIdThatIsNoKeyIsComparedAsAnyOther() {
    Dataset<Row> table = spark.session().table("vec.shaped");
    Dataset<Row> joined =
        KnnJoin.of(table.as("q"), "v")
            .with(table.as("t"), "v")
            .where("t.id <> q.id")
            .leftOuter()
            .join();

    for (Dataset<Row> way : List.of(IndexHint.force(joined), joined.hint("knn_scan"))) {
      assertThat(sorted(way.selectExpr("q._distance", "t._distance", "__distance")))
          .isEqualTo("[far,null,3.0] [near,null,2.0] [none,null,null] [null,near,2.0]");
    }
  }

  @Test
  @Tag("slow") // ApplicationsTest.anAuditCountsWhatAPoorIndexMisses audits with a plain key.
  void anAuditFindsTheKey() {
    assertThat(sorted(RecallAudit.of(spark.session().table("vec.shaped"), "v").at(List.of(16))))
        .isEqualTo("[16,1.0,1.0,3]");
  }

  @Test
  // DirectoryTest.anOverwriteKeepsTheKeyAndTheProperties also searches under a composite key.
  @Tag("slow")
  void aDirectoryHasTheSameRowsAndNeighbours(@TempDir Path directory) {
    Dataset<Row> rows = spark.sql(ROWS);
    rows.write()
        .format("vicinal")
        .option("primary-key", "doc name,chunk")
        .option("vector.v.dimension", 1)
        .option("vector.v.metric", "euclidean")
        .option("vector.v.nullable", true)
        .save(directory.toString());
    Dataset<Row> read = spark.session().read().format("vicinal").load(directory.toString());
    Dataset<Row> joined =
        KnnJoin.of(spark.sql("SELECT array(0.75F) AS query"), "query").with(read, "v").join();

    assertThat(sorted(read)).isEqualTo(sorted(rows));
    assertThat(sorted(read.where("s.a > 1").select("s.b", "_distance")))
        .isEqualTo("[y,near] [z,none]");
    assertThat(sorted(IndexHint.force(joined).select("_distance", "__distance")))
        .isEqualTo("[near,0.25]");
  }

  @Test
  // ApplicationsTest, ChangeStreamTest and TimeTravelTest have each of these with a plain key.
  @Tag("slow")
  void snapshotsStreamsAndGraphsFollowTheKey(@TempDir Path checkpoints) throws Exception {
    spark.sql("CREATE TABLE vec.reshaped " + PROPERTIES + " AS " + ROWS);
    spark.sql("CALL vec.system.create_snapshot('reshaped', 'before')");
    assertThat(graph(checkpoints)).isEqualTo("[a,1,a,2] [a,2,a,1] [b,1,a,2] [b,2,null,null]");
    spark.sql("DELETE FROM vec.reshaped WHERE `doc name` = 'a' AND chunk = 2");
    spark.sql("UPDATE vec.reshaped SET v = array(4D) WHERE v IS NULL");

    assertThat(graph(checkpoints)).isEqualTo("[a,1,b,1] [b,1,b,2] [b,2,b,1]");
    assertThat(sorted(spark.sql("SELECT * FROM vec.reshaped VERSION AS OF 'before'")))
        .isEqualTo(sorted(spark.sql(ROWS)));
    spark
        .session()
        .readStream()
        .option("stream-start", "@before")
        .table("vec.reshaped.changes")
        .select("doc name", "chunk", "s.b", "_change_type", "__change_type")
        .writeStream()
        .format("memory")
        .queryName("reshaped_changes")
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
    assertThat(sorted(spark.session().table("reshaped_changes")))
        .isEqualTo(
            "[a,2,y,mine,delete] [b,2,z,mine,update_postimage] [b,2,z,mine,update_preimage]");
  }

  @Test
  // ChangeStreamTest reads changes, and ColumnEvolutionTest a snapshot that lacks a column.
  @Tag("slow")
  void changesBeforeAColumnWasAddedHaveNullsInIt() {
    spark.sql("CREATE TABLE vec.widened " + PROPERTIES + " AS " + ROWS);
    spark.sql("CALL vec.system.create_snapshot('widened', 'first')");
    spark.sql("DELETE FROM vec.widened WHERE id = 8");
    spark.sql("CALL vec.system.create_snapshot('widened', 'second')");
    spark.sql("ALTER TABLE vec.widened ADD COLUMN lang STRING");
    spark.sql("UPDATE vec.widened SET lang = 'en' WHERE id = 9");
    spark.sql("CALL vec.system.create_snapshot('widened', 'third')");
    Dialect.assume("4.2");
    String changes =
        "SELECT id, lang, __change_type FROM vec.widened CHANGES FROM VERSION 'first' EXCLUSIVE";

    assertThat(sorted(spark.sql(changes + " TO VERSION 'third'")))
        .isEqualTo("[8,null,delete] [9,en,update_postimage] [9,null,update_preimage]");
    assertThat(sorted(spark.sql(changes + " TO VERSION 'second'"))).isEqualTo("[8,null,delete]");
  }

  @Test
  // AtomicWriteTest.overwritesInOneStepAlsoWithWhatItReadsItself also writes what it reads.
  @Tag("slow")
  void aViewOfATableCanBeMergedAndInsertedIntoIt() {
    String extra = Dialect.has("4.0") ? "parse_json('[1]')" : "struct(1)";
    spark.sql("CREATE TABLE vec.reread AS SELECT 1L AS id, array(1F) AS v, " + extra + " AS extra");
    Dataset<Row> table = spark.session().table("vec.reread");
    table.selectExpr("id * 2 AS id", "v", "extra").createOrReplaceTempView("doubled");

    spark.sql(
        "MERGE INTO vec.reread t USING doubled s ON t.id = s.id WHEN NOT MATCHED THEN INSERT *");
    spark.sql("INSERT INTO vec.reread SELECT id + 10, v, extra FROM doubled");
    spark.sql("DELETE FROM vec.reread WHERE id IN (SELECT id FROM doubled)");

    // Each write has made a batch of its own.
    assertThat(sorted(spark.sql("SELECT id, extra FROM vec.reread")))
        .isEqualTo("[1,[1]] [12,[1]] [14,[1]]");
  }

  private String graph(Path checkpoint) throws Exception {
    KnnGraph.of(spark.session(), "vec.reshaped", "v")
        .searching(Neighborhood.of(1).exact())
        .start("vec.reshaped_graph", checkpoint.toString(), Trigger.AvailableNow())
        .awaitTermination();
    return sorted(
        spark.sql(
            "SELECT `doc name`, chunk, get(neighbors, 0).`doc name`, get(neighbors, 0).chunk"
                + " FROM vec.reshaped_graph"));
  }
}
