package io.vicinal.spark.neighbors;

import java.io.Serializable;
import java.util.Iterator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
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

  /** The joined rows of a cell that has all targets. */
  public Iterator<InternalRow> joined(Cell cell) {
    return cell.queries().hasNext()
        ? new JoinedRows(source.open(this, cell), parts, queries, metrics.rows())
        : cell.queries();
  }

  /** The {@link PartialRows} of a cell that has a part of the targets. */
  public Iterator<InternalRow> partial(Cell cell) {
    return cell.queries().hasNext()
        ? new PartialRows(source.open(this, cell), this, cell.targetPart())
        : cell.queries();
  }
}
