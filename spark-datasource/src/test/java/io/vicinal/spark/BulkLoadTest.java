package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.write.StagingWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerStageCompleted;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Shuffled writes to a collection, and directories that are loaded into one. */
@ExtendWith(SparkFixture.Extension.class)
final class BulkLoadTest {
  private final SparkFixture spark;

  BulkLoadTest(SparkFixture spark) {
    this.spark = spark;
  }

  @Test
  void eachTaskOfAShuffledWriteBuildsOneSegmentOfOneShard() {
    NumberedRows table = NumberedRows.create(spark, "shuffled");
    // Each id comes many times, and its greatest n neither first nor last.
    Dataset<Row> rows =
        table
            .rows(0, 2 * StagingWriter.MOST_PLAIN_ROWS, "-abs(id div 1000 - 7)")
            .selectExpr("id % 1000 AS id", "array(1f, 1f) AS v", "n");
    Accumulators shown = new Accumulators();
    SparkContext context = spark.session().sparkContext();

    context.addSparkListener(shown);
    try {
      rows.write()
          .option("distribution-mode", "hash")
          .option("write-tasks", 4)
          .option("write-threads", 2)
          .insertInto(table.toString());
      await().until(() -> shown.values.containsKey("records in segments"));
    } finally {
      context.removeSparkListener(shown);
    }

    assertThat(shown.values)
        .containsEntry("segments built", 6L)
        .containsEntry("records in segments", 1000L);
    assertThat(table.census()).isEqualTo("[[0,1000]]");
  }

  @Test
  void aShuffleIsInThePlanAndNeedsACatalog() {
    spark.sql(
        "CREATE TABLE vec.spread (id STRING, v ARRAY<FLOAT>)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1')");
    String rows = " SELECT string(id) AS id, array(1f) AS v FROM range(10)";
    String insert = "INSERT INTO vec.spread WITH ('distribution-mode' = 'hash')" + rows;

    assertThat(spark.rows("EXPLAIN " + insert).toString())
        .containsPattern("hashpartitioning\\(.*_shuffle_key, id#\\d+, 2\\), 2\\)")
        .contains("shuffled by shard");
    spark.sql(insert);
    assertThat(spark.session().table("vec.spread").count()).isEqualTo(10);
    assertThatThrownBy(() ->
            spark
                .sql(rows)
                .write()
                .format("vicinal")
                .options(Map.of("uri", spark.uri(), "collection", "spread"))
                .option("distribution-mode", "hash")
                .mode("append")
                .save())
        .hasMessageContaining("expected a table of a catalog");
  }

  @Test
  void loadsADirectoryWholeOrNotAtAll(@TempDir Path folder) throws IOException {
    NumberedRows table = NumberedRows.create(spark, "delivered");
    table.append(table.rows(0, 10, "1"));
    save(table.rows(5, 105, "2"), folder, 6);
    String load = "CALL vec.system.load('delivered', '" + folder + "')";
    Path keys = anyFile(folder, "keys.idx");
    byte[] intact = Files.readAllBytes(keys);

    Files.write(keys, new byte[intact.length]);
    assertThatThrownBy(() -> spark.sql(load))
        .hasStackTraceContaining("damaged file file:" + keys)
        .hasStackTraceContaining("put the file back");
    assertThat(table.census()).isEqualTo("[[1,10]]");

    Files.write(keys, intact);
    assertThat(spark.rows(load)).hasToString("[[100]]");
    assertThat(table.census()).isEqualTo("[[1,5], [2,100]]");
  }

  @Test
  void jobsForTheFormerShardsSucceedDuringAndAfterASplit(@TempDir Path folder) {
    NumberedRows table = NumberedRows.create(spark, "divided");
    String node = spark.restUri();
    int rows = StagingWriter.MOST_PLAIN_ROWS + 1;
    FilterFunction<Row> splitting =
        row -> {
          if (row.getLong(0) == 100) {
            SparkFixture.split(node, "divided", 6);
          }
          return true;
        };

    table.append(table.rows(0, rows, "1").coalesce(1).filter(splitting));
    table.rows(0, 10, "2").write().option("shards", 3).mode("append").saveAsTable("vec.divided");
    save(table.rows(10, 50, "3"), folder, 3);
    spark.sql("CALL vec.system.load('divided', '" + folder + "')");

    assertThat(spark.database().collection("divided").spec().shards()).isEqualTo(6);
    assertThat(table.census()).isEqualTo("[[1,%d], [2,10], [3,40]]".formatted(rows - 50));
  }

  @Test
  void refusesToLoadADirectoryThatDoesNotFit(@TempDir Path folder) {
    NumberedRows table = NumberedRows.create(spark, "unfit");
    String load = "CALL vec.system.load('unfit', '" + folder + "')";

    save(table.rows(0, 0, "1"), folder, 3);
    CollectionSchema versioned =
        spark.database().collection("unfit").schema().withVersionField("n");
    spark.database().createCollection(new CollectionSpec("unfit_versioned", versioned, 3));
    assertThatThrownBy(() -> spark.sql(load.replace("'unfit'", "'unfit_versioned'")))
        .hasStackTraceContaining("has no version field; expected the version field 'n'");
    save(table.rows(0, 0, "1").drop("n"), folder, 3);
    assertThatThrownBy(() -> spark.sql(load))
        .hasStackTraceContaining("expected struct<id:bigint,v:array<float>,n:bigint> with [v of");
  }

  private static void save(Dataset<Row> rows, Path folder, int shards) {
    rows.write()
        .format("vicinal")
        .option("vector.v.dimension", 2)
        .option("vector.v.metric", "euclidean")
        .option("shards", shards)
        .mode("overwrite")
        .save(folder.toString());
  }

  private static Path anyFile(Path folder, String name) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.endsWith(name)).findAny().orElseThrow();
    }
  }

  /** What the pages of stages show. */
  private static final class Accumulators extends SparkListener {
    volatile Map<String, Object> values = Map.of();

    @Override
    public void onStageCompleted(SparkListenerStageCompleted stage) {
      Map<String, Object> named = new HashMap<>();
      Seqs.toList(stage.stageInfo().accumulables().values().toList()).stream()
          .filter(each -> each.name().isDefined() && each.value().isDefined())
          .forEach(each -> named.put(each.name().get(), each.value().get()));
      values = named;
    }
  }
}
