package io.vicinal.spark.neighbors;

import io.vicinal.core.hnsw.Reduction;
import java.io.Serializable;
import java.util.Iterator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.execution.metric.SQLMetric;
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

  /** This task, whose source is a scan, with another scope. */
  public JoinTask scanning(TargetScan.Scope scope) {
    return new JoinTask(parts, queries, targets, ((TargetScan) source).over(scope), metrics);
  }

  /** This task, whose source is a scan, on reduced vectors. */
  public JoinTask reducing(Reduction reduction) {
    return new JoinTask(parts, queries, targets, ((TargetScan) source).on(reduction), metrics);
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
        ? new PartialRows(source.open(this, cell), this, cell.targetPart(), count)
        : cell.queries();
  }
}
