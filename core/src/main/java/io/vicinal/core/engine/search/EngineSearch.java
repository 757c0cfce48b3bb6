package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchExplanation.Source;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextField;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.core.engine.recall.CheckedShard;
import io.vicinal.core.engine.recall.ObservedRecall;
import io.vicinal.core.engine.recall.RecallGoal;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.scan.RecordReader;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Searches one view of an engine. Thread safe. */
public final class EngineSearch implements ShardSearcher, CheckedShard {
  /** About how many distances a graph search computes for each unit of ef, and before it. */
  private static final int DISTANCES_PER_EF = 16;

  private static final int DISTANCES_OF_DESCENT = 150;

  /** So many rows are filtered in the time of a distance. */
  private static final int FILTERED_PER_DISTANCE = 16;

  /** A search of a text takes the time of a distance for about so many rows. */
  private static final int MATCHED_PER_DISTANCE = 64;

  /** Analyzing a row takes the time of about so many. */
  private static final long DISTANCES_PER_ANALYSIS = 100;

  private final CollectionSchema schema;
  private final EngineView view;
  private final Function<Optional<Filter>, AcceptedRows> filters;
  private final Function<Projection, RecordReader> readers;
  private final SearchObserver observer;
  private final MemoryBudget budget;
  private final RequestMeter ofFilter = RequestMeter.current().part();

  /** Threads, rounds and branches share the rows of the last filter. A join may have hundreds. */
  private @Nullable Filtered last;

  private record Filtered(Optional<Filter> filter, AcceptedRows rows) {}

  /** Takes over a view. The text indexes that it builds are charged to the budget. */
  public EngineSearch(
      CollectionSchema schema,
      EngineView view,
      Function<Optional<Filter>, AcceptedRows> filters,
      Function<Projection, RecordReader> readers,
      SearchObserver observer,
      MemoryBudget budget) {
    this.schema = schema;
    this.view = view;
    this.filters = filters;
    this.readers = readers;
    this.observer = observer;
    this.budget = budget;
  }

  @Override
  public List<Hits> nearest(QueryBatch batch, SharedWork threads) {
    SearchRequest request = batch.request();
    if (request.explained() && batch.together() > 1) {
      return batch.queries().stream()
          .map(query -> nearest(batch.with(List.of(query)), threads).get(0))
          .toList();
    }
    observer.searching().accept(this, request);
    IndexEffort effort = effort(request, schema);
    if (!(effort.asked() instanceof SearchEffort.RecallTarget target) || !isApproximate(batch)) {
      return nearest(view.segments(), batch, effort, Optional.empty(), threads);
    }
    RecallGoal goal =
        new RecallGoal(
            target,
            batch.share().shardQuota(batch.wanted()),
            batch.share().effort(effort).leastEf());
    ObservedRecall observed = observer.recall().observed(this, request.vectorField(), goal);
    long start = System.nanoTime();
    List<Hits> found =
        nearest(
            view.segments(),
            batch,
            new IndexEffort(
                target,
                observed.widening(),
                effort.leastEf(),
                observed.hasMargin(),
                request.selection().maxDistance().orElse(Float.POSITIVE_INFINITY)),
            observed.recall(),
            threads);
    if (view.liveRows() >= RecallMonitor.LEAST_ROWS) {
      // The distance of a filtered hit depends on the filter more than on the kind of query.
      IntToDoubleFunction nearest =
          i -> request.filter().isPresent() ? Double.NaN : found.get(i).leastDistance();
      observer
          .recall()
          .record(
              this,
              request.vectorField(),
              batch.queries(),
              nearest,
              goal,
              System.nanoTime() - start);
    }
    return found;
  }

  private static boolean isApproximate(QueryBatch batch) {
    return batch.request().mode() == SearchMode.APPROXIMATE
        && batch.queries().get(0) instanceof DenseVector;
  }

  @Override
  public List<SegmentView> segments() {
    return view.segments();
  }

  @Override
  public List<double[]> distances(
      List<SegmentView> segments,
      SearchRequest request,
      List<DenseVector> queries,
      IndexEffort effort) {
    QueryBatch batch = QueryBatch.of(request, queries, request.k(), null);
    return nearest(segments, batch, effort, Optional.empty(), SharedWork.onCaller("a check"))
        .stream()
        .map(hits -> hits.nearest().stream().mapToDouble(Hit::distance).toArray())
        .toList();
  }

  /** The recall is for explanations. */
  private List<Hits> nearest(
      List<SegmentView> segments,
      QueryBatch batch,
      IndexEffort effort,
      Optional<CheckedRecall> recall,
      SharedWork threads) {
    return new SegmentRounds(searches(segments, batch, recall), batch, effort, threads).run();
  }

  private List<SegmentSearch> searches(
      List<SegmentView> segments, QueryBatch batch, Optional<CheckedRecall> recall) {
    SearchRequest request = batch.request();
    AcceptedRows accepted = accepted(request.filter());
    RecordReader records = readers.apply(request.projection());
    ValuePath groupBy =
        request.selection().grouping().map(by -> ValuePath.of(schema, by.attribute())).orElse(null);
    Source source = request.effort().isPresent() ? Source.REQUEST : Source.FIELD;
    Function<SegmentSearch.Scope, SegmentSearch> searcher = searcher(batch);
    List<SegmentSearch> searches = new ArrayList<>();
    for (SegmentView segment : segments) {
      if (segment.liveRows() > 0) {
        long start = request.explained() ? System.nanoTime() : 0;
        SegmentMatches rows = accepted.of(segment);
        SegmentExplainer explainer =
            request.explained()
                ? new SegmentExplainer(source, recall, System.nanoTime() - start)
                : null;
        SearchedRows searched = new SearchedRows(segment, request.vectorField(), groupBy, records);
        searches.add(searcher.apply(new SegmentSearch.Scope(searched, batch, rows, explainer)));
      }
    }
    return searches;
  }

