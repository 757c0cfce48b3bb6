package io.vicinal.spark.interop;

import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import scala.Option;

/** Names for expressions, without the defaults that only Scala can leave out. */
public final class Aliases {
  private Aliases() {}

  /** A new column. */
  public static Alias of(Expression value, String name) {
    return new Alias(
        value, name, NamedExpression.newExprId(), Seqs.of(), Option.empty(), Seqs.of());
  }

  /** A value that takes the place of a column, under its name and identity. */
  public static Alias as(Expression value, Attribute column) {
    return new Alias(
        value,
        column.name(),
        column.exprId(),
        column.qualifier(),
        Option.apply(column.metadata()),
        Seqs.of());
  }

  /** What a column is without its name. */
  public static Expression strip(NamedExpression column) {
    return column instanceof Alias alias ? alias.child() : (Expression) column;
  }
}
