package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** The rows of a join, in the order of its queries, nearest neighbours first. */
public final class JoinedRows extends RowIterator {
  private final NeighborCursor cursor;
  private final UnsafeProjection projection;
  private final JoinedRow joined = new JoinedRow();

  /** What a query without neighbours is joined with; null if it is dropped. */
  private final @Nullable InternalRow noNeighbor;

  private @Nullable InternalRow query;

  public JoinedRows(
      NeighborCursor cursor, JoinParts parts, Seq<Attribute> queries, SQLMetric count) {
    super(count);
    this.cursor = cursor;
    this.projection =
        Projections.of(
            Seqs.toList(parts.output(queries)), Seqs.concat(Seqs.toList(queries), parts.shown()));
    this.noNeighbor = parts.spec().outer() ? new GenericInternalRow(parts.neighbor().size()) : null;
  }

  @Override
  @Nullable InternalRow advance() {
    InternalRow neighbor = query == null ? null : cursor.nextNeighbor();
    while (neighbor == null) {
      query = cursor.nextQuery();
      if (query == null) {
        return null;
      }
      InternalRow nearest = cursor.nextNeighbor();
      neighbor = nearest == null ? noNeighbor : nearest;
    }
    return projection.apply(joined.apply(query, neighbor));
  }
}
