package io.vicinal.protocol;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Rerank;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A query of a stream of searches.
 *
 * @param vector what is looked for; empty in a query that has only a text
 * @param filter a condition in SQL that its neighbours pass beside that of the stream; none if null
 * @param text what is matched, in a stream with {@link KeywordOptions}, and what the neighbors are
 *     reranked against; nothing if null
 */
public record NearestQuery(DenseVector vector, @Nullable String filter, @Nullable String text) {
  /** A query without a text. */
  public NearestQuery(DenseVector vector, @Nullable String filter) {
    this(vector, filter, null);
  }

  /** The request of each query. A filter that several have is parsed once. */
  public static List<SearchRequest> requests(SearchRequest request, List<NearestQuery> queries) {
    Map<Optional<String>, SearchRequest> byFilter = new HashMap<>();
    List<SearchRequest> requests = new ArrayList<>(queries.size());
    for (NearestQuery query : queries) {
      requests.add(
          byFilter
              .computeIfAbsent(Optional.ofNullable(query.filter()), sql -> query.narrow(request))
              .withQuery(query.vector()));
    }
    return requests;
  }

  /** As {@link #requests}, with each query's text as the query of the reranking. */
  public static List<SearchRequest> reranked(SearchRequest request, List<NearestQuery> queries) {
    Rerank stage = request.selection().rerank().orElseThrow();
    List<SearchRequest> requests = new ArrayList<>(requests(request, queries));
    for (int i = 0; i < requests.size(); i++) {
      String text = queries.get(i).text();
      if (text != null) {
        requests.set(i, requests.get(i).rerank(stage.withQuery(text)));
      }
    }
    return requests;
  }

  /** The request of the stream with the filter of this query, too. */
  public SearchRequest narrow(SearchRequest request) {
    if (filter == null) {
      return request;
    }
    Filter own = FilterParser.parse(filter);
    return request.where(
        request.filter().<Filter>map(all -> new Filter.And(List.of(all, own))).orElse(own));
  }
}
