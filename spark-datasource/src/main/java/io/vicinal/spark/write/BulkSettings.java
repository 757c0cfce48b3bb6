package io.vicinal.spark.write;

import io.vicinal.api.Staging;
import io.vicinal.spark.connection.TableOption;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * How the work of building segments is spread.
 *
 * @param isShuffled whether the rows for a collection go to the tasks of their shards
 * @param tasks how many there are at least after a shuffle; null for as many as can run at once
 * @param threads of a task; null for the processors that Spark has given it
 */
public record BulkSettings(boolean isShuffled, @Nullable Integer tasks, @Nullable Integer threads)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int MAX_THREADS = 1024;

  static BulkSettings of(CaseInsensitiveStringMap options) {
    return new BulkSettings(
        TableOption.DISTRIBUTION_MODE.choose(options, List.of("none", "hash")).equals("hash"),
        TableOption.WRITE_TASKS.findPositive(options, Staging.MAX_PARTS).orElse(null),
        TableOption.WRITE_THREADS.findPositive(options, MAX_THREADS).orElse(null));
  }

  /** The tasks after a shuffle, of which each shard has equally many. On the driver. */
  int tasksFor(int shards) {
    int least = tasks == null ? slots(SparkSession.active().sparkContext()) : tasks;
    return (least + shards - 1) / shards * shards;
  }

  private static int slots(SparkContext context) {
    return Math.max(1, context.defaultParallelism() / context.conf().getInt("spark.task.cpus", 1));
  }

  /** The threads that build a segment. On an executor. */
  public int threadsOfThisTask() {
    return threads == null ? TaskContext.get().cpus() : threads;
  }
}
