package io.vicinal.core.engine.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Snapshot;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.scan.RowSelection;
import io.vicinal.core.engine.scan.ViewScan;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.search.HitSource;
import io.vicinal.core.engine.search.HybridSearch;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.NearestSearch;
import io.vicinal.core.engine.search.SearchObserver;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.roaringbitmap.RoaringBitmap;

/**
 * Reads a sealed segment that belongs to no collection. Several are searched as the shards of a
 * collection are. Thread safe; it is closed once, after the last search.
 */
public final class SegmentReader implements AutoCloseable {
  /** Room for the rows that passed about sixty filters. */
  public static final long FILTER_BYTES_PER_ROW = 8;

  private final EngineView view;
  private final CollectionReader reader;

  private SegmentReader(List<SegmentView> segments, SchemaVersion schema) {
    this.view = EngineView.of(LogPosition.START, TransactionState.NONE, schema, segments, () -> {});
    FilterCache filters = new FilterCache(view.liveRows() * FILTER_BYTES_PER_ROW);
    this.reader = readerOf(view, RecallMonitor.idle(), filters.open(), MemoryBudget.shared());
  }

  /** Reads a view that never changes, and has no snapshots. */
  static CollectionReader readerOf(
      EngineView view, RecallMonitor recall, FilterCache.RowSets filters, MemoryBudget budget) {
    return new CollectionReader(
        view.schema(),
        view::shared,
        SegmentReader::noSnapshot,
        SearchObserver.of(recall),
        filters,
        budget,
        each -> 0);
  }

  private static EngineView noSnapshot(Snapshot wanted) {
    throw new IllegalStateException("segments of no collection have no snapshot " + wanted.name());
  }

  /**
   * A reader that takes over the caller's use of a segment, and the bitmap of its deleted rows.
   *
   * @param schema the version in which it shows the segment
   */
  public static SegmentReader of(
      SealedSegment segment, RoaringBitmap deleted, SchemaVersion schema) {
    try {
      return new SegmentReader(List.of(new SegmentView(segment, segment.rows(), deleted)), schema);
    } finally {
      segment.release();
    }
  }

  /**
   * Searches on the calling thread, as {@link io.vicinal.api.VectorCollection#searchAll} does.
   *
   * @param segments of that schema, no two of which have a live row with the same id; there may be
   *     none
   * @throws io.vicinal.api.VicinalException if a request does not fit the schema
   */
  public static List<SearchResult> searchAll(
      List<SegmentReader> segments, CollectionSchema schema, List<SearchRequest> requests) {
    return search(segments, schema, shards -> NearestSearch.run(requests, schema, shards));
  }

  /** As {@link #searchAll}, for a hybrid search. */
  public static FusedResult searchFused(
      List<SegmentReader> segments, CollectionSchema schema, FusedRequest request) {
    return search(segments, schema, shards -> HybridSearch.run(request, schema, shards));
  }

  private static <T> T search(
      List<SegmentReader> segments, CollectionSchema schema, Function<HitSource, T> search) {
    List<SegmentReader> some =
        segments.isEmpty()
            ? List.of(new SegmentReader(List.of(), SchemaVersion.first(schema)))
            : segments;
    List<ShardSearcher> shards = new ArrayList<>();
    try {
      some.forEach(each -> shards.add(each.reader.openSearcher()));
      return search.apply(LocalSearch.onCaller(shards));
    } finally {
      shards.forEach(ShardSearcher::close);
    }
  }

  /**
   * Scans a segment, as {@link ShardReader#scanBatches} does a shard. It verifies and maps {@link
   * SegmentFiles#ROWS}; the indexes need not be there.
   *
   * @throws io.vicinal.core.io.DamagedFileException if the rows are not those that were written
   */
  public static BatchScan scan(
      SegmentFiles files,
      RoaringBitmap deleted,
      SchemaVersion version,
      ScanRequest request,
      BufferAllocator allocator) {
    CollectionSchema schema = version.schema();
    Optional<RowFilter> filter = CollectionReader.bind(request.filter(), schema);
    Schema columns = ArrowSchemas.records(schema, request.projection());
    Rows rows = files.rows(version, allocator);
    try {
      return new ViewScan(
          rows::release,
          RowSelection.of(rows, deleted, filter, request.limit()),
          VectorSchemaRoot.create(columns, allocator),
          allocator);
    } catch (RuntimeException | Error e) {
      rows.release();
      throw e;
    }
  }

  @Override
  public void close() {
    view.close();
  }
}
