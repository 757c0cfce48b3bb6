package io.vicinal.spark.interop;

import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;

/** Conditions of Spark's plans as lists of what all has to hold, and back. */
public final class Conjunctions {
  private Conjunctions() {}

  /** The operands of the outer ANDs; none of {@code TRUE}. */
  public static List<Expression> split(Expression condition) {
    if (condition instanceof And both) {
      return Stream.concat(split(both.left()).stream(), split(both.right()).stream()).toList();
    }
    return condition.equals(Literal.TrueLiteral()) ? List.of() : List.of(condition);
  }

  /** The condition that all hold; {@code TRUE} of none. */
  public static Expression join(List<Expression> conditions) {
    return conditions.stream().reduce(And::new).orElse(Literal.TrueLiteral());
  }
}
