package io.vicinal.testkit;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Filters as their documentation defines them, one record at a time, from the tree as it was
 * written: what the binding rewrites, this compares as it stands. The binding is asked only whether
 * the filter fits the schema.
 */
final class FilterOracle {
  private final Filter filter;
  private final CollectionSchema schema;

  private FilterOracle(Filter filter, CollectionSchema schema) {
    this.filter = filter;
    this.schema = schema;
  }

  /** Refuses a filter that does not fit. */
  static FilterOracle of(Filter filter, CollectionSchema schema) {
    FilterBinding.bind(filter, schema);
    if (hasMatch(filter)) {
      throw withoutAnalyzers("filter by MATCH");
    }
    return new FilterOracle(filter, schema);
  }

  /** The refusal of whatever needs the terms of a text. */
  static VicinalException withoutAnalyzers(String action) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot " + action + ": the exact database has no analyzers or models; use a real one");
  }

  private static boolean hasMatch(Filter condition) {
    if (condition instanceof Filter.And and) {
      return and.operands().stream().anyMatch(FilterOracle::hasMatch);
    } else if (condition instanceof Filter.Or or) {
      return or.operands().stream().anyMatch(FilterOracle::hasMatch);
    } else if (condition instanceof Filter.Not not) {
      return hasMatch(not.operand());
    }
    return condition instanceof Filter.Is is
        ? hasMatch(is.operand())
        : condition instanceof Filter.Match;
  }

  boolean passes(VectorRecord record) {
    return truth(filter, record) == Truth.TRUE;
  }

  private Truth truth(Filter condition, VectorRecord record) {
    if (condition instanceof Filter.And and) {
      return Truth.all(and.operands().stream().map(each -> truth(each, record)).toList());
    }
    if (condition instanceof Filter.Or or) {
      return Truth.any(or.operands().stream().map(each -> truth(each, record)).toList());
    }
    if (condition instanceof Filter.Not not) {
      return truth(not.operand(), record).not();
    }
    if (condition instanceof Filter.Is is) {
      return Truth.of(truth(is.operand(), record) == Truth.of(is.truth()));
    }
    if (condition instanceof Filter.CaseMapped mapped) {
      return value(mapped.field(), record) instanceof String text
          ? Truth.of(passesText(mapped.condition(), mapped.letters().apply(text)))
          : Truth.UNKNOWN;
    }
    if (condition instanceof Filter.IsNull isNull) {
      return Truth.of(value(isNull.field(), record) == null);
    }
    if (condition instanceof Filter.Comparison comparison) {
      return compare(comparison.field(), comparison.operator(), comparison.literal(), record);
    }
    if (condition instanceof Filter.In in) {
      return Truth.any(
          in.literals().stream()
              .map(literal -> compare(in.field(), Filter.Operator.EQUAL, literal, record))
              .toList());
    }
    if (condition instanceof Filter.StartsWith like) {
      return value(like.field(), record) instanceof String text
          ? Truth.of(text.startsWith(like.prefix()))
          : Truth.UNKNOWN;
    }
    if (condition instanceof Filter.Like like) {
      return value(like.field(), record) instanceof String text
          ? Truth.of(text.matches(regex(like.pattern())))
          : Truth.UNKNOWN;
    }
    return contains((Filter.ArrayContains) condition, record);
  }

  private static boolean passesText(Filter condition, String text) {
    if (condition instanceof Filter.Comparison comparison) {
      return holds(comparison.operator(), ValueOrder.of(text, comparison.literal()));
    }
    if (condition instanceof Filter.In in) {
      return in.literals().contains(text);
    }
    return condition instanceof Filter.StartsWith like
        ? text.startsWith(like.prefix())
        : text.matches(regex(((Filter.Like) condition).pattern()));
  }

  private static String regex(String pattern) {
    return Pattern.compile("(?s)\\\\?(.)")
        .matcher(pattern)
        .results()
        .map(symbol ->
            switch (symbol.group()) {
              case "%" -> ".*";
              case "_" -> ".";
              default -> Pattern.quote(symbol.group(1));
            })
        .collect(Collectors.joining("", "(?s)", ""));
  }

  private Truth compare(
      FieldReference field, Filter.Operator operator, Object literal, VectorRecord record) {
    Object value = value(field, record);
    if (value == null) {
      return Truth.UNKNOWN;
    }
    OptionalInt order = order(type(field), value, literal);
    return order.isEmpty() ? Truth.UNKNOWN : Truth.of(holds(operator, order.getAsInt()));
  }

  private Truth contains(Filter.ArrayContains condition, VectorRecord record) {
    if (!(value(condition.field(), record) instanceof List<?> list)) {
      return Truth.UNKNOWN;
    }
    if (!(type(condition.field()) instanceof AttributeType.Array array)) {
      OptionalInt equal = OptionalInt.of(0);
      return Truth.of(
          list.stream()
              .anyMatch(each -> ValueOrder.ofJson(each, condition.literal()).equals(equal)));
    }
    return Truth.any(
        list.stream()
            .map(each ->
                each == null
                    ? Truth.UNKNOWN
                    : Truth.of(
                        order(array.element(), each, condition.literal()).orElseThrow() == 0))
            .toList());
  }

  private static OptionalInt order(AttributeType type, Object value, Object literal) {
    if (type == ScalarType.JSON) {
      return ValueOrder.ofJson(value, literal);
    }
    return OptionalInt.of(
        ValueOrder.of(
            value,
            type == LogicalType.UUID ? ((String) literal).toLowerCase(Locale.ROOT) : literal));
  }

  private static boolean holds(Filter.Operator operator, int order) {
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case LESS_OR_EQUAL -> order <= 0;
      case GREATER -> order > 0;
      case GREATER_OR_EQUAL -> order >= 0;
    };
  }

  private boolean isId(FieldReference field) {
    return schema.findAttribute(field.name()).isEmpty();
  }

  private AttributeType type(FieldReference field) {
    if (isId(field)) {
      return schema.idType() == IdType.INT64 ? ScalarType.INT64 : ScalarType.STRING;
    }
    AttributeType type = schema.attribute(field.name()).type();
    for (String step : field.path()) {
      type = inside(type, step);
    }
    return type;
  }

  /** JSON has JSON in it. */
  private static AttributeType inside(AttributeType type, String step) {
    if (type instanceof AttributeType.Struct struct) {
      return struct.findField(step).orElseThrow().type();
    }
    return type instanceof AttributeType.Map map ? map.value() : type;
  }

  /** The value that a field stands for, null where there is none. */
  private @Nullable Object value(FieldReference field, VectorRecord record) {
    if (schema.findVectorField(field.name()).isPresent()) {
      return record.vectors().get(field.name());
    }
    if (isId(field)) {
      return record.id() instanceof RecordId.Int64 number
          ? (Object) number.value()
          : record.id().toString();
    }
    AttributeType type = schema.attribute(field.name()).type();
    return at(type, record.attributes().get(field.name()), field.path());
  }

  private static @Nullable Object at(
      AttributeType type, @Nullable Object value, List<String> path) {
    if (value != null && type == ScalarType.JSON) {
      return JsonText.at(JsonText.parse((String) value), path);
    }
    if (value == null || path.isEmpty()) {
      return value;
    }
    String step = path.get(0);
    return at(inside(type, step), ((Map<?, ?>) value).get(step), path.subList(1, path.size()));
  }
}
