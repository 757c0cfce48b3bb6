package io.vicinal.spark.read;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.read.PredicateTranslation.Divided;
import io.vicinal.spark.read.PredicateTranslation.Translated;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.ArrayContains;
import org.apache.spark.sql.catalyst.expressions.ArrayFilter;
import org.apache.spark.sql.catalyst.expressions.ArraysOverlap;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.BinaryExpression;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSet;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.LambdaFunction;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.StartsWith;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.V2ExpressionBuilder;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.types.ArrayType;
import org.jspecify.annotations.Nullable;

/**
 * A condition of Spark's, which a row of {@link Parameters} turns into a filter of the store. For
 * one thread.
 *
 * <p>Implementation note: negations are moved down to the comparisons. Above these only true
 * counts, so one that is unknown for all records, for a null parameter, is false. As in Spark, a
 * parameter is not computed if what stands before it has decided the condition, since it may divide
 * by zero.
 */
public final class FilterTemplate {
  private static final Optional<Filter> NONE = Optional.of(Filters.NONE);

  private static final Map<String, Operator> OPERATORS =
      Map.of(
          "=",
          Operator.EQUAL,
          "<=>",
          Operator.EQUAL,
          "<",
          Operator.LESS,
          "<=",
          Operator.LESS_OR_EQUAL,
          ">",
          Operator.GREATER,
          ">=",
          Operator.GREATER_OR_EQUAL);

  private final Parameters parameters;
  private final CollectionSchema schema;
  private final List<Expression> obstacles = new ArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private final Filling whole;

  /** Whether a part of the condition is more than a predicate of data sources. */
  private boolean exceedsPredicates;

  /** Gives the filter of a part of the condition, unless no filter can say one of the values. */
  private interface Filling {
    Optional<Filter> of(InternalRow row);
  }

  /** The template of a condition over the parameters, and over columns named as in the schema. */
  public FilterTemplate(Expression condition, Parameters parameters, CollectionSchema schema) {
    this.parameters = parameters;
    this.schema = schema;
    this.whole = compile(condition, false);
  }

