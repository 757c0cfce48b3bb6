package io.vicinal.langchain4j;

import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.filter.comparison.ContainsString;
import dev.langchain4j.store.embedding.filter.comparison.IsEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsIn;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThan;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotIn;
import dev.langchain4j.store.embedding.filter.logical.And;
import dev.langchain4j.store.embedding.filter.logical.Not;
import dev.langchain4j.store.embedding.filter.logical.Or;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.stores.MetadataFilter;
import io.vicinal.stores.MetadataFilter.Compare;

/** Converts the filters of LangChain4j. */
final class LangChainFilters {
  private LangChainFilters() {}

  static MetadataFilter convert(Filter filter) {
    if (filter instanceof And and) {
      return new MetadataFilter.And(convert(and.left()), convert(and.right()));
    }
    if (filter instanceof Or or) {
      return new MetadataFilter.Or(convert(or.left()), convert(or.right()));
    }
    if (filter instanceof Not not) {
      return new MetadataFilter.Not(convert(not.expression()));
    }
    if (filter instanceof IsEqualTo test) {
      return new Compare(test.key(), Operator.EQUAL, test.comparisonValue());
    }
    if (filter instanceof IsNotEqualTo test) {
      return new MetadataFilter.Not(
          new Compare(test.key(), Operator.EQUAL, test.comparisonValue()));
    }
    if (filter instanceof IsGreaterThan test) {
      return new Compare(test.key(), Operator.GREATER, test.comparisonValue());
    }
    if (filter instanceof IsGreaterThanOrEqualTo test) {
      return new Compare(test.key(), Operator.GREATER_OR_EQUAL, test.comparisonValue());
    }
    if (filter instanceof IsLessThan test) {
      return new Compare(test.key(), Operator.LESS, test.comparisonValue());
    }
    if (filter instanceof IsLessThanOrEqualTo test) {
      return new Compare(test.key(), Operator.LESS_OR_EQUAL, test.comparisonValue());
    }
    if (filter instanceof IsIn test) {
      return new MetadataFilter.In(test.key(), test.comparisonValues());
    }
    if (filter instanceof IsNotIn test) {
      return new MetadataFilter.Not(new MetadataFilter.In(test.key(), test.comparisonValues()));
    }
    if (filter instanceof ContainsString test) {
      return new MetadataFilter.Contains(test.key(), test.comparisonValue());
    }
    throw new VicinalException(
        ErrorCode.INVALID_FILTER,
        "Cannot send a filter of %s to the database; build the filter with MetadataFilterBuilder"
            .formatted(filter.getClass()));
  }
}
