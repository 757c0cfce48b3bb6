package io.vicinal.spark.ivf;

import io.vicinal.core.join.ProbeRule;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.FlatIterator;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.scan.SideReader;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.types.DataTypes;
import scala.Tuple2;
import scala.collection.immutable.Seq;

/**
 * The {@link ListedTargets} of a symmetric join, in the same partitions and order. After its list,
 * each has what it needs to take neighbours itself: the ascending lists that it probes as a query,
 * and a bound on the distance of its last neighbour, from a search of its own list.
 */
final class BoundedTargets {
  private BoundedTargets() {}

  /** The rows, not yet computed. */
  static RDD<InternalRow> of(
      JoinTask task, RDD<InternalRow> listed, ListedTargets.Layout layout, ProbeRule probes) {
    Seq<Attribute> asking =
        RowShuffles.append(
            RowShuffles.append(task.queries(), "list", DataTypes.IntegerType),
            "probes",
            DataTypes.createArrayType(DataTypes.IntegerType, false));
    Seq<Attribute> columns = RowShuffles.append(asking, "bound", DataTypes.FloatType);
    JoinTask search =
        new JoinTask(
            task.parts().bringing(List.of()),
            asking,
            task.targets(),
            TargetScan.withScope(task, TargetScan.Scope.LISTS).source(),
            task.metrics().sharingDistances(listed.context()));
    List<CellRdd.Share> eachWithItself =
        IntStream.range(0, layout.partitions())
            .mapToObj(i -> new CellRdd.Span(i, i + 1))
            .map(span -> new CellRdd.Share(span, span))
            .toList();
    CellRdd.Work work =
        cell -> {
          UnsafeProjection binary = Projections.toBinary(columns);
          return new FlatIterator<>(
              search.bounded(cell.withQueries(asQueries(task, cell, layout.lists(), probes))),
              row -> List.<InternalRow>of(binary.apply(row)).iterator());
        };
    JavaRDD<Tuple2<Integer, InternalRow>> bounded =
        new CellRdd(listed, listed, eachWithItself, work)
            .toJavaRDD()
            .map(row -> new Tuple2<>(TaskContext.getPartitionId(), row.copy()));
    return RowShuffles.shuffle(bounded, columns.size(), layout.partitions()).rdd();
  }

  /** A block hands out its queries by list, so they keep their order. Rare keys need no bound. */
  private static Iterator<InternalRow> asQueries(
      JoinTask task, Cell cell, InvertedLists lists, ProbeRule probes) {
    return new FlatIterator<>(
        new Router(
            cell.queries(), SideReader.ofTargets(task), lists, batch -> lists.probe(batch, probes)),
        target -> {
          int own = target.lists()[0];
          Arrays.sort(target.lists());
          int[] searched = lists.isClustered(target.keyed().key()) ? new int[] {own} : new int[0];
          Object[] added = {
            own,
            UnsafeArrayData.fromPrimitiveArray(target.lists()),
            UnsafeArrayData.fromPrimitiveArray(searched),
            own
          };
          InternalRow row = new JoinedRow(target.keyed().row(), new GenericInternalRow(added));
          return List.of(row).iterator();
        });
  }
}
