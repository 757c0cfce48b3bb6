package io.vicinal.protocol;

import io.vicinal.api.VectorCollection;
import io.vicinal.api.filter.FilterParser;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A count of records: {@code {"filter": "year > 2000"}}.
 *
 * @param filter a condition in SQL; none if absent
 */
public record CountRequest(@Nullable String filter) {
  /** How many records pass the filter. */
  public record Answer(long count) {}

  /** Counts. */
  public Answer applyTo(VectorCollection collection) {
    return new Answer(collection.count(Optional.ofNullable(filter).map(FilterParser::parse)));
  }
}
