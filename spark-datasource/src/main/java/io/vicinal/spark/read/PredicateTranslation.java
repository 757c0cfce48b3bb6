package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorField;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.filter.FilterBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;

/**
 * Spark's predicates as filters of the store. What has no exact equal is not translated, and stays
 * in Spark.
 */
public final class PredicateTranslation {
  private final CollectionSchema schema;

  public PredicateTranslation(CollectionSchema schema) {
    this.schema = schema;
  }

  /** A condition that the store evaluates; no filter at all if every record passes. */
  public record Translated(Optional<Filter> filter) {
    static final Translated EVERYTHING = new Translated(Optional.empty());

    static Translated of(Filter filter) {
      return new Translated(Optional.of(filter));
    }
  }

  /**
   * The conjuncts of a condition, divided.
   *
   * @param done what the store evaluates
   * @param left what stays in Spark
   * @param filter those that are done, together; none if every record passes
   */
  public record Divided<T>(List<T> done, List<T> left, Optional<Filter> filter) {}

  /** The conjunction of all predicates, if the store can evaluate them together. */
  public Optional<Translated> translateAll(Predicate[] predicates) {
    Divided<Predicate> divided = divide(predicates);
    return divided.left().isEmpty()
        ? Optional.of(new Translated(divided.filter()))
        : Optional.empty();
  }

  /** What the store evaluates together, and what it does not. */
  public Divided<Predicate> divide(Predicate[] predicates) {
    return divide(List.of(predicates), this::translate);
  }

  <T> Divided<T> divide(List<T> conjuncts, Function<T, Optional<Translated>> translation) {
    List<T> done = new ArrayList<>();
    List<T> left = new ArrayList<>();
    List<Translated> translations = new ArrayList<>();
    for (T predicate : conjuncts) {
      Optional<Translated> translated = translation.apply(predicate);
      translated.ifPresent(translations::add);
      (translated.isPresent() ? done : left).add(predicate);
    }
    Optional<Filter> all = conjunction(translations);
    // Each is accepted for itself; all together may be too long, or one level too deep.
    while (!all.map(this::isAccepted).orElse(true)) {
      left.add(done.remove(done.size() - 1));
      translations.remove(translations.size() - 1);
      all = conjunction(translations);
    }
    return new Divided<>(done, left, all);
  }

  /** The predicate as a filter that the store accepts, if there is one. */
  Optional<Translated> translate(Predicate predicate) {
    if (isAlwaysTrue(predicate)) {
      return Optional.of(Translated.EVERYTHING);
    }
    return filter(predicate).filter(this::isAccepted).map(Translated::of);
  }

