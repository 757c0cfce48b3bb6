package io.vicinal.spark;

import static org.apache.spark.sql.functions.lit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vicinal.api.Chunking;
import io.vicinal.spark.interop.SparkRelease;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.Trigger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Appends of chunks that their author has cut. */
@ExtendWith(SparkFixture.Extension.class)
final class ReplaceDocumentsTest {
  private static final AtomicInteger TABLES = new AtomicInteger();

  private final SparkFixture spark;
  private final String name = "chunks_" + TABLES.incrementAndGet();
  private final String table = "vec." + name;

  /** The documents 0 to 2 have the chunks 0 to 9. */
  ReplaceDocumentsTest(SparkFixture spark) {
    this.spark = spark;
    chunks(30, "id div 10", "id % 10", "old")
        .write()
        .options(Map.of("primary-key", "doc, n", "partition-key", "doc", "shards", "2"))
        .option("chunking.text", "body")
        .saveAsTable(table);
  }

  @AfterEach
  void drop() {
    spark.sql("DROP TABLE " + table);
  }

  @Test
  void replacesTheDocumentsThatItsRowsNameInWhateverTask() {
    assertThat(Chunking.in(spark.database().collection(name).schema())).isPresent();

    replacing(chunks(9, "1 + id % 3", "8 + id div 3", "new"))
        .option("write-mode", "direct")
        .option("write-batch-rows", "2")
        .saveAsTable(table);

    assertThat(summary()).isEqualTo("[[0,old,0,10], [1,new,8,3], [2,new,8,3], [3,new,8,3]]");
  }

  @Test
  void appendsChunksWithoutTheDigestThatADeclaredTableGets() {
    spark.sql("DROP TABLE " + table);
    spark.sql(
        """
        CREATE TABLE %s (doc BIGINT, n INT, body STRING, v ARRAY<FLOAT>)
        TBLPROPERTIES ('primary-key' = 'doc, n', 'partition-key' = 'doc',
          'vector.v.dimension' = '1', 'chunking.text' = 'body')
        """
            .formatted(table));

    replacing(spark.sql("SELECT 1L AS doc, 0 AS n, 'own' AS body, array(1f) AS v"))
        .saveAsTable(table);

    assertThat(spark.rows("SELECT body, chunk_digest FROM " + table)).hasToString("[[own,null]]");
  }

  @Test
  void refusesWhatCouldMixVersions(@TempDir Path folder) {
    Dataset<Row> twice = chunks(3, "1", "id % 2", "new");
    assertThatThrownBy(() -> replacing(twice).saveAsTable(table))
        .hasMessageContainingAll("key [1,0]", "only the latest version of a document");
    assertThatThrownBy(() ->
            replacing(twice)
                .options(Map.of("distribution-mode", "hash", "on-error", "skip"))
                .saveAsTable(table))
        .hasMessageContaining("key [1,0]");
    assertThat(summary()).isEqualTo("[[0,old,0,10], [1,old,0,10], [2,old,0,10]]");

    assertThatThrownBy(() -> replacing(twice).format("vicinal").save(folder.toString()))
        .hasMessageContaining("an append to a directory replaces single chunks");
    assertThatThrownBy(
            () -> replacing(twice).option("primary-key", "n").saveAsTable("vec.no_documents"))
        .hasMessageContaining("Cannot keep documents under the primary key [n]");
  }

  @Test
  void pointsAWriteOfWholeDocumentsToSync(@TempDir Path folder) {
    Dataset<Row> documents = spark.sql("SELECT 1L AS doc, 'A long text.' AS body");
    List<ThrowingCallable> writes =
        List.of(
            () -> documents.writeTo(table).append(),
            () -> replacing(documents).saveAsTable(table),
            () -> documents.writeTo(table).option("on-error", "skip").overwrite(lit(true)),
            () -> spark.sql("INSERT INTO " + table + " VALUES (1, 'A long text.')"),
            () -> spark.sql("INSERT INTO " + table + " (body, doc) VALUES ('A long text.', 1)"),
            () ->
                spark
                    .session()
                    .readStream()
                    .format("rate-micro-batch")
                    .option("rowsPerBatch", "1")
                    .load()
                    .selectExpr("value AS doc", "'A long text.' AS body")
                    .writeStream()
                    .option("checkpointLocation", folder.toString())
                    .trigger(Trigger.AvailableNow())
                    .toTable(table)
                    .awaitTermination());
    for (ThrowingCallable write : writes) {
      assertThatThrownBy(write).hasMessageContainingAll("the column 'n'", "system.sync(");
    }
    assertThat(summary()).isEqualTo("[[0,old,0,10], [1,old,0,10], [2,old,0,10]]");
  }

