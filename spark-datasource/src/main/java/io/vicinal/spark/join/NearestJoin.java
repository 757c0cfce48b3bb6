package io.vicinal.spark.join;

import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeMap$;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import scala.Option;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.OptionConverters;
import scala.math.BigInt;

/**
 * A k-NN join in a logical plan: the rows of the left side, each with its nearest neighbours among
 * those of the right. Spark optimizes both sides as any other; {@link JoinPlanner} then sees from
 * what has become of the right one whether an index can stand in for it.
 */
public final class NearestJoin extends LogicalNode {
  /** How plans name a join. */
  static final String NAME = "VicinalNearestJoin";

  private static final long serialVersionUID = 1L;

  private final LogicalPlan queries;
  private final LogicalPlan targets;
  private final JoinParts parts;
  private final Option<JoinStrategy> hint;

  /** For Spark's copies; see {@link JoinParts}. */
  public NearestJoin(
      LogicalPlan queries,
      LogicalPlan targets,
      Seq<Expression> operands,
      Seq<Attribute> neighbor,
      NearestSpec spec,
      Option<JoinStrategy> hint) {
    this(queries, targets, new JoinParts(operands, neighbor, spec), hint);
  }

  private NearestJoin(
      LogicalPlan queries, LogicalPlan targets, JoinParts parts, Option<JoinStrategy> hint) {
    this.queries = queries;
    this.targets = targets;
    this.parts = parts;
    this.hint = hint;
  }

  /**
   * A join that brings all columns of the targets. The two sides have no column in common.
   *
   * @param query the vector of a query
   * @param target the vector of a target
   * @param condition what a target has to meet to count as a neighbour, over both sides
   */
  public static NearestJoin of(
      LogicalPlan queries,
      Expression query,
      LogicalPlan targets,
      Expression target,
      Expression condition,
      NearestSpec spec) {
    Seq<Attribute> neighbor =
        Seqs.concat(List.of(DistanceColumn.attribute()), Seqs.toList(targets.output()));
    return new NearestJoin(
        queries, targets, Seqs.of(query, target, condition), neighbor, spec, Option.empty());
  }

  LogicalPlan queries() {
    return queries;
  }

  LogicalPlan targets() {
    return targets;
  }

  JoinParts parts() {
    return parts;
  }

  Optional<JoinStrategy> hint() {
    return OptionConverters.toJava(hint);
  }

  /** The column of the distance, as the join shows it. */
  public Attribute distance() {
    return parts.shown().get(0);
  }

  /** The columns of both sides, as the join shows them. */
  public List<Attribute> columnsOfBothSides() {
    List<Attribute> columns = new ArrayList<>(Seqs.toList(output()));
    columns.remove(queries.output().size());
    return columns;
  }

  NearestJoin with(LogicalPlan otherQueries, LogicalPlan otherTargets, JoinParts otherParts) {
    return new NearestJoin(otherQueries, otherTargets, otherParts, hint);
  }

  /** This join with a hint, unless it has one. */
  NearestJoin hinted(JoinStrategy strategy) {
    return hint.isDefined()
        ? this
        : new NearestJoin(queries, targets, parts, Option.apply(strategy));
  }

  @Override
  public Seq<Attribute> output() {
    return parts.output(queries.output());
  }

  /** The distance, for who asks for it by name. */
  @Override
  public Seq<Attribute> metadataOutput() {
    return Seqs.of(distance());
  }

  @Override
  public AttributeSet producedAttributes() {
    return AttributeSet.apply(parts.distance());
  }

  /** Not the product of both sides, which Spark takes for a plan that it does not know. */
  @Override
  public Statistics stats() {
    BigInt pair = queries.stats().sizeInBytes().$times(BigInt.apply(2));
    return new Statistics(
        pair.$times(BigInt.apply(parts.spec().k())),
        Option.empty(),
        AttributeMap$.MODULE$.empty(),
        false);
  }

  @Override
  public Seq<LogicalPlan> children() {
    return Seqs.of(queries, targets);
  }

  @Override
  public LogicalPlan withNewChildrenInternal(IndexedSeq<LogicalPlan> children) {
    return with(children.apply(0), children.apply(1), parts);
  }

  @Override
  public String nodeName() {
    return NAME;
  }

  @Override
  public String simpleString(int maxFields) {
    return NAME + " " + parts + hint().map(strategy -> ", hint " + strategy.hint()).orElse("");
  }

  @Override
  List<Object> elements() {
    return List.of(queries, targets, parts.operands(), parts.neighbor(), parts.spec(), hint);
  }
}
