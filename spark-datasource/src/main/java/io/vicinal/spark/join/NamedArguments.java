package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedArgumentExpression;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/** The arguments of a call of a table function, given by position or by name. */
public final class NamedArguments {
  private final String function;
  private final Map<String, Expression> given = new HashMap<>();

  /**
   * Reads a call.
   *
   * @param parameters of the function, in their order
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if an argument has no parameter, or
   *     a parameter has two
   */
  public NamedArguments(String function, List<String> parameters, List<Expression> arguments) {
    this.function = function;
    for (int i = 0; i < arguments.size(); i++) {
      Expression value = arguments.get(i);
      String name = i < parameters.size() ? parameters.get(i) : "number " + (i + 1);
      if (value instanceof NamedArgumentExpression named) {
        name = named.key().toLowerCase(Locale.ROOT);
        value = named.value();
      }
      if (!parameters.contains(name)) {
        throw invalid(name, "is unknown; expected one of " + parameters);
      }
      if (given.put(name, value) != null) {
        throw invalid(name, "is given twice; expected it once");
      }
    }
  }

  boolean has(String name) {
    return given.containsKey(name);
  }

  /** An argument that has to be there. */
  Expression require(String name) {
    Expression value = given.get(name);
    if (value == null) {
      throw invalid(name, "is missing");
    }
    return value;
  }

  /** A constant string that has to be there. */
  public String requireText(String name) {
    require(name);
    return text(name).orElseThrow();
  }

  /** A constant string, unless it is left out or null. */
  public Optional<String> nullableText(String name) {
    return nullable(name, DataTypes.StringType).map(Object::toString);
  }

  /** Catalyst's value of a constant string or map of strings, unless it is left out or null. */
  public Optional<Object> nullable(String name, DataType type) {
    Expression value = given.get(name);
    if (value == null || (value.foldable() && value.eval(InternalRow.empty()) == null)) {
      return Optional.empty();
    }
    if (!(type instanceof MapType)) {
      // CALL also takes a whole number for a string, such as the id of a dropped collection.
      if (List.of(DataTypes.IntegerType, DataTypes.LongType).contains(value.dataType())) {
        given.put(name, cast(value, type));
      }
      return constant(name, UTF8String.class, "a string").map(Object.class::cast);
    }
    if (value.dataType() instanceof MapType) {
      given.put(name, cast(value, type));
    }
    return constant(name, MapData.class, "a map of strings").map(Object.class::cast);
  }

  Optional<String> text(String name) {
    return constant(name, UTF8String.class, "a string").map(UTF8String::toString);
  }

  /** The constant that a string names, in any letter case. */
  <E extends Enum<E>> Optional<E> choice(String name, E[] choices) {
    List<String> names =
        Stream.of(choices).map(each -> each.name().toLowerCase(Locale.ROOT)).toList();
    return text(name)
        .map(text -> {
          int place = names.indexOf(text.toLowerCase(Locale.ROOT));
          if (place < 0) {
            throw invalid(name, "is '" + text + "'; expected one of " + names);
          }
          return choices[place];
        });
  }

  Optional<Integer> integer(String name) {
    return constant(name, Integer.class, "an INT");
  }

  Optional<Boolean> flag(String name) {
    return constant(name, Boolean.class, "TRUE or FALSE");
  }

  Optional<Double> number(String name) {
    given.computeIfPresent(
        name,
        (same, value) ->
            value.dataType() instanceof NumericType ? cast(value, DataTypes.DoubleType) : value);
    return constant(name, Double.class, "a number");
  }

  static Expression cast(Expression value, DataType type) {
    return new Cast(value, type, Option.empty(), EvalMode.ANSI());
  }

  private <T> Optional<T> constant(String name, Class<T> type, String expected) {
    Expression argument = given.get(name);
    if (argument == null) {
      return Optional.empty();
    }
    Object value = argument.foldable() ? argument.eval(InternalRow.empty()) : null;
    if (!type.isInstance(value)) {
      throw invalid(
          name, "is " + argument.sql() + "; expected " + expected + " that is a constant");
    }
    return Optional.of(type.cast(value));
  }

  /** An error about an argument. */
  public VicinalException invalid(String name, String what) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "argument '" + name + "' of " + function + " " + what);
  }
}
