package io.vicinal.spark.ivf;

import io.vicinal.core.join.GraphCosts;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.core.join.ProbeRule;
import io.vicinal.core.join.SampledRecall;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.ivf.ListedTargets.Ranks;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinKeys;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/**
 * Plans an approximate join from its rows, on the driver. Three jobs sample the queries, sample the
 * targets, and find the true neighbours of the sampled queries. After each, the exact scan takes
 * over if it is the better choice; the last word is the {@link Calibration}'s.
 */
public final class IvfPlanner {
  /** The driver holds so many neighbours of each sampled query. */
  public static final int MOST_NEIGHBORS = 1000;

  /** Training pays soonest for long vectors, so this stands in while the dimension is unknown. */
  private static final int LARGE_DIMENSION = 4096;

  /** What real embeddings need for recall 0.95, until the sample tells. */
  private static final int USUAL_PROBES = 40;

  private final JoinTask task;
  private final ShuffledSide queries;
  private final ShuffledSide targets;
  private final IvfSettings settings;

  /**
   * What was decided.
   *
   * @param rows of the join, not yet computed
   * @param reason for people who read a plan
   */
  public record Outcome(RDD<InternalRow> rows, String reason) {}

  /** A planner for a task whose source is a {@link TargetScan}. */
  public IvfPlanner(
      JoinTask task, ShuffledSide queries, ShuffledSide targets, IvfSettings settings) {
    this.task = task;
    this.queries = queries;
    this.targets = targets;
    this.settings = settings;
  }

  /** Whether lists may pay for sides of so many rows. */
  public static boolean mayPay(double queries, double targets) {
    return new IvfCosts(queries, targets, LARGE_DIMENSION).isWorthTraining();
  }

  /** The plan that estimates suggest before any job has run, and why. */
  public static String forecast(GraphCosts graphs, JoinKeys keys) {
    IvfCosts costs = graphs.sides();
    double exact = costs.compare(costs.queries() * costs.targets());
    String assumed =
        String.format(
            Locale.ROOT,
            "%.1f s for all pairs, assuming %.0f x %.0f rows of %d dimensions",
            exact,
            costs.queries(),
            costs.targets(),
            costs.dimension());
    if (!costs.isWorthTraining()) {
      return "exact scan, for training does not pay beside " + assumed;
    }
    int lists = costs.lists();
    int probes = Math.min(USUAL_PROBES, lists);
    double ivf = costs.queries() * costs.probe(lists, probes, costs.targets() * probes / lists);
    boolean graph = keys.isEmpty() && graphs.isWorthTrying(Math.min(ivf, exact));
    String scan = ivf < exact ? "ivf" : "exact scan";
    return String.format(
        Locale.ROOT,
        "%s, at %.1f s for %d of %d lists, %.1f s or more for graphs and %s",
        graph ? "hnsw" : scan,
        ivf,
        probes,
        lists,
        graphs.atBest(),
        assumed);
  }

  /** Runs the jobs, and notes the measured recall in the task's metrics. */
  public Outcome plan() {
    if (!isWorthTraining(
        new IvfCosts((double) queries.count(), (double) targets.count(), LARGE_DIMENSION))) {
      return tooSmall();
    }
    QuerySample asked = QuerySample.draw(task, queries);
    if (asked.queries().isEmpty()) {
      return tooSmall();
    }
    IvfCosts costs = new IvfCosts(asked.population(), (double) targets.count(), asked.dimension());
    if (!isWorthTraining(costs) || hasOnlyRareKeys(asked, costs)) {
      return tooSmall();
    }
    TargetSample sample = TargetSample.draw(task, targets, asked, costs.lists());
    InvertedLists lists = InvertedLists.train(task.parts().spec().metric(), asked, sample);
    ListedTargets listed = ListedTargets.of(task, targets, lists, settings, ranks(lists, costs));
    Workload work = new Workload(listed.layout(), costs, blocks(listed, asked));
    double exactSeconds = 0;
    for (Map.Entry<UnsafeRow, Double> key : asked.populationByKey().entrySet()) {
      double each = costs.compare(sample.population(key.getKey()) + 1);
      exactSeconds += key.getValue() * each;
      if (!lists.isClustered(key.getKey())) {
        work.add(key.getValue(), lists.allOf(key.getKey()), each);
      }
    }
    Candidate exact =
        new Candidate(
            "exact scan", exactSeconds, new SampledRecall().summary(), scan(listed.rows()));
    Outcome outcome =
        lists.clusters() == 0
            ? new Outcome(byKeys(listed, work), "exact scan, for no join key has enough targets")
            : new Calibration(task, queries.rows(), asked.clustered(lists), listed, costs, settings)
                .choose(exact, work, sample, queries.isSameAs(targets));
    boolean capped = costs.lists((int) (costs.targets() / sample.weight())) < costs.lists();
    String advice = "; more spark.driver.memory and maxResultSize would allow more lists";
    return new Outcome(outcome.rows(), outcome.reason() + (capped ? advice : ""));
  }

