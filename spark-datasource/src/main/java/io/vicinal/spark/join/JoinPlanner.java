package io.vicinal.spark.join;

import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.CaseClasses;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinKeys;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec.QueryVector;
import io.vicinal.spark.neighbors.index.IndexSearch;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Repartition;
import org.apache.spark.sql.catalyst.plans.physical.Partitioning;
import org.apache.spark.sql.catalyst.plans.physical.RoundRobinPartitioning;
import org.apache.spark.sql.catalyst.plans.physical.SinglePartition$;
import org.apache.spark.sql.execution.ProjectExec;
import org.apache.spark.sql.execution.SortExec;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.exchange.REPARTITION_BY_NUM$;
import org.apache.spark.sql.execution.exchange.ShuffleExchangeExec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the physical plan of a k-NN join, with the shuffles that its strategy needs.
 *
 * <p>The shuffles are by number, which Spark leaves as they are: by their bytes it would take the
 * queries of an hour's work for those of one task. The targets of a scan are shuffled even to one
 * partition, so that they are computed once and all blocks of queries see the same rows. Those of a
 * partitioned scan are computed for each block, of which it mostly has one.
 */
final class JoinPlanner {
  private static final Logger logger = LoggerFactory.getLogger(JoinPlanner.class);

  private final NearestJoin join;
  private final Function<LogicalPlan, SparkPlan> later;
  private final int tasks;
  private final IndexAccess access;
  private final JoinCosts costs;
  private final Choice choice;

  JoinPlanner(NearestJoin join, SparkSession session, Function<LogicalPlan, SparkPlan> later) {
    if (!join.queries().outputSet().intersect(join.targets().outputSet()).isEmpty()) {
      throw new IllegalStateException("both sides of a k-NN join have the same column:\n" + join);
    }
    this.join = join;
    this.later = later;

    IndexAccess found = IndexAccess.of(join);
    this.costs = JoinCosts.of(join, found);
    this.access = found instanceof IndexAccess.Open open ? sparingNodes(open, join, costs) : found;
    this.tasks = NearestSettings.tasks(session, costs.largerSide());
    this.choice = Choice.of(join, access, costs, tasks);
  }

  /** Has the executors search a shared collection's segments, where that is worth it. */
  private static IndexAccess sparingNodes(
      IndexAccess.Open open, NearestJoin join, JoinCosts costs) {
    if (!(open.index() instanceof CollectionIndex nodes) || open.parts().spec().rerank() != null) {
      return open;
    }
    return nodes
        .inStore(join.hint(), costs.search(nodes, join.parts().spec().mode()))
        .map(segments -> new IndexAccess.Open(segments, open.parts()))
        .orElse(open);
  }

  SparkPlan plan() {
    logger.info("k-NN join {}: {}", join.parts(), choice);
    if (choice.strategy().isCalibrated()) {
      return ivf();
    }
    NearestJoinExec cells =
        access instanceof IndexAccess.Open open && !choice.strategy().isScan()
            ? search(open)
            : scan();
    return choice.strategy().isPartitioned()
        ? NearestMergeExec.of(cells, join.queryColumns(), join.parts())
        : cells;
  }

  private NearestJoinExec search(IndexAccess.Open open) {
    TargetIndex.Placement placement =
        open.parts().spec().rerank() != null && open.index() instanceof CollectionIndex nodes
            ? nodes.placeReranked()
            : open.index().place(choice.strategy(), tasks);
    SparkPlan queries = later.apply(join.queries());
    return NearestJoinExec.of(
        List.of(placement.queryParts().map(parts -> shuffled(queries, parts)).orElse(queries)),
        open.parts(),
        new IndexSearch(placement.location(), NearestSettings.search(open)),
        choice);
  }

  private NearestJoinExec scan() {
    SparkPlan queries = queriesToShuffle();
    SparkPlan targets = inRunsOfKeys(later.apply(join.targets()));
    List<SparkPlan> sides =
        choice.strategy().isPartitioned()
            ? List.of(shuffled(queries, costs.travellingParts(tasks)), targets)
            : List.of(shuffled(queries, costs.scanParts(tasks)), shuffled(targets, 1));
    return NearestJoinExec.of(sides, join.parts(), targetScan(TargetScan.Scope.ALL), choice);
  }

  /** Both sides are read several times, so they are computed once, with their vectors. */
  private SparkPlan ivf() {
    JoinParts parts = join.parts();
    SparkPlan queries = queriesToShuffle();
    Expression vector = parts.query();
    if (!(vector instanceof Attribute)) {
      Alias computed = Aliases.of(vector, vector.sql());
      queries =
          new ProjectExec(Seqs.concat(Seqs.toList(queries.output()), List.of(computed)), queries);
      vector = computed.toAttribute();
      parts = parts.with(QueryVector.PRUNED);
    }
    return NearestJoinExec.of(
        List.of(
            shuffled(queries, JoinCosts.sampledParts(costs.queries(), tasks)),
            shuffled(later.apply(join.targets()), JoinCosts.sampledParts(costs.targets(), tasks))),
        new JoinParts(
            Seqs.of(vector, parts.target(), parts.condition()),
            parts.neighbor(),
            parts.spec().withRecallTarget(NearestSettings.recallTarget(join))),
        targetScan(TargetScan.Scope.LISTS),
        choice);
  }

  /** Who has dealt the queries out for a cross product's sake need not have them shuffled twice. */
  private SparkPlan queriesToShuffle() {
    return later.apply(
        join.queries() instanceof Repartition dealt && dealt.shuffle()
            ? dealt.child()
            : join.queries());
  }

  private TargetScan targetScan(TargetScan.Scope scope) {
    return new TargetScan(NearestSettings.blockMegabytes(join.conf(), choice.strategy()), scope);
  }

  private SparkPlan inRunsOfKeys(SparkPlan targets) {
    List<Expression> keys = JoinKeys.of(join.parts().condition(), join.queryColumns()).targets();
    return keys.isEmpty() ? targets : new SortExec(Plans.ascending(keys), false, targets, 0);
  }

  private static SparkPlan shuffled(SparkPlan rows, int parts) {
    Partitioning evenly = parts == 1 ? SinglePartition$.MODULE$ : new RoundRobinPartitioning(parts);
    return CaseClasses.create(ShuffleExchangeExec.class, evenly, rows, REPARTITION_BY_NUM$.MODULE$);
  }
}