  private static Optional<Filter> conjunction(List<Translated> translations) {
    List<Filter> filters =
        translations.stream().flatMap(translated -> translated.filter().stream()).toList();
    List<Filter> needed =
        filters.stream().filter(filter -> filters.stream().noneMatch(implies(filter))).toList();
    return switch (needed.size()) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(needed.get(0));
      default -> Optional.of(new Filter.And(needed));
    };
  }

  /** Whether a filter says all that the given one does: Spark adds IS NOT NULL to comparisons. */
  private static java.util.function.Predicate<Filter> implies(Filter given) {
    if (!(given instanceof Filter.Not not && not.operand() instanceof Filter.IsNull isNull)) {
      return other -> false;
    }
    FieldReference field = isNull.field();
    return conjunct -> isUnknownForNull(conjunct, field);
  }

  private static boolean isUnknownForNull(Filter filter, FieldReference field) {
    // The negation of unknown is unknown.
    Filter other = filter instanceof Filter.Not not ? not.operand() : filter;
    return (other instanceof Filter.Comparison comparison && comparison.field().equals(field))
        || (other instanceof Filter.In in && in.field().equals(field))
        || (other instanceof Filter.ArrayContains contains && contains.field().equals(field))
        || (other instanceof Filter.StartsWith starts && starts.field().equals(field));
  }

  private boolean isAlwaysTrue(Predicate predicate) {
    return predicate.name().equals("ALWAYS_TRUE")
        || (predicate.name().equals("IS_NOT_NULL") && isNeverNull(predicate.children()[0]));
  }

  /** Whether an expression is a column that every record has a value in. */
  boolean isNeverNull(Expression expression) {
    return column(expression)
        .filter(name ->
            schema.key().names().contains(name)
                || schema.findVectorField(name).filter(field -> !field.nullable()).isPresent())
        .isPresent();
  }

  private Optional<Filter> filter(Predicate predicate) {
    Expression[] operands = predicate.children();
    return switch (predicate.name()) {
      case "AND" -> both(operands).map(Filter.And::new);
      case "OR" -> both(operands).map(Filter.Or::new);
      case "NOT" -> nested(operands[0]).map(Filter.Not::new);
      case "IS_NULL" -> nullable(operands[0]).map(Filter.IsNull::new);
      case "IS_NOT_NULL" ->
          nullable(operands[0]).map(field -> new Filter.Not(new Filter.IsNull(field)));
      case "=" -> comparison(operands, Operator.EQUAL);
      case "<>" -> comparison(operands, Operator.NOT_EQUAL);
      case "<" -> comparison(operands, Operator.LESS);
      case "<=" -> comparison(operands, Operator.LESS_OR_EQUAL);
      case ">" -> comparison(operands, Operator.GREATER);
      case ">=" -> comparison(operands, Operator.GREATER_OR_EQUAL);
      case "<=>" -> nullSafeEqual(operands);
      case "IN" -> in(operands);
      case "STARTS_WITH" -> startsWith(operands);
      default -> Optional.empty();
    };
  }

  private Optional<List<Filter>> both(Expression[] operands) {
    return nested(operands[0])
        .flatMap(left -> nested(operands[1]).map(right -> List.of(left, right)));
  }

  private Optional<Filter> nested(Expression operand) {
    return operand instanceof Predicate predicate ? filter(predicate) : Optional.empty();
  }

  private Optional<Filter> comparison(Expression[] operands, Operator operator) {
    return operands[0] instanceof Literal<?>
        ? comparison(operands[1], operator.reversed(), operands[0])
        : comparison(operands[0], operator, operands[1]);
  }

  private Optional<Filter> comparison(Expression left, Operator operator, Expression right) {
    return comparable(left)
        .flatMap(field ->
            field.literal(right).map(value -> compare(field.reference(), operator, value)));
  }

  static Filter compare(FieldReference field, Operator operator, Object value) {
    if (!isNaN(value)) {
      return new Filter.Comparison(field, operator, value);
    }
    // A filter has no literal for NaN, which is the one value above infinity.
    double infinity = Double.POSITIVE_INFINITY;
    return switch (operator) {
      case EQUAL, GREATER_OR_EQUAL -> new Filter.Comparison(field, Operator.GREATER, infinity);
      case NOT_EQUAL, LESS -> new Filter.Comparison(field, Operator.LESS_OR_EQUAL, infinity);
      case LESS_OR_EQUAL -> new Filter.Comparison(field, Operator.GREATER_OR_EQUAL, -infinity);
      case GREATER -> new Filter.Comparison(field, Operator.LESS, -infinity);
    };
  }

  private static boolean isNaN(Object value) {
    return value instanceof Double number && number.isNaN();
  }

  /** Unlike {@code =} it is false, not unknown, where the field is null. */
  private Optional<Filter> nullSafeEqual(Expression[] operands) {
    return comparison(operands, Operator.EQUAL)
        .map(equal -> {
          FieldReference field = ((Filter.Comparison) equal).field();
          return new Filter.And(List.of(new Filter.Not(new Filter.IsNull(field)), equal));
        });
  }

  private Optional<Filter> in(Expression[] operands) {
    List<Expression> given = List.of(operands).subList(1, operands.length);
    return comparable(operands[0])
        .flatMap(field -> {
          List<Object> values =
              given.stream().flatMap(each -> field.literal(each).stream()).toList();
          return values.isEmpty() || values.size() < given.size()
              ? Optional.empty()
              : Optional.of(in(field.reference(), values));
        });
  }

  private static Filter in(FieldReference field, List<Object> values) {
    List<Object> numbers = values.stream().filter(value -> !isNaN(value)).toList();
    if (numbers.size() == values.size()) {
      return new Filter.In(field, values);
    }
    Filter isNaN = compare(field, Operator.EQUAL, Double.NaN);
    return numbers.isEmpty() ? isNaN : new Filter.Or(List.of(new Filter.In(field, numbers), isNaN));
  }

  private Optional<Filter> startsWith(Expression[] operands) {
    return comparable(operands[0])
        .flatMap(field ->
            field
                .literal(operands[1])
                .filter(String.class::isInstance)
                .map(prefix -> new Filter.StartsWith(field.reference(), (String) prefix)));
  }

  private Optional<StoredField> comparable(Expression expression) {
    return StoredField.of(expression, schema).filter(StoredField::hasSparksOrder);
  }

  /** A field that is null in the store where it is in Spark. */
  private Optional<FieldReference> nullable(Expression expression) {
    return StoredField.of(expression, schema)
        .filter(StoredField::hasSparksNulls)
        .map(StoredField::reference)
        .or(() -> vectorField(expression).map(field -> FieldReference.of(field.name())));
  }

  /** The name of a column that the store can order by as Spark does. */
  Optional<String> orderedColumn(Expression expression) {
    return comparable(expression)
        .filter(StoredField::isColumn)
        .map(field -> field.reference().name());
  }

  /** The vector field that an expression is, if it is one. */
  Optional<VectorField> vectorField(Expression expression) {
    return column(expression).flatMap(schema::findVectorField);
  }

  private static Optional<String> column(Expression expression) {
    return expression instanceof NamedReference reference && reference.fieldNames().length == 1
        ? Optional.of(reference.fieldNames()[0])
        : Optional.empty();
  }

  private boolean isAccepted(Filter filter) {
    return FilterBinding.isAccepted(filter, schema);
  }
}
