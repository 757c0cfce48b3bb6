package io.vicinal.spark.ivf;

import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.QueryStageExec;
import org.apache.spark.sql.internal.SQLConf;

/** One side of a join, read from a shuffle, so that each pass sees the same rows. */
public record ShuffledSide(RDD<InternalRow> rows, long count, long bytes) {
  /** The rows of a shuffle. Adaptive execution has counted them; otherwise a job does. */
  public static ShuffledSide of(SparkPlan shuffle) {
    RDD<InternalRow> rows = shuffle.execute();
    if (shuffle instanceof QueryStageExec stage && stage.isMaterialized()) {
      Statistics known = stage.getRuntimeStatistics();
      if (known.rowCount().isDefined()) {
        return new ShuffledSide(
            rows, known.rowCount().get().longValue(), known.sizeInBytes().longValue());
      }
    }
    long[] size =
        rows.toJavaRDD()
            .map(row -> new long[] {1, ((UnsafeRow) row).getSizeInBytes()})
            .fold(new long[2], (a, b) -> new long[] {a[0] + b[0], a[1] + b[1]});
    return new ShuffledSide(rows, size[0], size[1]);
  }

  /**
   * A Bernoulli sample. Spark deals rows out to partitions in the order of their hashes, unless it
   * is told not to, so a few partitions stand for all.
   */
  JavaRDD<InternalRow> sample(double fraction, long seed) {
    int all = rows.getNumPartitions();
    int read =
        SQLConf.get().sortBeforeRepartition()
            ? (int) Math.min(all, Math.ceil(2 * fraction * all))
            : all;
    List<CellRdd.Share> first =
        IntStream.range(0, read)
            .mapToObj(i -> new CellRdd.Share(new CellRdd.Span(i, i + 1), new CellRdd.Span(0, 1)))
            .toList();
    return new CellRdd(rows, CellRdd.noRows(rows.context(), 1), first, Cell::queries)
        .toJavaRDD()
        .sample(false, Math.min(1, fraction * all / read), seed);
  }

  /** Whether Spark reuses one shuffle for both, which then have the same rows and columns. */
  boolean isSameAs(ShuffledSide other) {
    return rows.id() == other.rows.id();
  }

  double rowBytes() {
    return (double) bytes / Math.max(1, count);
  }
}
