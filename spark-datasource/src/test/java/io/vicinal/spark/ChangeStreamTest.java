package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.DataStreamReader;
import org.apache.spark.sql.streaming.DataStreamWriter;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Streaming reads, and the changes between two snapshots. */
@ExtendWith(SparkFixture.Extension.class)
final class ChangeStreamTest {
  private final SparkFixture spark;
  private final Path checkpoint;

  /** The rows of each micro-batch so far, sorted, each as in {@code [7,1,insert]}. */
  private final List<List<String>> batches = new CopyOnWriteArrayList<>();

  ChangeStreamTest(SparkFixture spark, @TempDir Path checkpoint) {
    this.spark = spark;
    this.checkpoint = checkpoint;
  }

  @Test
  void aRunningQuerySeesEachChangeAndDeletesItsOldPositions() throws Exception {
    RemoteCollection records = create("followed", 2);
    StreamingQuery query = writer(changes(reader().table("vec.followed.changes"))).start();
    try {
      query.processAllAvailable();
      write(records, 1, 3, 2);
      query.processAllAvailable();
      records.delete(List.of(RecordId.of(0)));
      query.processAllAvailable();
      assertThat(query.lastProgress().sources()[0].description()).contains("changes of Vicinal");
    } finally {
      query.stop();
    }

    // A write to several shards is no transaction, and may be seen in two micro-batches.
    assertThat(batches.stream().flatMap(List::stream))
        .containsExactlyInAnyOrder(
            "[0,1,insert]",
            "[1,1,insert]",
            "[1,1,update_preimage]",
            "[1,2,update_postimage]",
            "[2,2,insert]",
            "[0,1,delete]");
    assertThat(records.snapshots()).hasSize(2);
  }

  @Test
  void aLimitedQueryThatFailsInARangeRepeatsThatMicroBatchAndNoOther() throws Exception {
    RemoteCollection records = create("limited", 300);
    Dataset<Row> changes =
        changes(reader().option("stream-max-rows", 100).table("vec.default.limited.changes"));
    VoidFunction2<Dataset<Row>, Long> failing =
        (batch, number) -> {
          note(batch);
          assertThat(number).as("the sink fails").isZero();
        };
    assertThatThrownBy(() -> drain(writer(changes).foreachBatch(failing)))
        .hasMessageContaining("the sink fails");
    write(records, 0, 1, 2);
    records.compact();

    drain(writer(changes));

    assertThat(batches).hasSize(5);
    assertThat(batches.remove(1)).isEqualTo(batches.get(1));
    assertThat(batches.remove(3))
        .containsExactly("[0,1,update_preimage]", "[0,2,update_postimage]");
    assertThat(batches).allSatisfy(rows -> assertThat(rows).hasSizeBetween(75, 125));
    assertThat(batches.stream().flatMap(List::stream))
        .containsExactlyInAnyOrderElementsOf(
            LongStream.range(0, 300).mapToObj(id -> "[" + id + ",1,insert]").toList());
  }

  @Test
  void newChangesBeginWithTheFirstRunAndEndWhenThePositionIsGone() throws Exception {
    RemoteCollection records = create("fresh", 5);
    Dataset<Row> changes =
        changes(
            reader()
                .format("vicinal")
                .option("uri", spark.uri())
                .option("collection", "fresh.changes")
                .option("stream-start", "new")
                .load());
    drain(writer(changes));
    write(records, 5, 6, 2);
    forgetCommit(0);
    drain(writer(changes));
    assertThat(batches).containsExactly(List.of(), List.of(), List.of("[5,2,insert]"));

    records.snapshots().stream().map(Snapshot::name).forEach(records::deleteSnapshot);
    assertThatThrownBy(() -> drain(writer(changes))).hasMessageContaining("start anew");
  }

  @Test
  void aStreamOfTheTableHasWhatIsWrittenAndSkipsDeletesOnlyIfToldTo() throws Exception {
    RemoteCollection records = create("written", 3);
    records.createSnapshot("monday", Optional.empty());
    write(records, 2, 4, 2);
    records.delete(List.of(RecordId.of(0)));
    DataStreamReader since = reader().option("stream-start", "@monday");

    assertThatThrownBy(() -> drain(writer(since.table("vec.written"))))
        .hasMessageContainingAll("1 records", "'written.changes'", "'stream-deletes' = 'skip'");
    assertThat(records.snapshots()).extracting(Snapshot::name).containsExactly("monday");
    drain(writer(since.option("stream-deletes", "skip").table("vec.written").select("v", "n")));

    assertThat(batches)
        .asString()
        .matches("\\[{3}\\w+\\(2.0, 1.0\\),2], \\[\\w+\\(3.0, 1.0\\),2]]]");
  }

