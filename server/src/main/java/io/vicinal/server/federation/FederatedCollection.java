package io.vicinal.server.federation;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FederationMember;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Grouping;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.ReadOnlyCollection;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.scan.CursorFormat;
import io.vicinal.api.internal.scan.MergedPage;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.engine.search.Highlighting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A federation as a collection: see {@link VectorDatabase#createFederation}. Thread safe. */
record FederatedCollection(
    FederationEntry entry,
    ExternalCollections catalog,
    RemoteClusters clusters,
    QueryEmbedder embedder,
    ReadOptions options)
    implements ReadOnlyCollection {
  /** The queries for which a member has its timeout. */
  private static final int MOST_QUERIES = 128;

  @Override
  public CollectionSpec spec() {
    return entry.spec();
  }

  @Override
  public List<FederationMember> members() {
    return entry.members();
  }

  @Override
  public VectorCollection reading(ReadOptions others) {
    if (others.after() != 0) {
      throw refused("has no sequence numbers for 'after'; expected consistency 'linearizable'");
    }
    return new FederatedCollection(entry, catalog, clusters, embedder, others);
  }

  private MemberCalls calls() {
    catalog.requireAtLevel(entry, options);
    return new MemberCalls(name(), Optional.of(schema()), clusters, options, ErrorCode.UNAVAILABLE);
  }

  @Override
  public SearchResult search(SearchRequest request) {
    request.check(schema());
    SearchRequest resolved = request.resolve(this);
    SearchRequest asked = forMembers(resolved);
    return MemberAnswers.gather(entry, calls(), member -> List.of(member.search(asked)))
        .result(resolved, 0);
  }

  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    queries.forEach(query -> request.withQuery(query).check(schema()));
    SearchRequest asked = forMembers(request);
    List<SearchResult> results = new ArrayList<>();
    for (int from = 0; from < queries.size(); from += MOST_QUERIES) {
      RequestMeter.current().requireWanted();
      List<DenseVector> some = queries.subList(from, Math.min(queries.size(), from + MOST_QUERIES));
      MemberAnswers answers =
          MemberAnswers.gather(entry, calls(), member -> member.searchEach(asked, some));
      for (int i = 0; i < some.size(); i++) {
        results.add(answers.result(request.withQuery(some.get(i)), i));
      }
    }
    return results;
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    request.check(schema());
    requireUngrouped(request.grouping());
    check(request.filter());
    FusedRequest resolved = request.resolve(this);
    List<SearchRequest> asked = Highlighting.of(resolved, schema()).plain(resolved).searches();
    return MemberAnswers.gather(
            entry, calls(), member -> asked.stream().map(member::search).toList())
        .fused(resolved);
  }

  private SearchRequest forMembers(SearchRequest request) {
    requireUngrouped(request.selection().grouping());
    check(request.filter());
    return MemberAnswers.forMembers(request, schema());
  }

  private void requireUngrouped(Optional<Grouping> grouping) {
    if (grouping.isPresent()) {
      throw refused("cannot group neighbours; expected a search without groupBy");
    }
  }

  /** Here, so that a mistake of the caller does not pass for a failure of the members. */
  private void check(Optional<Filter> filter) {
    filter.ifPresent(condition -> FilterBinding.bind(condition, schema()));
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    catalog.requirePresent(entry, options);
    ids.forEach(schema()::checkId);
    projection.check(schema());
    Map<RecordId, VectorRecord> found = new HashMap<>();
    for (List<VectorRecord> records :
        calls().askAll(members(), member -> member.get(ids, projection))) {
      records.forEach(record -> found.putIfAbsent(record.id(), record));
    }
    return ids.stream().filter(found::containsKey).map(found::get).toList();
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    return embedder.embed(schema(), vectorField, texts);
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    check(request.filter());
    request.projection().check(schema());
    return new FederatedScan(
        members(), calls(), request.limit().orElse(Long.MAX_VALUE), member -> member.scan(request));
  }

  @Override
  public RecordPage page(PageRequest request) {
    check(request.filter());
    return MergedPage.open(
        spec(),
        CursorFormat.incarnation(entry.uuid(), Optional.empty()),
        request,
        scan ->
            IntStream.range(0, members().size())
                .mapToObj(member -> pageOf(member, request, scan))
                .toList());
  }

  private RecordCursor pageOf(int number, PageRequest whole, OrderedScan scan) {
    PageRequest part =
        new PageRequest(
            whole.filter(),
            scan.request().projection(),
            whole.orderBy(),
            scan.limit(),
            Optional.empty());
    byte[] position = MergedPage.positionOf(number, scan);
    return new FederatedScan(
        List.of(members().get(number)),
        calls(),
        scan.limit(),
        member -> {
          CursorFormat cursors =
              new CursorFormat(member.spec(), CursorFormat.ANY_INCARNATION, part);
          return member.page(
              whole.cursor().isEmpty() ? part : part.after(cursors.encode(position)));
        });
  }

  @Override
  public long count(Optional<Filter> filter) {
    check(filter);
    return calls().askAll(members(), member -> member.count(filter)).stream().reduce(0L, Long::sum);
  }

  /** The next call may reach another node of a member, which has waited for nothing. */
  @Override
  public void awaitLatest() {
    throw refused("cannot wait ahead of a read; expected a read with consistency 'linearizable'");
  }

  @Override
  public CollectionStatistics statistics() {
    List<CollectionStatistics> each = calls().askAll(members(), VectorCollection::statistics);
    return CollectionStatistics.total(each, 0);
  }

  /** Clients do not retry this error, so the name must not mean a writable collection by now. */
  @Override
  public VicinalException readOnly() {
    catalog.requirePresent(entry, options);
    return refused("is read-only; expected one of its members, in its own cluster");
  }

  private VicinalException refused(String why) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "federation '" + name() + "' " + why);
  }
}
