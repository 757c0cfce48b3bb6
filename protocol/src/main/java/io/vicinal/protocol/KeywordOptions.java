package io.vicinal.protocol;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.search.FieldChoice;
import io.vicinal.protocol.search.FusionOptions;
import io.vicinal.protocol.search.MatchKeys;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes a stream of searches match a text for each query: {@code {"field": "body"}}. Distances are
 * negated scores, of BM25 or of the fusion.
 *
 * @param field the text field; may be absent where the collection has one only
 * @param operator which records match a text; those with any term if absent
 * @param prefix whether the last word of a text also matches longer words; it does not if absent
 * @param fuzzy whether its words also match with typing errors; they do not if absent
 * @param hybrid how the matches are fused with the neighbors of a vector; queries have none if
 *     absent
 */
public record KeywordOptions(
    @Nullable String field,
    @Nullable Operator operator,
    @Nullable Boolean prefix,
    @Nullable Boolean fuzzy,
    @Nullable FusionOptions hybrid)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * Refuses a fuzzy phrase. A flag that is off becomes absent, since older nodes refuse its key.
   */
  public KeywordOptions {
    prefix = Boolean.TRUE.equals(prefix) ? true : null;
    fuzzy = Boolean.TRUE.equals(fuzzy) ? true : null;
    MatchQuery unused = new MatchKeys(operator, prefix, fuzzy, null).query("");
  }

  /** These options for the text field of that name. */
  public KeywordOptions in(String textField) {
    return new KeywordOptions(textField, operator, prefix, fuzzy, hybrid);
  }

  /**
   * The request that all queries of a stream share, without a query.
   *
   * @throws VicinalException if the options do not fit the schema or each other
   */
  public SearchRequest template(SearchOptions options, CollectionSchema schema) {
    String text = textField(schema);
    schema.textField(text);
    if (options.query(schema).isPresent()) {
      throw refused("a query in 'search'; expected the queries in batches");
    }
    if (hybrid == null) {
      SearchRequest request = options.in(text).toRequest(schema, match(null));
      request.check(schema);
      return request;
    }
    if (options.mmr() != null) {
      throw refused("'hybrid' and 'mmr'; expected one of the two");
    }
    if (options.rerank() != null && options.maxDistance() != null) {
      throw refused(
          "'hybrid', 'rerank' and a largest distance; limit the model's score or the two rankings");
    }
    // The largest distance is a negated score, which the field's metric might refuse.
    float farthest = Objects.requireNonNullElse(options.maxDistance(), Float.MAX_VALUE);
    return options.within(Float.MAX_VALUE).toRequest(schema, DenseVector.of()).within(farthest);
  }

  /**
   * Searches for some queries of a stream.
   *
   * @param template see {@link #template}
   * @param searchAll as {@link io.vicinal.api.VectorCollection#searchAll}
   * @param searchFused as {@link io.vicinal.api.VectorCollection#searchFused}
   * @return a result for each query, in their order
   */
  public List<SearchResult> search(
      CollectionSchema schema,
      SearchRequest template,
      List<NearestQuery> queries,
      Function<List<SearchRequest>, List<SearchResult>> searchAll,
      Function<FusedRequest, FusedResult> searchFused) {
    List<SearchRequest> requests = new ArrayList<>(NearestQuery.requests(template, queries));
    if (hybrid == null) {
      for (int i = 0; i < requests.size(); i++) {
        requests.set(i, requests.get(i).withQuery(match(queries.get(i).text())));
      }
      return searchAll.apply(requests);
    }
    String text = textField(schema);
    float farthest = template.selection().maxDistance().orElse(Float.POSITIVE_INFINITY);
    List<SearchResult> results = new ArrayList<>(queries.size());
    for (int i = 0; i < requests.size(); i++) {
      FusedRequest request = hybrid.request(requests.get(i), text, match(queries.get(i).text()));
      results.add(byDistance(searchFused.apply(request), farthest));
    }
    return results;
  }

  /** The neighbors of a group have its distance, so that the distances of a result ascend. */
  private static SearchResult byDistance(FusedResult fused, float farthest) {
    if (fused.groups().isEmpty()) {
      return new SearchResult(
          fused.neighbors().stream()
              .filter(each -> distance(each.score()) <= farthest)
              .map(each -> new Neighbor(each.record(), distance(each.score())))
              .toList(),
          fused.statistics());
    }
    return SearchResult.ofGroups(
        fused.groups().stream()
            .filter(group -> distance(group.score()) <= farthest)
            .map(KeywordOptions::byDistance)
            .toList(),
        fused.statistics());
  }

  private static NeighborGroup byDistance(FusedGroup group) {
    return new NeighborGroup(
        group.value(),
        group.neighbors().stream()
            .map(each -> new Neighbor(each.record(), distance(group.score())))
            .toList());
  }

  /** Not −score, which would make −0.0 of the lowest weighted score. */
  private static float distance(double score) {
    return (float) (0 - score);
  }

  private String textField(CollectionSchema schema) {
    return FieldChoice.of(schema, field, match(null));
  }

  private MatchQuery match(@Nullable String text) {
    return new MatchKeys(operator, prefix, fuzzy, null).query(Objects.requireNonNullElse(text, ""));
  }

  private static VicinalException refused(String what) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "the key 'keywords' with " + what);
  }
}
