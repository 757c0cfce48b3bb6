package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import scala.collection.immutable.Seq;

/**
 * Tells what of a condition belongs to the queries.
 *
 * @param columns of the query side
 */
record QuerySide(Seq<Attribute> columns) {
  /** Whether a query alone gives an expression its value. */
  boolean gives(Expression expression) {
    return references(expression).allMatch(this::has);
  }

  /** Whether the value of an expression depends on the query. */
  boolean isUsedBy(Expression expression) {
    return references(expression).anyMatch(this::has);
  }

  private boolean has(Attribute column) {
    return Seqs.toList(columns).stream().anyMatch(own -> own.exprId().equals(column.exprId()));
  }

  private static Stream<Attribute> references(Expression expression) {
    return Seqs.toList(expression.references().toSeq()).stream();
  }
}
