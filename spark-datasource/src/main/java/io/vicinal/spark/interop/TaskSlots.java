package io.vicinal.spark.interop;

import java.util.OptionalDouble;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/**
 * Counts the tasks that a job can run at once. Spark's default parallelism counts only the
 * executors that have registered. Under dynamic allocation there may be none, and more come only
 * for tasks that wait. Immutable.
 *
 * @param present the slots of the registered executors
 * @param attainable the slots of all executors that the application may get
 * @param usual the tasks of a shuffle whose size is unknown
 */
public record TaskSlots(int present, int attainable, int usual) {
  /** Fewer rows to embed, index or search for are not worth a task of their own. */
  private static final int LEAST_ROWS = 256;

  /** A task of a write stages at least one part, and a commit takes only so many. */
  private static final int MOST_ATTAINABLE = 4096;

  /** Those of a session's application at this moment. */
  public static TaskSlots of(SparkSession session) {
    SparkContext context = session.sparkContext();
    int usual = session.sessionState().conf().defaultNumShufflePartitions();
    // A local master has all its cores at once, whatever the settings of executors say.
    SparkConf settings =
        context.isLocal()
            ? new SparkConf(false)
                .set("spark.task.cpus", context.conf().get("spark.task.cpus", "1"))
            : context.conf();
    return of(settings, context.defaultParallelism(), usual);
  }

  /** Those of an application with these settings and this default parallelism. */
  static TaskSlots of(SparkConf settings, int defaultParallelism, int usual) {
    int cpus = settings.getInt("spark.task.cpus", 1);
    int present = Math.max(1, defaultParallelism / cpus);
    if (settings.contains("spark.default.parallelism")) {
      return new TaskSlots(present, present, usual);
    }
    long executors =
        settings.getBoolean("spark.dynamicAllocation.enabled", false)
            ? settings.getInt("spark.dynamicAllocation.maxExecutors", Integer.MAX_VALUE)
            : settings.getInt(
                "spark.executor.instances",
                settings.contains("spark.cores.max") ? Integer.MAX_VALUE : 0);
    long slots = executors * Math.max(1, settings.getInt("spark.executor.cores", 1) / cpus);
    if (settings.contains("spark.cores.max")) {
      slots = Math.min(slots, settings.getInt("spark.cores.max", 0) / cpus);
    } else if (executors == Integer.MAX_VALUE) {
      slots = usual;
    } else if (executors > 0
        && !settings.contains("spark.executor.cores")
        && settings.get("spark.master", "").startsWith("spark://")) {
      // Such an executor takes all cores of its worker, which the driver does not know.
      slots = Math.max(slots, usual);
    }
    return new TaskSlots(present, (int) Math.max(present, Math.min(slots, MOST_ATTAINABLE)), usual);
  }

  /** The tasks for a counted number of rows: fewer than {@link #present} if the rows are few. */
  public int forCount(long rows) {
    return (int) Math.max(1, Math.min(attainable, Math.ceil((double) rows / LEAST_ROWS)));
  }

  /** The tasks for an estimate, which may be far too low, or for rows of which nothing is known. */
  public int forEstimate(OptionalDouble rows) {
    return Math.max(
        present,
        rows.isPresent() ? forCount((long) rows.getAsDouble()) : Math.min(attainable, usual));
  }

  /** The tasks for the rows of a query, by Spark's estimate of their size. */
  public int forRowsOf(Dataset<Row> rows) {
    if (attainable == present) {
      return present;
    }
    double bytes = rows.queryExecution().optimizedPlan().stats().sizeInBytes().toDouble();
    boolean isKnown = bytes < rows.sparkSession().sessionState().conf().defaultSizeInBytes() / 1e6;
    return forEstimate(
        isKnown
            ? OptionalDouble.of(bytes / (Long.BYTES + rows.schema().defaultSize()))
            : OptionalDouble.empty());
  }
}
