package io.vicinal.core.engine.recall;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchQuery;
import io.vicinal.core.index.IndexEffort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples the queries of one vector field in a shard, and keeps what their last check has found.
 * Thread safe, with one check at a time.
 *
 * <p>It looks at the queries in windows of {@value #WINDOW} distinct ones. Within the {@link
 * CheckBudget}:
 *
 * <ul>
 *   <li>A window is checked at once if it has a goal that was not checked on this kind of query, or
 *       whose check was on segments that have been replaced since.
 *   <li>A window that differs from the last sample outdates all checks. It may mix two kinds of
 *       query, so the next window is checked in its place. Until then, searches are widened as a
 *       precaution.
 *   <li>A full sample is checked as a routine. It is checked at once where a widening rests on a
 *       smaller sample, or has just grown by much.
 * </ul>
 *
 * <p>A change of the queries always restores the margins and takes the precaution, also during a
 * check and without a budget. So the recall after a change does not wait for a check, which in a
 * large shard takes many seconds.
 */
final class FieldRecall {
  static final int WINDOW = 32;

  /** A full sample. It gives a standard error of about 0.01 for k = 10 at a recall of 0.95. */
  static final int QUERIES = 128;

  /** The further widening between a change of the queries and its check. */
  static final double PRECAUTION = 2;

  private static final int MOST_GOALS = 8;

  /** Deeper searches are not checked. */
  private static final int MOST_K = 1000;

  private final LongSupplier clock;
  private volatile Map<RecallGoal, ObservedRecall> observed;
  private volatile boolean hasDrifted;

  // Guarded by this object's monitor. Each query has the distance of its nearest hit.
  private final CheckBudget budget;
  private final Map<DenseVector, Float> window = new LinkedHashMap<>();
  private final Map<DenseVector, Float> sampled = new LinkedHashMap<>();
  private final Set<RecallGoal> goals = new LinkedHashSet<>();
  private final Set<RecallGoal> upToDate = new HashSet<>();
  private @Nullable QueryDistribution lastChecked;
  private boolean needsFullSample;

  /** The searches that the present check has begun. */
  private int searchesOfCheck;

  /** The sample that waits for its check, or is being checked. */
  private volatile @Nullable Sample due;

  /** Queries, and the goals that they came with. */
  record Sample(List<DenseVector> queries, List<RecallGoal> goals) {
    boolean isFull() {
      return queries.size() >= QUERIES;
    }
  }

  /**
   * One that samples at once.
   *
   * @param clock gives nanoseconds, as {@link System#nanoTime} does
   * @param earlier what checks have found before a restart
   */
  FieldRecall(LongSupplier clock, Map<RecallGoal, ObservedRecall> earlier) {
    this.clock = clock;
    this.budget = new CheckBudget(clock);
    this.observed = Map.copyOf(earlier);
  }

  Map<RecallGoal, ObservedRecall> observed() {
    return observed;
  }

  /**
   * How to search for a goal now. A goal that was not checked gets the greatest finite widening of
   * those with no higher target.
   */
  ObservedRecall observed(RecallGoal goal) {
    ObservedRecall own = observed.get(goal);
    ObservedRecall known = own == null ? borrowed(goal) : own;
    return hasDrifted ? new ObservedRecall(PRECAUTION * known.widening(), known.recall()) : known;
  }

  private ObservedRecall borrowed(RecallGoal goal) {
    if (observed.isEmpty()) {
      return ObservedRecall.NONE;
    }
    double widest =
        observed.entrySet().stream()
            .filter(each -> each.getKey().target().recall() <= goal.target().recall())
            .mapToDouble(each -> each.getValue().widening())
            .map(widening -> Double.isFinite(widening) ? widening : RecallCheck.MOST_WIDENING)
            .max()
            .orElse(1);
    return new ObservedRecall(widest, Optional.empty());
  }

  /** The lowest recall that was found for an effort, with any k. */
  Optional<CheckedRecall> recall(IndexEffort effort) {
    return observed.entrySet().stream()
        .filter(each -> each.getKey().isOf(effort))
        .flatMap(each -> each.getValue().recall().stream())
        .reduce(CheckedRecall::lower);
  }

  /**
   * Notes a batch of dense queries that took so long. Returns whether a sample waits for its check.
   *
   * @param nearest gives the distance of the nearest hit of each query; infinite without a hit, and
   *     NaN if it says nothing about the query
   * @param checksDownload whether a check would read from object storage
   */
  synchronized boolean record(
      List<? extends SearchQuery> batch,
      IntToDoubleFunction nearest,
      RecallGoal goal,
      long nanos,
      boolean checksDownload) {
    budget.searched(batch.size(), nanos, checksDownload);
    int count = goal.k() > MOST_K ? 0 : Math.min(batch.size(), QUERIES);
    for (int i = 0; i < count; i++) {
      float distance = (float) nearest.applyAsDouble(i);
      if (!Float.isInfinite(distance)) {
        add((DenseVector) batch.get(i), distance, goal);
      }
    }
    return due != null;
  }

