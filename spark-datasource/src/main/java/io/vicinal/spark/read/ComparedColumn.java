package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.read.WideningCast.Range;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.util.V2ExpressionBuilder;
import org.apache.spark.sql.connector.expressions.LiteralValue;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.DatetimeType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * A stored column, or the elements of one, as Spark compares it with values of some type. Its
 * filters are true exactly where Spark's condition is; they are empty for a value that no filter
 * can say. For one thread.
 *
 * @param type of the values that it is compared with
 * @param cast to that type, unless the store takes such values as they are
 */
record ComparedColumn(StoredField field, DataType type, Optional<WideningCast> cast) {
  /** No integer, decimal or float32 equals it. */
  private static final double NO_ELEMENT = 1e300;

  /** The column or the field of a struct that an expression is, perhaps in a wider type. */
  static Optional<ComparedColumn> of(Expression expression, CollectionSchema schema) {
    return stored(expression, schema).flatMap(field -> of(field, expression, type -> type));
  }

  /** The elements of the list that an expression is. */
  static Optional<ComparedColumn> elementsOf(Expression list, CollectionSchema schema) {
    return stored(list, schema)
        .flatMap(StoredField::elements)
        .flatMap(field ->
            of(
                field,
                list,
                type -> type instanceof ArrayType array ? array.elementType() : DataTypes.NullType))
        // A filter can ask a list for a value, but not for a range.
        .filter(column -> column.cast.map(WideningCast::keepsNumbersApart).orElse(true));
  }

  private static Optional<StoredField> stored(Expression expression, CollectionSchema schema) {
    return expression instanceof Cast cast
        ? stored(cast.child(), schema)
        : Conversions.toJava(new V2ExpressionBuilder(expression, false).build())
            .flatMap(column -> StoredField.of(column, schema));
  }

  private static Optional<ComparedColumn> of(
      StoredField field, Expression expression, UnaryOperator<DataType> part) {
    List<Cast> casts = new ArrayList<>();
    for (Expression step = expression; step instanceof Cast cast; step = cast.child()) {
      if (!part.apply(cast.dataType()).equals(part.apply(cast.child().dataType()))) {
        casts.add(0, cast);
      }
    }
    DataType type = part.apply(expression.dataType());
    if (!field.hasSparksOrder() || field.literal(sample(type)).isEmpty()) {
      return Optional.empty();
    }
    // The store compares integers of any width.
    if (casts.stream()
        .allMatch(cast ->
            WideningCast.isWiderInteger(
                part.apply(cast.child().dataType()), part.apply(cast.dataType())))) {
      return Optional.of(new ComparedColumn(field, type, Optional.empty()));
    }
    return WideningCast.of(casts, part)
        .map(cast -> new ComparedColumn(field, type, Optional.of(cast)));
  }

  /** Some value of a type; null, which no filter takes, for a type that has no literals. */
  private static LiteralValue<Object> sample(DataType type) {
    Object value = null;
    if (type instanceof StringType) {
      value = UTF8String.fromString("a");
    } else if (type instanceof BooleanType) {
      value = false;
    } else if (type instanceof DateType) {
      value = 0;
    } else if (type instanceof NumericType || type instanceof DatetimeType) {
      value = 0L;
    }
    return new LiteralValue<>(value, type);
  }

  /** Whether the store has floats here, and so may have NaN. */
  boolean holdsFloats() {
    return WideningCast.isFloating(cast.map(WideningCast::stored).orElse(type));
  }

  Filter isNull() {
    return new Filter.IsNull(field.reference());
  }

  Filter isNotNull() {
    return new Filter.Not(isNull());
  }

  Optional<Filter> compare(Operator operator, Object value) {
    if (cast.isEmpty()) {
      return literal(value)
          .map(literal -> PredicateTranslation.compare(field.reference(), operator, literal));
    }
    Range equal = cast.get().equalTo(value);
    return Optional.of(
        switch (operator) {
          case LESS -> below(equal.from());
          case LESS_OR_EQUAL -> below(equal.to());
          case GREATER -> atLeast(equal.to());
          case GREATER_OR_EQUAL -> atLeast(equal.from());
          case EQUAL -> within(equal);
          case NOT_EQUAL ->
              equal.isEmpty()
                  ? isNotNull()
                  : Filters.any(List.of(below(equal.from()), atLeast(equal.to())));
        });
  }

