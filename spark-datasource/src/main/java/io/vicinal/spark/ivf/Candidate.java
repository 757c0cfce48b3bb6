package io.vicinal.spark.ivf;

import io.vicinal.core.join.SampledRecall;
import java.util.Locale;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * A way to run an approximate join that meets its recall target.
 *
 * @param name of the plan
 * @param seconds of CPU, estimated
 * @param recall of the sampled queries; the exact scan has none
 * @param rows of the join, not yet computed
 */
record Candidate(String name, double seconds, SampledRecall.Summary recall, RDD<InternalRow> rows) {
  /** For people who read a plan. */
  String figures() {
    return String.format(Locale.ROOT, "recall %.3f at %.1f s", recall.mean(), seconds);
  }
}
