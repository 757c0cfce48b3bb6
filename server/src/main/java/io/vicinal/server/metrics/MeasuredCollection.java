package io.vicinal.server.metrics;

import io.vicinal.api.Attachment;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FederationMember;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TextQuery;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.ForwardingPage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A collection whose operations are counted. */
final class MeasuredCollection implements VectorCollection {
  private final VectorCollection inner;
  private final NodeMetrics metrics;

  MeasuredCollection(VectorCollection inner, NodeMetrics metrics) {
    this.inner = inner;
    this.metrics = metrics;
  }

  @Override
  public CollectionSpec spec() {
    return inner.spec();
  }

  @Override
  public int schemaId() {
    return inner.schemaId();
  }

  @Override
  public VectorCollection atSchema(int id) {
    return new MeasuredCollection(inner.atSchema(id), metrics);
  }

  @Override
  public List<FederationMember> members() {
    return inner.members();
  }

  @Override
  public Optional<Attachment> attachment() {
    return inner.attachment();
  }

  @Override
  public VectorCollection reading(ReadOptions options) {
    return new MeasuredCollection(inner.reading(options), metrics);
  }

  @Override
  public String name() {
    return inner.name();
  }

  @Override
  public WriteResult write(List<Mutation> mutations) {
    return measureWrite(() -> inner.write(mutations));
  }

  @Override
  public WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    return measureWrite(() -> inner.commit(transaction, mutations));
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    return measureWrite(() -> inner.deleteWhere(filter));
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    return measureWrite(() -> inner.patchWhere(filter, patch));
  }

  private WriteResult measureWrite(Supplier<WriteResult> write) {
    WriteResult result = metrics.measure(Operation.WRITE, write);
    metrics.written(result);
    return result;
  }

  @Override
  public long lastCommitted(String writer) {
    return inner.lastCommitted(writer);
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    return inner.lastCommit(writer);
  }

  @Override
  public boolean keepsCommitProperties() {
    return inner.keepsCommitProperties();
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    return metrics.measure(Operation.GET, () -> inner.get(ids, projection));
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
        metrics.measure(
            Operation.SEARCH,
            requests.size(),
            () -> metrics.slowSearches().searchAll(inner, requests));
    results.forEach(result -> metrics.searched(result.statistics()));
    return results;
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    FusedResult result =
        metrics.measure(Operation.SEARCH, () -> metrics.slowSearches().searchFused(inner, request));
    metrics.searched(result.statistics());
    return result;
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return inner.embed(vectorField, texts);
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    return beginScan(scan -> new MeasuredCursor(inner.scan(request), scan, metrics));
  }

  @Override
  public RecordPage page(PageRequest request) {
    return beginScan(
        scan -> {
          RecordPage page = inner.page(request);
          return new ForwardingPage(new MeasuredCursor(page, scan, metrics), page::nextCursor);
        });
  }

  @Override
  public long count(Optional<Filter> filter) {
    return metrics.measure(Operation.SCAN, () -> inner.count(filter));
  }

  private <T> T beginScan(Function<OngoingOperation, T> open) {
    OngoingOperation scan = metrics.begin(Operation.SCAN);
    try {
      return open.apply(scan);
    } catch (RuntimeException | Error e) {
      scan.failed(e);
      scan.end();
      throw e;
    }
  }

  @Override
  public CollectionStatistics statistics() {
    return inner.statistics();
  }

  @Override
  public Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor) {
    return metrics.measure(
        Operation.CREATE_SNAPSHOT, () -> inner.createSnapshot(snapshot, keepFor));
  }

  @Override
  public List<Snapshot> snapshots() {
    return inner.snapshots();
  }

  @Override
  public void verifySnapshot(String snapshot) {
    inner.verifySnapshot(snapshot);
  }

  @Override
  public void deleteSnapshot(String snapshot) {
    inner.deleteSnapshot(snapshot);
  }

  @Override
  public void awaitLatest() {
    inner.awaitLatest();
  }

  @Override
  public void flush() {
    metrics.measure(
        Operation.FLUSH,
        () -> {
          inner.flush();
          return true;
        });
  }
}
