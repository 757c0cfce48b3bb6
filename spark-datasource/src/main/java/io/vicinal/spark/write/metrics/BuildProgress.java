package io.vicinal.spark.write.metrics;

import java.io.Serializable;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;

/**
 * The segments of a job so far, as Spark's user interface shows them on the page of its stage.
 * These are accumulators because Spark reads the metrics of a writer for the last time before its
 * commit, which is when most segments are built.
 */
public record BuildProgress(
    LongAccumulator segments,
    LongAccumulator records,
    LongAccumulator buildMillis,
    LongAccumulator uploadMillis)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** That of a new job. On the driver. */
  public static BuildProgress begin() {
    SparkContext context = SparkSession.active().sparkContext();
    return new BuildProgress(
        context.longAccumulator("segments built"),
        context.longAccumulator("records in segments"),
        context.longAccumulator("milliseconds building segments"),
        context.longAccumulator("milliseconds uploading segments"));
  }

  public void addSegment(long itsRecords, long buildNanos, long uploadNanos) {
    segments.add(1);
    records.add(itsRecords);
    buildMillis.add(TimeUnit.NANOSECONDS.toMillis(buildNanos));
    uploadMillis.add(TimeUnit.NANOSECONDS.toMillis(uploadNanos));
  }
}