  @Test
  void theSequenceNumberIsAVersionOfTheTable() throws Exception {
    Dialect.assume("4.2");
    RemoteCollection records = create("versioned", 4);
    List<Long> counts = new CopyOnWriteArrayList<>();
    VoidFunction2<Dataset<Row>, Long> counting =
        (batch, number) -> {
          Row first = batch.select("_commit_version", "_commit_timestamp").first();
          write(records, 4, 9, 2);
          assertThat(first.getTimestamp(1).toInstant())
              .isEqualTo(records.snapshots().get(0).createdAt());
          counts.add(
              spark.sql("SELECT * FROM vec.versioned VERSION AS OF " + first.getLong(0)).count());
        };

    drain(writer(Dialect.call(reader(), "changes", "vec.versioned")).foreachBatch(counting));

    assertThat(counts).containsExactly(4L);
  }

  @Test
  void aClauseReadsTheChangesBetweenSnapshots() {
    Dialect.assume("4.2");
    RemoteCollection records = create("compared", 1);
    records.createSnapshot("monday", Optional.empty());
    write(records, 1, 2, 1);
    records.createSnapshot("changes.of-a-stream", Optional.empty());
    records.createSnapshot("tuesday", Optional.empty());
    write(records, 0, 1, 2);
    records.createSnapshot("friday", Optional.empty());
    write(records, 2, 3, 3);
    records.createSnapshot("changes.of-another", Optional.empty());

    assertThat(compare("FROM VERSION 'tuesday' EXCLUSIVE TO VERSION 'friday'"))
        .containsExactly("[0,1,update_preimage]", "[0,2,update_postimage]");
    assertThat(compare("FROM VERSION 'tuesday' TO VERSION 'friday' EXCLUSIVE"))
        .containsExactly("[1,1,insert]");
    assertThat(compare("FROM TIMESTAMP '2000-01-01' TO TIMESTAMP '2999-01-01'"))
        .containsExactly("[0,2,insert]", "[1,1,insert]");
    assertThat(spark.plan("SELECT * FROM vec.compared TIMESTAMP AS OF '2999-01-01'"))
        .contains("compared@present:2999");
    assertThatThrownBy(() -> compare("FROM VERSION 'monday'")).hasMessageContaining("no end");
    assertThat(
            spark.plan(
                "SELECT * FROM vec.compared CHANGES FROM VERSION 'friday' TO VERSION 'friday'"))
        .contains("from tuesday, to friday", "ColumnarToRow");
  }

  private List<String> compare(String bounds) {
    return sorted(changes(spark.sql("SELECT * FROM vec.compared CHANGES " + bounds)));
  }

  private RemoteCollection create(String name, long count) {
    NumberedRows.create(spark, name);
    RemoteCollection records = spark.database().collection(name);
    write(records, 0, count, 1);
    return records;
  }

  private static void write(RemoteCollection records, long from, long to, long n) {
    List<VectorRecord> written = new ArrayList<>();
    for (long id = from; id < to; id++) {
      Map<String, DenseVector> vector = Map.of("v", DenseVector.of((float) id, 1));
      written.add(new VectorRecord(RecordId.of(id), vector, Map.of("n", n)));
    }
    records.upsert(written);
  }

  private DataStreamReader reader() {
    return spark.session().readStream();
  }

  private static Dataset<Row> changes(Dataset<Row> rows) {
    return rows.select("id", "n", "_change_type");
  }

  private DataStreamWriter<Row> writer(Dataset<Row> stream) {
    VoidFunction2<Dataset<Row>, Long> noting = (batch, number) -> note(batch);
    return stream
        .writeStream()
        .option("checkpointLocation", checkpoint.toString())
        .foreachBatch(noting);
  }

  private void note(Dataset<Row> batch) {
    batches.add(sorted(batch));
  }

  private static List<String> sorted(Dataset<Row> rows) {
    return rows.collectAsList().stream().map(Row::toString).sorted().toList();
  }

  private static void drain(DataStreamWriter<Row> writer)
      throws StreamingQueryException, TimeoutException {
    writer.trigger(Trigger.AvailableNow()).start().awaitTermination();
  }

  /** As if the driver had died before it could note that a micro-batch was done. */
  private void forgetCommit(int batch) throws IOException {
    Files.delete(checkpoint.resolve("commits/" + batch));
    Files.deleteIfExists(checkpoint.resolve("commits/." + batch + ".crc"));
  }
}
