package io.vicinal.spark.ivf;

import java.util.Locale;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * A way to run an approximate join that meets its recall target.
 *
 * @param name of the plan
 * @param seconds of CPU, estimated
 * @param found how many of the true neighbours of the sampled queries it finds
 * @param neighbors how many these are; 0 for the exact scan
 * @param rows of the join, not yet computed
 */
record Candidate(String name, double seconds, int found, int neighbors, RDD<InternalRow> rows) {
  /** For people who read a plan. */
  String figures() {
    return String.format(Locale.ROOT, "recall %.3f at %.1f s", (double) found / neighbors, seconds);
  }
}