  private void add(DenseVector query, float distance, RecallGoal goal) {
    if (goals.size() < MOST_GOALS) {
      goals.add(goal);
    }
    window.put(query, distance);
    if (window.size() == WINDOW) {
      if (lastChecked != null && lastChecked.differsFrom(window)) {
        outdateChecks();
      } else if (due == null && budget.allowsUrgentCheck(sampled.size() + WINDOW)) {
        sampleWindow();
      }
      window.clear();
      if (sampled.isEmpty()) {
        goals.clear();
      }
    }
  }

  /** Outdates what was found for a goal, unless a later check has replaced it. */
  synchronized void outdate(RecallGoal goal, ObservedRecall found) {
    Map<RecallGoal, ObservedRecall> all = new HashMap<>(observed);
    if (all.replace(goal, found, found.outdated())) {
      observed = Map.copyOf(all);
      upToDate.remove(goal);
    }
  }

  private void outdateChecks() {
    Map<RecallGoal, ObservedRecall> withMargins = new HashMap<>(observed);
    withMargins.replaceAll((goal, old) -> old.outdated());
    observed = Map.copyOf(withMargins);
    hasDrifted = true;
    lastChecked = null;
    upToDate.clear();
    sampled.clear();
  }

  private void sampleWindow() {
    boolean isUrgent = upToDate.size() < MOST_GOALS && !upToDate.containsAll(goals);
    if (isUrgent || needsFullSample || budget.allowsRoutineCheck()) {
      sampled.putAll(window);
    }
    if (isUrgent || sampled.size() >= QUERIES) {
      lastChecked = new QueryDistribution(sampled);
      due = new Sample(List.copyOf(sampled.keySet()), List.copyOf(goals));
      sampled.clear();
    }
  }

  /**
   * Checks the sample that waits, if there is one. A check that throws or returns no goal has
   * failed.
   */
  void check(Function<Sample, Map<RecallGoal, ObservedRecall>> check) {
    Sample sample = due;
    if (sample == null) {
      return;
    }
    synchronized (this) {
      searchesOfCheck = 0;
    }
    long start = clock.getAsLong();
    Map<RecallGoal, ObservedRecall> found = Map.of();
    try {
      found = check.apply(sample);
    } finally {
      long nanos = clock.getAsLong() - start;
      if (found.isEmpty()) {
        abandon(sample, nanos);
      } else {
        publish(sample, found, nanos);
      }
    }
  }

  /** Notes that the present check begins a search, which may download. */
  synchronized void countSearchOfCheck() {
    searchesOfCheck++;
  }

  /**
   * The precaution stays. The check is charged for its time and for a query for each search that it
   * has begun, which limits the retries. A failure at the start thus spends few prepaid queries.
   */
  private synchronized void abandon(Sample sample, long nanos) {
    budget.checked(Math.min(searchesOfCheck, sample.queries().size()), nanos);
    due = null;
  }

  private ObservedRecall last(RecallGoal goal) {
    return observed.getOrDefault(goal, ObservedRecall.NONE);
  }

  /**
   * Whether a widening came so near to that of the reference that the reference may have missed
   * neighbors.
   */
  private boolean isLeap(RecallGoal goal, ObservedRecall found) {
    return Double.isFinite(found.widening())
        && found.widening() > RecallCheck.REFERENCE_WIDENING / 3.0 * last(goal).widening();
  }

  private synchronized void publish(
      Sample sample, Map<RecallGoal, ObservedRecall> found, long nanos) {
    boolean hasLeapt =
        found.entrySet().stream().anyMatch(each -> isLeap(each.getKey(), each.getValue()));
    Map<RecallGoal, ObservedRecall> all = new HashMap<>(found);
    if (lastChecked == null) {
      // What was found for the former queries must not narrow the searches of the new ones.
      all.replaceAll((goal, own) -> own.widening() < last(goal).widening() ? last(goal) : own);
    }
    observed.forEach((goal, earlier) -> {
      if (all.size() < MOST_GOALS) {
        all.putIfAbsent(goal, earlier);
      }
    });
    observed = Map.copyOf(all);
    upToDate.addAll(found.keySet());
    upToDate.retainAll(all.keySet());
    needsFullSample =
        sample.isFull() ? hasLeapt : found.values().stream().anyMatch(each -> each.widening() > 1);
    budget.checked(sample.queries().size(), nanos);
    due = null;
    if (lastChecked == null) {
      // The queries have changed since the sample was taken.
      outdateChecks();
    } else {
      hasDrifted = false;
    }
  }
}
