package io.vicinal.spark.ivf;

import io.vicinal.core.join.NearestLists;
import io.vicinal.core.join.ProbeRule;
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
 * The targets in the order of their lists, each with three more columns: the number of its list,
 * its {@link NearestLists} or null, and its {@link #order}. Within a list, equal keys are together,
 * or, in a k-means list, equal vectors.
 *
 * <p>They are shuffled by range of lists, sorted, and written to a second shuffle, from which each
 * block of queries reads them without sorting again. A <em>shard</em> is a span of partitions that
 * one task reads.
 */
record ListedTargets(RDD<InternalRow> rows, Seq<Attribute> columns, Layout layout, Ranks ranks) {
  private static final double PARTITION_BYTES = 64 << 20;

  /**
   * Whether the targets keep their {@link NearestLists}, to serve as the queries of a self-join.
   */
  enum Ranks {
    KEPT,
    DROPPED
  }

  /** Where lists lie. Each shard has equally many partitions. */
  record Layout(BroadcastLists broadcast, int shards, int partitions) implements Serializable {
    private static final long serialVersionUID = 1L;

    InvertedLists lists() {
      return broadcast.value();
    }

    int partitionOf(int list) {
      return lists().range(list, partitions);
    }

    Layout inOneShard() {
      return new Layout(broadcast, 1, partitions);
    }

    int shardOf(int list) {
      return partitionOf(list) / (partitions / shards);
    }
  }

  static ListedTargets of(
      JoinTask task, ShuffledSide targets, InvertedLists lists, IvfSettings settings, Ranks ranks) {
    int shards = settings.shards(targets.bytes());
    double wanted =
        settings.tasks()
            * Math.max(1, Math.ceil(targets.bytes() / PARTITION_BYTES / settings.tasks()));
    int partitions = shards * (int) Math.ceil(wanted / shards);
    Layout layout =
        new Layout(new BroadcastLists(targets.rows().context(), lists), shards, partitions);
    Seq<Attribute> listed = RowShuffles.append(task.targets(), "list", DataTypes.IntegerType);
    Seq<Attribute> ranked =
        RowShuffles.append(
            listed, "nearest", DataTypes.createArrayType(DataTypes.IntegerType, false));
    Seq<Attribute> columns = RowShuffles.append(ranked, "order", DataTypes.LongType);
    int width = columns.size();
    JavaRDD<Tuple2<Integer, InternalRow>> assigned =
        targets
            .rows()
            .toJavaRDD()
            .mapPartitions(rows -> assign(task, layout, ranks, columns, rows));
    JavaRDD<Tuple2<Integer, InternalRow>> sorted =
        RowShuffles.shuffle(assigned, width, partitions)
            .mapPartitions(
                rows -> RowShuffles.sort(rows, columns, row -> row.getLong(width - 1), List.of()))
            .map(row -> new Tuple2<>(TaskContext.getPartitionId(), row.copy()));
    return new ListedTargets(
        RowShuffles.shuffle(sorted, width, partitions).rdd(), columns, layout, ranks);
  }

  /** Whether these rows can be the queries under a rule. */
  boolean canProbe(ProbeRule rule) {
    return ranks == Ranks.KEPT && NearestLists.suffice(rule);
  }

  /** The {@link NearestLists} of one of these rows, if they are kept. */
  static int[] nearestLists(InternalRow listed) {
    return listed.getArray(listed.numFields() - 2).toIntArray();
  }

  private static Iterator<Tuple2<Integer, InternalRow>> assign(
      JoinTask task,
      Layout layout,
      Ranks ranks,
      Seq<Attribute> columns,
      Iterator<InternalRow> rows) {
    InvertedLists lists = layout.lists();
    boolean keeps = ranks == Ranks.KEPT;
    UnsafeProjection binary = Projections.toBinary(columns);
    return new FlatIterator<>(
        new Router(rows, SideReader.ofTargets(task), lists, keeps ? lists::nearest : lists::assign),
        target -> {
          if (target.lists().length == 0) {
            return Collections.emptyIterator();
          }
          int list = keeps ? lists.assignByNearest(target.lists()) : target.lists()[0];
          KeyedRow keyed = target.keyed();
          InternalRow added = new GenericInternalRow(3);
          added.setInt(0, list);
          if (keeps) {
            added.update(1, UnsafeArrayData.fromPrimitiveArray(target.lists()));
          }
          added.setLong(2, order(list, keyed));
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
