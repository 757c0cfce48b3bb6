package io.vicinal.server.lake;

import io.vicinal.api.Attachment;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ReadReport;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.ShardReport;
import io.vicinal.api.TextQuery;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.ReadOnlyCollection;
import io.vicinal.api.internal.scan.CursorFormat;
import io.vicinal.api.internal.scan.MergedPage;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.engine.search.HybridSearch;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.NearestSearch;
import io.vicinal.core.engine.search.ShardSearcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Shows an attached directory as a collection of one shard. A handle keeps its columns, and each
 * call reads one version that has them. Thread safe.
 *
 * @param pool helps with large batches and long scans; its threads may wait for the store
 * @param options empty unless the caller has given some
 * @param pinned the version of the call that this handle is made for, which keeps it open
 */
record AttachedCollection(
    AttachedDirectory directory,
    CollectionSpec spec,
    QueryEmbedder embedder,
    Executor pool,
    Optional<ReadOptions> options,
    Optional<DirectoryVersion> pinned)
    implements ReadOnlyCollection {

  static AttachedCollection of(AttachedDirectory directory, QueryEmbedder embedder, Executor pool) {
    try (DirectoryVersion version = directory.acquire()) {
      CollectionSpec spec = CollectionSpec.of(directory.entry().name(), version.schema());
      return new AttachedCollection(
          directory, spec, embedder, pool, Optional.empty(), Optional.empty());
    }
  }

  @Override
  public Optional<Attachment> attachment() {
    return Optional.of(directory.describe());
  }

  @Override
  public AttachedCollection reading(ReadOptions others) {
    return new AttachedCollection(directory, spec, embedder, pool, Optional.of(others), pinned);
  }

  private AttachedCollection at(DirectoryVersion version) {
    return new AttachedCollection(directory, spec, embedder, pool, options, Optional.of(version));
  }

  /** Reads one version, which has this handle's columns. */
  <T> T read(Function<DirectoryVersion, T> read) {
    if (pinned.isPresent()) {
      return read.apply(pinned.get());
    }
    return directory.read(
        options.orElse(ReadOptions.DEFAULT),
        version -> {
          if (!version.hasColumnsOf(schema())) {
            throw new VicinalException(
                ErrorCode.UNAVAILABLE,
                ("version %d of attached collection '%s' has other columns than the request began"
                        + " with; try again")
                    .formatted(version.versionId().number(), name()));
          }
          return read.apply(version);
        });
  }

  private <T> T search(DirectoryVersion version, Function<LocalSearch, T> search) {
    try (ShardSearcher shard = version.reader().openSearcher()) {
      return search.apply(LocalSearch.of(Map.of(0, shard), pool));
    }
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return searchAll(List.of(request)).get(0);
  }

  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return searchAll(queries.stream().map(request::withQuery).toList());
  }

  @Override
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    List<SearchResult> results =
        new ArrayList<>(
            read(version -> {
              // Examples are read from the version that is searched.
              VectorCollection same = at(version);
              List<SearchRequest> resolved =
                  requests.stream().map(each -> each.resolve(same)).toList();
              return search(version, shard -> NearestSearch.run(resolved, schema(), shard));
            }));
    for (int i = 0; i < results.size(); i++) {
      if (options.isPresent() || requests.get(i).explained()) {
        results.set(i, results.get(i).with(report()));
      }
    }
    return results;
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    FusedRequest resolved = request.resolve(this);
    FusedResult result =
        read(version -> search(version, shard -> HybridSearch.run(resolved, schema(), shard)));
    return options.isPresent() ? result.with(report()) : result;
  }

  private ReadReport report() {
    return new ReadReport(
        options.orElse(ReadOptions.DEFAULT).level(),
        List.of(ShardReport.of(0, ShardOutcome.SEARCHED, Optional.empty())));
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return embedder.embed(schema(), vectorField, texts);
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    return read(version -> version.reader().get(ids, projection));
  }

  @Override
  public long count(Optional<Filter> filter) {
    return read(version -> version.reader().count(filter));
  }

  @Override
  public CollectionStatistics statistics() {
    return read(version -> version.reader().statistics());
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    return cursor(reader -> reader.scan(request));
  }

  @Override
  public RecordPage page(PageRequest request) {
    ReadOptions asked = options.orElse(ReadOptions.DEFAULT);
    if (request.cursor().isPresent() && asked.level() == ReadLevel.ANY) {
      // An older version would pass over records that the first page's node had.
      ReadOptions latest = ReadOptions.of(ReadLevel.LINEARIZABLE);
      return reading(asked.shardTimeout().map(latest::withShardTimeout).orElse(latest))
          .page(request);
    }
    return MergedPage.open(
        spec,
        incarnation(request),
        request,
        scan -> List.of(cursor(reader -> reader.scanOrdered(scan))));
  }

  /** A position holds in every version that has the same key, and the same types in the order. */
  private long incarnation(PageRequest request) {
    Stream<Attribute> order =
        request.orderBy().stream().flatMap(by -> schema().findAttribute(by.field()).stream());
    List<String> columns =
        Stream.concat(schema().key().columns().stream(), order)
            .map(column -> column.name() + " " + TypeText.format(column.type()))
            .toList();
    return CursorFormat.incarnation(directory.entry().uuid(), Optional.empty())
        ^ columns.hashCode();
  }

  /** Finds the first record at once, while another version can still take the place of this one. */
  private RecordCursor cursor(Function<CollectionReader, RecordCursor> scan) {
    return read(version -> {
      RecordCursor records = scan.apply(version.reader());
      try {
        boolean unused = records.hasNext();
        return new Cursor(records, directory, version.versionId());
      } catch (RuntimeException | Error e) {
        records.close();
        throw e;
      }
    });
  }

  private record Cursor(RecordCursor records, AttachedDirectory directory, VersionId versionId)
      implements RecordCursor {
    @Override
    public boolean hasNext() {
      return directory.continueScan(versionId, records::hasNext);
    }

    @Override
    public VectorRecord next() {
      return directory.continueScan(versionId, records::next);
    }

    @Override
    public void close() {
      records.close();
    }
  }

  @Override
  public void awaitLatest() {
    requirePresentName();
    directory.awaitLatest(options.flatMap(ReadOptions::shardTimeout));
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    throw readOnly();
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    throw readOnly();
  }

  private void requirePresentName() {
    directory.catalog().requirePresent(directory.entry(), options.orElse(ReadOptions.DEFAULT));
  }

  /** Clients do not retry this error, so the name must not mean a writable collection by now. */
  @Override
  public VicinalException readOnly() {
    requirePresentName();
    return directory.entry().readOnly();
  }
}
