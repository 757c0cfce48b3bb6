package io.vicinal.spark.ivf;

import io.vicinal.core.join.IvfCosts;
import java.util.Arrays;

/** The CPU seconds that the queries will cost in each shard, estimated from a sample. */
final class Workload {
  /** A task that runs longer loses much when its executor is lost. */
  private static final double LONGEST_TASK = 60;

  private final ListedTargets.Layout layout;
  private final IvfCosts costs;
  private final double[] seconds;
  private double visits;

  Workload(ListedTargets.Layout layout, IvfCosts costs) {
    this.layout = layout;
    this.costs = costs;
    this.seconds = new double[layout.shards()];
  }

  /** The same work, to which more can be added apart. */
  Workload copy() {
    Workload copy = new Workload(layout, costs);
    System.arraycopy(seconds, 0, copy.seconds, 0, seconds.length);
    copy.visits = visits;
    return copy;
  }

  /** Adds so many queries that each spend so many seconds in some lists. */
  void add(double queries, int[] lists, double each) {
    double rows = Arrays.stream(lists).mapToDouble(layout.lists()::size).sum() + lists.length;
    for (int list : lists) {
      seconds[layout.shardOf(list)] += queries * each * (layout.lists().size(list) + 1) / rows;
    }
    if (layout.shards() > 1) {
      // A query goes to each of its shards, and from there to the merge.
      for (int shard : Arrays.stream(lists).map(layout::shardOf).distinct().toArray()) {
        seconds[shard] += costs.shuffle(2 * queries);
        visits += queries;
      }
    }
  }

  double seconds() {
    return Arrays.stream(seconds).sum();
  }

  /** How many pairs of a query and a shard are shuffled. */
  double visits() {
    return visits;
  }

  /** For each shard the tasks that share its queries, if so many run at a time. */
  int[] splits(int tasks) {
    double all = seconds();
    double wanted = tasks * Math.ceil(all / tasks / LONGEST_TASK);
    return Arrays.stream(seconds)
        .mapToInt(own -> (int) Math.max(1, Math.round(wanted * own / all)))
        .toArray();
  }
}
