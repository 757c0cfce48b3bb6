package io.vicinal.server.access;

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
import io.vicinal.core.access.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A collection, which its caller may read. */
record GuardedCollection(VectorCollection inner, Caller caller) implements VectorCollection {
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
    return new GuardedCollection(inner.atSchema(id), caller);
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
    return new GuardedCollection(inner.reading(options), caller);
  }

  @Override
  public String name() {
    return inner.name();
  }

  @Override
  public WriteResult write(List<Mutation> mutations) {
    caller.require(Role.WRITE, name());
    return inner.write(mutations);
  }

  @Override
  public WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    caller.require(Role.WRITE, name());
    return inner.commit(transaction, mutations);
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    caller.require(Role.WRITE, name());
    return caller.deleting(name(), () -> inner.deleteWhere(filter));
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    caller.require(Role.WRITE, name());
    return inner.patchWhere(filter, patch);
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
    return inner.get(ids, projection);
  }

  @Override
  public SearchResult search(SearchRequest request) {
    return inner.search(request);
  }

  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return inner.searchEach(request, queries);
  }

  @Override
  public List<SearchResult> searchAll(List<SearchRequest> requests) {
    return inner.searchAll(requests);
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    return inner.searchFused(request);
  }

  @Override
  public void awaitLatest() {
    inner.awaitLatest();
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return inner.embed(vectorField, texts);
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    return inner.scan(request);
  }

  @Override
  public RecordPage page(PageRequest request) {
    return inner.page(request);
  }

  @Override
  public long count(Optional<Filter> filter) {
    return inner.count(filter);
  }

  @Override
  public CollectionStatistics statistics() {
    return inner.statistics();
  }

  @Override
  public void flush() {
    caller.require(Role.WRITE, name());
    inner.flush();
  }

  @Override
  public Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor) {
    boolean expiresSoon =
        keepFor.filter(time -> time.compareTo(Snapshot.MAX_POSITION_KEEP) <= 0).isPresent();
    // Who follows the changes takes room as a writer does, and need not be able to drop anything.
    caller.require(Snapshot.isPosition(snapshot) && expiresSoon ? Role.WRITE : Role.ADMIN, name());
    return inner.createSnapshot(snapshot, keepFor);
  }

  @Override
  public List<Snapshot> snapshots() {
    return inner.snapshots();
  }

  @Override
  public void verifySnapshot(String snapshot) {
    caller.require(Role.ADMIN, name());
    inner.verifySnapshot(snapshot);
  }

  @Override
  public void deleteSnapshot(String snapshot) {
    caller.require(Snapshot.isPosition(snapshot) ? Role.WRITE : Role.ADMIN, name());
    if (Snapshot.isPosition(snapshot) && isLasting(snapshot)) {
      caller.require(Role.ADMIN, name());
    }
    inner.deleteSnapshot(snapshot);
  }

  private boolean isLasting(String snapshot) {
    // Another node may have just made it.
    inner.awaitLatest();
    return inner.snapshots().stream()
        .anyMatch(each -> each.name().equals(snapshot) && each.expiresAt().isEmpty());
  }
}
