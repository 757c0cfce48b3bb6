package io.vicinal.core.filter;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ScalarType;
import io.vicinal.api.filter.DecimalLiteral;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * Finds the parts of a filter that release 0.2.0 rejects. In its log, they would stop a replica.
 */
public final class FilterExtensions {
  private FilterExtensions() {}

  /** Their names, for a filter that is not bound. */
  public static Stream<String> in(Filter filter, CollectionSchema schema) {
    if (filter instanceof Filter.And and) {
      return and.operands().stream().flatMap(each -> in(each, schema));
    } else if (filter instanceof Filter.Or or) {
      return or.operands().stream().flatMap(each -> in(each, schema));
    } else if (filter instanceof Filter.Not not) {
      return in(not.operand(), schema);
    } else if (filter instanceof Filter.Comparison comparison) {
      return ofLiteral(comparison.literal(), comparison.field(), schema);
    } else if (filter instanceof Filter.ArrayContains contains) {
      return ofLiteral(contains.literal(), contains.field(), schema);
    } else if (filter instanceof Filter.In in) {
      return in.literals().stream().flatMap(each -> ofLiteral(each, in.field(), schema));
    } else if (filter instanceof Filter.Match) {
      return Stream.of("MATCH");
    } else if (filter instanceof Filter.CaseMapped) {
      return Stream.of("ILIKE, lower or upper");
    }
    return filter instanceof Filter.Is ? Stream.of("IS TRUE or IS FALSE") : Stream.empty();
  }

  private static Stream<String> ofLiteral(
      Object literal, FieldReference field, CollectionSchema schema) {
    if (literal instanceof DecimalLiteral) {
      return Stream.of("a DECIMAL literal");
    }
    return literal instanceof Instant && FilterBinding.typeOf(field, schema) == ScalarType.JSON
        ? Stream.of("a TIMESTAMP in json")
        : Stream.empty();
  }
}
