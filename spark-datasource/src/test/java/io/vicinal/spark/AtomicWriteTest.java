package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.SharedWriters;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.write.Commit;
import io.vicinal.spark.write.StagingWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Jobs and epochs as transactions. */
@ExtendWith(SparkFixture.Extension.class)
final class AtomicWriteTest {
  /** More than the tasks of a job leave to the node. */
  private static final int MANY = StagingWriter.MOST_PLAIN_ROWS + 1000;

  private static final String STAGED_PARTS = "vicinal_collection_staged_parts";

  private final SparkFixture spark;

  AtomicWriteTest(SparkFixture spark) {
    this.spark = spark;
  }

  /** The other tasks of a job that failed may still be ending. */
  @AfterEach
  void holdsNoMemoryOfBatches() {
    await().until(() -> Connections.allocatedBytes() == 0);
  }

  @Test
  void aJobThatFailsLeavesNothing() {
    NumberedRows table = NumberedRows.create(spark, "failing");
    table.append(table.rows(0, 10, "1"));
    Dataset<Row> failing = table.rows(0, 100, "if(id = 99, raise_error('the last row'), 2)");

    for (String mode : List.of("append", "overwrite")) {
      assertThatThrownBy(() -> failing.write().mode(mode).insertInto(table.toString()))
          .hasStackTraceContaining("the last row");
    }

    assertThat(table.census()).isEqualTo("[[1,10]]");
  }

  @Test
  @Tag("slow") // aJobThatFailsLeavesNothing also aborts a job, and SchemaChangesTest cancels one.
  void aJobThatIsCancelledLeavesNothing() throws IOException {
    spark.sql(
        "CREATE TABLE vec.cancelled (id BIGINT, v ARRAY<FLOAT>, text STRING)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1')");
    // One task finishes; the other stages a buffer of a MiB, and then waits.
    Dataset<Row> rows =
        spark.sql(
            "SELECT id, array(1f) AS v, CASE WHEN id < 150 THEN '' WHEN id < 299"
                + " THEN repeat('x', 10000) ELSE reflect('java.lang.Thread', 'sleep', id * 10000)"
                + " END AS text FROM range(0, 300, 1, 2)");

    for (String table : List.of("cancelled", "cancelled_creation")) {
      Runnable write =
          () -> {
            spark.session().sparkContext().setJobGroup(table, "to be cancelled", true);
            rows.write()
                .mode("append")
                .option("write-buffer-megabytes", 1)
                .option("vector.v.dimension", 1)
                .saveAsTable("vec." + table);
          };
      FutureTask<Void> job = new FutureTask<>(write, null);
      new Thread(job).start();
      await().forever().until(() -> job.isDone() || stagedParts(table) >= 2);

      spark.session().sparkContext().cancelJobGroup(table);

      assertThatThrownBy(job::get).hasStackTraceContaining("cancelled job group " + table);
      await().forever().until(() -> stagedParts(table) == 0);
    }

    assertThat(spark.rows("SELECT * FROM vec.cancelled")).isEmpty();
    assertThat(spark.metrics())
        .noneMatch(line -> line.startsWith(STAGED_PARTS) && line.contains("cancelled_creation"));
  }

