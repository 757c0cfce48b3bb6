package io.vicinal.spark.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.join.GraphCosts;
import io.vicinal.core.join.IvfCosts;
import io.vicinal.core.join.ProbeCalibration;
import io.vicinal.core.join.ReductionChoice;
import io.vicinal.core.join.SampledRecall;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.scan.TargetScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/**
 * Measures lists and graphs against the true neighbours of sampled queries, and takes the cheapest
 * plan that meets the recall target. On the driver, for one use.
 */
final class Calibration {
  /** A hint has lists trained that do not pay, and so it has a reduction tried. */
  private static final double HINTED_TRIAL_SECONDS = 0.5;

  /** The share of the time of lists that symmetry leaves at best, before its own costs. */
  private static final double LEAST_SYMMETRIC_SHARE = 0.25;

  /**
   * Symmetry must save this share of the time, as the estimate of its shuffles is rough. On
   * WordNet, 40 % of the probes give the same recall, but the bounds and the merge cost about as
   * much as 50 probes. A small {@code within} needs too few probes to gain.
   */
  private static final double LEAST_SYMMETRIC_GAIN = 0.1;

  /** The sizes of lists are estimates, so they must seem to hold more than a query needs. */
  private static final double LEAST_TARGETS_PER_NEIGHBOR = 2;

  private final JoinTask task;
  private final RDD<InternalRow> queries;
  private final QuerySample sample;
  private final ListedTargets listed;
  private final IvfCosts costs;
  private final IvfSettings settings;
  private final GroundTruth truth;

  /** For each sampled query the lists that it would probe, best first. */
  private final int[][] orders;

  private final List<String> notes = new ArrayList<>();

  /** The best way without a graph for a task that reads all targets. */
  private CellRdd.Work inPlace;

