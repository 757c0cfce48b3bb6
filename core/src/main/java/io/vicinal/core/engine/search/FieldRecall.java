package io.vicinal.core.engine.search;

import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchQuery;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Samples the queries of one vector field in a shard, and keeps what their last check has found.
 * Thread safe.
 *
 * <p>The next sample begins when searches have taken {@value #SEARCH_TIME_PER_CHECK} times as long
 * as that check. Where they are rare, it begins after {@value #TIME_PER_CHECK} times as long.
 */
final class FieldRecall {
  /** Gives a standard error of about 0.01 for k = 10 at a recall of 0.95. */
  static final int QUERIES = 128;

  static final int SEARCH_TIME_PER_CHECK = 25;
  static final int TIME_PER_CHECK = 1000;

  private static final int MOST_GOALS = 8;

  /** Deeper searches are not checked. */
  private static final int MOST_K = 1000;

  private final LongSupplier clock;
  private final Set<SearchQuery> queries = new LinkedHashSet<>();
  private final Set<RecallGoal> goals = new LinkedHashSet<>();
  private volatile Map<RecallGoal, ObservedRecall> observed;
  private long searchNanosOwed;
  private long resumesAt;

  /** Queries, and the goals that they came with. */
  record Sample(List<SearchQuery> queries, List<RecallGoal> goals) {}

  /**
   * One that samples at once.
   *
   * @param clock gives nanoseconds, as {@link System#nanoTime} does
   * @param earlier what checks have found before a restart
   */
  FieldRecall(LongSupplier clock, Map<RecallGoal, ObservedRecall> earlier) {
    this.clock = clock;
    this.observed = Map.copyOf(earlier);
  }

  Map<RecallGoal, ObservedRecall> observed() {
    return observed;
  }

  /**
   * A goal that was not checked gets the greatest finite widening of those with no higher target.
   */
  ObservedRecall observed(RecallGoal goal) {
    Map<RecallGoal, ObservedRecall> all = observed;
    ObservedRecall own = all.get(goal);
    if (own != null || all.isEmpty()) {
      return own == null ? ObservedRecall.NONE : own;
    }
    double widest =
        all.entrySet().stream()
            .filter(each -> each.getKey().target().recall() <= goal.target().recall())
            .mapToDouble(each -> each.getValue().widening())
            .filter(Double::isFinite)
            .max()
            .orElse(1);
    return new ObservedRecall(widest, OptionalDouble.empty());
  }

  /** The lowest recall that was found for a target, with any k. */
  OptionalDouble recall(SearchEffort.RecallTarget target) {
    return observed.entrySet().stream()
        .filter(each -> each.getKey().target().equals(target))
        .flatMapToDouble(each -> each.getValue().recall().stream())
        .min();
  }

  /** Notes a batch that took so long. Returns whether a sample waits for its check. */
  synchronized boolean record(List<? extends SearchQuery> batch, RecallGoal goal, long nanos) {
    searchNanosOwed = Math.max(0, searchNanosOwed - nanos);
    boolean isNew = !observed.containsKey(goal) && observed.size() < MOST_GOALS;
    if (goal.k() > MOST_K || (!isNew && searchNanosOwed > 0 && clock.getAsLong() - resumesAt < 0)) {
      return false;
    }
    if (goals.size() < MOST_GOALS) {
      goals.add(goal);
    }
    for (int i = 0; i < batch.size() && queries.size() < QUERIES; i++) {
      queries.add(batch.get(i));
    }
    return queries.size() == QUERIES;
  }

  /**
   * Checks the sample, if it is complete. A check that fails pauses the sampling too, but not for
   * long.
   */
  void check(Function<Sample, Map<RecallGoal, ObservedRecall>> check) {
    Sample sample = sample();
    if (sample.queries().size() < QUERIES) {
      return;
    }
    long start = clock.getAsLong();
    Map<RecallGoal, ObservedRecall> found = new HashMap<>();
    try {
      found.putAll(check.apply(sample));
    } finally {
      long nanos = clock.getAsLong() - start;
      int pause = found.size() < sample.goals().size() ? SEARCH_TIME_PER_CHECK : TIME_PER_CHECK;
      sample.goals().forEach(goal -> found.putIfAbsent(goal, observed(goal)));
      publish(found, nanos, pause * nanos);
    }
  }

  private synchronized Sample sample() {
    return new Sample(List.copyOf(queries), List.copyOf(goals));
  }

  private synchronized void publish(
      Map<RecallGoal, ObservedRecall> found, long nanos, long pauseNanos) {
    Map<RecallGoal, ObservedRecall> all = new HashMap<>(found);
    observed.forEach(
        (goal, earlier) -> {
          if (all.size() < MOST_GOALS) {
            all.putIfAbsent(goal, earlier);
          }
        });

    observed = Map.copyOf(all);

    queries.clear();
    goals.clear();
    searchNanosOwed += SEARCH_TIME_PER_CHECK * nanos;
    resumesAt = clock.getAsLong() + pauseNanos;
  }
}
