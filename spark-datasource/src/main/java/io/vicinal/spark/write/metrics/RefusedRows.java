package io.vicinal.spark.write.metrics;

import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/** The metric of the rows that a write has left out. Spark creates it by reflection. */
public final class RefusedRows extends CustomSumMetric {
  /** Its name among the metrics of a plan. */
  public static final String NAME = "refusedRows";

  public static CustomTaskMetric value(long rows) {
    return new WriteMetrics.Value(NAME, rows);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "number of refused rows";
  }
}
