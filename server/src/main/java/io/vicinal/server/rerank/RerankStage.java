package io.vicinal.server.rerank;

import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.Projection;
import io.vicinal.api.QueryVector;
import io.vicinal.api.Rerank;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Selection;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.internal.model.TextScorer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Runs the searches that have a {@link Rerank}, on a collection of any kind. The collection is
 * asked for the candidates and their texts, and never sees the stage. Thread safe.
 *
 * @param models finds a model by its name, or throws
 */
public record RerankStage(Function<String, TextScorer> models) {

  /** As {@link VectorCollection#searchAll}. Some requests may be without reranking. */
  public List<SearchResult> searchAll(VectorCollection collection, List<SearchRequest> requests) {
    List<SearchRequest> searches = new ArrayList<>();
    List<UnaryOperator<SearchResult>> endings = new ArrayList<>();
    for (SearchRequest request : requests) {
      Selection selection = request.selection();
      if (selection.rerank().isEmpty()) {
        searches.add(request);
        endings.add(UnaryOperator.identity());
      } else {
        Rerank rerank = selection.rerank().get();
        Reranking reranking =
            reranking(rerank, List.of(request.query()), collection, request.projection());
        searches.add(candidatesOf(request, rerank).returning(reranking.projection()));
        endings.add(found -> reranked(found, reranking, selection));
      }
    }
    List<SearchResult> found = collection.searchAll(searches);
    return IntStream.range(0, found.size())
        .mapToObj(i -> endings.get(i).apply(found.get(i)))
        .toList();
  }

  /** As {@link VectorCollection#searchFused}, for a request that has reranking. */
  public FusedResult searchFused(VectorCollection collection, FusedRequest request) {
    Rerank rerank = request.rerank().orElseThrow();
    List<QueryVector> queries = request.branches().stream().map(FusedBranch::query).toList();
    Reranking reranking = reranking(rerank, queries, collection, request.projection());
    FusedResult found =
        collection.searchFused(
            new FusedRequest(
                request.branches(),
                request.fusion(),
                rerank.candidates(),
                0,
                request.filter(),
                request.mode(),
                reranking.projection(),
                request.grouping(),
                Optional.empty()));
    return reranked(found, reranking, request);
  }

  private Reranking reranking(
      Rerank rerank,
      List<? extends SearchQuery> queries,
      VectorCollection collection,
      Projection wanted) {
    return new Reranking(
        rerank, models.apply(rerank.model()), queries, collection.schema(), wanted);
  }

  private static SearchRequest candidatesOf(SearchRequest request, Rerank rerank) {
    Selection page = request.selection();
    return new SearchRequest(
        request.vectorField(),
        request.query(),
        new Selection(rerank.candidates(), 0, page.maxDistance(), page.grouping(), page.mmr()),
        request.filter(),
        request.effort(),
        request.mode(),
        request.projection(),
        request.explained());
  }

  private static SearchResult reranked(SearchResult found, Reranking reranking, Selection page) {
    List<NeighborGroup> candidates =
        page.grouping().isPresent()
            ? found.groups()
            : found.neighbors().stream()
                .map(hit -> new NeighborGroup(Optional.empty(), List.of(hit)))
                .toList();
    List<NeighborGroup> best = new ArrayList<>();
    List<List<Neighbor>> hits = candidates.stream().map(NeighborGroup::neighbors).toList();
    for (Reranking.Group<Neighbor> group :
        reranking.page(hits, Neighbor::record, page.offset(), page.k())) {
      best.add(
          new NeighborGroup(
              candidates.get(group.place()).value(),
              group.hits().stream()
                  // Not −score, which would make −0.0 of a score of 0.
                  .map(each ->
                      new Neighbor(each.record(), 0 - each.score(), each.hit().highlights()))
                  .toList()));
    }
    SearchResult grouped = SearchResult.ofGroups(best, found.statistics());
    return page.grouping().isPresent()
        ? grouped
        : new SearchResult(grouped.neighbors(), found.statistics());
  }

  private static FusedResult reranked(FusedResult found, Reranking reranking, FusedRequest page) {
    List<FusedGroup> candidates =
        page.grouping().isPresent()
            ? found.groups()
            : found.neighbors().stream()
                .map(hit -> new FusedGroup(Optional.empty(), hit.score(), List.of(hit)))
                .toList();
    List<FusedGroup> best = new ArrayList<>();
    List<List<FusedNeighbor>> hits = candidates.stream().map(FusedGroup::neighbors).toList();
    for (Reranking.Group<FusedNeighbor> group :
        reranking.page(hits, FusedNeighbor::record, page.offset(), page.k())) {
      best.add(
          new FusedGroup(
              candidates.get(group.place()).value(),
              group.score(),
              group.hits().stream()
                  .map(each ->
                      new FusedNeighbor(
                          each.record(),
                          each.score(),
                          each.hit().branches(),
                          each.hit().highlights()))
                  .toList()));
    }
    FusedResult grouped = FusedResult.ofGroups(best, found.statistics());
    return page.grouping().isPresent()
        ? grouped
        : new FusedResult(grouped.neighbors(), found.statistics());
  }
}
