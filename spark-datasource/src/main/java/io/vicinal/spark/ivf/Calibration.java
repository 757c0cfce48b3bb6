package io.vicinal.spark.ivf;

import io.vicinal.core.ivf.GraphCosts;
import io.vicinal.core.ivf.IvfCosts;
import io.vicinal.core.ivf.ProbeCalibration;
import io.vicinal.core.ivf.ReductionChoice;
import io.vicinal.core.ivf.SampledRecall;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.TargetScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/**
 * Measures lists and graphs against the true neighbours of sampled queries, and takes the cheapest
 * plan that meets the recall target. On the driver, for one use.
 */
final class Calibration {
  /** So many cost little beside ranking the centroids, and find pairs across a cell's border. */
  private static final int LEAST_PROBES = 3;

  /** A hint has lists trained that do not pay, and so it has a reduction tried. */
  private static final double HINTED_TRIAL_SECONDS = 0.5;

  private final JoinTask task;
  private final RDD<InternalRow> queries;
  private final QuerySample sample;
  private final ListedTargets listed;
  private final IvfCosts costs;
  private final IvfSettings settings;
  private final GroundTruth truth;
  private final List<String> notes = new ArrayList<>();

  /** The best way without a graph for a task that reads all targets. */
  private CellRdd.Work inPlace;

  /** Runs the job that finds the true neighbours. */
  Calibration(
      JoinTask task,
      RDD<InternalRow> queries,
      QuerySample sample,
      ListedTargets listed,
      IvfCosts costs,
      IvfSettings settings) {
    this.task = task;
    this.queries = queries;
    this.sample = sample;
    this.listed = listed;
    this.costs = costs;
    this.settings = settings;
    this.truth = GroundTruth.of(task, sample, listed);
    this.inPlace = task.scanning(TargetScan.Scope.ALL)::joined;
  }

  /**
   * Notes the recall of the plan in the task's metrics.
   *
   * @param work of the queries whose keys are not clustered
   */
  IvfPlanner.Outcome choose(Candidate exact, Workload work, TargetSample targets) {
    Candidate withoutGraphs = better(exact, lists(work, targets), IvfSettings.Hint.LISTS);
    Candidate best = better(withoutGraphs, graphs(withoutGraphs.seconds()), IvfSettings.Hint.HNSW);
    if (best.neighbors() > 0) {
      task.metrics().recalled(best.found(), best.neighbors());
    }
    note(
        "all pairs take %.1f s; %d queries were sampled", exact.seconds(), sample.queries().size());
    return new IvfPlanner.Outcome(best.rows(), best.name() + ", for " + String.join("; ", notes));
  }

  private Candidate better(Candidate best, Optional<Candidate> other, IvfSettings.Hint forOther) {
    return other
        .filter(one -> settings.hint() == forOther || one.seconds() < best.seconds())
        .orElse(best);
  }

  private Optional<Candidate> lists(Workload work, TargetSample targets) {
    InvertedLists lists = listed.layout().lists();
    int[][] orders = lists.rank(sample.queries(), IvfCosts.MOST_PROBES);
    ProbeCalibration calibration = truth.calibrate(orders);
    OptionalInt enough = calibration.probesFor(settings.recallTarget());
    if (enough.isEmpty()) {
      note("the sample does not show that lists reach the recall target");
      return Optional.empty();
    }
    int probes = Math.max(LEAST_PROBES, enough.getAsInt());
    Optional<ReductionChoice.Chosen> reduced = reduction(targets, addProbes(work, orders, probes));
    double saved = reduced.map(ReductionChoice.Chosen::savedSeconds).orElse(0.0);
    JoinTask scan = reduced.map(chosen -> task.reducing(chosen.reduction())).orElse(task);
    IvfJoin join = new IvfJoin(scan, listed.layout(), probes, work.splits(settings.tasks()));
    inPlace = join::joinInPlace;
    SampledRecall recall = calibration.recall(probes);
    Candidate ivf =
        new Candidate(
            "ivf",
            work.seconds() - saved * sample.population(),
            recall.found(),
            recall.neighbors(),
            join.rows(queries, listed.rows()));
    note("%d of %d lists give %s", probes, lists.clusters(), ivf.figures());
    reduced.ifPresent(
        chosen -> note("they are compared in %d dimensions", chosen.reduction().dimension()));
    int shards = listed.layout().shards();
    if (shards > 1) {
      note("a query visits %.1f of %d shards", work.visits() / costs.queries(), shards);
    }
    return Optional.of(ivf);
  }

  /** Returns the mean number of targets that a query is compared with. */
  private double addProbes(Workload work, int[][] orders, int probes) {
    InvertedLists lists = listed.layout().lists();
    double pairs = 0;
    for (int query = 0; query < orders.length; query++) {
      int[] all = lists.allOf(sample.queries().get(query).key());
      int[] probed =
          truth.needsRescan(query)
              ? all
              : Arrays.copyOf(orders[query], Math.min(probes, all.length));
      double rows = Arrays.stream(probed).mapToDouble(lists::size).sum();
      work.add(sample.weight(), probed, costs.probe(all.length, probed.length, rows));
      pairs += rows;
    }
    return pairs / orders.length;
  }

  /** Not with join keys: the axes of one key may not suit another. */
  private Optional<ReductionChoice.Chosen> reduction(TargetSample targets, double pairs) {
    if (!task.keys().isEmpty()) {
      return Optional.empty();
    }
    List<float[]> vectors = targets.byKey().values().iterator().next();
    ReductionChoice choice =
        new ReductionChoice(
            task.parts().spec().metric(), costs, vectors, targets.weight() * vectors.size());
    for (int query = 0; query < sample.queries().size(); query++) {
      choice.addQuery(sample.queries().get(query).vector(), truth.radius(query));
    }
    return choice.choose(pairs, settings.forced() ? HINTED_TRIAL_SECONDS : 0);
  }

  private Optional<Candidate> graphs(double otherSeconds) {
    if (!task.keys().isEmpty()
        || !truth.isConclusive()
        || settings.hint() == IvfSettings.Hint.LISTS) {
      return Optional.empty();
    }
    GraphCosts graphs = new GraphCosts(costs, task.parts().spec().k(), settings.tasks());
    double mostSeconds =
        settings.hint() == IvfSettings.Hint.HNSW ? Double.POSITIVE_INFINITY : otherSeconds;
    if (!graphs.isWorthTrying(mostSeconds)) {
      note("graphs, at %.1f s or more, are not worth a trial", graphs.atBest());
      return Optional.empty();
    }
    List<UnsafeRow> rows = sample.queries().stream().map(KeyedRow::row).toList();
    GraphJoin.Trial trial =
        new GraphJoin.Trial(rows, truth, graphs, settings.recallTarget(), mostSeconds);
    return new GraphJoin(task, queries, listed.rows(), trial).plan(inPlace, notes);
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency.
  private void note(String format, Object... values) {
    notes.add(String.format(Locale.ROOT, format, values));
  }
}
