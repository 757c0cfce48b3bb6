package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.testkit.FullRunSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.util.LongAccumulator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A MERGE on the whole key looks its records up, and does what one that scans them does. */
@ExtendWith(SparkFixture.Extension.class)
final class MergeLookupTest {
  private static final AtomicInteger TABLES = new AtomicInteger();

  /** A known key, one that fails other conditions, new ones, and some that no record can have. */
  private static final String SOURCE =
      "(SELECT *, array(9F) AS v FROM VALUES ('d1', 1L, 50), ('d0', 2L, -5), ('d1', 7L, 51), ('it"
          + " is', 0L, 52), ('d1', 4294967297L, -1), (NULL, 1L, -2), (CAST(X'FF' AS STRING), 1L,"
          + " -3) AS s(doc, part, n))";

  private final SparkFixture spark;

  MergeLookupTest(SparkFixture spark) {
    this.spark = spark;
  }

  private String table() {
    String name = "vec.looked_up_" + TABLES.incrementAndGet();
    spark.sql(
        "CREATE TABLE "
            + name
            + " TBLPROPERTIES ('primary-key' = 'doc, part', 'shards' = '2', 'vector.v.dimension' ="
            + " '1') AS SELECT concat('d', id % 2) AS doc, int(id) AS part, int(id) AS n, array(1F)"
            + " AS v FROM range(0, 6, 1, 1)");
    return name;
  }

  private String plan(String statement) {
    return spark.rows("EXPLAIN " + statement).get(0).getString(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$KEY WHEN MATCHED AND s.n < 0 THEN DELETE WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN"
            + " NOT MATCHED AND s.n > 0 THEN INSERT *",
      })
  @FullRunSource({
    "$KEY AND t.n <> 2 AND s.n > t.n WHEN MATCHED THEN UPDATE SET n = t.n - s.n",
    "$KEY AND t.n <> 1 WHEN NOT MATCHED AND s.n > 0 THEN INSERT *"
  })
  void changesWhatAJoinWithAScanWould(String clauses) {
    String merge = "MERGE INTO %s t USING " + SOURCE + " s ON " + clauses;
    String lookedUp = table();
    String scanned = table();
    String byLookup =
        merge.formatted(lookedUp).replace("$KEY", "t.doc = s.doc AND s.part = t.part");
    String byScan =
        merge.formatted(scanned).replace("$KEY", "t.doc = s.doc AND s.part = t.part + 0L * t.n");
    List<Row> before = spark.rows("SELECT * FROM " + scanned + " ORDER BY doc, part");

    assertThat(plan(byLookup)).contains("VicinalKeyLookup").doesNotContain("BatchScan");
    assertThat(plan(byScan)).contains("BatchScan");
    spark.sql(byLookup);
    spark.sql(byScan);

    assertThat(spark.rows("SELECT * FROM " + lookedUp + " ORDER BY doc, part"))
        .isNotEqualTo(before)
        .isEqualTo(spark.rows("SELECT * FROM " + scanned + " ORDER BY doc, part"));
  }

  /** A lookup would take the rows of the statement's own earlier batches for stored ones. */
  @Test
  void scansWhereItsWritesAreVisibleAtOnce() {
    spark.catalog("looked_up_directly", spark.uri(), Map.of("write-mode", "direct"));
    String insert =
        "MERGE INTO %s t USING "
            + SOURCE
            + " s ON t.doc = s.doc AND t.part = 0"
            + " WHEN NOT MATCHED THEN INSERT *";
    String table = table();

    assertThat(plan(insert.formatted(table))).contains("VicinalKeyLookup");
    assertThat(plan(insert.formatted(table.replace("vec.", "looked_up_directly."))))
        .doesNotContain("VicinalKeyLookup");
  }

  @Test
  void computesItsSourceOnceAndFindsTwoRowsForOneRecord() {
    NumberedRows table = NumberedRows.create(spark, "looked_up_twice");
    table.append(table.rows(0, 2200, "0"));
    LongAccumulator computed = spark.session().sparkContext().longAccumulator();
    MapFunction<Long, Long> counting =
        id -> {
          computed.add(1);
          return id;
        };
    spark
        .session()
        .range(1, 4501, 1, 3)
        .map(counting, Encoders.LONG())
        .createOrReplaceTempView("counted_keys");
    String merge =
        "MERGE INTO "
            + table
            + " t USING %s s ON t.id = s.value WHEN MATCHED AND s.value > 2 THEN DELETE WHEN"
            + " MATCHED THEN UPDATE SET n = 1";

    assertThat(plan(merge.formatted("(SELECT 0 AS value)"))).doesNotContain("BatchScan");
    spark.sql(merge.formatted("(SELECT 0 AS value)"));
    assertThat(plan(merge.formatted("counted_keys"))).doesNotContain("BatchScan");
    spark.sql(merge.formatted("counted_keys"));

    assertThat(computed.sum()).isEqualTo(4500);
    assertThat(table.content()).isEqualTo("[[0,1], [1,1], [2,1]]");
    assertThatThrownBy(
            () -> spark.sql(merge.formatted("(SELECT id % 2 AS value FROM range(0, 3, 1, 3))")))
        .hasStackTraceContaining("MERGE_CARDINALITY_VIOLATION");
  }
}