  private Filter within(Range range) {
    if (range.isEmpty()) {
      return Filters.NONE;
    }
    return range.isOneValue()
        ? compareWith(Operator.EQUAL, range.from())
        : Filters.all(List.of(atLeast(range.from()), below(range.to())));
  }

  private Filter below(BigInteger number) {
    Range all = cast.orElseThrow().all();
    if (number.equals(all.from())) {
      return Filters.NONE;
    }
    return number.equals(all.to()) ? isNotNull() : compareWith(Operator.LESS, number);
  }

  private Filter atLeast(BigInteger number) {
    Range all = cast.orElseThrow().all();
    if (number.equals(all.from())) {
      return isNotNull();
    }
    return number.equals(all.to()) ? Filters.NONE : compareWith(Operator.GREATER_OR_EQUAL, number);
  }

  private Filter compareWith(Operator operator, BigInteger number) {
    return PredicateTranslation.compare(field.reference(), operator, literalOf(number));
  }

  private Object literalOf(BigInteger number) {
    WideningCast widening = cast.orElseThrow();
    return field
        .literal(new LiteralValue<>(widening.value(number), widening.stored()))
        .orElseThrow();
  }

  private Optional<Object> literal(Object value) {
    return field.literal(new LiteralValue<>(value, type));
  }

  Optional<Filter> startsWith(Object prefix) {
    return literal(prefix).map(text -> new Filter.StartsWith(field.reference(), (String) text));
  }

  /** {@code IN}, or {@code NOT IN} if it is negated. */
  Optional<Filter> in(List<@Nullable Object> values, boolean negated) {
    if (negated && values.stream().anyMatch(Objects::isNull)) {
      return Optional.of(Filters.NONE);
    }
    return each(
            values.stream().filter(Objects::nonNull).toList(),
            value -> compare(Operator.EQUAL, value))
        .map(Filters::anyListed)
        .map(any -> negated ? negation(any) : any);
  }

  /** A range that ends where the type does is false for a null, and not unknown. */
  private Filter negation(Filter filter) {
    if (filter.equals(Filters.NONE)) {
      return isNotNull();
    }
    Filter negated = new Filter.Not(filter);
    return cast.isEmpty() ? negated : Filters.all(List.of(isNotNull(), negated));
  }

  /** For elements: {@code array_contains}, or its negation. */
  Optional<Filter> contains(Object value, boolean negated) {
    if (!negated && value instanceof UTF8String text && !Spark40.isValid(text)) {
      return Optional.of(Filters.NONE);
    }
    Optional<Object> element =
        cast.isEmpty()
            ? literal(value)
            : cast.map(each -> each.equalTo(value))
                .map(equal -> equal.isEmpty() ? NO_ELEMENT : literalOf(equal.from()));
    return element
        .filter(literal -> !literal.equals(Double.NaN))
        .<Filter>map(literal -> new Filter.ArrayContains(field.reference(), literal))
        .map(filter -> negated ? new Filter.Not(filter) : filter);
  }

  /** For elements: {@code arrays_overlap}, or its negation. */
  Optional<Filter> overlaps(List<@Nullable Object> values, boolean negated) {
    List<Object> known = values.stream().filter(Objects::nonNull).toList();
    // Beside a null, only an empty list is known not to overlap. And releases of Spark disagree
    // on whether 0.0 overlaps -0.0.
    if ((negated && known.size() < values.size())
        || (WideningCast.isFloating(type)
            && known.stream().anyMatch(value -> ((Number) value).doubleValue() == 0))) {
      return Optional.empty();
    }
    if (negated && known.isEmpty()) {
      return Optional.of(isNotNull());
    }
    return each(known, value -> contains(value, negated))
        .map(filters -> negated ? Filters.all(filters) : Filters.any(filters));
  }

  private static Optional<List<Filter>> each(
      List<Object> values, Function<Object, Optional<Filter>> filter) {
    List<Filter> filters = values.stream().flatMap(value -> filter.apply(value).stream()).toList();
    return filters.size() == values.size() ? Optional.of(filters) : Optional.empty();
  }
}
