package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.core.key.ShardKeys;
import java.util.Optional;

/**
 * Names a text query and the field in which its terms are counted and searched.
 *
 * @param filter of the search
 */
public record FieldMatch(String field, MatchQuery query, Optional<Filter> filter) {
  /** That of a request; empty if its query is no text. */
  public static Optional<FieldMatch> of(SearchRequest request) {
    return request.query() instanceof MatchQuery query
        ? Optional.of(new FieldMatch(request.vectorField(), query, request.filter()))
        : Optional.empty();
  }

  /**
   * Selects the rows whose statistics score the search; empty for all rows. If the index counts by
   * partition, these are all rows of the partitions to which the filter limits the search.
   */
  public Optional<Filter> counted(CollectionSchema schema) {
    return TextProperties.countsByPartition(schema, field)
        ? filter.flatMap(
            each -> ShardKeys.of(schema).partitionsOf(FilterBinding.bind(each, schema)))
        : Optional.empty();
  }
}
