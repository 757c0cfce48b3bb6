package io.vicinal.spark.read;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Combines filters of which only true counts, so that false and unknown are the same. */
public final class Filters {
  /** No record passes it. */
  public static final Filter NONE = FilterParser.parse("FALSE");

  /** Every record passes it. */
  public static final Filter ALL = new Filter.Not(NONE);

  private Filters() {}

  static Filter all(List<Filter> filters) {
    List<Filter> operands =
        filters.stream()
            .flatMap(
                each -> each instanceof Filter.And and ? and.operands().stream() : Stream.of(each))
            .filter(each -> !each.equals(ALL))
            .toList();
    if (operands.contains(NONE)) {
      return NONE;
    }
    return operands.size() > 1 ? new Filter.And(operands) : operands.stream().findAny().orElse(ALL);
  }

  static Filter any(List<Filter> filters) {
    List<Filter> operands =
        filters.stream()
            .flatMap(
                each -> each instanceof Filter.Or or ? or.operands().stream() : Stream.of(each))
            .filter(each -> !each.equals(NONE))
            .toList();
    if (operands.contains(ALL)) {
      return ALL;
    }
    return operands.size() > 1 ? new Filter.Or(operands) : operands.stream().findAny().orElse(NONE);
  }

  /** As {@link #any}, with the equalities of each field as one IN. */
  static Filter anyListed(List<Filter> filters) {
    Map<FieldReference, List<Object>> listed = new LinkedHashMap<>();
    List<Filter> operands = new ArrayList<>();
    for (Filter filter : filters) {
      if (filter instanceof Filter.Comparison equal && equal.operator() == Filter.Operator.EQUAL) {
        listed.computeIfAbsent(equal.field(), field -> new ArrayList<>()).add(equal.literal());
      } else {
        operands.add(filter);
      }
    }
    listed.forEach((field, literals) -> operands.add(new Filter.In(field, literals)));
    return any(operands);
  }
}
