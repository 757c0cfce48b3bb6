package io.vicinal.spark.ivf;

import io.vicinal.core.join.ProbeRule;
import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.FlatIterator;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.PartialRows;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.scan.SideReader;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import scala.Tuple2;
import scala.collection.immutable.Seq;

/**
 * Joins queries with {@link ListedTargets}.
 *
 * <p>With one shard, the queries stay where they are. With more, a query is shuffled once to each
 * shard that has some of its lists, and the {@link PartialRows} are merged. A busy shard is split:
 * several tasks read it, each for some of its queries. Where a row goes depends on its content
 * alone, so any task can be run again.
 *
 * <p>In a <em>symmetric</em> self-join, the {@link BoundedTargets} also find neighbours among the
 * queries that probe them. These are more partial rows, so even one shard needs the merge.
 */
final class IvfJoin implements Serializable {
  private static final long serialVersionUID = 1L;

  /** A task may have so many times the mean work before ranking twice would be faster. */
  private static final double MOST_SKEW = 1.3;

  private final JoinTask task;
  private final ListedTargets.Layout layout;
  private final ProbeRule probes;

  /** For each shard and the end, the number of its first task. */
  private final int[] firstTasks;

  private enum Round {
    PROBE,
    /** The queries are listed targets, which know their nearest lists. */
    PROBE_RANKED,
    PROBE_BOTH_WAYS,
    RESCAN
  }

  /** A join with so many tasks for each shard. */
  IvfJoin(JoinTask task, ListedTargets.Layout layout, ProbeRule probes, int[] splits) {
    this.task = task;
    this.layout = layout;
    this.probes = probes;
    this.firstTasks = new int[splits.length + 1];
    for (int shard = 0; shard < splits.length; shard++) {
      firstTasks[shard + 1] = firstTasks[shard] + splits[shard];
    }
  }

  /**
   * Whether a query whose lists give it fewer than k neighbours is compared with all targets. With
   * a greatest distance it is not, since that would be most queries.
   */
  static boolean rescans(NearestSpec spec) {
    return !spec.hasMaxDistance();
  }

  /** The joined rows. */
  RDD<InternalRow> rows(RDD<InternalRow> queries, RDD<InternalRow> targets) {
    return oneWay(queries, targets, Round.PROBE);
  }

  /** The joined rows of a self-join whose targets {@link ListedTargets#canProbe}. */
  RDD<InternalRow> selfJoinedRows(RDD<InternalRow> targets) {
    return oneWay(targets, targets, Round.PROBE_RANKED);
  }

  /** Whether {@link #selfJoinedRows} loads the tasks evenly. In one shard, they get whole lists. */
  boolean balancesSelfJoin(RDD<InternalRow> targets) {
    double[] pairs = layout.lists().pairsByRange(layout.partitions());
    double most = MOST_SKEW * Arrays.stream(pairs).sum() / tasks();
    return layout.shards() > 1
        || IntStream.range(0, tasks())
            .mapToObj(part -> CellRdd.Span.part(part, tasks(), targets))
            .allMatch(span -> Arrays.stream(pairs, span.from(), span.to()).sum() <= most);
  }

  private RDD<InternalRow> oneWay(RDD<InternalRow> queries, RDD<InternalRow> targets, Round round) {
    return layout.shards() == 1
        ? inPlace(queries, targets, cell -> joined(cell, round))
        : mergedRows(queries, targets, round);
  }

  /** The joined rows of a join that has no {@link Symmetry#obstacle}. */
  RDD<InternalRow> symmetricRows(RDD<InternalRow> queries, RDD<InternalRow> targets) {
    RDD<InternalRow> bounded = BoundedTargets.of(task, targets, layout, probes);
    return mergedRows(queries, bounded, Round.PROBE_BOTH_WAYS);
  }

  private RDD<InternalRow> mergedRows(
      RDD<InternalRow> queries, RDD<InternalRow> targets, Round first) {
    JoinTask join = task; // The merges need no centroids.
    JavaRDD<InternalRow> probed = partialRows(queries.toJavaRDD(), targets, first);
    if (!rescans(join.parts().spec()) || layout.lists().clusters() == 0) {
      return merged(join, probed).rdd();
    }
    JavaRDD<InternalRow> incomplete =
        probed.mapPartitions(rows -> PartialRows.incompleteQueries(rows, join));
    return probed
        .mapPartitions(rows -> PartialRows.mergeComplete(rows, join))
        .union(merged(join, partialRows(incomplete, targets, Round.RESCAN)))
        .rdd();
  }

  private int tasks() {
    return firstTasks[layout.shards()];
  }

  /** The joined rows of a cell that has all targets. */
  Iterator<InternalRow> joinInPlace(Cell cell) {
    return joined(cell, Round.PROBE);
  }

  private Iterator<InternalRow> joined(Cell cell, Round round) {
    TargetScan.Scope scope =
        rescans(task.parts().spec()) ? TargetScan.Scope.LISTS_THEN_ALL : TargetScan.Scope.LISTS;
    return TargetScan.withScope(task, scope).joined(probing(cell, round));
  }

  private CellRdd inPlace(RDD<InternalRow> queries, RDD<InternalRow> targets, CellRdd.Work work) {
    return CellRdd.grid(queries, Math.min(tasks(), queries.getNumPartitions()), targets, 1, work);
  }

