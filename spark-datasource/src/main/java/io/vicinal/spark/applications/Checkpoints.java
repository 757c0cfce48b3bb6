package io.vicinal.spark.applications;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** Cuts the lineage of rows, so that a plan does not grow with each round of an iteration. */
final class Checkpoints {
  private Checkpoints() {}

  /** The same rows, computed now and once. */
  static Dataset<Row> of(Dataset<Row> rows) {
    SparkSession session = rows.sparkSession();
    Dataset<Row> kept =
        session.sparkContext().getCheckpointDir().isDefined()
            ? rows.checkpoint()
            : rows.localCheckpoint();
    // A checkpoint inherits the estimate of its size, which a join multiplies: the number of its
    // digits would grow exponentially with the rounds. An RDD has none.
    return session.createDataFrame(kept.javaRDD(), kept.schema());
  }
}
