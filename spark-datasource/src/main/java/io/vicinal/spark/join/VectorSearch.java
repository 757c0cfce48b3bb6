package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.LogicalNode;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SubExprUtils;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.collection.immutable.Seq;

/**
 * A call of a {@link SearchFunction} until {@link VectorSearchRule} makes it a k-NN join: with the
 * rows to its left if it is {@code LATERAL}, or else with one row.
 */
public final class VectorSearch extends LogicalNode {
  private static final long serialVersionUID = 1L;

  private final Seq<Expression> queries;
  private final Seq<Attribute> output;
  private final Request request;

  /**
   * The arguments that are the same for all queries.
   *
   * @param table what is searched, analysed, with columns that no other plan has
   * @param columns those of the table that are searched, one for each of the queries
   * @param filter what neighbours pass; the columns that are not the table's are unresolved
   */
  record Request(
      SearchFunction function,
      LogicalPlan table,
      List<Attribute> columns,
      Expression filter,
      NearestSpec spec) {}

  /**
   * A call; public for Spark's copies.
   *
   * @param queries the vector, the text, or both in this order; then any text to rerank by
   * @param output a column for each of the table, then the distance
   */
  public VectorSearch(Seq<Expression> queries, Seq<Attribute> output, Request request) {
    this.queries = queries;
    this.output = output;
    this.request = request;
  }

  /** What the join compares, once the columns of the outer rows are its own. */
  List<Comparison> compared() {
    return IntStream.range(0, queries.size())
        .mapToObj(i ->
            new Comparison(
                SubExprUtils.stripOuterReference(queries.apply(i)), request.columns().get(i)))
        .toList();
  }

  Request request() {
    return request;
  }

  /** Whether it names a column that is not its table's. */
  boolean needsRows() {
    return Seqs.toList(queries).stream().anyMatch(SubExprUtils::containsOuter)
        || request.filter().exists(Functions.of(UnresolvedAttribute.class::isInstance));
  }

  /** The error for a call that needs rows, and is where it cannot be joined with them. */
  VicinalException misplaced() {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("%1$s with columns of another table is not directly joined with it; expected"
                + " LATERAL %1$s(…) or LATERAL (SELECT … FROM %1$s(…) WHERE …), and"
                + " in a LEFT JOIN only plain columns, no WHERE and ON TRUE")
            .formatted(request.function().sqlName()));
  }

  @Override
  public Seq<Attribute> output() {
    return output;
  }

  @Override
  public AttributeSet producedAttributes() {
    return outputSet();
  }

  @Override
  public Seq<LogicalPlan> children() {
    return Seqs.of();
  }

  @Override
  protected LogicalPlan withChildren(List<LogicalPlan> children) {
    return this;
  }

  @Override
  public String simpleString(int maxFields) {
    return "VicinalVectorSearch " + request.spec() + ", query " + queries.mkString(", ");
  }

  @Override
  protected List<Object> elements() {
    return List.of(queries, output, request);
  }
}
