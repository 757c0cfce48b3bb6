package io.vicinal.spark.interop;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;

/** Puts other expressions in the place of columns. */
public final class Substitution {
  private Substitution() {}

  /** The expression with the values of the columns of some identities. */
  public static Expression of(Expression expression, Map<ExprId, ? extends Expression> values) {
    return expression.transformUp(
        Functions.<Expression, Attribute>partial(
            Attribute.class,
            column -> Objects.requireNonNullElse(values.get(column.exprId()), column)));
  }

  /** The expression with its columns as a plan shows them: as nullable, and spelled as there. */
  public static Expression by(Expression expression, List<? extends Attribute> shown) {
    Map<ExprId, Attribute> columns = new HashMap<>();
    shown.forEach(column -> columns.put(column.exprId(), column));
    return of(expression, columns);
  }
}
