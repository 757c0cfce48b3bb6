package io.vicinal.flink.columns;

import static io.vicinal.api.LogicalType.UUID;
import static io.vicinal.api.LogicalType.VARIANT;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.convert.Numbers;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.apache.flink.table.expressions.CallExpression;
import org.apache.flink.table.expressions.FieldReferenceExpression;
import org.apache.flink.table.expressions.NestedFieldReferenceExpression;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.expressions.ValueLiteralExpression;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * Flink's conditions as filters of the store. What has no exact equal is not translated, and stays
 * in Flink. Immutable.
 *
 * <p>Floats have none: in the store NaN is above every number, in Flink it is that, or neither
 * above nor below, by the type of the literal. Nor has JSON, which is text to Flink.
 */
public final class ExpressionFilters {
  private static final Map<FunctionDefinition, Operator> COMPARISONS =
      Map.of(
          BuiltInFunctionDefinitions.EQUALS, Operator.EQUAL,
          BuiltInFunctionDefinitions.NOT_EQUALS, Operator.NOT_EQUAL,
          BuiltInFunctionDefinitions.LESS_THAN, Operator.LESS,
          BuiltInFunctionDefinitions.LESS_THAN_OR_EQUAL, Operator.LESS_OR_EQUAL,
          BuiltInFunctionDefinitions.GREATER_THAN, Operator.GREATER,
          BuiltInFunctionDefinitions.GREATER_THAN_OR_EQUAL, Operator.GREATER_OR_EQUAL);

  private static final Pattern PREFIX = Pattern.compile("[^%_\\\\]*%");

  private final TableBinding table;

  /** For a table and its collection. */
  public ExpressionFilters(TableBinding table) {
    this.table = table;
  }

  /**
   * Those conditions of a conjunction that the store takes.
   *
   * @param done what the store evaluates
   * @param filter those that are done, together; none if every record passes
   */
  public record Divided(List<ResolvedExpression> done, Optional<Filter> filter) {}

  /** A column that is the id or an attribute, or a field of a row within one. */
  private record Field(FieldReference reference, AttributeType type, LogicalType column) {}

  /** What the store evaluates together. */
  public Divided divide(List<ResolvedExpression> conditions) {
    List<ResolvedExpression> done = new ArrayList<>();
    Optional<Filter> all = Optional.empty();
    for (ResolvedExpression condition : conditions) {
      Optional<Filter> before = all;
      // Tried with those before it: together they may be too long.
      Optional<Filter> more =
          filter(condition)
              .map(filter -> before.map(first -> and(first, filter)).orElse(filter))
              .filter(filter -> FilterBinding.isAccepted(filter, table.schema()));
      more.ifPresent(filter -> done.add(condition));
      all = more.or(() -> before);
    }
    return new Divided(done, all);
  }

  private Optional<Filter> filter(ResolvedExpression condition) {
    if (!(condition instanceof CallExpression call)) {
      return field(condition)
          .filter(field -> field.type() == ScalarType.BOOLEAN)
          .map(field -> new Filter.Comparison(field.reference(), Operator.EQUAL, true));
    }
    FunctionDefinition function = call.getFunctionDefinition();
    List<ResolvedExpression> operands = call.getResolvedChildren();
    Operator comparison = COMPARISONS.get(function);
    if (comparison != null) {
      return comparison(operands.get(0), comparison, operands.get(1))
          .or(() -> comparison(operands.get(1), comparison.reversed(), operands.get(0)));
    } else if (function.equals(BuiltInFunctionDefinitions.AND)) {
      return joined(operands, ExpressionFilters::and);
    } else if (function.equals(BuiltInFunctionDefinitions.OR)) {
      return joined(operands, ExpressionFilters::or);
    } else if (function.equals(BuiltInFunctionDefinitions.NOT)) {
      return filter(operands.get(0)).map(Filter.Not::new);
    } else if (function.equals(BuiltInFunctionDefinitions.IS_NULL)) {
      return isNull(operands.get(0));
    } else if (function.equals(BuiltInFunctionDefinitions.IS_NOT_NULL)) {
      return isNull(operands.get(0)).map(Filter.Not::new);
    } else if (function.equals(BuiltInFunctionDefinitions.LIKE) && operands.size() == 2) {
      return startsWith(operands.get(0), operands.get(1));
    }
    return Optional.empty();
  }

  private Optional<Filter> joined(List<ResolvedExpression> operands, BinaryOperator<Filter> join) {
    List<Filter> filters = operands.stream().map(this::filter).flatMap(Optional::stream).toList();
    return filters.size() == operands.size() ? filters.stream().reduce(join) : Optional.empty();
  }

  private static Filter and(Filter first, Filter second) {
    return new Filter.And(
        append(first instanceof Filter.And and ? and.operands() : List.of(first), second));
  }

