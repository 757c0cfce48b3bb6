package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    String join =
        "SELECT t.id FROM (SELECT array(9f, 1f) AS q) JOIN "
            + table
            + " VERSION AS OF 'monday' t APPROX NEAREST 1 BY DISTANCE vector_l2_distance(q, t.v)";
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