  /** Chooses the search of each segment by the kind of query. */
  private Function<SegmentSearch.Scope, SegmentSearch> searcher(QueryBatch batch) {
    if (batch.isText()) {
      return new ShardText(batch.match(), schema, budget)
          .scoredBy(Objects.requireNonNull(batch.statistics(), "a text without term statistics"));
    }
    return batch.queries().get(0) instanceof DenseVector ? DenseSearch::of : PostingsSearch::sparse;
  }

  private synchronized AcceptedRows accepted(Optional<Filter> filter) {
    if (last == null || !last.filter().equals(filter)) {
      ofFilter.clear();
      last = new Filtered(filter, ofFilter.call(() -> filters.apply(filter)));
    }
    return last.rows();
  }

  @Override
  public TextStatistics termStatistics(FieldMatch match) {
    return new ShardText(match, schema, budget)
        .count(view.segments(), match.counted(schema).map(some -> accepted(Optional.of(some))));
  }

  @Override
  public long statisticsCost(FieldMatch match) {
    TextField field = schema.textField(match.field());
    return DISTANCES_PER_ANALYSIS
        * view.segments().stream().mapToLong(each -> each.unindexedRows(field)).sum();
  }

  @Override
  public long cost(QueryBatch batch) {
    SearchRequest request = batch.request();
    if (batch.isText()) {
      return view.liveRows() / MATCHED_PER_DISTANCE;
    }
    boolean isScan =
        request.mode() == SearchMode.EXACT || !(batch.queries().get(0) instanceof DenseVector);
    long cost =
        (long)
            (DISTANCES_PER_EF
                * batch.share().fraction()
                * Math.max(batch.wanted(), ef(request, schema)));
    for (SegmentView segment : view.segments()) {
      int rows = segment.rows().count();
      cost +=
          isScan
              ? rows
              : DISTANCES_OF_DESCENT + segment.segment().index(request.vectorField()).tail();
      cost += request.filter().isPresent() ? rows / FILTERED_PER_DISTANCE : 0;
    }
    return isScan ? cost : cost + listScanCost(batch);
  }

  /**
   * A forecast takes microseconds, so only the largest inverted file is asked. The lists and the
   * scanned rows of the others go by the square root of their size.
   */
  private long listScanCost(QueryBatch batch) {
    VectorIndex largest = null;
    double roots = 0;
    for (SegmentView segment : view.segments()) {
      VectorIndex index = segment.segment().index(batch.request().vectorField());
      if (index.prefersStages()) {
        roots += Math.sqrt(index.size());
        largest = largest == null || index.size() > largest.size() ? index : largest;
      }
    }
    if (largest == null) {
      return 0;
    }
    IndexEffort effort = batch.share().effort(effort(batch.request(), schema));
    double ofLargest =
        largest
            .forecast(effort, batch.share().shardQuota(batch.wanted()), OptionalInt.empty())
            .costs()
            .getOrDefault(SearchPlan.LIST_SCAN, 0.0);
    return (long) (ofLargest * roots / Math.sqrt(largest.size()));
  }

  @Override
  public SchemaVersion schema() {
    return view.schema();
  }

  /** How many rows a search of an index finds, be it that fewer are wanted. */
  static int ef(SearchRequest request, CollectionSchema schema) {
    IndexEffort effort = effort(request, schema);
    if (effort.asked() instanceof SearchEffort.Width width) {
      return width.ef();
    }
    return effort.isDefault() ? effort.leastEf() : request.selection().depth();
  }

  private static IndexEffort effort(SearchRequest request, CollectionSchema schema) {
    return request
        .effort()
        .map(IndexEffort::of)
        .or(() -> schema.findVectorField(request.vectorField()).map(IndexEffort::of))
        .orElseGet(() -> IndexEffort.of(new SearchEffort.Width(request.selection().depth())));
  }

  /** Whether a segment does not know from trials how wide it must be searched for a recall. */
  public boolean isCalibrationDue(SearchRequest request) {
    String field = request.vectorField();
    IndexEffort effort = effort(request, schema);
    return request.mode() == SearchMode.APPROXIMATE
        && effort.asked() instanceof SearchEffort.RecallTarget
        && schema.findVectorField(field).isPresent()
        && view.segments().stream().anyMatch(segment -> isCalibrationDue(segment, field, effort));
  }

  /** A default search needs no calibration, unless it would scan the segment without one. */
  private static boolean isCalibrationDue(SegmentView segment, String field, IndexEffort effort) {
    VectorIndex index = segment.segment().index(field);
    return index.isCalibrationDue(segment.ordinals(field).size())
        && (!effort.isDefault() || index.ef(effort, 1).isEmpty());
  }

  @Override
  public long version() {
    // One entry may apply several commits, each visible before the position moves.
    return view.sequenceNumber() + view.transactions().applied();
  }

  @Override
  public void close() {
    ofFilter.close();
    view.close();
  }
}
