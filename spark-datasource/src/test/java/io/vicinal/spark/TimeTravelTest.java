package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Snapshots: their procedures, their table, and reads of them. */
@ExtendWith(SparkFixture.Extension.class)
final class TimeTravelTest {
  private final SparkFixture spark;

  TimeTravelTest(SparkFixture spark) {
    this.spark = spark;
  }

  /** Five records with n = 1 in the snapshot monday, and eight with n = 2 since. */
  private NumberedRows changedSinceMonday(String collection) {
    NumberedRows table = NumberedRows.create(spark, collection);
    table.append(table.rows(0, 5, "1"));
    assertThat(spark.rows("CALL vec.system.create_snapshot('" + collection + "', 'monday')"))
        .singleElement()
        .extracting(row -> row.getAs("records"))
        .isEqualTo(5L);
    table.append(table.rows(0, 8, "2"));
    return table;
  }

  @Test
  void readsAndJoinsASnapshotByNameNumberOrMoment() {
    NumberedRows table = changedSinceMonday("travelled");
    Row monday =
        spark
            .rows("SELECT sequence_number, string(created_at) FROM " + table + ".snapshots")
            .get(0);

    assertThat(table.census(table + " VERSION AS OF 'monday'")).isEqualTo("[[1,5]]");
    assertThat(table.census(table + " VERSION AS OF " + monday.get(0))).isEqualTo("[[1,5]]");
    assertThat(table.census(table + " TIMESTAMP AS OF '" + monday.get(1) + "'"))
        .isEqualTo("[[1,5]]");
    for (String bound :
        List.of(
            "TIMESTAMP AS OF current_timestamp()",
            "TIMESTAMP AS OF '2999-01-01'",
            "VERSION AS OF 999999")) {
      assertThat(table.census(table + " " + bound)).as(bound).isEqualTo("[[2,8]]");
    }
    spark.sql("CREATE TEMP VIEW travelled AS FROM " + table + " VERSION AS OF 'monday' SELECT *");
    String join = "SELECT id FROM vector_search('travelled', array(9f, 1f), 1)";
    assertThat(spark.plan(join)).contains("collection travelled@monday", "strategy: probe");
    assertThat(spark.rows(join)).hasToString("[[4]]");
  }

  @Test
  void restoresBesideACollectionOrInItsPlace() {
    NumberedRows table = changedSinceMonday("restored");

    spark.sql("CALL vec.system.restore_snapshot('restored', 'monday', new_collection => 'beside')");
    assertThat(table.census("vec.beside")).isEqualTo("[[1,5]]");
    assertThat(table.census()).isEqualTo("[[2,8]]");

    spark.sql("CALL vec.system.restore_snapshot('restored', 'monday')");
    assertThat(table.census()).isEqualTo("[[1,5]]");
  }

  @Test
  void restoresASnapshotWithoutItsExpiry() {
    spark.sql(
        """
        CREATE TABLE vec.expiring (id BIGINT, v ARRAY<FLOAT>, seen TIMESTAMP) TBLPROPERTIES (
          'vector.v.dimension' = '2', 'expiry.column' = 'seen', 'expiry.after' = 'P1D')\
        """);
    spark.sql("CALL vec.system.create_snapshot('expiring', 'monday')");

    spark.sql("CALL vec.system.restore_snapshot('expiring', 'monday', expiry => 'false')");

    assertThat(spark.rows("SHOW TBLPROPERTIES vec.expiring"))
        .extracting(row -> row.getString(0))
        .contains("vector.v.dimension")
        .doesNotContain("expiry.column", "expiry.after");
  }

  @Test
  void listsAndDeletesSnapshots() {
    changedSinceMonday("listed");
    spark.sql("CALL vec.system.create_snapshot('listed', 'tuesday', keep_for => 'P7D')");
    spark.sql("CALL vec.system.delete_snapshot(snapshot => 'monday', collection => 'listed')");

    assertThat(
            spark.rows(
                "SELECT name, records, timestampdiff(HOUR, created_at, expires_at) > 160 FROM"
                    + " vec.default.listed.snapshots"))
        .hasToString("[[tuesday,8,true]]");
    assertThatThrownBy(() -> spark.rows("SELECT * FROM vec.listed VERSION AS OF 'monday'"))
        .hasStackTraceContaining("no snapshot 'monday' of collection 'listed'");
  }

  @Test
  void theFunctionRunsAProcedureOnceAndNotForExplain() {
    NumberedRows table = changedSinceMonday("called");
    String call =
        "SELECT * FROM vicinal_call('vec.system.create_snapshot', 'called', keep_for => 'P1D',"
            + " snapshot => 'tuesday')";
    String listed = "SELECT * FROM " + table + ".snapshots WHERE name = 'tuesday'";

    spark.rows("EXPLAIN " + call);
    assertThat(spark.rows(listed)).isEmpty();

    Dataset<Row> made = spark.sql(call);
    List<Row> stored = spark.rows(listed);
    spark.rows("SELECT * FROM vicinal_call('vec.system.delete_snapshot', 'called', 'tuesday')");

    assertThat(made.collectAsList()).hasSize(1).isEqualTo(stored);
    assertThat(made.count()).isOne();
    assertThat(spark.rows(listed)).isEmpty();
    assertThatThrownBy(() -> spark.sql("SELECT * FROM vicinal_call('flush', 'called')"))
        .hasStackTraceContaining("is 'flush'; expected CATALOG.system.NAME");
  }

  @Test
  void theFunctionReadsTheChangesBetweenTwoSnapshots() {
    changedSinceMonday("differing");
    spark.sql("CALL vec.system.create_snapshot('differing', 'tuesday')");

    assertThat(changes("'monday', 'tuesday'"))
        .isEqualTo("[[insert,2,3], [update_postimage,2,5], [update_preimage,1,5]]");
    assertThat(changes("to_version => 'monday'")).isEqualTo("[[insert,1,5]]");
    assertThatThrownBy(() -> changes("'monday'"))
        .hasStackTraceContaining("'to_version' of vicinal_changes is missing");
  }

  private String changes(String versions) {
    return spark
        .rows(
            "SELECT _change_type, n, count(*) FROM vicinal_changes('vec.differing', "
                + versions
                + ") GROUP BY 1, 2 ORDER BY 1")
        .toString();
  }

  @Test
  void flushesACollection() {
    NumberedRows table = NumberedRows.create(spark, "flushed");
    table.append(table.rows(0, 5, "1"));

    spark.sql("CALL vec.system.flush('flushed')");

    assertThat(spark.database().collection("flushed").statistics().bytes()).isPositive();
  }

  @Test
  void namesWhatIsWrongWithACall() {
    assertThatThrownBy(() -> spark.sql("CALL vec.system.vacuum('t')"))
        .hasStackTraceContaining("no procedure system.vacuum; expected one of [system.create_");
    assertThatThrownBy(() -> spark.sql("CALL vec.system.flush(NULL)"))
        .hasStackTraceContaining("argument 'collection' of flush is null");
  }
}
