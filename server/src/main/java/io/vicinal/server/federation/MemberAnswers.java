package io.vicinal.server.federation;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FederationMember;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Neighbor;
import io.vicinal.api.ReadReport;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Selection;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.ShardReport;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.search.Highlighting;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.HybridSearch;
import io.vicinal.core.engine.search.NearestSearch;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.RecordHit;
import io.vicinal.core.engine.search.ShardPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * What the members answered to the queries of one call. They become hits as those of shards do, so
 * that pages, diversity and fusion are chosen as in any collection.
 *
 * @param results one for each query, by the numbers of the members that answered
 */
record MemberAnswers(
    CollectionSchema schema, Map<Integer, List<SearchResult>> results, ReadReport report) {
  /**
   * Asks all members at once.
   *
   * @throws VicinalException the failure of a member, unless the answer may be partial and another
   *     has answered
   */
  static MemberAnswers gather(
      FederationEntry federation,
      MemberCalls calls,
      Function<VectorCollection, List<SearchResult>> search) {
    List<FederationMember> members = federation.members();
    List<CompletableFuture<List<SearchResult>>> asked =
        members.stream().map(member -> calls.ask(member, search)).toList();
    Map<Integer, List<SearchResult>> results = new TreeMap<>();
    List<ShardReport> reports = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      Optional<String> failure;
      try {
        List<SearchResult> found = FutureValue.of(asked.get(i));
        results.put(i, found);
        failure = lack(members.get(i), found);
      } catch (VicinalException e) {
        if (!calls.options().partial() || (results.isEmpty() && i == members.size() - 1)) {
          throw e;
        }
        failure = Optional.of("" + e.getMessage());
      }
      reports.add(
          new ShardReport(
              i,
              failure.isPresent() ? ShardOutcome.MISSING : ShardOutcome.SEARCHED,
              Optional.of(members.get(i).name()),
              OptionalLong.empty(),
              Optional.empty(),
              failure));
    }
    return new MemberAnswers(
        federation.spec().schema(), results, new ReadReport(calls.options().level(), reports));
  }

  /** A partial answer of a member makes the whole a partial one. */
  private static Optional<String> lack(FederationMember member, List<SearchResult> found) {
    return found.stream()
        .flatMap(each -> each.statistics().read().stream())
        .reduce(ReadReport::and)
        .map(ReadReport::missing)
        .filter(missing -> !missing.isEmpty())
        .map(missing -> "member " + member.name() + " responded without its shards " + missing);
  }

  /** The request for all that a member could contribute. */
  static SearchRequest forMembers(SearchRequest asked, CollectionSchema schema) {
    SearchRequest request = Highlighting.of(asked, schema).plain(asked);
    Selection wanted = request.selection();
    return new SearchRequest(
        request.vectorField(),
        request.query(),
        new Selection(
            NearestSearch.depth(wanted),
            0,
            wanted.maxDistance(),
            Optional.empty(),
            Optional.empty()),
        request.filter(),
        request.effort(),
        request.mode(),
        RecordHit.fields(request, schema),
        request.explained());
  }

  /** The result of the query of that number. */
  SearchResult result(SearchRequest request, int query) {
    return NearestSearch.run(
            List.of(request), schema, batches -> List.of(hits(batches.get(0), query)))
        .get(0)
        .with(report);
  }

  /** The result of a request whose branches were the queries. */
  FusedResult fused(FusedRequest request) {
    return HybridSearch.run(
            request,
            schema,
            branches ->
                IntStream.range(0, branches.size())
                    .mapToObj(i -> hits(branches.get(i), i))
                    .toList())
        .with(report);
  }

  /** Of an id that several members have, the nearest counts. */
  private Hits hits(QueryBatch batch, int query) {
    Map<RecordId, Hit> nearest = new HashMap<>();
    List<String> plans = new ArrayList<>();
    List<SearchExplanation.Segment> segments = new ArrayList<>();
    long distances = 0;
    for (Map.Entry<Integer, List<SearchResult>> member : results.entrySet()) {
      SearchResult result = member.getValue().get(query);
      for (Neighbor each : result.neighbors()) {
        Hit hit = new RecordHit(each.distance(), each.record(), batch.request(), schema);
        nearest.merge(
            hit.id(), hit, (one, other) -> Hit.NEAREST.compare(one, other) <= 0 ? one : other);
      }
      distances += result.statistics().distanceComputations();
      plans.add("member " + member.getKey() + ": " + result.statistics().plan());
      result
          .statistics()
          .explanation()
          .ifPresent(told ->
              segments.addAll(
                  new ShardPlan(0, "", told.segments()).ofShard(member.getKey()).segments()));
    }
    return new Hits(
        nearest.values().stream().sorted(Hit.NEAREST).limit(batch.wanted()).toList(),
        Hits.COMPLETE,
        distances,
        List.of(new ShardPlan(0, String.join("; ", plans), segments)));
  }
}
