package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.NearestSpec.QueryVector;
import java.io.Serializable;
import java.util.Iterator;
import java.util.function.BiPredicate;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BasePredicate;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.Predicate;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * What all tasks of a k-NN join do.
 *
 * @param parts of the join
 * @param queries the columns of the query side
 * @param targets the columns of the target side, where tasks read it
 * @param source of neighbours
 * @param metrics what is counted
 */
public record JoinTask(
    JoinParts parts,
    Seq<Attribute> queries,
    Seq<Attribute> targets,
    NeighborSource source,
    JoinMetrics metrics)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The keys of the condition. */
  public JoinKeys keys() {
    return JoinKeys.of(parts.condition(), queries);
  }

  /** Whether the condition holds for a query and a target. For one thread. */
  public BiPredicate<InternalRow, InternalRow> condition() {
    BasePredicate condition =
        Predicate.create(
            parts.condition(), Seqs.concat(Seqs.toList(queries), Seqs.toList(targets)));
    JoinedRow pair = new JoinedRow();
    return (query, target) -> condition.eval(pair.apply(query, target));
  }

  /** Whether a scan must hold a column of a query after it has read the query's vector. */
  public boolean holds(Attribute column) {
    return !parts.prunes(column) || parts.condition().references().contains(column);
  }

  /** Returns this task with another source of neighbors. */
  public JoinTask withSource(NeighborSource other) {
    return new JoinTask(parts, queries, targets, other, metrics);
  }

  /** Returns this task for a cursor whose queries go on to another stage, with their vectors. */
  public JoinTask withWholeQueries() {
    return new JoinTask(parts.with(QueryVector.KEPT), queries, targets, source, metrics);
  }

  /** The joined rows of a cell that has all targets. */
  public Iterator<InternalRow> joined(Cell cell) {
    return cell.queries().hasNext()
        ? new JoinedRows(source.open(this, cell), parts, queries, metrics.rows())
        : cell.queries();
  }

  /** The {@link PartialRows} of a cell that has a part of the targets. */
  public Iterator<InternalRow> partial(Cell cell, SQLMetric count) {
    return cell.queries().hasNext()
        ? new PartialRows(source.open(withWholeQueries(), cell), this, cell.targetPart(), count)
        : cell.queries();
  }

  /** Each query of a cell, and then the distance beyond which it wants no more targets. */
  public Iterator<InternalRow> bounded(Cell cell) {
    NeighborCursor cursor = source.open(withWholeQueries(), cell);
    return new RowIterator(metrics.rows()) {
      @Override
      @Nullable InternalRow advance() {
        InternalRow query = cursor.nextQuery();
        if (query == null) {
          return null;
        }
        InternalRow last = cursor.nextNeighbor();
        for (int i = 1; last != null && i < parts.spec().k(); i++) {
          last = cursor.nextNeighbor();
        }
        float bound = last == null ? parts.spec().maxDistance() : last.getFloat(0);
        return new JoinedRow(query, new GenericInternalRow(new Object[] {bound}));
      }
    };
  }
}