  /**
   * Divides the conjuncts of a scan's condition into what the store evaluates, and the rest. Empty
   * if Spark's predicates of data sources would get as far.
   */
  public static Optional<Divided<Expression>> divide(
      List<Expression> conjuncts, CollectionSchema schema) {
    IdentityHashMap<Expression, FilterTemplate> templates = new IdentityHashMap<>();
    conjuncts.forEach(
        each -> templates.put(each, new FilterTemplate(each, Parameters.LITERALS, schema)));
    if (templates.values().stream()
        .noneMatch(each -> each.exceedsPredicates && each.obstacles.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new PredicateTranslation(schema)
            .divide(conjuncts, each -> Objects.requireNonNull(templates.get(each)).ofLiterals()));
  }

  private Optional<Translated> ofLiterals() {
    return fill(InternalRow.empty())
        .map(filter -> filter.equals(Filters.ALL) ? Translated.EVERYTHING : Translated.of(filter));
  }

  /** The first part of the condition that the store cannot evaluate. */
  public Optional<Expression> obstacle() {
    return obstacles.stream().findFirst();
  }

  /**
   * The first part that the store cannot evaluate for some ordinary values, and which these are.
   */
  public Optional<String> gap() {
    return gaps.stream().findFirst();
  }

  /**
   * The filter for some parameters, which may be {@link Filters#ALL} or {@link Filters#NONE}. It is
   * empty if the store would refuse it.
   */
  public Optional<Filter> fill(InternalRow row) {
    return whole.of(row).filter(filter -> FilterBinding.isAccepted(filter, schema));
  }

  private Filling compile(Expression condition, boolean negated) {
    if (parameters.gives(condition)) {
      exceedsPredicates = true;
      Function<InternalRow, @Nullable Object> value = parameters.value(condition);
      return row -> Objects.equals(value.apply(row), !negated) ? Optional.of(Filters.ALL) : NONE;
    }
    if (condition instanceof Not not) {
      return compile(not.child(), !negated);
    }
    if (condition instanceof And || condition instanceof Or) {
      BinaryExpression both = (BinaryExpression) condition;
      return combine(
          compile(both.left(), negated),
          compile(both.right(), negated),
          (condition instanceof And) != negated);
    }
    Optional<Filling> predicate = ofColumns(condition, negated);
    if (predicate.isPresent()) {
      return predicate.get();
    }
    exceedsPredicates = true;
    return condition instanceof If || condition instanceof CaseWhen
        ? choice(Seqs.toList(condition.children()), condition, negated)
        : withValues(condition, negated).orElseGet(() -> refused(condition));
  }

  private Filling refused(Expression condition) {
    obstacles.add(condition);
    return row -> Optional.empty();
  }

  private static Filling combine(Filling left, Filling right, boolean all) {
    Optional<Filter> decisive = Optional.of(all ? Filters.NONE : Filters.ALL);
    return row -> {
      Optional<Filter> first = left.of(row);
      Optional<Filter> second = first.equals(decisive) ? decisive : right.of(row);
      return second.equals(decisive)
          ? decisive
          : first
              .flatMap(one -> second.map(other -> List.of(one, other)))
              .map(both -> all ? Filters.all(both) : Filters.any(both));
    };
  }

  /** Pairs of a condition on the parameters and its result, and perhaps a last result. */
  private Filling choice(List<Expression> parts, Expression choice, boolean negated) {
    if (parts.size() < 2) {
      return parts.isEmpty() ? row -> NONE : compile(parts.get(0), negated);
    }
    if (!parameters.gives(parts.get(0))) {
      return refused(choice);
    }
    Function<InternalRow, @Nullable Object> isChosen = parameters.value(parts.get(0));
    Filling chosen = compile(parts.get(1), negated);
    Filling otherwise = choice(parts.subList(2, parts.size()), choice, negated);
    return row -> (Objects.equals(isChosen.apply(row), true) ? chosen : otherwise).of(row);
  }

  /** A condition that Spark has a predicate of data sources for. */
  private Optional<Filling> ofColumns(Expression condition, boolean negated) {
    if (parameters.isUsedBy(condition)) {
      return Optional.empty();
    }
    return Conversions.toJava(new V2ExpressionBuilder(condition, true).build())
        .filter(Predicate.class::isInstance)
        .flatMap(predicate -> new PredicateTranslation(schema).translate((Predicate) predicate))
        .map(translated ->
            translated
                .filter()
                .map(filter -> negated ? new Filter.Not(filter) : filter)
                .orElse(negated ? Filters.NONE : Filters.ALL))
        .map(filter -> row -> Optional.of(filter));
  }

  private Optional<Filling> withValues(Expression condition, boolean negated) {
    if (condition instanceof BinaryComparison compared) {
      return comparison(compared, negated);
    } else if (condition instanceof StartsWith starts) {
      return column(starts.left())
          .flatMap(column ->
              unlessNull(
                  starts.right(),
                  prefix ->
                      column
                          .startsWith(prefix)
                          .map(filter -> negated ? new Filter.Not(filter) : filter)));
    } else if (condition instanceof In in) {
      return in(in, negated);
    } else if (condition instanceof InSet in) {
      List<@Nullable Object> values = new ArrayList<>();
      Conversions.toJava(in.hset().iterator()).forEachRemaining(values::add);
      return column(in.child())
          .map(column -> column.in(values, negated))
          .map(filter -> row -> filter);
    } else if (condition instanceof ArrayContains contains) {
      return contains(contains, negated);
    } else if (condition instanceof ArraysOverlap overlap) {
      return overlap(overlap, negated);
    }
    return Optional.empty();
  }

  private Optional<Filling> comparison(BinaryComparison compared, boolean negated) {
    boolean isReversed = parameters.gives(compared.left());
    Expression given = isReversed ? compared.left() : compared.right();
    Operator written = Objects.requireNonNull(OPERATORS.get(compared.symbol()));
    Operator forColumn = isReversed ? written.reversed() : written;
    Operator operator = negated ? opposite(forColumn) : forColumn;
    Optional<ComparedColumn> found =
        column(isReversed ? compared.right() : compared.left())
            .filter(any -> parameters.gives(given));
    if (found.isEmpty()) {
      return Optional.empty();
    }
    ComparedColumn column = found.get();
    if (!(compared instanceof EqualNullSafe)) {
      return unlessNull(given, value -> column.compare(operator, value));
    }
    Function<InternalRow, @Nullable Object> values = parameters.value(given);
    return Optional.of(row -> {
      Object value = values.apply(row);
      if (value == null) {
        return Optional.of(negated ? column.isNotNull() : column.isNull());
      }
      return column
          .compare(operator, value)
          .map(filter -> negated ? Filters.any(List.of(column.isNull(), filter)) : filter);
    });
  }

  private static Operator opposite(Operator operator) {
    return switch (operator) {
      case EQUAL -> Operator.NOT_EQUAL;
      case NOT_EQUAL -> Operator.EQUAL;
      case LESS -> Operator.GREATER_OR_EQUAL;
      case LESS_OR_EQUAL -> Operator.GREATER;
      case GREATER -> Operator.LESS_OR_EQUAL;
      case GREATER_OR_EQUAL -> Operator.LESS;
    };
  }

  private Optional<Filling> in(In in, boolean negated) {
    List<Expression> listed = Seqs.toList(in.list());
    if (parameters.gives(in.value())) {
      return listed.stream()
          .<Expression>map(each -> new EqualTo(each, in.value()))
          .reduce(Or::new)
          .map(any -> compile(any, negated));
    }
    if (listed.isEmpty() || !listed.stream().allMatch(parameters::gives)) {
      return Optional.empty();
    }
    List<Function<InternalRow, @Nullable Object>> values =
        listed.stream().map(parameters::value).toList();
    return column(in.value())
        .map(column ->
            row -> column.in(values.stream().map(value -> value.apply(row)).toList(), negated));
  }

  private Optional<Filling> contains(ArrayContains contains, boolean negated) {
    if (parameters.gives(contains.left())) {
      return column(contains.right())
          .flatMap(column ->
              unlessNull(contains.left(), array -> column.in(elements(array, column), negated)));
    }
    Optional<ComparedColumn> list = elementsOf(contains.left());
    if (list.filter(ComparedColumn::holdsFloats).isPresent()) {
      noteGap(contains, contains.right(), "if the value is NaN");
    }
    return list.flatMap(
        column -> unlessNull(contains.right(), value -> column.contains(value, negated)));
  }

  private Optional<Filling> overlap(ArraysOverlap overlap, boolean negated) {
    boolean isReversed = parameters.gives(overlap.left());
    Expression given = isReversed ? overlap.left() : overlap.right();
    Optional<ComparedColumn> list = elementsOf(isReversed ? overlap.right() : overlap.left());
    if (list.filter(column -> WideningCast.isFloating(column.type())).isPresent()) {
      noteGap(overlap, given, "if the array has a zero or NaN");
    } else if (negated && mayHaveNulls(given)) {
      noteGap(new Not(overlap), given, "if the array has a null, which array_compact removes");
    }
    return list.flatMap(
        column -> unlessNull(given, array -> column.overlaps(elements(array, column), negated)));
  }

  /** The type of Spark 3.5's {@code array_compact} does not say that the nulls are gone. */
  private static boolean mayHaveNulls(Expression array) {
    if (array instanceof Cast cast && Cast.canUpCast(cast.child().dataType(), cast.dataType())) {
      return mayHaveNulls(cast.child());
    }
    boolean isCompacted =
        array instanceof ArrayFilter filter
            && filter.function() instanceof LambdaFunction lambda
            && lambda.function() instanceof IsNotNull test
            && test.child().equals(lambda.arguments().head());
    return ((ArrayType) array.dataType()).containsNull() && !isCompacted;
  }

  private void noteGap(Expression condition, Expression given, String when) {
    if (parameters.isUsedBy(given)) {
      gaps.add(condition.sql() + " " + when);
    }
  }

  private static List<@Nullable Object> elements(Object array, ComparedColumn column) {
    return Arrays.asList(((ArrayData) array).toObjectArray(column.type()));
  }

  /** A condition that is unknown if a parameter is null. */
  private Optional<Filling> unlessNull(
      Expression given, Function<Object, Optional<Filter>> filter) {
    if (!parameters.gives(given)) {
      return Optional.empty();
    }
    Function<InternalRow, @Nullable Object> values = parameters.value(given);
    return Optional.of(row -> {
      Object value = values.apply(row);
      return value == null ? NONE : filter.apply(value);
    });
  }

  private Optional<ComparedColumn> column(Expression expression) {
    return parameters.isUsedBy(expression)
        ? Optional.empty()
        : ComparedColumn.of(expression, schema);
  }

  private Optional<ComparedColumn> elementsOf(Expression list) {
    return parameters.isUsedBy(list) ? Optional.empty() : ComparedColumn.elementsOf(list, schema);
  }
}
