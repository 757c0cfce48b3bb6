package io.vicinal.core.engine;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The answers of one request for many query vectors, from the shards of a collection. */
public final class BatchSearch {
  /** So many queries are searched for together; more would gain nothing. */
  private static final int MOST_QUERIES = 512;

  /** So many rows of a segment they keep together, unless a single query wants more. */
  private static final int MOST_ROWS = 1 << 17;

  private BatchSearch() {}

  /**
   * Searches. When it returns or throws, no thread uses the shards for it any more.
   *
   * @param request is made for each query, which takes the place of its own
   * @param schema the collection's
   * @param shards one at least
   * @param searchers for all shards but the first, which the caller's thread searches
   * @return a result for each query, in their order
   * @throws io.vicinal.api.VicinalException if the request or a query does not fit the schema
   */
  public static List<SearchResult> run(
      SearchRequest request,
      List<DenseVector> queries,
      CollectionSchema schema,
      List<? extends ShardSearcher> shards,
      Executor searchers) {
    List<SearchRequest> requests = queries.stream().map(request::withQuery).toList();
    requests.forEach(each -> each.check(schema));
    int together = Math.max(1, Math.min(MOST_QUERIES, MOST_ROWS / request.selection().depth()));
    List<SearchResult> results = new ArrayList<>();
    for (int from = 0; from < requests.size(); from += together) {
      List<SearchRequest> some = requests.subList(from, Math.min(requests.size(), from + together));
      try (OpenSearches open = OpenSearches.of(shards, some, request.filter())) {
        for (int i = 0; i < some.size(); i++) {
          results.add(NearestSearch.run(some.get(i), schema, open.ofRequest(i), searchers));
        }
      }
    }
    return List.copyOf(results);
  }
}