  private double stagedParts(String table) throws IOException {
    return spark.metrics().stream()
        .filter(line -> line.startsWith(STAGED_PARTS) && line.contains("\"" + table))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  void overwritesInOneStepAlsoWithWhatItReadsItself() {
    NumberedRows table = NumberedRows.create(spark, "overwritten");
    table.append(table.rows(0, 100, "1"));

    spark.sql("INSERT OVERWRITE " + table + " SELECT id, v, n + 1 FROM " + table + " WHERE id < 7");
    assertThat(table.census()).isEqualTo("[[2,7]]");

    spark.sql("INSERT OVERWRITE " + table + " SELECT * FROM " + table + " WHERE false");
    assertThat(table.census()).isEqualTo("[]");
  }

  @Test
  void tasksWithManyRowsBuildSegmentsThatAreSearchedAtOnce() {
    NumberedRows table = NumberedRows.create(spark, "loaded");
    table.append(table.rows(0, 10, "1"));

    table.append(table.rows(5, 5 + MANY, "2"));

    assertThat(table.census()).isEqualTo("[[1,5], [2," + MANY + "]]");
    // Only sealed segments have a size, and so few rows seal none.
    assertThat(spark.database().collection("loaded").statistics().bytes()).isPositive();
    String nearest = "SELECT id FROM vector_search('" + table + "', array(777.2f, 1f), 1)";
    assertThat(spark.rows(nearest)).hasToString("[[777]]");
  }

  @Test
  void ofRowsWithOneIdTheLastWinsAlsoAcrossSegments() {
    spark.sql(
        "CREATE TABLE vec.repeated (id STRING, v ARRAY<FLOAT>, n BIGINT, tags ARRAY<STRING>,"
            + " times ARRAY<TIMESTAMP>, absent DATE)"
            + " TBLPROPERTIES ('vector.v.dimension' = '1', 'shards' = '2')");

    // Three buffers of a MiB, and the same ten ids in each.
    spark.sql(
        "INSERT INTO vec.repeated WITH ('write-buffer-megabytes' = 1) SELECT string(id % 10),"
            + " array(1f), id, array(repeat('x', 10000), string(id)),"
            + " array(timestamp_micros(id)), NULL FROM range(0, 300, 1, 1)");

    assertThat(
            spark.rows(
                "SELECT count(*), min(n), min(tags[1]), unix_micros(max(times[0])),"
                    + " count(absent) FROM vec.repeated"))
        .hasToString("[[10,290,290,299,0]]");
  }

  @Test
  void theLargestVersionWinsWithinASegment() {
    CollectionSchema schema =
        new CollectionSchema(
                IdType.INT64,
                List.of(VectorField.of("v", 1, Metric.DOT)),
                List.of(new Attribute("n", ScalarType.INT64)))
            .withVersionField("n");
    spark.database().createCollection(CollectionSpec.of("version_wins", schema));

    spark.sql(
        "INSERT INTO vec.version_wins SELECT id % 2, array(1f), if(id < 200, -abs(id - 100), NULL)"
            + " FROM range(0, "
            + MANY
            + ", 1, 1)");

    assertThat(new NumberedRows(spark, "version_wins").content()).isEqualTo("[[0,0], [1,-1]]");
    assertThatThrownBy(() -> spark.sql("UPDATE vec.version_wins SET id = 0 WHERE id = 1"))
        .hasStackTraceContaining("record 1 is to get the id 0");
  }

  @Test
  void jobsThatCommitAtOnceAreAllApplied() {
    NumberedRows table = NumberedRows.create(spark, "crowded");
    RemoteCollection collection = spark.database().collection("crowded");
    table.append(table.rows(0, 1, "1"));
    long before = committedByJobs(collection);

    List<Thread> jobs =
        IntStream.range(0, 24)
            .mapToObj(
                job -> new Thread(new Commit(collection, List.of(), CommitMode.REPLACE)::ofJob))
            .toList();
    jobs.forEach(Thread::start);

    await().forever().until(() -> jobs.stream().noneMatch(Thread::isAlive));
    assertThat(committedByJobs(collection) - before).isEqualTo(jobs.size());
  }

  private static long committedByJobs(RemoteCollection collection) {
    return IntStream.range(0, SharedWriters.COUNT)
        .mapToLong(writer -> collection.lastCommitted("spark-" + writer))
        .sum();
  }

  @Test
  void anEpochThatIsReplayedChangesNothing(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "streamed");
    FileStream stream = new FileStream(table, folder);
    stream.arrive(table.rows(0, 10, "1"));
    stream.run(Map.of());
    spark.sql("DELETE FROM " + table + " WHERE id < 4");

    stream.forgetCommit(0);
    stream.arrive(table.rows(10, 15, "2"));
    stream.run(Map.of());

    assertThat(table.census()).isEqualTo("[[1,6], [2,5]]");
  }

  @Test
  // ColumnEvolutionTest.aStreamGoesOnInTheColumnsThatItHasAdded also alters a stream's table.
  @Tag("slow")
  void aStreamGoesOnWhenItsCollectionGetsAttributes(@TempDir Path folder) throws Exception {
    NumberedRows table = NumberedRows.create(spark, "extended_stream");
    FileStream stream = new FileStream(table, folder);
    stream.arrive(table.rows(0, 10, "1"));
    StreamingQuery query = stream.start(Map.of(), Trigger.ProcessingTime(0));
    try {
      query.processAllAvailable();
      Attribute tags = new Attribute("tags", new ListType(ScalarType.STRING));
      Attribute year = new Attribute("year", ScalarType.INT32);
      spark.database().addAttributes("extended_stream", List.of(tags, year));
      stream.arrive(table.rows(10, 15, "2"));
      query.processAllAvailable();
    } finally {
      query.stop();
    }

    assertThat(spark.rows("SELECT count(n), count(tags), count(year) FROM " + table))
        .hasToString("[[15,0,0]]");
  }

  @Test
  void aCheckpointThatWasTakenBackIsRefused() {
    NumberedRows.create(spark, "rewound");
    Commit commit =
        new Commit(spark.database().collection("rewound"), List.of(), CommitMode.REPLACE);
    commit.ofEpoch("query", 7);
    commit.ofEpoch("query", 7);

    assertThatThrownBy(() -> commit.ofEpoch("query", 6))
        .hasMessageContaining("epoch 6 of query query comes to collection 'rewound' after epoch 7");
  }
}
