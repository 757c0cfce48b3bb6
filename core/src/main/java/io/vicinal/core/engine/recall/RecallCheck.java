package io.vicinal.core.engine.recall;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.vector.SearchPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Finds the true neighbors of a sample of real queries, and then searches the whole shard ever
 * wider until each goal is met. The filters of the queries are left out. For one thread.
 *
 * <p>A graph is scanned for the true neighbors. A scan of an inverted file would read all its
 * vectors from disk, so its widest search stands in, which reads the codes and few vectors.
 *
 * <p>Both would download a remote segment, and in a large shard they would evict the pages that
 * searches need. There, a segment whose vectors are not on the heap is searched {@value
 * #REFERENCE_WIDENING} times as wide as the goals search it now.
 */
final class RecallCheck {
  private static final double STEP = 1.5;

  /** Where more than this is needed, searches become exact. */
  static final double MOST_WIDENING = 200;

  /** So much may a sample's recall, less its standard error, be below the target. */
  private static final double TOLERANCE = 0.005;

  /** The factor by which a small sample may raise a widening. One hard query can fail it. */
  private static final int MOST_RAISE = 8;

  static final int REFERENCE_WIDENING = 8;

  /** A shard is large if more components are outside the heap: 1 GiB of vectors. */
  private static final long MOST_READ_COMPONENTS = 1L << 28;

  private final CheckedShard search;
  private final String field;
  private final FieldRecall.Sample sample;
  private final List<DenseVector> queries;
  private final Map<RecallGoal, ObservedRecall> earlier;
  private final Runnable beforeQuery;

  /** The distances of each query's true neighbors, ascending. */
  private final List<double[]> exact = new ArrayList<>();

  /** Prepares a check that follows earlier ones. What {@code beforeQuery} throws ends it. */
  RecallCheck(
      CheckedShard search,
      String field,
      FieldRecall.Sample sample,
      Map<RecallGoal, ObservedRecall> earlier,
      Runnable beforeQuery) {
    this.search = search;
    this.field = field;
    this.sample = sample;
    this.queries = sample.queries();
    this.earlier = earlier;
    this.beforeQuery = beforeQuery;
  }

  /** Returns the least widening that meets each goal; call it once. */
  Map<RecallGoal, ObservedRecall> run(Instant now) {
    CheckedSegments segments = new CheckedSegments(search.segments(), field);
    findTrueNeighbors(sample.goals().stream().mapToInt(RecallGoal::k).max().orElseThrow());
    return sample.goals().stream()
        .collect(Collectors.toMap(goal -> goal, goal -> meet(goal, now).on(segments)));
  }

  /** Whether a check of these segments would read from object storage. */
  static boolean downloads(List<SegmentView> segments, String field) {
    for (SegmentView segment : segments) {
      if (segment.rows().isRemote() && segment.segment().index(field).isMapped()) {
        return true;
      }
    }
    return false;
  }

  private void findTrueNeighbors(int k) {
    queries.forEach(query -> exact.add(new double[0]));
    boolean readsAll = mayReadAll();
    IndexEffort reference = readsAll ? width(SearchRequest.MAX_K) : widenedReference();
    List<SegmentView> searched = new ArrayList<>();
    for (SegmentView segment : search.segments()) {
      // A search that ends in a scan would repeat that scan for each query.
      if (!index(segment).isMapped()
          || index(segment).mayScan(reference, k)
          || (readsAll && !hasLists(segment))) {
        scan(segment, k);
      } else {
        searched.add(segment);
      }
    }
    if (!searched.isEmpty()) {
      for (int i = 0; i < queries.size(); i++) {
        addTrueNeighbors(i, nearest(searched, queries.get(i), k, reference), k);
      }
    }
  }

  private boolean mayReadAll() {
    long mapped =
        search.segments().stream()
            .map(this::index)
            .filter(VectorIndex::isMapped)
            .mapToLong(VectorIndex::size)
            .sum();
    return mapped * queries.get(0).dimension() <= MOST_READ_COMPONENTS
        && !downloads(search.segments(), field);
  }

  private boolean hasLists(SegmentView segment) {
    return index(segment)
        .forecast(width(1), 1, OptionalInt.empty())
        .costs()
        .containsKey(SearchPlan.LIST_SCAN);
  }

  private VectorIndex index(SegmentView segment) {
    return segment.segment().index(field);
  }

  private void scan(SegmentView segment, int k) {
    beforeQuery.run();
    List<double[]> found =
        search.distances(List.of(segment), request(k).in(SearchMode.EXACT), queries, width(k));
    for (int i = 0; i < queries.size(); i++) {
      addTrueNeighbors(i, found.get(i), k);
    }
  }

  private void addTrueNeighbors(int query, double[] distances, int k) {
    DoubleStream all =
        DoubleStream.concat(Arrays.stream(exact.get(query)), Arrays.stream(distances));
    exact.set(query, all.sorted().limit(k).toArray());
  }

  /** The effort whose hits count as the true neighbors. */
  private IndexEffort widenedReference() {
    SearchEffort highest =
        sample.goals().stream()
            .map(RecallGoal::target)
            .max(Comparator.comparingDouble(SearchEffort.RecallTarget::recall))
            .orElseThrow();
    double widest = sample.goals().stream().mapToDouble(this::present).max().orElseThrow();
    int leastEf = sample.goals().stream().mapToInt(RecallGoal::leastEf).max().orElseThrow();
    return new IndexEffort(
        highest, REFERENCE_WIDENING * widest, REFERENCE_WIDENING * leastEf, true);
  }

  private static IndexEffort width(int ef) {
    return IndexEffort.of(new SearchEffort.Width(ef));
  }

  private double present(RecallGoal goal) {
    return Math.min(MOST_WIDENING, earlier.getOrDefault(goal, ObservedRecall.NONE).widening());
  }

  /** Alone, since a batch might be scanned. */
  private double[] nearest(
      List<SegmentView> segments, DenseVector query, int k, IndexEffort effort) {
    beforeQuery.run();
    return search.distances(segments, request(k), List.of(query), effort).get(0);
  }

  private SearchRequest request(int k) {
    return SearchRequest.nearest(field, queries.get(0), k);
  }

  /** A small sample is too imprecise to change a widening by much, or to drop the margin. */
  private ObservedRecall meet(RecallGoal goal, Instant now) {
    IndexEffort narrowest = goal.effort(1, false);
    if (sample.isFull() && !narrowest.allowsForForeignQueries()) {
      OptionalDouble recall = recallIfMet(goal, narrowest);
      if (recall.isPresent()) {
        return new ObservedRecall(
            1, Optional.of(new CheckedRecall(recall.getAsDouble(), now)), false);
      }
    }
    double first = sample.isFull() ? 1 : Math.max(1, present(goal) / STEP);
    double last =
        sample.isFull() ? MOST_WIDENING : Math.min(MOST_WIDENING, MOST_RAISE * present(goal));
    for (double widening = first; widening <= last; widening *= STEP) {
      OptionalDouble recall = recallIfMet(goal, goal.effort(widening, true));
      if (recall.isPresent()) {
        return new ObservedRecall(
            widening, Optional.of(new CheckedRecall(recall.getAsDouble(), now)));
      }
    }
    return last < MOST_WIDENING
        ? new ObservedRecall(last, Optional.empty())
        : new ObservedRecall(Double.POSITIVE_INFINITY, Optional.of(new CheckedRecall(1, now)));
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
    double[] truth = exact.get(query);
    int wanted = Math.min(k, truth.length);
    if (wanted == 0) {
      return 1;
    }
    double last = truth[wanted - 1];
    double[] found = nearest(search.segments(), queries.get(query), k, effort);
    return Arrays.stream(found).filter(distance -> !(distance > last)).count() / (double) wanted;
  }
}