  @Test
  @Tag("slow") // Builds segments.
  void replacesThemInABulkLoad() {
    replacing(chunks(30_000, "1 + id % 15000", "5 + id div 15000", "new")).saveAsTable(table);

    assertThat(spark.rows("SELECT body, count(*) FROM " + table + " GROUP BY 1 ORDER BY 1"))
        .hasToString("[[new,30000], [old,10]]");
  }

  @Test
  // replacesTheDocumentsThatItsRowsNameInWhateverTask does this in a batch, and AtomicWriteTest has
  // streams.
  @Tag("slow")
  void replacesThemInEachMicroBatch(@TempDir Path folder)
      throws TimeoutException, StreamingQueryException {
    String source = folder.resolve("source").toString();
    chunks(4, "1", "id", "first").coalesce(1).write().parquet(source);
    Dataset<Row> second = chunks(2, "1", "id", "second");
    for (int run = 0; run < 2; run++) {
      spark
          .session()
          .readStream()
          .schema(second.schema())
          .parquet(source)
          .writeStream()
          .option("replace-documents", "true")
          .option("checkpointLocation", folder.resolve("checkpoint").toString())
          .trigger(Trigger.AvailableNow())
          .toTable(table)
          .awaitTermination();
      String replaced = run == 0 ? "[1,first,0,4]" : "[1,second,0,2]";
      assertThat(summary()).isEqualTo("[[0,old,0,10], " + replaced + ", [2,old,0,10]]");
      second.write().mode("append").parquet(source);
    }
  }

  @Test
  @Tag("slow") // refusesWhatCouldMixVersions also finds a repeated key.
  void findsARepeatedKeyAmongThoseThatACollationSortsAsEqual(@TempDir Path folder) {
    assumeTrue(SparkRelease.running().isAtLeast("4.0"));
    Dataset<Row> rows =
        spark.sql(
            "SELECT *, 0 AS n, array(1f) AS v FROM VALUES ('a', 'x'), ('A', 'y'), ('a', 'z')"
                + " AS t(doc, body)");
    String source = folder.resolve("source").toString();
    rows.write().parquet(source);
    spark.sql("DROP TABLE " + table);
    rows.limit(1)
        .write()
        .options(Map.of("primary-key", "doc, n", "partition-key", "doc"))
        .saveAsTable(table);

    assertThatThrownBy(() ->
            spark
                .session()
                .readStream()
                .schema(rows.schema())
                .parquet(source)
                .selectExpr("v", "n AS N", "doc COLLATE UTF8_LCASE AS Doc", "body")
                .writeStream()
                .option("replace-documents", "true")
                .option("checkpointLocation", folder.resolve("checkpoint").toString())
                .trigger(Trigger.AvailableNow())
                .toTable(table)
                .awaitTermination())
        .hasMessageContaining("key [\"a\",0]");
  }

  private Dataset<Row> chunks(int rows, String doc, String number, String body) {
    return spark.sql(
        ("SELECT bigint(%s) AS doc, int(%s) AS n, '%s' AS body, array(1f, float(id)) AS v"
                + " FROM range(0, %d, 1, 2)")
            .formatted(doc, number, body, rows));
  }

  private static DataFrameWriter<Row> replacing(Dataset<Row> chunks) {
    return chunks.write().mode("append").option("replaceDocuments", "true");
  }

  /** Of each document and text, the first number and the count. */
  private String summary() {
    return spark
        .rows("SELECT doc, body, min(n), count(*) FROM " + table + " GROUP BY 1, 2 ORDER BY 1, 2")
        .toString();
  }
}