  /** The listed targets lack the rows without a vector, which an outer join needs as queries. */
  private Ranks ranks(InvertedLists lists, IvfCosts costs) {
    boolean areQueries =
        queries.isSameAs(targets)
            && task.keys().isEmpty()
            && !task.parts().spec().outer()
            && Symmetry.obstacle(task).isEmpty();
    boolean pays =
        settings.forced()
            ? settings.hint() == IvfSettings.Hint.LISTS
            : costs.isWorthKeepingRanks(lists.clusters());
    return areQueries && lists.clusters() > 0 && pays ? Ranks.KEPT : Ranks.DROPPED;
  }

  /** About how many blocks the queries fill; empty where there is no choice of shards. */
  private OptionalDouble blocks(ListedTargets listed, QuerySample asked) {
    if (listed.layout().shards() == 1 || settings.shardBytes().isPresent()) {
      return OptionalDouble.empty();
    }
    double vector = Float.BYTES * asked.dimension();
    boolean holdsVectorTwice = Seqs.toList(task.queries()).stream().allMatch(task::holds);
    double each =
        queries.rowBytes()
            + (holdsVectorTwice ? vector : 0)
            + task.parts().spec().k() * neighborBytes(vector);
    long block = TargetScan.blockBytes(task, queries.rows().context());
    return OptionalDouble.of(asked.population() * each / block);
  }

  /** A block holds all columns of a neighbour but for a vector that nothing else reads. */
  private double neighborBytes(double vector) {
    JoinParts parts = task.parts();
    boolean holdsVector =
        parts.brought().stream().anyMatch(parts.target().references()::contains)
            || parts.target().references().subsetOf(parts.condition().references());
    return Math.max(0, targets.rowBytes() - (holdsVector ? 0 : vector));
  }

  /** Several shards pay even then: a block of queries reads only the shard of its keys. */
  private boolean hasOnlyRareKeys(QuerySample asked, IvfCosts costs) {
    double mostPairs = Collections.max(asked.populationByKey().values()) * costs.targets();
    return !settings.forced()
        && settings.shards(targets.bytes()) == 1
        && !costs.isWorthTraining(mostPairs);
  }

  private boolean isWorthTraining(IvfCosts costs) {
    return settings.forced() ? costs.lists() > 0 : costs.isWorthTraining();
  }

  private RDD<InternalRow> byKeys(ListedTargets listed, Workload work) {
    return new IvfJoin(
            task,
            listed.layout(),
            ProbeRule.fixed(ProbeRule.LEAST_PROBES),
            work.splits(settings.tasks()))
        .rows(queries.rows(), listed.rows());
  }

  private Outcome tooSmall() {
    return new Outcome(
        scan(
            task.keys().isEmpty()
                ? targets.rows()
                : ListedTargets.of(task, targets, InvertedLists.hashed(), settings, Ranks.DROPPED)
                    .rows()),
        "exact scan, for training does not pay for "
            + queries.count()
            + " queries and "
            + targets.count()
            + " targets");
  }

  private RDD<InternalRow> scan(RDD<InternalRow> inRunsOfKeys) {
    RDD<InternalRow> rows = queries.rows();
    return CellRdd.grid(
        rows,
        rows.getNumPartitions(),
        inRunsOfKeys,
        1,
        TargetScan.withScope(task, TargetScan.Scope.ALL)::joined);
  }
}
