package io.vicinal.spark.write.metrics;

import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.StagedName;
import java.util.Arrays;
import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metric of the rows that other rows of the same job have replaced, since they have the same
 * key. The driver counts them at the commit. Spark creates it by reflection.
 */
public final class ReplacedRows extends CustomSumMetric {
  /** Its name among the metrics of a plan. */
  public static final String NAME = "replacedRows";

  private static final Logger logger = LoggerFactory.getLogger(ReplacedRows.class);

  /** Counts them, and warns if there are any. */
  public static long count(String collection, WriterCommitMessage[] messages) {
    long rows =
        IdSample.repeats(
            Arrays.stream(messages).map(task -> ((IdSample.Holder) task).ids()).toList());
    if (rows > 0) {
      logger.warn(
          "{} rows written to {} replaced other rows of the same job, since they have the same"
              + " primary key; to keep them all, name columns that identify a row in '{}'",
          rows,
          Printable.of(StagedName.parse(collection).map(StagedName::collection).orElse(collection)),
          PrimaryKey.PROPERTY);
    }
    return rows;
  }

  public static CustomTaskMetric[] value(long rows) {
    return new CustomTaskMetric[] {new WriteMetrics.Value(NAME, rows)};
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "number of rows replaced by rows of the same job";
  }
}
