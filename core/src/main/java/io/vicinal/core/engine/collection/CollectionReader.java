package io.vicinal.core.engine.collection;

import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.ShardContents;
import io.vicinal.api.Snapshot;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.filter.NamedIds;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.core.engine.scan.ChangeScan;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.core.engine.scan.OrderedRecords;
import io.vicinal.core.engine.scan.OrderedRows;
import io.vicinal.core.engine.scan.RecordReader;
import io.vicinal.core.engine.scan.RecordScan;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.engine.scan.ViewDifference;
import io.vicinal.core.engine.scan.ViewScan;
import io.vicinal.core.engine.search.AcceptedRows;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.search.HybridSearch;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.NearestSearch;
import io.vicinal.core.engine.search.SearchObserver;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.filter.FilterPlanner;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.OpenRowGroups;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.transaction.WriterListing;
import io.vicinal.core.transaction.Writers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Reads a collection or shard, in its present state or in a snapshot. Each call sees one state, and
 * keeps seeing it until it ends. Thread safe.
 */
public final class CollectionReader implements ShardReader {
  private final SchemaVersion version;
  private final CollectionSchema schema;
  private final Supplier<EngineView> stored;
  private final Function<Snapshot, EngineView> snapshots;
  private final SearchObserver observer;
  private final FilterCache.RowSets rowSets;
  private final MemoryBudget budget;
  private final ToLongFunction<EngineView> bytesBeside;
  private volatile @Nullable Known known;

  private volatile @Nullable CollectionReader lastOther;

  /** The last schema of a view that was found to have all columns of this reader. */
  private volatile SchemaRef readable;

  private record Known(Projection projection, RecordReader reader) {}

  /**
   * Reads of the states that a supplier has.
   *
   * @param views a view for each call, which closes it
   * @param snapshots the same of a snapshot that a state is compared with
   * @param budget what indexes of attributes are charged to
   * @param bytesBeside the size of the files beside a view's segments: other segments, and the log
   */
  CollectionReader(
      SchemaVersion version,
      Supplier<EngineView> views,
      Function<Snapshot, EngineView> snapshots,
      SearchObserver observer,
      FilterCache.RowSets rowSets,
      MemoryBudget budget,
      ToLongFunction<EngineView> bytesBeside) {
    this.version = version;
    this.schema = version.schema();
    this.readable = version.ref();
    this.stored = views;
    this.snapshots = snapshots;
    this.observer = observer;
    this.rowSets = rowSets;
    this.budget = budget;
    this.bytesBeside = bytesBeside;
  }

