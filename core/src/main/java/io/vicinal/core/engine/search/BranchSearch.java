package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SearchRequest;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the candidates of one branch of a hybrid search. Only a branch that groups takes more than
 * one round. For one thread.
 */
final class BranchSearch {
  private final SearchRequest request;
  private final @Nullable GroupSearch groups;
  private List<Hit> hits = List.of();
  private List<ShardPlan> plans = List.of();
  private long distanceComputations;
  private boolean isDone;

  BranchSearch(SearchRequest request, CollectionSchema schema) {
    this.request = request;
    this.groups = GroupSearch.of(request, schema);
  }

  QueryBatch nextRound() {
    return groups == null ? QueryBatch.of(request) : groups.nextRound(request);
  }

  /** Takes the hits of the round. */
  void take(Hits found) {
    hits = NearestSearch.within(request.selection(), found.nearest());
    plans = found.plans();
    distanceComputations += found.distanceComputations();
    isDone = groups == null || groups.finishesWith(hits);
  }

  boolean isDone() {
    return isDone;
  }

  /** All rows that it has found, nearest first. */
  List<Hit> rows() {
    return groups == null
        ? hits
        : groups.nearest().stream()
            .flatMap(group -> group.getValue().stream())
            .sorted(Hit.NEAREST)
            .toList();
  }

  /** The nearest row of each group, nearest first. */
  List<Hit> firstRowsOfGroups() {
    return Objects.requireNonNull(groups).nearest().stream()
        .map(group -> group.getValue().get(0))
        .toList();
  }

  long distanceComputations() {
    return distanceComputations;
  }

  /** How the last round went. */
  String plan() {
    return ShardPlan.describe(plans);
  }
}
