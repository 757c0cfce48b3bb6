package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * What a task finds in its part of the targets: a row for each query, with the columns
 *
 * <pre>
 * hash       of the query
 * query      its row, in Spark's binary form
 * part       the number of the part, or of a block of {@code MirroredNeighbors}, which is greater
 * neighbors  an array, nearest first
 * </pre>
 *
 * <p>Sorted by the first three, the rows of a query are together, and can be {@linkplain #merge
 * merged}. A query is known by its content and not by a number that it is given: a task that is run
 * again may see its queries in another order, and equal queries have equal neighbours.
 */
public final class PartialRows extends RowIterator {
  static final int QUERY = 1;
  static final int PART = 2;
  static final int NEIGHBORS = 3;

  private final NeighborCursor cursor;
  private final long part;
  private final UnsafeProjection queries;
  private final UnsafeProjection neighbors;
  private final UnsafeProjection projection;

  public PartialRows(NeighborCursor cursor, JoinTask task, long part, SQLMetric count) {
    super(count);
    this.cursor = cursor;
    this.part = part;
    this.queries = Projections.toBinary(task.queries());
    this.neighbors = Projections.toBinary(task.parts().neighbor());
    this.projection = Projections.toBinary(columns(task.parts()));
  }

  /** The part of what targets find in a block of a task. */
  public static long mirroredPart(int task, int block) {
    return (task + 1L) << Integer.SIZE | block;
  }

  static boolean isMirrored(long part) {
    return part > Integer.MAX_VALUE;
  }

  /** New columns for such rows of a join. */
  public static Seq<Attribute> columns(JoinParts parts) {
    StructType neighbor = DataTypeUtils.fromAttributes(parts.neighbor());
    StructType columns =
        new StructType()
            .add("hash", DataTypes.IntegerType, false)
            .add("query", DataTypes.BinaryType, false)
            .add("part", DataTypes.LongType, false)
            .add("neighbors", DataTypes.createArrayType(neighbor, false), false);
    return Seqs.of(Seqs.toList(DataTypeUtils.toAttributes(columns)));
  }

  /** Those of the {@link #columns} that rows are sorted by; the first is what they meet by. */
  public static List<Attribute> order(Seq<Attribute> columns) {
    return Seqs.toList(columns).subList(0, NEIGHBORS);
  }

  /** The joined rows of sorted partial ones. */
  public static Iterator<InternalRow> merge(
      Iterator<InternalRow> sorted, JoinParts parts, Seq<Attribute> queries, SQLMetric count) {
    return new JoinedRows(
        new MergeCursor(sorted, parts, queries.size(), found -> true), parts, queries, count);
  }

  /** As {@link #merge}, for the queries that have k neighbours. */
  public static Iterator<InternalRow> mergeComplete(Iterator<InternalRow> sorted, JoinTask task) {
    JoinParts parts = task.parts();
    MergeCursor complete =
        new MergeCursor(sorted, parts, task.queries().size(), found -> found == parts.spec().k());
    return new JoinedRows(complete, parts, task.queries(), task.metrics().rows());
  }

  /** The queries that {@link #mergeComplete} leaves out. */
  public static Iterator<InternalRow> incompleteQueries(
      Iterator<InternalRow> sorted, JoinTask task) {
    JoinParts parts = task.parts();
    MergeCursor incomplete =
        new MergeCursor(sorted, parts, task.queries().size(), found -> found < parts.spec().k());
    return new RowIterator(task.metrics().rescans()) {
      @Override
      @Nullable InternalRow advance() {
        return incomplete.nextQuery();
      }
    };
  }

  /** The hash of the query of a partial row. */
  public static int hash(InternalRow partial) {
    return partial.getInt(0);
  }

  @Override
  @Nullable InternalRow advance() {
    InternalRow row = cursor.nextQuery();
    if (row == null) {
      return null;
    }
    List<InternalRow> found = new ArrayList<>();
    for (InternalRow next = cursor.nextNeighbor(); next != null; next = cursor.nextNeighbor()) {
      found.add(neighbors.apply(next).copy());
    }
    UnsafeRow query = queries.apply(row);
    Object[] values = {
      query.hashCode(), query.getBytes(), part, new GenericArrayData(found.toArray())
    };
    return projection.apply(new GenericInternalRow(values));
  }
}
