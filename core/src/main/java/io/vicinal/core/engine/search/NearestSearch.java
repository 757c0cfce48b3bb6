package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mmr;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.Selection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.search.AlikeRequests;
import io.vicinal.api.internal.search.RerankGuard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns requests into batches, and their hits into results: pages, distance limits, groups and
 * diversity. Only the records that are returned are read. For one thread.
 */
public final class NearestSearch {
  /** So many queries are searched for together; more would gain nothing. */
  private static final int MOST_QUERIES = 512;

  /** So many hits they keep together, unless a single query wants more. */
  private static final int MOST_HITS = 1 << 17;

  /** The records of so many queries are fetched together, if they are remote. */
  private static final int MOST_FETCHED = 16;

  /** A result without its neighbours. */
  private static final long RESULT_BYTES = 128;

  private final CollectionSchema schema;
  private final HitSource shards;

  // Most queries of a batch have the plans of the one before, and share their text.
  private List<ShardPlan> lastPlans = List.of();
  private String lastText = "";

  private NearestSearch(CollectionSchema schema, HitSource shards) {
    this.schema = schema;
    this.shards = shards;
  }

  /**
   * Searches, and charges the results to the current request.
   *
   * @param requests whose queries are vectors
   * @return a result for each, in their order
   * @throws VicinalException if one does not fit the schema
   */
  public static List<SearchResult> run(
      List<SearchRequest> requests, CollectionSchema schema, HitSource shards) {
    int deepest = 1;
    for (SearchRequest request : requests) {
      request.check(schema);
      RerankGuard.requireAbsent(request.selection().rerank());
      // The rounds of a grouped search get wider.
      deepest =
          Math.max(
              deepest,
              request.selection().grouping().isPresent()
                  ? Selection.MAX_K
                  : depth(request.selection()));
    }
    NearestSearch search = new NearestSearch(schema, shards);
    List<SearchResult> results = new ArrayList<>(requests.size());
    int step = Math.max(1, Math.min(MOST_QUERIES, MOST_HITS / deepest));
    for (int from = 0; from < requests.size(); from += step) {
      search.answer(requests.subList(from, Math.min(requests.size(), from + step)), results);
    }
    return Collections.unmodifiableList(results);
  }

  /** How many hits a selection that does not group chooses from. */
  public static int depth(Selection selection) {
    return selection.mmr().map(Mmr::candidates).orElse(selection.depth());
  }

  private void answer(List<SearchRequest> requests, List<SearchResult> results) {
    Query[] queries = new Query[requests.size()];
    List<Query> asking = new ArrayList<>();
    List<QueryBatch> batches = new ArrayList<>();
    for (List<Integer> alike : AlikeRequests.group(requests)) {
      List<SearchQuery> vectors = new ArrayList<>(alike.size());
      for (int place : alike) {
        queries[place] = new Query(requests.get(place));
        asking.add(queries[place]);
        vectors.add(queries[place].request.query());
      }
      batches.add(queries[alike.get(0)].nextRound().with(vectors));
    }
    // Groups keep hits of every round.
    try (RequestMeter hits = RequestMeter.current().part()) {
      while (!asking.isEmpty()) {

        hits.requireWanted();
        take(asking, hits.call(() -> shards.nearest(batches)));
        asking.removeIf(Query::isDone);
        batches.clear();
        asking.forEach(query -> batches.add(query.nextRound()));
      }
    }
    for (Query query : queries) {
      results.add(Objects.requireNonNull(query.result));
    }
  }

  private static void take(List<Query> asking, List<Hits> found) {
    for (int from = 0; from < asking.size(); from += MOST_FETCHED) {
      int to = Math.min(asking.size(), from + MOST_FETCHED);
      List<List<Hit>> returned = new ArrayList<>(to - from);
      for (int i = from; i < to; i++) {
        returned.add(asking.get(i).choose(found.get(i)));
      }
      Hit.prefetch(returned);
      for (int i = from; i < to; i++) {
        asking.get(i).take(found.get(i), returned.get(i - from));
      }
    }
  }

  /** Those of the hits, nearest first, that are not too far. */
  static List<Hit> within(Selection selection, List<Hit> hits) {
    Optional<Float> limit = selection.maxDistance();
    int end = hits.size();
    // Inner products that overflowed to NaN are last, and within no distance.
    while (limit.isPresent() && end > 0 && !(hits.get(end - 1).distance() <= limit.get())) {
      end--;
    }
    return hits.subList(0, end);
  }

  private String describe(List<ShardPlan> plans) {
    if (!plans.equals(lastPlans)) {
      lastPlans = plans;
      lastText = ShardPlan.describe(plans);
      RequestMeter.current().take(lastText.length());
    }
    return lastText;
  }

  /** A request on its way to a result. Only one that groups takes more than one round. */
  private final class Query {
    private final SearchRequest request;
    private final Selection selection;
    private final Highlighting highlighting;
    private final @Nullable GroupSearch groups;
    private int rounds;
    private long distances;
    private @Nullable SearchResult result;

    Query(SearchRequest request) {
      this.highlighting = Highlighting.of(request, schema);
      this.request = highlighting.plain(request);
      this.selection = request.selection();
      this.groups = GroupSearch.of(request, schema);
    }

    QueryBatch nextRound() {
      return groups == null
          ? QueryBatch.of(request, List.of(request.query()), depth(selection), null)
          : groups.nextRound(request);
    }

    boolean isDone() {
      return result != null;
    }

    /** Those of the hits of a round that are returned; none if it groups. */
    List<Hit> choose(Hits found) {
      rounds++;
      distances += found.distanceComputations();
      if (groups != null) {
        return List.of();
      }
      List<Hit> hits = within(selection, found.nearest());
      List<Hit> chosen = selection.mmr().isPresent() ? diverse(selection.mmr().get(), hits) : hits;
      return chosen.subList(Math.min(selection.offset(), chosen.size()), chosen.size());
    }

    void take(Hits found, List<Hit> chosen) {
      if (groups == null) {
        result = new SearchResult(neighbors(chosen), statistics(found));
      } else if (groups.finishesWith(within(selection, found.nearest()))) {
        result =
            SearchResult.ofGroups(
                groups.nearest().stream()
                    .skip(selection.offset())
                    .map(group -> new NeighborGroup(group.getKey(), neighbors(group.getValue())))
                    .toList(),
                statistics(found));
      }
    }

    private List<Neighbor> neighbors(List<Hit> hits) {
      List<Neighbor> neighbors = new ArrayList<>(hits.size());
      for (Hit hit : hits) {
        neighbors.add(highlighting.mark(new Neighbor(hit.read(), hit.distance())));
      }
      return neighbors;
    }

    private List<Hit> diverse(Mmr mmr, List<Hit> candidates) {
      RequestMeter.current().requireWanted();
      MarginalRelevance choice =
          new MarginalRelevance(mmr, candidates, schema.vectorField(request.vectorField()));
      List<Hit> chosen = choice.take(selection.depth());
      distances += choice.distanceComputations();
      return chosen;
    }

    private SearchStatistics statistics(Hits last) {
      RequestMeter.current().take(RESULT_BYTES);
      String plan = describe(last.plans());
      Optional<SearchExplanation> explanation =
          request.explained()
              ? Optional.of(
                  new SearchExplanation(
                      rounds,
                      last.plans().stream().flatMap(each -> each.segments().stream()).toList()))
              : Optional.empty();
      return new SearchStatistics(
          distances, rounds == 1 ? plan : "last of " + rounds + " rounds: " + plan, explanation);
    }
  }
}
