package io.vicinal.core.engine.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.SampleMean;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Searches a sample of real queries exactly, and then ever wider until each goal is met. The
 * filters of the queries are left out. For one thread.
 */
final class RecallCheck {
  private static final double STEP = 1.5;

  /** Where more than this is needed, searches become exact. */
  private static final double MOST_WIDENING = 200;

  /** So much may a sample's recall, less its standard error, be below the target. */
  private static final double TOLERANCE = 0.005;

  private final EngineSearch search;
  private final String field;
  private final List<SearchQuery> queries;
  private final Runnable beforeQuery;
  private final List<Hits> exact;

  /** Finds the true neighbors. What {@code beforeQuery} throws ends the check. */
  RecallCheck(EngineSearch search, String field, FieldRecall.Sample sample, Runnable beforeQuery) {
    this.search = search;
    this.field = field;
    this.queries = sample.queries();
    this.beforeQuery = beforeQuery;
    int k = sample.goals().stream().mapToInt(RecallGoal::k).max().orElseThrow();
    QueryBatch batch = QueryBatch.of(request(k).in(SearchMode.EXACT), queries, k, null);
    this.exact =
        search.nearest(batch, IndexEffort.of(new SearchEffort.Width(k)), OptionalDouble.empty());
  }

  private SearchRequest request(int k) {
    return SearchRequest.nearest(field, (DenseVector) queries.get(0), k);
  }

  /** The least widening that meets a goal; it begins one step below that of its last check. */
  ObservedRecall meet(RecallGoal goal, ObservedRecall last) {
    double present = last.recall().isPresent() ? last.widening() : 1;
    double first = Math.max(1, Math.min(present, MOST_WIDENING) / STEP);
    for (double widening = first; widening <= MOST_WIDENING; widening *= STEP) {
      OptionalDouble recall = recallIfMet(goal, new IndexEffort(goal.target(), widening));
      if (recall.isPresent()) {
        return new ObservedRecall(widening, recall);
      }
    }
    return new ObservedRecall(Double.POSITIVE_INFINITY, OptionalDouble.of(1));
  }

  /** It stops as soon as the misses are too many, which for most efforts is early. */
  private OptionalDouble recallIfMet(RecallGoal goal, IndexEffort effort) {
    double least = goal.target().recall() - TOLERANCE;
    SampleMean recall = new SampleMean();
    double missed = 0;
    for (int query = 0; query < queries.size(); query++) {
      double found = recall(query, goal.k(), effort);
      recall.add(found);
      missed += 1 - found;
      if (missed > (1 - least) * queries.size()) {
        return OptionalDouble.empty();
      }
    }
    return recall.mean() - recall.standardError() >= least
        ? OptionalDouble.of(recall.mean())
        : OptionalDouble.empty();
  }

  /** A hit counts by its distance, since rows may tie. Alone, since a batch might be scanned. */
  private double recall(int query, int k, IndexEffort effort) {
    beforeQuery.run();
    List<Hit> truth = exact.get(query).nearest();
    int wanted = Math.min(k, truth.size());
    if (wanted == 0) {
      return 1;
    }
    float last = truth.get(wanted - 1).distance();
    QueryBatch batch = QueryBatch.of(request(k), List.of(queries.get(query)), k, null);
    List<Hit> found = search.nearest(batch, effort, OptionalDouble.empty()).get(0).nearest();
    return found.stream().filter(hit -> !(hit.distance() > last)).count() / (double) wanted;
  }
}
