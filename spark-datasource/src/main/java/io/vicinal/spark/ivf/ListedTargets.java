package io.vicinal.spark.ivf;

import io.vicinal.spark.neighbors.FlatIterator;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.scan.SideReader;
import java.io.Serializable;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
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
 * The targets in the order of their lists, each with two more columns: the number of its list, and
 * its {@link #order}. Within a list, equal keys are together, or, in a k-means list, equal vectors.
 *
 * <p>They are shuffled by range of lists, sorted, and written to a second shuffle, from which each
 * block of queries reads them without sorting again. A <em>shard</em> is a span of partitions that
 * one task reads.
 */
record ListedTargets(RDD<InternalRow> rows, Seq<Attribute> columns, Layout layout) {
  private static final double PARTITION_BYTES = 64 << 20;

  /** Where lists lie. Each shard has equally many partitions. */
  record Layout(BroadcastLists broadcast, int shards, int partitions) implements Serializable {
    private static final long serialVersionUID = 1L;

    InvertedLists lists() {
      return broadcast.value();
    }

    int partitionOf(int list) {
      return lists().range(list, partitions);
    }

    int shardOf(int list) {
      return partitionOf(list) / (partitions / shards);
    }
  }

  static ListedTargets of(
      JoinTask task, ShuffledSide targets, InvertedLists lists, IvfSettings settings) {
    int shards = (int) Math.max(1, Math.ceil((double) targets.bytes() / settings.shardBytes()));
    double wanted = Math.max(settings.tasks(), targets.bytes() / PARTITION_BYTES);
    int partitions = shards * (int) Math.ceil(wanted / shards);
    Layout layout =
        new Layout(new BroadcastLists(targets.rows().context(), lists), shards, partitions);
    Seq<Attribute> listed = RowShuffles.append(task.targets(), "list", DataTypes.IntegerType);
    Seq<Attribute> columns = RowShuffles.append(listed, "order", DataTypes.LongType);
    int width = columns.size();
    JavaRDD<Tuple2<Integer, InternalRow>> assigned =
        targets.rows().toJavaRDD().mapPartitions(rows -> assign(task, layout, columns, rows));
    JavaRDD<Tuple2<Integer, InternalRow>> sorted =
        RowShuffles.shuffle(assigned, width, partitions)
            .mapPartitions(
                rows -> RowShuffles.sort(rows, columns, row -> row.getLong(width - 1), List.of()))
            .map(row -> new Tuple2<>(TaskContext.getPartitionId(), row.copy()));
    return new ListedTargets(RowShuffles.shuffle(sorted, width, partitions).rdd(), columns, layout);
  }

  private static Iterator<Tuple2<Integer, InternalRow>> assign(
      JoinTask task, Layout layout, Seq<Attribute> columns, Iterator<InternalRow> rows) {
    UnsafeProjection binary = Projections.toBinary(columns);
    return new FlatIterator<>(
        new Router(rows, SideReader.ofTargets(task), layout.lists(), layout.lists()::assign),
        target -> {
          if (target.lists().length == 0) {
            return Collections.emptyIterator();
          }
          int list = target.lists()[0];
          KeyedRow keyed = target.keyed();
          InternalRow added = new GenericInternalRow(new Object[] {list, order(list, keyed)});
          InternalRow row = binary.apply(new JoinedRow(keyed.row(), added)).copy();
          return List.of(new Tuple2<>(layout.partitionOf(list), row)).iterator();
        });
  }

  /** What the targets are sorted by. It nearly always tells the vectors of a k-means list apart. */
  static long order(int list, KeyedRow target) {
    return (long) list << Integer.SIZE | Integer.toUnsignedLong(hash(target));
  }

  static int listOf(long order) {
    return (int) (order >> Integer.SIZE);
  }

  /** Not {@code Arrays.hashCode}: whole numbers as floats differ in their high bits only. */
  private static int hash(KeyedRow target) {
    return target.vector().length == 0
        ? target.key().hashCode()
        : UnsafeArrayData.fromPrimitiveArray(target.vector()).hashCode();
  }
}
