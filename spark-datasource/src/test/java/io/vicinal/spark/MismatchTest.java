package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.VicinalException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Columns that do not fit and collections that are not there are refused before any task runs. */
@ExtendWith(SparkFixture.Extension.class)
final class MismatchTest {
  private final SparkFixture spark;
  private final NumberedRows table;

  MismatchTest(SparkFixture spark) {
    this.spark = spark;
    this.table = new NumberedRows(spark, "fitted");
  }

  @BeforeAll
  static void createCollection(SparkFixture spark) {
    NumberedRows.create(spark, "fitted");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1L AS id, array(1f, 2f) AS vector, 2L AS n | EXTRA_COLUMNS | `vector`",
        "1L AS id, array(1f, 2f) AS v, 2L AS n, 3 AS more | TOO_MANY_DATA_COLUMNS | `more`",
        "1L AS id, array(true, false) AS v, 2L AS n | CANNOT_SAFELY_CAST | `v`",
        "string(1) AS id, array(1f, 2f) AS v, 2L AS n | CANNOT_SAFELY_CAST | `id`",
      })
  void namesTheColumnOfAJobThatDoesNotFit(String columns, String error, String column) {
    if (error.equals("EXTRA_COLUMNS")) {
      Dialect.assume("4.1");
    }
    Dataset<Row> rows = spark.sql("SELECT " + columns);

    assertThatThrownBy(() -> rows.writeTo(table.toString()).append())
        .isInstanceOf(AnalysisException.class)
        .hasMessageContainingAll(error, column);
    assertThatThrownBy(() -> save(rows, table.collection()))
        .isInstanceOf(AnalysisException.class)
        .hasMessageContainingAll(error, column);
  }

  @Test
  void refusesAStreamOfOtherTypes(@TempDir Path folder) {
    table.rows(0, 2, "1").write().parquet(folder.resolve("source").toString());
    Dataset<Row> doubles =
        spark
            .session()
            .readStream()
            .schema("id BIGINT, n BIGINT")
            .parquet(folder.resolve("source").toString())
            .selectExpr("id", "array(1D, 2D) AS v", "double(n) AS n");

    assertThatThrownBy(() ->
            doubles
                .writeStream()
                .option("checkpointLocation", folder.resolve("checkpoint").toString())
                .trigger(Trigger.AvailableNow())
                .toTable(table.toString())
                .awaitTermination())
        .hasStackTraceContaining("column 'n' has type DOUBLE, expected BIGINT");
  }

  @Test
  void namesACollectionThatIsNotThere() {
    Dataset<Row> rows = table.rows(0, 1, "1");

    assertThatThrownBy(() -> rows.writeTo("vec.nowhere").append())
        .hasMessageContainingAll("TABLE_OR_VIEW_NOT_FOUND", "`nowhere`");
    assertThatThrownBy(() -> save(rows, "nowhere"))
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining("no collection 'nowhere'");
    assertThatThrownBy(() -> spark.session().read().format("vicinal").options(of("nowhere")).load())
        .isInstanceOf(VicinalException.class)
        .hasMessageContaining("no collection 'nowhere'");
  }

  private void save(Dataset<Row> rows, String collection) {
    rows.write().format("vicinal").options(of(collection)).mode("append").save();
  }

  private Map<String, String> of(String collection) {
    return Map.of("uri", spark.uri(), "collection", collection);
  }
}
