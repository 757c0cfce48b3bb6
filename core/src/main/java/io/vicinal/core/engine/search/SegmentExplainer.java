package io.vicinal.core.engine.search;

import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchExplanation.Codes;
import io.vicinal.api.SearchExplanation.Cost;
import io.vicinal.api.SearchExplanation.Plan;
import io.vicinal.api.SearchExplanation.Source;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchExplanation.Width;
import io.vicinal.api.SearchExplanation.Work;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.core.index.SearchForecast;
import io.vicinal.core.vector.SearchPlan;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;

/**
 * Records the plan and the time of a search in one segment. Only explained searches have one. For
 * one thread at a time.
 */
final class SegmentExplainer {
  private final Source source;
  private final Optional<CheckedRecall> observed;
  private final long filterNanos;
  private long searchNanos;
  private Plan plan = unplanned(Way.NOTHING);

  /**
   * Explains a search whose effort has that source, and whose matches took so long to find.
   *
   * @param observed the recall of such searches in the shard, if it was checked
   * @param filterNanos nanoseconds
   */
  SegmentExplainer(Source source, Optional<CheckedRecall> observed, long filterNanos) {
    this.observed = observed;
    this.source = source;
    this.filterNanos = filterNanos;
  }

  <T> T measure(Supplier<T> search) {
    long start = System.nanoTime();
    T found = search.get();
    searchNanos += System.nanoTime() - start;
    return found;
  }

  /** Remembers a search for which there was no choice. */
  void searched(Way way) {
    plan = unplanned(way);
  }

  /** Remembers a search of an index, by what was expected of it. */
  void searched(SearchPlan by, SearchForecast forecast, SearchEffort effort) {
    List<Cost> costs =
        forecast.costs().entrySet().stream()
            .map(cost -> new Cost(way(cost.getKey()), cost.getValue()))
            .sorted(Comparator.comparingDouble(Cost::distances))
            .toList();
    OptionalDouble target =
        effort instanceof SearchEffort.RecallTarget wanted
            ? OptionalDouble.of(wanted.recall())
            : OptionalDouble.empty();
    plan =
        new Plan(
            way(by),
            costs,
            Optional.of(
                new Width(
                    forecast.ef(),
                    target,
                    source,
                    forecast.recall(),
                    observed.stream().mapToDouble(CheckedRecall::recall).findAny(),
                    observed.map(CheckedRecall::checkedAt))),
            forecast.codes().map(codes -> new Codes(codes.components(), codes.bits())));
  }

  Plan plan() {
    return plan;
  }

  Work work(long distanceComputations, long vectorComparisons) {
    return new Work(
        distanceComputations,
        vectorComparisons,
        Duration.ofNanos(filterNanos),
        Duration.ofNanos(searchNanos));
  }

  private static Plan unplanned(Way way) {
    return new Plan(way, List.of(), Optional.empty(), Optional.empty());
  }

  private static Way way(SearchPlan plan) {
    return switch (plan) {
      case EXACT_SCAN -> Way.EXACT_SCAN;
      case GRAPH_WALK -> Way.GRAPH_WALK;
      case FILTERED_WALK -> Way.FILTERED_WALK;
      case TWO_HOP_WALK -> Way.TWO_HOP_WALK;
      // Released clients refuse a way that they do not know.
      case LIST_SCAN -> Way.POSTINGS;
    };
  }
}