  /** The same of other states. */
  CollectionReader of(Supplier<EngineView> others) {
    return new CollectionReader(version, others, snapshots, observer, rowSets, budget, bytesBeside);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // To compare the columns would take as long as a search.
  public CollectionReader as(SchemaVersion other) {
    CollectionReader last = version == other ? this : lastOther;
    if (last == null || last.version != other) {
      last = new CollectionReader(other, stored, snapshots, observer, rowSets, budget, bytesBeside);
      lastOther = last;
    }
    return last;
  }

  /** The version of the schema that it reads in. */
  public SchemaVersion version() {
    return version;
  }

  /** The present view in this reader's schema, which the caller closes. */
  private EngineView acquire() {
    EngineView view = stored.get();
    try {
      if (!view.schema().ref().equals(readable)) {
        new SchemaMapping(view.schema(), version).requireReadable();
        readable = view.schema().ref();
      }
      return view.as(version);
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  /** The columns of that version. */
  public CollectionSchema schema() {
    return schema;
  }

  /**
   * The nearest neighbours of a query vector.
   *
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#UNKNOWN_FIELD}, {@link
   *     io.vicinal.api.ErrorCode#INVALID_VECTOR} or {@link io.vicinal.api.ErrorCode#INVALID_FILTER}
   */
  public SearchResult search(SearchRequest request) {
    return searchAll(List.of(request)).get(0);
  }

  /** As {@link #search} for each request, in one state and on the calling thread. */
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    try (ShardSearcher shard = openSearcher()) {
      return NearestSearch.run(requests, schema, LocalSearch.onCaller(List.of(shard)));
    }
  }

  /** Searches as of now, to be run with those of other shards. */
  public EngineSearch openSearcher() {
    return new EngineSearch(schema, acquire(), this::accepted, this::reader, observer, budget);
  }

  private AcceptedRows accepted(Optional<Filter> filter) {
    // A search tests scattered rows, and would take as long to verify them as to run.
    Optional<RowFilter> test = filter.map(each -> RowFilter.of(FilterBinding.bind(each, schema)));
    return new AcceptedRows(test.map(each -> new FilterPlanner(each, budget)), rowSets);
  }

  /**
   * The neighbours that several searches find in the same state, fused.
   *
   * @throws VicinalException as {@link #search} does
   */
  public FusedResult searchFused(FusedRequest request) {
    try (ShardSearcher shard = openSearcher()) {
      return HybridSearch.run(request, schema, LocalSearch.onCaller(List.of(shard)));
    }
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    ids.forEach(schema::checkId);
    RecordReader reader = reader(projection);
    List<VectorRecord> records = new ArrayList<>();
    RowVerifier verifier = new RowVerifier();
    try (EngineView view = acquire();
        OpenRowGroups rowGroups = new OpenRowGroups()) {
      for (RecordId id : ids) {
        rowGroups.trim();
        StoredRow.find(view.segments(), id, rowGroups)
            .ifPresent(row -> records.add(reader.read(row, verifier)));
      }
    }
    return records;
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    Optional<FilterPlanner> filter = bind(request.filter());
    RecordReader reader = reader(request.projection());
    EngineView view = acquire();
    try {
      return new RecordScan(view, select(view, request, filter), reader);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  @Override
  public RecordCursor scanOrdered(OrderedScan scan) {
    Optional<FilterPlanner> filter = bind(scan.request().filter());
    Optional<Set<RecordId>> ids = scan.request().filter().flatMap(NamedIds.of(schema)::in);
    RecordReader reader = reader(scan.request().projection());
    EngineView view = acquire();
    try {
      return new OrderedRecords(view, OrderedRows.of(view, scan, filter, ids, budget), reader);
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  @Override
  public long count(Optional<Filter> filter) {
    try (EngineView view = acquire()) {
      if (filter.isEmpty()) {
        return view.liveRows();
      }
      try (RowSelection matches = select(view, ScanRequest.ALL.where(filter.get()), bind(filter))) {
        long count = 0;
        while (matches.next()) {
          count += matches.rows().cardinality();
        }
        return count;
      }
    }
  }

  @Override
  public BatchScan scanBatches(ScanRequest request, IdPartition ids, BufferAllocator allocator) {
    Optional<FilterPlanner> filter = bind(request.filter());
    Schema columns = ArrowSchemas.records(schema, request.projection());
    EngineView view = acquire();
    try {
      return new ViewScan(
          view::close,
          select(view, request, filter).within(ids),
          VectorSchemaRoot.create(columns, allocator),
          allocator);
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  @Override
  public BatchScan scanChanges(
      Optional<Snapshot> since,
      Snapshot end,
      ChangeSelection selection,
      BufferAllocator allocator) {
    Schema records = ArrowSchemas.records(schema, selection.projection());
    Schema columns = ChangeColumns.of(schema, selection.projection());
    List<EngineView> both = new ArrayList<>(List.of(acquire()));
    try {
      since.map(snapshots).ifPresent(both::add);
      List<SegmentView> before = since.isPresent() ? start(both.get(1), since.get()) : List.of();
      ViewDifference difference = new ViewDifference(before, both.get(0).segments(), selection);
      VectorSchemaRoot root = VectorSchemaRoot.create(columns, allocator);
      return new ChangeScan(both, difference, end, records, root, allocator);
    } catch (RuntimeException | Error e) {
      both.forEach(EngineView::close);
      throw e;
    }
  }

  /** A restore can bring back a column that a snapshot from before it has dropped. */
  private List<SegmentView> start(EngineView view, Snapshot since) {
    Optional<String> lost = new SchemaMapping(view.schema(), version).lostColumn();
    if (lost.isPresent()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_SNAPSHOT,
          ("Cannot tell the changes since snapshot '%s': a restore has brought back column '%s';"
                  + " start anew with all records, and forget those read so far")
              .formatted(since.name(), lost.get()));
    }
    return view.as(version).segments();
  }

  @Override
  public CollectionStatistics statistics() {
    try (EngineView view = acquire()) {
      long bytes = bytesBeside.applyAsLong(view);
      Map<String, FieldStatistics> fields = new LinkedHashMap<>();
      for (SegmentView segment : view.segments()) {
        bytes += segment.bytes();
        for (VectorField field : schema.vectorFields()) {
          fields.merge(field.name(), segment.segment().statistics(field), FieldStatistics::plus);
        }
      }
      return new CollectionStatistics(
          view.liveRows(),
          view.deletedRows(),
          view.segments().size(),
          bytes,
          view.sequenceNumber(),
          fields);
    }
  }

  /** The recall of real queries at the fields' own targets, by the fields that were checked. */
  public Map<String, CheckedRecall> observedRecall() {
    return observer.recall().observedIn(version);
  }

  @Override
  public ShardContents contents() {
    try (EngineView view = stored.get()) {
      return new ShardContents(
          view.sequenceNumber(),
          view.segments().stream().map(SegmentView::statistics).toList(),
          view.transactions().writers().listing().numbers());
    }
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    return currentWriters().lastCommit(writer);
  }

  @Override
  public WriterListing writers() {
    return currentWriters().listing();
  }

  private Writers currentWriters() {
    try (EngineView view = stored.get()) {
      return view.transactions().writers();
    }
  }

  @Override
  public List<StagedPart> partsOf(PartOwner owner) {
    try (EngineView view = stored.get()) {
      return view.transactions().partsOf(owner);
    }
  }

  private RowSelection select(
      EngineView view, ScanRequest request, Optional<FilterPlanner> filter) {
    Optional<RowFilter> test = filter.map(FilterPlanner::filter);
    return request
        .filter()
        .flatMap(NamedIds.of(schema)::in)
        .map(ids -> RowSelection.ofIds(view.segments(), ids, test, request.limit()))
        .orElseGet(() -> RowSelection.of(view.segments(), filter, request.limit()));
  }

  private Optional<FilterPlanner> bind(Optional<Filter> filter) {
    return bind(filter, schema).map(bound -> new FilterPlanner(bound, budget));
  }

  static Optional<RowFilter> bind(Optional<Filter> filter, CollectionSchema schema) {
    return filter.map(condition -> RowFilter.verifying(FilterBinding.bind(condition, schema)));
  }

  /** Most reads want what the one before wanted. */
  private RecordReader reader(Projection projection) {
    Known last = known;
    if (last == null || !last.projection().equals(projection)) {
      last = new Known(projection, new RecordReader(RecordBatches.of(schema, projection)));
      known = last;
    }
    return last.reader();
  }
}
