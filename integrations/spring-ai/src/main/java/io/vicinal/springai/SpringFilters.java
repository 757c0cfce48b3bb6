package io.vicinal.springai;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.stores.MetadataFilter;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.vectorstore.filter.Filter;
import org.springframework.ai.vectorstore.filter.Filter.Expression;

/** Converts the filter expressions of Spring AI. */
final class SpringFilters {
  private SpringFilters() {}

  static MetadataFilter convert(Expression filter) {
    return switch (filter.type()) {
      case AND -> new MetadataFilter.And(side(filter, filter.left()), side(filter, filter.right()));
      case OR -> new MetadataFilter.Or(side(filter, filter.left()), side(filter, filter.right()));
      case NOT -> new MetadataFilter.Not(side(filter, filter.left()));
      case EQ -> compare(filter, Operator.EQUAL);
      case NE -> new MetadataFilter.Not(compare(filter, Operator.EQUAL));
      case GT -> compare(filter, Operator.GREATER);
      case GTE -> compare(filter, Operator.GREATER_OR_EQUAL);
      case LT -> below(filter, Operator.LESS);
      case LTE -> below(filter, Operator.LESS_OR_EQUAL);
      case IN -> in(filter);
      case NIN -> new MetadataFilter.Not(in(filter));
      case ISNULL -> new MetadataFilter.Missing(key(filter));
      case ISNOTNULL -> new MetadataFilter.Not(new MetadataFilter.Missing(key(filter)));
    };
  }

  private static MetadataFilter side(Expression filter, Filter.@Nullable Operand operand) {
    if (operand instanceof Filter.Group group) {
      return convert(group.content());
    }
    if (operand instanceof Expression expression) {
      return convert(expression);
    }
    throw invalid(filter, operand, "an expression or a group");
  }

  private static MetadataFilter compare(Expression filter, Operator operator) {
    return new MetadataFilter.Compare(key(filter), operator, value(filter));
  }

  /** Spring AI's own store takes a missing value to be less than every other. */
  private static MetadataFilter below(Expression filter, Operator operator) {
    return new MetadataFilter.Or(
        compare(filter, operator),
        new MetadataFilter.Presumed(new MetadataFilter.Missing(key(filter))));
  }

  private static MetadataFilter in(Expression filter) {
    if (value(filter) instanceof Collection<?> values) {
      return new MetadataFilter.In(key(filter), values);
    }
    throw invalid(filter, filter.right(), "a list of values");
  }

  /** Spring AI's parser leaves the quotes around a key such as {@code "first name"}. */
  private static String key(Expression filter) {
    if (!(filter.left() instanceof Filter.Key key)) {
      throw invalid(filter, filter.left(), "a metadata key on the left");
    }
    String name = key.key();
    return name.matches("(?s)\".*\"|'.*'") ? name.substring(1, name.length() - 1) : name;
  }

  private static Object value(Expression filter) {
    if (filter.right() instanceof Filter.Value value && value.value() != null) {
      return value.value();
    }
    throw invalid(filter, filter.right(), "a value on the right, or IS NULL for a missing key");
  }

  private static VicinalException invalid(
      Expression filter, Filter.@Nullable Operand found, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_FILTER,
        "Cannot filter by %s: found %s; expected %s".formatted(filter, found, expected));
  }
}