  /** How queries probe, and how many targets each meets. */
  private record Probing(Probes probes, double pairs, Optional<ReductionChoice.Chosen> reduced) {}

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
    this.orders = listed.layout().lists().rank(sample.queries(), IvfCosts.MOST_PROBES);
    this.inPlace = TargetScan.withScope(task, TargetScan.Scope.ALL)::joined;
  }

  /**
   * Notes the recall of the plan in the task's metrics.
   *
   * @param work of the queries whose keys are not clustered
   * @param selfJoin whether both sides have the same rows and columns
   */
  IvfPlanner.Outcome choose(
      Candidate exact, Workload work, TargetSample targets, boolean selfJoin) {
    Candidate withoutGraphs = scan(exact, work, targets, selfJoin);
    Candidate best =
        graphs(withoutGraphs.seconds())
            .filter(graphs ->
                settings.hint() == IvfSettings.Hint.HNSW
                    || graphs.seconds() < withoutGraphs.seconds())
            .orElse(withoutGraphs);
    SampledRecall.Summary recall = best.recall();
    if (recall.neighbors() > 0) {
      task.metrics().recalled(recall.found(), recall.neighbors(), recall.mean());
    }
    note(
        "all pairs take %.1f s; %d queries were sampled", exact.seconds(), sample.queries().size());
    return new IvfPlanner.Outcome(best.rows(), best.name() + ", for " + String.join("; ", notes));
  }

  /** The best of the exact scan, lists, and lists that are probed both ways. */
  private Candidate scan(Candidate exact, Workload work, TargetSample targets, boolean selfJoin) {
    ProbeCalibration calibration = truth.calibrate(orders);
    OptionalInt enough = calibration.probesFor(settings.recallTarget());
    if (enough.isEmpty()) {
      note("the sample does not show that lists reach the recall target");
      return exact;
    }
    Probes fixed = Probes.fixed(enough.getAsInt(), orders.length, calibration);
    Probes probes = byGaps(fixed).orElse(fixed);
    Workload sharded = work.copy();
    double pairs = addProbes(sharded, probes);
    Workload oneWay = sharded.cheapest(settings.tasks());
    Probing probing = new Probing(probes, pairs, reduction(targets, pairs));
    IvfJoin join = join(probing, oneWay);
    inPlace = join::joinInPlace;
    boolean ranksOnce = listed.canProbe(probes.rule()) && join.balancesSelfJoin(listed.rows());
    RDD<InternalRow> rows =
        ranksOnce ? join.selfJoinedRows(listed.rows()) : join.rows(queries, listed.rows());
    Candidate ivf = new Candidate("ivf", seconds(probing, oneWay), probes.recall(), rows);
    note(
        "%s of %d lists give %s",
        probes.figures(), listed.layout().lists().clusters(), ivf.figures());
    noteDetails(probing, oneWay);
    if (ranksOnce) {
      note("each row ranks the lists once");
    }
    Candidate best = settings.wantsLists() || ivf.seconds() < exact.seconds() ? ivf : exact;
    if (!allowsSymmetry(selfJoin)) {
      return best;
    }
    double mostSeconds =
        settings.hint() == IvfSettings.Hint.SYMMETRIC_LISTS
            ? Double.POSITIVE_INFINITY
            : (1 - LEAST_SYMMETRIC_GAIN) * best.seconds();
    Symmetry symmetry = new Symmetry(task, sample, listed, truth, orders);
    double added = symmetry.seconds(costs, Arrays.stream(oneWay.splits(settings.tasks())).sum());
    double atBest = added + LEAST_SYMMETRIC_SHARE * ivf.seconds();
    if (atBest >= mostSeconds) {
      note("symmetry, at %.1f s or more, is not worth a trial", atBest);
      return best;
    }
    Candidate symmetric = symmetric(symmetry, fixed.rule().most(), probing, work, added);
    return symmetric.seconds() < mostSeconds ? symmetric : best;
  }

  /**
   * Not with join keys, whose lists have no common unit, nor under dot, which ranks by no distance.
   * Nor where fewer probes could leave a query to an exact rescan, whose cost the sample does not
   * show.
   */
  private Optional<Probes> byGaps(Probes fixed) {
    NearestSpec spec = task.parts().spec();
    boolean rescans = IvfJoin.rescans(spec);
    boolean hasCondition = !Conjunctions.split(task.parts().condition()).isEmpty();
    if (!task.keys().isEmpty() || spec.metric() == Metric.DOT || (rescans && hasCondition)) {
      return Optional.empty();
    }
    float[][] gaps = listed.layout().lists().gaps(sample.queries(), fixed.rule().mostByGaps());
    return fixed
        .byGaps(truth, orders, gaps, settings.recallTarget())
        .filter(
            probes -> !rescans || fewestTargets(probes) >= LEAST_TARGETS_PER_NEIGHBOR * spec.k());
  }

  /** In the lists of any sampled query. */
  private double fewestTargets(Probes probes) {
    InvertedLists lists = listed.layout().lists();
    return IntStream.range(0, orders.length)
        .mapToDouble(query ->
            Arrays.stream(orders[query])
                .limit(probes.counts()[query])
                .mapToDouble(lists::size)
                .sum())
        .min()
        .orElse(0);
  }

  private boolean allowsSymmetry(boolean selfJoin) {
    boolean hinted = settings.hint() == IvfSettings.Hint.SYMMETRIC_LISTS;
    if (!hinted && (settings.forced() || !selfJoin)) {
      return false;
    }
    Optional<String> obstacle =
        selfJoin
            ? Symmetry.obstacle(task)
            : Optional.of("the sides do not read the same rows and columns");
    obstacle.ifPresent(reason -> note("symmetry does not apply, for %s", reason));
    return obstacle.isEmpty();
  }

  /** Both ways find no less than one way, so they never need more than its fixed probes. */
  private Candidate symmetric(
      Symmetry symmetry, int mostProbes, Probing oneWay, Workload sharded, double addedSeconds) {
    ProbeCalibration calibration = symmetry.calibrate(mostProbes);
    int enough = calibration.probesFor(settings.recallTarget()).orElse(mostProbes);
    Probes probes = Probes.fixed(Math.min(enough, mostProbes), orders.length, calibration);
    double pairs = addProbes(sharded, probes);
    Workload work = sharded.cheapest(settings.tasks());
    Probing probing =
        new Probing(
            probes,
            pairs,
            oneWay.reduced().flatMap(chosen -> chosen.without(oneWay.pairs() - pairs, costs)));
    Candidate symmetric =
        new Candidate(
            "symmetric ivf",
            seconds(probing, work) + addedSeconds,
            probes.recall(),
            join(probing, work).symmetricRows(queries, listed.rows()));
    note("with symmetry, %s lists give %s", probes.figures(), symmetric.figures());
    noteDetails(probing, work);
    return symmetric;
  }

  private IvfJoin join(Probing probing, Workload work) {
    JoinTask scan =
        probing
            .reduced()
            .map(chosen -> TargetScan.withReduction(task, chosen.reduction()))
            .orElse(task);
    return new IvfJoin(scan, work.layout(), probing.probes().rule(), work.splits(settings.tasks()));
  }

  private double seconds(Probing probing, Workload work) {
    double saved = probing.reduced().map(ReductionChoice.Chosen::savedSeconds).orElse(0.0);
    return work.secondsWithPasses(settings.tasks()) - saved * sample.population();
  }

  private void noteDetails(Probing probing, Workload work) {
    probing
        .reduced()
        .ifPresent(
            chosen -> note("they are compared in %d dimensions", chosen.reduction().dimension()));
    int shards = work.layout().shards();
    if (shards > 1) {
      note("a query visits %.1f of %d shards", work.visits() / costs.queries(), shards);
    }
  }

  /** Returns the mean number of targets that a query is compared with. */
  private double addProbes(Workload work, Probes probes) {
    InvertedLists lists = listed.layout().lists();
    double pairs = 0;
    for (int query = 0; query < orders.length; query++) {
      int[] all = lists.allOf(sample.queries().get(query).key());
      int[] probed =
          truth.needsRescan(query)
              ? all
              : Arrays.copyOf(orders[query], Math.min(probes.counts()[query], all.length));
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
    if (!task.keys().isEmpty() || !truth.isConclusive() || settings.wantsLists()) {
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
