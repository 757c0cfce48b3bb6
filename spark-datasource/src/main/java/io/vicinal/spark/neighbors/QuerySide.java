package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.read.Parameters;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * Tells what of a condition belongs to the queries.
 *
 * @param columns of the query side
 */
public record QuerySide(Seq<Attribute> columns) implements Parameters {
  @Override
  public boolean gives(Expression expression) {
    return references(expression).allMatch(this::has);
  }

  @Override
  public boolean isUsedBy(Expression expression) {
    return references(expression).anyMatch(this::has);
  }

  @Override
  public Function<InternalRow, @Nullable Object> value(Expression given) {
    if (given instanceof Literal literal) {
      return query -> literal.value();
    }
    UnsafeProjection projection = Projections.of(List.of(given), columns);
    return query -> projection.apply(query).get(0, given.dataType());
  }

  private boolean has(Attribute column) {
    return Seqs.toList(columns).stream().anyMatch(own -> own.exprId().equals(column.exprId()));
  }

  private static Stream<Attribute> references(Expression expression) {
    return Seqs.toList(expression.references().toSeq()).stream();
  }
}
