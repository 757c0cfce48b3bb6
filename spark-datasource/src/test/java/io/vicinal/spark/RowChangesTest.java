package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** UPDATE, MERGE and DELETE. */
@ExtendWith(SparkFixture.Extension.class)
final class RowChangesTest {
  private final SparkFixture spark;

  RowChangesTest(SparkFixture spark) {
    this.spark = spark;
  }

  private NumberedRows fourRows(String collection) {
    NumberedRows table = NumberedRows.create(spark, collection);
    table.append(table.rows(0, 4, "10 * id"));
    return table;
  }

  @Test
  void updatesAttributesAndVectors() {
    NumberedRows table = fourRows("updated");

    spark.sql("UPDATE " + table + " SET n = n + 1, v = array(-1f, v[0]) WHERE id % 2 = 1");

    assertThat(spark.rows("SELECT id, n, v[0], v[1] FROM " + table + " ORDER BY id"))
        .hasToString("[[0,0,0.0,1.0], [1,11,-1.0,1.0], [2,20,2.0,1.0], [3,31,-1.0,3.0]]");
  }

  @Test
  void movesRecordsToIdsThatOthersLeave() {
    NumberedRows table = fourRows("shifted");

    spark.sql("UPDATE " + table + " SET id = id + 1");

    assertThat(table.content()).isEqualTo("[[1,0], [2,10], [3,20], [4,30]]");
  }

  @Test
  void mergesUpdatesDeletionsAndInserts() {
    NumberedRows table = fourRows("merged");
    table.rows(1, 6, "-id").createOrReplaceTempView("arrivals");

    spark.sql(
        "MERGE INTO "
            + table
            + " t USING arrivals s ON t.id = s.id WHEN MATCHED AND s.id = 2 THEN DELETE"
            + " WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED THEN INSERT *"
            + " WHEN NOT MATCHED BY SOURCE THEN DELETE");

    assertThat(table.content()).isEqualTo("[[1,9], [3,27], [4,-4], [5,-5]]");
  }

  @Test
  void deletesByConditionsThatOnlySparkCanEvaluate() {
    spark.sql(
        "CREATE TABLE vec.named TBLPROPERTIES ('vector.v.dimension' = '1') AS SELECT string(id) AS"
            + " id, array(1f) AS v FROM range(2502)");

    // More than a batch of them.
    spark.sql("DELETE FROM vec.named WHERE int(id) < 2500");

    assertThat(spark.rows("SELECT id FROM vec.named ORDER BY id")).hasToString("[[2500], [2501]]");
  }

  @Test
  void anUpdateThatFailsChangesNothing() {
    NumberedRows table = fourRows("unchanged");

    assertThatThrownBy(
            () -> spark.sql("UPDATE " + table + " SET n = 0, v = if(id = 3, array(1f), v)"))
        .hasStackTraceContaining("record 3, vector field 'v': dimension 1; expected 2");

    assertThat(table.content()).isEqualTo("[[0,0], [1,10], [2,20], [3,30]]");
  }
}
