package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.RecordId;
import io.vicinal.api.TransactionId;
import io.vicinal.client.RemoteCollection;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tables about a collection, and the procedure that changes its segments. */
@ExtendWith(SparkFixture.Extension.class)
final class MetadataTablesTest {
  private final SparkFixture spark;

  MetadataTablesTest(SparkFixture spark) {
    this.spark = spark;
  }

  private static long sum(List<Row> rows, String column) {
    return rows.stream().mapToLong(row -> row.<Number>getAs(column).longValue()).sum();
  }

  /** A collection that had sixty records in sealed segments, of which some are deleted. */
  private RemoteCollection thinnedOut(String name, int deleted) {
    NumberedRows table = NumberedRows.create(spark, name);
    table.append(table.rows(0, 60, "1").coalesce(1));
    RemoteCollection collection = spark.database().collection(name);
    collection.delete(LongStream.range(0, deleted).mapToObj(RecordId::of).toList());
    collection.flush();
    return collection;
  }

  @Test
  void shardsAndSegmentsAddUpToTheCountsOfTheCollection() {
    // Too few for a compaction, which would change the counts.
    CollectionStatistics counts = thinnedOut("inspected", 2).statistics();

    List<Row> shards = spark.rows("SELECT * FROM vec.inspected.shards");
    List<Row> segments = spark.rows("SELECT * FROM vec.default.inspected.SEGMENTS");

    assertThat(shards).extracting(row -> row.getInt(0)).containsExactly(0, 1, 2);
    assertThat(shards).allMatch(row -> row.getList(1).isEmpty());
    assertThat(segments).hasSize(counts.segments());
    assertThat(segments).allMatch(row -> row.getBoolean(2) == (row.getLong(5) > 0));
    assertThat(sum(shards, "segments")).isEqualTo(counts.segments());
    assertThat(sum(shards, "sequence_number")).isPositive();
    for (List<Row> rows : List.of(shards, segments)) {
      assertThat(sum(rows, "records")).isEqualTo(58);
      assertThat(sum(rows, "deleted_rows")).isEqualTo(2);
      // The collection's figure has its logs, too.
      assertThat(sum(rows, "bytes")).isPositive().isLessThan(counts.bytes());
    }
    assertThat(sum(shards, "bytes")).isEqualTo(sum(segments, "bytes"));
  }

  @Test
  void aCompactionLeavesNothingToCompact() {
    RemoteCollection collection = thinnedOut("compacted", 40);

    // The node may have been faster, so that the number of merges is not known.
    spark.sql("CALL vec.system.compact('compacted')");

    assertThat(collection.statistics().deletedRows()).isZero();
    assertThat(spark.rows("CALL vec.system.compact('compacted')")).hasToString("[[0]]");
  }

  @Test
  void purgeLeavesNoDeletedRowAndNamesTheSnapshotThatHasOne() {
    RemoteCollection collection = thinnedOut("purged", 2);
    collection.createSnapshot("monday", Optional.empty());

    assertThat(spark.rows("CALL vec.system.purge('purged')"))
        .hasToString("[[snapshot,purged@monday]]");

    assertThat(collection.statistics().deletedRows()).isZero();
    assertThat(spark.rows("SELECT count(*) FROM vec.purged")).hasToString("[[58]]");
  }

  @Test
  void theHistoryHasTheSnapshotsAndTheLastCommitOfEachWriter() {
    NumberedRows.create(spark, "remembered");
    RemoteCollection collection = spark.database().collection("remembered");
    collection.commit(new TransactionId("loader", 3), List.of());
    collection.createSnapshot("monday", Optional.empty());
    collection.commit(new TransactionId("loader", 7), List.of());

    assertThat(
            spark.rows(
                "SELECT event, name, happened_at IS NULL, transaction_number"
                    + " FROM vec.remembered.history"))
        .hasToString("[[snapshot,monday,false,null], [commit,loader,true,7]]");
  }
}
