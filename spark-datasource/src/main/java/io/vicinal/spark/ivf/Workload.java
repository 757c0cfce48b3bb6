package io.vicinal.spark.ivf;

import io.vicinal.core.join.IvfCosts;
import java.util.Arrays;
import java.util.OptionalDouble;

/** The CPU seconds that the queries will cost in each shard, estimated from a sample. */
final class Workload {
  /** A task that runs longer loses much when its executor is lost. */
  private static final double LONGEST_TASK = 60;

  /** A query goes to each of its shards, and from there through a sort to the merge. */
  private static final int SHUFFLES_OF_A_VISIT = 3;

  private final ListedTargets.Layout layout;
  private final IvfCosts costs;
  private final OptionalDouble blocks;
  private final double[] seconds;
  private double visits;

  /**
   * Starts without work.
   *
   * @param blocks about how many blocks the queries fill; empty if the shards must stay
   */
  Workload(ListedTargets.Layout layout, IvfCosts costs, OptionalDouble blocks) {
    this.blocks = blocks;
    this.layout = layout;
    this.costs = costs;
    this.seconds = new double[layout.shards()];
  }

  /** The same work, to which more can be added apart. */
  Workload copy() {
    Workload copy = new Workload(layout, costs, blocks);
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
      for (int shard : Arrays.stream(lists).map(layout::shardOf).distinct().toArray()) {
        seconds[shard] += costs.shuffle(SHUFFLES_OF_A_VISIT * queries);
        visits += queries;
      }
    }
  }

  /**
   * Returns this work, or the same work in one shard if that is cheaper. Shards spare each block of
   * queries most of the targets, but copy each query for each shard that it visits.
   *
   * @param tasks how many tasks run at a time
   */
  Workload cheapest(int tasks) {
    if (blocks.isEmpty()) {
      return this;
    }
    Workload whole = new Workload(layout.inOneShard(), costs, blocks);
    whole.seconds[0] = seconds() - costs.shuffle(SHUFFLES_OF_A_VISIT * visits);
    return whole.secondsWithPasses(tasks) < secondsWithPasses(tasks) ? whole : this;
  }

  /**
   * Adds the reading of targets where the shards are a choice. Each block reads the targets of its
   * shard, and each task has one block at least.
   */
  double secondsWithPasses(int tasks) {
    if (blocks.isEmpty()) {
      return seconds();
    }
    double copies = Math.max(1, visits / costs.queries());
    double passes = Math.max(copies * blocks.orElseThrow(), Arrays.stream(splits(tasks)).sum());
    return seconds() + costs.pass(passes * costs.targets() / layout.shards());
  }

  ListedTargets.Layout layout() {
    return layout;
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
