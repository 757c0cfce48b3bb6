package io.vicinal.spark.neighbors.scan;

import io.vicinal.core.exact.Reduction;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NeighborCursor;
import io.vicinal.spark.neighbors.NeighborSource;
import io.vicinal.spark.neighbors.PartialRows;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/** Finds neighbours by comparing blocks of queries with the rows of the target side. */
public final class TargetScan implements NeighborSource {
  private static final long serialVersionUID = 1L;

  private final int blockMegabytes;
  private final Scope scope;
  private final @Nullable Reduction reduction;

  /** Which targets of its key a query is compared with. */
  public enum Scope {
    /** All. */
    ALL,
    /**
     * Those of some lists. Each side has more columns: a target the number of its list, and a query
     * an array of the lists that it probes, or null for all, and the best of all its lists.
     */
    LISTS,
    /** As {@link #LISTS}, and then all if the query has fewer than k neighbours. */
    LISTS_THEN_ALL
  }

  /** A scan whose tasks hold up to so many MiB of queries and their neighbours at a time. */
  public TargetScan(int blockMegabytes, Scope scope) {
    this(blockMegabytes, scope, null);
  }

  private TargetScan(int blockMegabytes, Scope scope, @Nullable Reduction reduction) {
    this.blockMegabytes = blockMegabytes;
    this.scope = scope;
    this.reduction = reduction;
  }

  /** Returns the task, whose source must be a scan, with another scope. */
  public static JoinTask withScope(JoinTask task, Scope scope) {
    TargetScan scan = (TargetScan) task.source();
    return task.withSource(new TargetScan(scan.blockMegabytes, scope, scan.reduction));
  }

  /** Returns the task, whose source must be a scan, on reduced vectors. */
  public static JoinTask withReduction(JoinTask task, Reduction reduction) {
    TargetScan scan = (TargetScan) task.source();
    return task.withSource(new TargetScan(scan.blockMegabytes, scan.scope, reduction));
  }

  /**
   * Returns the {@link PartialRows} of a cell in a self-join whose task scans lists.
   *
   * @param mirrored takes the partial rows of {@link MirroredNeighbors}, while the others are read;
   *     each is valid until the next
   */
  public static Iterator<InternalRow> partialBothWays(
      JoinTask task, Cell cell, Consumer<InternalRow> mirrored) {
    ScanCursor cursor =
        new ScanCursor(task.withWholeQueries(), cell, (TargetScan) task.source(), mirrored);
    return new PartialRows(cursor, task, cell.targetPart(), task.metrics().partialRows());
  }

  Scope scope() {
    return scope;
  }

  @Nullable Reduction reduction() {
    return reduction;
  }

  /** Runs a job that asks an executor for the memory of a block. The source must be a scan. */
  public static long blockBytes(JoinTask task, SparkContext spark) {
    TargetScan scan = (TargetScan) task.source();
    return CellRdd.noRows(spark, 1)
        .toJavaRDD()
        .mapPartitions(none -> List.of(scan.memory().limit()).iterator())
        .first();
  }

  /** For the task that is running. */
  BlockMemory memory() {
    return BlockMemory.ofTask((long) blockMegabytes << 20);
  }

  @Override
  public NeighborCursor open(JoinTask task, Cell cell) {
    return new ScanCursor(task, cell, this, null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TargetScan that
        && blockMegabytes == that.blockMegabytes
        && scope == that.scope
        && Objects.equals(reduction, that.reduction);
  }

  @Override
  public int hashCode() {
    return Objects.hash(blockMegabytes, scope.name(), reduction);
  }

  @Override
  public String toString() {
    return (scope == Scope.ALL ? "exact scan" : "scan")
        + " in blocks of up to "
        + blockMegabytes
        + " MiB";
  }
}
