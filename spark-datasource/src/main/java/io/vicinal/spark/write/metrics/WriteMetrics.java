package io.vicinal.spark.write.metrics;

import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.executor.OutputMetrics;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/** The progress of a write, as Spark's user interface shows it beside its own count of rows. */
public final class WriteMetrics {
  private static final String BYTES = "recordBytes";
  private static final String SEGMENTS = "segmentsOfFullBuffers";

  private WriteMetrics() {}

  public static CustomMetric[] all() {
    return new CustomMetric[] {new Bytes(), new Segments(), new RefusedRows(), new ReplacedRows()};
  }

  public static CustomTaskMetric[] values(long bytes, long segments) {
    return new CustomTaskMetric[] {new Value(BYTES, bytes), new Value(SEGMENTS, segments)};
  }

  /** The one metric of a writer that stages no segments. */
  public static CustomTaskMetric[] values(long bytes) {
    return new CustomTaskMetric[] {new Value(BYTES, bytes)};
  }

  /**
   * Sets the output of this task, which the stages of the UI and the history server show. Spark
   * would take it from custom metrics, but reads those before a sync writes its last rows.
   *
   * @param values of the task's writer
   */
  public static void reportOutput(long records, CustomTaskMetric[] values) {
    TaskContext task = TaskContext.get();
    if (task != null) {
      OutputMetrics output = task.taskMetrics().outputMetrics();
      output.setRecordsWritten(records);
      output.setBytesWritten(
          Stream.of(values)
              .filter(each -> each.name().equals(BYTES))
              .mapToLong(CustomTaskMetric::value)
              .sum());
    }
  }

  record Value(String name, long value) implements CustomTaskMetric {}

  /** The size of the records. Spark creates it by reflection. */
  public static final class Bytes extends CustomSumMetric {
    @Override
    public String name() {
      return BYTES;
    }

    @Override
    public String description() {
      return "bytes of records";
    }
  }

  /** The segments that tasks have staged before their ends. Spark creates it by reflection. */
  public static final class Segments extends CustomSumMetric {
    @Override
    public String name() {
      return SEGMENTS;
    }

    @Override
    public String description() {
      return "number of segments staged from full buffers";
    }
  }
}