  private Cell probing(Cell cell, Round round) {
    return cell.withQueries(
        new FlatIterator<>(
            route(cell.queries(), round),
            query -> List.of(withLists(query, query.lists(), round)).iterator()));
  }

  private static JavaRDD<InternalRow> merged(JoinTask task, JavaRDD<InternalRow> partial) {
    return partial.mapPartitions(
        rows -> PartialRows.merge(rows, task.parts(), task.queries(), task.metrics().rows()));
  }

  /** What the shards find, sorted by query. */
  private JavaRDD<InternalRow> partialRows(
      JavaRDD<InternalRow> queries, RDD<InternalRow> targets, Round round) {
    int tasks = tasks();
    JoinTask scan = TargetScan.withScope(task, TargetScan.Scope.LISTS);
    Seq<Attribute> columns = PartialRows.columns(task.parts());
    CellRdd.Work work =
        round == Round.PROBE_BOTH_WAYS
            ? cell ->
                RowShuffles.withAside(
                    columns, aside -> TargetScan.partialBothWays(scan, cell, aside))
            : cell -> scan.partial(cell, scan.metrics().partialRows());
    CellRdd cells =
        layout.shards() == 1 && round != Round.RESCAN
            ? inPlace(queries.rdd(), targets, cell -> work.rows(probing(cell, round)))
            : inShards(queries, targets, round, work);
    JavaRDD<Tuple2<Integer, InternalRow>> found =
        cells
            .toJavaRDD()
            .map(row -> new Tuple2<>(Math.floorMod(PartialRows.hash(row), tasks), row.copy()));
    return RowShuffles.shuffle(found, columns.size(), tasks)
        .mapPartitions(
            rows -> RowShuffles.sort(rows, columns, PartialRows::hash, PartialRows.order(columns)));
  }

  private CellRdd inShards(
      JavaRDD<InternalRow> queries, RDD<InternalRow> targets, Round round, CellRdd.Work work) {
    JavaRDD<InternalRow> sent =
        RowShuffles.shuffle(
            queries.mapPartitions(rows -> send(rows, round)), task.queries().size() + 2, tasks());
    List<CellRdd.Share> shares = new ArrayList<>();
    for (int shard = 0; shard < layout.shards(); shard++) {
      CellRdd.Span span = CellRdd.Span.part(shard, layout.shards(), targets);
      for (int i = firstTasks[shard]; i < firstTasks[shard + 1]; i++) {
        shares.add(new CellRdd.Share(new CellRdd.Span(i, i + 1), span));
      }
    }
    return new CellRdd(sent.rdd(), targets, shares, work);
  }

  private Iterator<Tuple2<Integer, InternalRow>> send(Iterator<InternalRow> queries, Round round) {
    DataType lists = DataTypes.createArrayType(DataTypes.IntegerType, false);
    Seq<Attribute> probing = RowShuffles.append(task.queries(), "lists", lists);
    UnsafeProjection binary =
        Projections.toBinary(RowShuffles.append(probing, "best", DataTypes.IntegerType));
    return new FlatIterator<>(route(queries, round), query -> copies(query, round, binary));
  }

  /** One for each shard of the query. Without lists it goes to any, for an outer join keeps it. */
  private Iterator<Tuple2<Integer, InternalRow>> copies(
      Router.Routed query, Round round, UnsafeProjection binary) {
    int hash = query.keyed().row().hashCode();
    int[] lists = query.lists().clone();
    Arrays.sort(lists);
    List<Tuple2<Integer, InternalRow>> copies = new ArrayList<>();
    int from = 0;
    do {
      int shard =
          lists.length == 0 ? Math.floorMod(hash, layout.shards()) : layout.shardOf(lists[from]);
      int to = from;
      while (to < lists.length && layout.shardOf(lists[to]) == shard) {
        to++;
      }
      InternalRow row = withLists(query, Arrays.copyOfRange(lists, from, to), round);
      int split = Math.floorMod(hash, firstTasks[shard + 1] - firstTasks[shard]);
      copies.add(new Tuple2<>(firstTasks[shard] + split, binary.apply(row).copy()));
      from = to;
    } while (from < lists.length);
    return copies.iterator();
  }

  private Iterator<Router.Routed> route(Iterator<InternalRow> queries, Round round) {
    InvertedLists lists = layout.lists();
    SideReader reader = SideReader.ofQueries(task);
    if (round == Round.PROBE_RANKED) {
      return new FlatIterator<>(
          queries,
          listed -> {
            KeyedRow row =
                new KeyedRow(
                    reader.binary(listed).copy(), reader.key(listed).copy(), KeyedRow.NO_VECTOR);
            int[] probed = lists.probeByNearest(ListedTargets.nearestLists(listed), probes);
            return List.of(new Router.Routed(row, probed)).iterator();
          });
    }
    return new Router(
        queries,
        reader,
        lists,
        batch -> round == Round.RESCAN ? lists.all(batch) : lists.probe(batch, probes));
  }

  /** A query as {@link TargetScan.Scope#LISTS} wants it. */
  private InternalRow withLists(Router.Routed query, int[] lists, Round round) {
    InternalRow added = new GenericInternalRow(2);
    if (round != Round.RESCAN && layout.lists().isClustered(query.keyed().key())) {
      added.update(0, UnsafeArrayData.fromPrimitiveArray(lists));
      added.setInt(1, lists.length == 0 ? 0 : query.lists()[0]);
    }
    return new JoinedRow(query.keyed().row(), added);
  }
}
