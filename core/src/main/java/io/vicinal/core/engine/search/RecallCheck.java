package io.vicinal.core.engine.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.SampleMean;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Searches a sample of real queries exactly, and then ever wider until each goal is met. The
 * filters of the queries are left out. For one thread.
 *
 * <p>An exact search would download remote segments. So only the largest of these are checked,
 * against their widest search, which reads all codes and few vectors.
 */
final class RecallCheck {
  private static final double STEP = 1.5;

  /** Where more than this is needed, searches become exact. */
  private static final double MOST_WIDENING = 200;

  /** So much may a sample's recall, less its standard error, be below the target. */
  private static final double TOLERANCE = 0.005;

  /** Of remote segments, so many rows are enough. */
  private static final int REMOTE_ROWS = 1_000_000;

  private final EngineSearch search;
  private final List<SegmentView> segments;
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
    if (search.segments().stream().anyMatch(segment -> segment.rows().isRemote())) {
      this.segments = largest(search.segments());
      IndexEffort widest = IndexEffort.of(new SearchEffort.Width(SearchRequest.MAX_K));
      this.exact = queries.stream().map(query -> nearest(query, k, widest)).toList();
    } else {
      this.segments = search.segments();
      QueryBatch batch = QueryBatch.of(request(k).in(SearchMode.EXACT), queries, k, null);
      IndexEffort any = IndexEffort.of(new SearchEffort.Width(k));
      this.exact = search.nearest(segments, batch, any, OptionalDouble.empty());
    }
  }

  private static List<SegmentView> largest(List<SegmentView> all) {
    List<SegmentView> some = new ArrayList<>(all);
    some.sort(Comparator.comparingLong(SegmentView::liveRows).reversed());
    int count = 0;
    for (long rows = 0; count < some.size() && rows < REMOTE_ROWS; count++) {
      rows += some.get(count).liveRows();
    }
    return some.subList(0, count);
  }

  /** Alone, since a batch might be scanned. */
  private Hits nearest(SearchQuery query, int k, IndexEffort effort) {
    beforeQuery.run();
    QueryBatch batch = QueryBatch.of(request(k), List.of(query), k, null);
    return search.nearest(segments, batch, effort, OptionalDouble.empty()).get(0);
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

  /** A hit counts by its distance, since rows may tie. */
  private double recall(int query, int k, IndexEffort effort) {
    List<Hit> truth = exact.get(query).nearest();
    int wanted = Math.min(k, truth.size());
    if (wanted == 0) {
      return 1;
    }
    float last = truth.get(wanted - 1).distance();
    List<Hit> found = nearest(queries.get(query), k, effort).nearest();
    return found.stream().filter(hit -> !(hit.distance() > last)).count() / (double) wanted;
  }
}
