package io.vicinal.spark.write;

import io.vicinal.api.Staging;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.TaskSlots;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * How the work of building segments is spread.
 *
 * @param isShuffled whether the rows for a collection go to the tasks of their shards
 * @param tasks how many there are at least after a shuffle; null for the {@link TaskSlots}
 * @param threads of a task; null for the processors that Spark has given it
 * @param store to which tasks upload the segments of a shared collection; null if the nodes do
 */
public record BulkSettings(
    boolean isShuffled,
    @Nullable Integer tasks,
    @Nullable Integer threads,
    @Nullable StoreUploader store)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int MAX_THREADS = 1024;

  static BulkSettings of(CaseInsensitiveStringMap options) {
    return new BulkSettings(
        TableOption.DISTRIBUTION_MODE.choose(options, List.of("none", "hash")).equals("hash"),
        TableOption.WRITE_TASKS.findPositive(options, Staging.MAX_PARTS).orElse(null),
        TableOption.WRITE_THREADS.findPositive(options, MAX_THREADS).orElse(null),
        StoreUploader.of(options).orElse(null));
  }

  /** The tasks after a shuffle of some rows, of which each shard has equally many. */
  public int tasksFor(int shards, Dataset<Row> rows) {
    return roundedUp(
        tasks == null ? TaskSlots.of(rows.sparkSession()).forRowsOf(rows) : tasks, shards);
  }

  /** The same for a micro-batch, which takes the slots that there are. On the driver. */
  int tasksFor(int shards) {
    return roundedUp(tasks == null ? TaskSlots.of(SparkSession.active()).present() : tasks, shards);
  }

  private static int roundedUp(int least, int shards) {
    return (least + shards - 1) / shards * shards;
  }

  /** The threads that build a segment. On an executor. */
  public int threadsOfThisTask() {
    return threads == null ? TaskContext.get().cpus() : threads;
  }
}