  /** Flat: Flink writes {@code IN} as a chain of ORs, and the depth of a filter has a limit. */
  private static Filter or(Filter first, Filter second) {
    return new Filter.Or(
        append(first instanceof Filter.Or or ? or.operands() : List.of(first), second));
  }

  private Optional<Filter> comparison(
      ResolvedExpression column, Operator operator, ResolvedExpression constant) {
    boolean ordered = operator != Operator.EQUAL && operator != Operator.NOT_EQUAL;
    return field(column)
        .flatMap(field ->
            literal(constant, field)
                .filter(value -> !ordered || hasOneOrder(value))
                .map(value -> new Filter.Comparison(field.reference(), operator, value)));
  }

  /** Flink orders strings by UTF-16 or by code point, as they happen to lie in its memory. */
  private static boolean hasOneOrder(Object literal) {
    return !(literal instanceof String text)
        || text.chars().allMatch(unit -> unit < Character.MIN_SURROGATE);
  }

  private Optional<Filter> isNull(ResolvedExpression column) {
    // In the store, a JSON attribute that says null is null.
    return field(column)
        .filter(field -> field.type() != ScalarType.JSON)
        .map(field -> new Filter.IsNull(field.reference()));
  }

  private Optional<Filter> startsWith(ResolvedExpression column, ResolvedExpression pattern) {
    return field(column)
        .flatMap(field ->
            literal(pattern, field)
                .map(Object::toString)
                .filter(PREFIX.asMatchPredicate())
                .map(text -> text.substring(0, text.length() - 1))
                .map(prefix -> new Filter.StartsWith(field.reference(), prefix)));
  }

  private Optional<Field> field(ResolvedExpression expression) {
    List<String> path = path(expression);
    if (path.isEmpty() || !(table.target(path.get(0)) instanceof Attribute attribute)) {
      return Optional.empty();
    }
    List<String> steps = path.subList(1, path.size());
    AttributeType type = attribute.type();
    for (String step : steps) {
      type = ((AttributeType.Struct) type).findField(step).orElseThrow().type();
    }
    LogicalType column = expression.getOutputDataType().getLogicalType();
    return Optional.of(new Field(new FieldReference(attribute.name(), steps), type, column));
  }

  /** The names from a column down to a field; none of other expressions. */
  private static List<String> path(ResolvedExpression expression) {
    if (expression instanceof NestedFieldReferenceExpression nested) {
      // Flink joins the names with dots, which a name may have too, and quotes the whole.
      List<String> names = List.of(nested.getName().replaceAll("^`|`$", "").split("\\.", -1));
      return names.size() == nested.getFieldIndices().length ? names : List.of();
    }
    return expression instanceof FieldReferenceExpression column
        ? List.of(column.getName())
        : List.of();
  }

  /** A constant that compares with the values of a field in the store as it does in Flink. */
  private static Optional<Object> literal(ResolvedExpression expression, Field field) {
    if (!(expression instanceof ValueLiteralExpression literal)) {
      return Optional.empty();
    }
    return literal.getValueAs(Object.class).filter(value -> comparesAlike(value, field));
  }

  /** A column with fewer digits of a second than the store's shows other values than it has. */
  private static boolean comparesAlike(Object value, Field field) {
    return switch (field.column().getTypeRoot()) {
      case BOOLEAN -> value instanceof Boolean;
      case TINYINT, SMALLINT, INTEGER, BIGINT -> Numbers.isInteger(value);
      case DECIMAL -> Numbers.isInteger(value) || value instanceof BigDecimal;
      case CHAR, VARCHAR -> value instanceof String text && isTakenAsItIs(text, field.type());
      case DATE -> value instanceof LocalDate;
      case TIME_WITHOUT_TIME_ZONE ->
          value instanceof LocalTime && hasDigits(field, ColumnTypes.TIME_PRECISION);
      case TIMESTAMP_WITHOUT_TIME_ZONE ->
          value instanceof LocalDateTime && hasDigits(field, ColumnTypes.TIMESTAMP_PRECISION);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
          value instanceof Instant && hasDigits(field, ColumnTypes.TIMESTAMP_PRECISION);
      default -> false;
    };
  }

  /**
   * The store reads a UUID in lower case. Flink takes half of a surrogate pair for itself or for
   * '?', as it lies in its memory.
   */
  private static boolean isTakenAsItIs(String text, AttributeType type) {
    return type != ScalarType.JSON
        && type != VARIANT
        && (type != UUID || text.equals(text.toLowerCase(Locale.ROOT)))
        && StandardCharsets.UTF_8.newEncoder().canEncode(text);
  }

  private static boolean hasDigits(Field field, int digits) {
    return LogicalTypeChecks.getPrecision(field.column()) >= digits;
  }

  private static List<Filter> append(List<Filter> filters, Filter last) {
    List<Filter> all = new ArrayList<>(filters);
    all.add(last);
    return all;
  }
}
