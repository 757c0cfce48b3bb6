package io.vicinal.spark.neighbors;

import io.vicinal.spark.functions.VectorConversions;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.NearestSpec.QueryVector;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import scala.collection.immutable.Seq;

/**
 * What a k-NN join consists of beside its two sides, the same in logical plans, in physical ones
 * and in tasks. The expressions are in two sequences, where Spark's rules find and rewrite them.
 *
 * @param operands the {@link #query}, the {@link #target} and the {@link #condition}; in a hybrid
 *     join then the {@link #queryText} and the {@link #targetText}; in a reranked join then the
 *     query's text and the {@link #rerankedText}
 * @param neighbor the columns of a neighbour: its {@link #distance}, then some of the target side
 * @param spec what is wanted
 */
public record JoinParts(Seq<Expression> operands, Seq<Attribute> neighbor, NearestSpec spec)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The vector of a query, or its text in a keyword join; over the query side. */
  public Expression query() {
    return operands.apply(0);
  }

  /** The vector of a target, or its text in a keyword join; over the target side. */
  public Expression target() {
    return operands.apply(1);
  }

  /** What a target has to meet to count as a neighbour of a query, over both sides. */
  public Expression condition() {
    return operands.apply(2);
  }

  /** The text of a query in a keyword, hybrid or reranked join. */
  public Expression queryText() {
    return operands.size() > 3 ? operands.apply(3) : query();
  }

  /** The text of a target in a keyword or hybrid join. */
  public Expression targetText() {
    return spec.isHybrid() ? operands.apply(4) : target();
  }

  /** The text of a target that the model of a reranked join reads. */
  public Expression rerankedText() {
    return operands.last();
  }

  /** The column of the distance. */
  public Attribute distance() {
    return neighbor.head();
  }

  /** The columns of the target side that the join brings. */
  public List<Attribute> brought() {
    return Seqs.toList(neighbor).subList(1, neighbor.size());
  }

  /** These parts with other columns of the target side. */
  public JoinParts bringing(List<Attribute> columns) {
    return new JoinParts(operands, Seqs.concat(List.of(distance()), columns), spec);
  }

  /** These parts with a change to the columns of the target side, wherever operands have them. */
  public JoinParts comparing(UnaryOperator<Expression> change) {
    List<Expression> changed =
        new ArrayList<>(
            List.of(
                query(),
                VectorConversions.strip(change.apply(target())),
                change.apply(condition())));
    for (int pair = changed.size(); pair < operands.size(); pair += 2) {
      changed.addAll(List.of(operands.apply(pair), change.apply(operands.apply(pair + 1))));
    }
    return new JoinParts(Seqs.of(changed), neighbor, spec);
  }

  /** The columns of a neighbour as the join shows them. */
  public List<Attribute> shown() {
    return Seqs.toList(neighbor).stream()
        .map(column -> column.withNullability(spec.outer() || column.nullable()))
        .toList();
  }

  /** Returns these parts with or without the column of the query's vector. */
  public JoinParts with(QueryVector column) {
    return new JoinParts(operands, neighbor, spec.with(column));
  }

  /** Whether the joined rows lack a column of the query side. */
  public boolean prunes(Attribute column) {
    return spec.output().queryVector() == QueryVector.PRUNED
        && query() instanceof Attribute vector
        && vector.exprId().equals(column.exprId());
  }

  /** Returns the columns of the query side that the joined rows have. */
  public List<Attribute> kept(Seq<Attribute> queries) {
    return Seqs.toList(queries).stream().filter(column -> !prunes(column)).toList();
  }

  /** The columns of the join: those of the queries, then those of the neighbours. */
  public Seq<Attribute> output(Seq<Attribute> queries) {
    return Seqs.concat(kept(queries), shown());
  }

  /** For people who read a plan. */
  @Override
  public String toString() {
    return spec
        + ", query "
        + query()
        + ", target "
        + target()
        + (spec.isHybrid() ? ", text " + queryText() + " in " + targetText() : "")
        + (Conjunctions.split(condition()).isEmpty() ? "" : ", condition " + condition())
        + ", columns "
        + brought();
  }
}
