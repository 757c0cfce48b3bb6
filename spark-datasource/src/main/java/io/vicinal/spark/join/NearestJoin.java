package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.functions.VectorConversions;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.LogicalNode;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.PythonUDF;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Statistics;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Metadata;
import scala.Option;
import scala.collection.immutable.Seq;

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
   * @param compared the vectors, the texts, or both in this order; then any texts to rerank by
   * @param condition what a target has to meet to count as a neighbour, over both sides
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if no join can evaluate that
   */
  public static NearestJoin of(
      LogicalPlan queries,
      LogicalPlan targets,
      List<Comparison> compared,
      Expression condition,
      NearestSpec spec) {
    Division division =
        Division.of(condition, part -> part.references().subsetOf(targets.outputSet()));
    division.others().forEach(part -> requirePlain(part, queries, targets));
    // In a plain join, Spark evaluates what the queries decide alone before it pairs any rows.
    Division ofQueries =
        Division.of(
            Conjunctions.join(division.others()),
            part -> part.references().subsetOf(queries.outputSet()));
    Expression perQuery =
        Conjunctions.join(
            Stream.concat(ofQueries.own().stream(), ofQueries.others().stream()).toList());
    LogicalPlan side = division.isEmpty() ? targets : division.filter(targets);
    Expression vector = VectorConversions.strip(compared.get(0).target());
    if (!(vector instanceof Attribute)) {
      // Below the join it is computed once, and not for each block of queries.
      Alias computed = Aliases.of(vector, "vector");
      side = new Project(Seqs.concat(Seqs.toList(side.output()), List.of(computed)), side);
      vector = computed.toAttribute();
    }
    Attribute distance =
        new AttributeReference(
            "distance",
            DataTypes.FloatType,
            false,
            Metadata.empty(),
            NamedExpression.newExprId(),
            Seqs.of());
    List<Expression> operands = new ArrayList<>(List.of(compared.get(0).query(), vector, perQuery));
    for (Comparison texts : compared.subList(1, compared.size())) {
      operands.addAll(List.of(texts.query(), texts.target()));
    }
    JoinParts parts =
        new JoinParts(
            Seqs.of(operands), Seqs.concat(List.of(distance), Seqs.toList(targets.output())), spec);
    return new NearestJoin(queries, side, parts, Option.empty());
  }

  /** Spark evaluates the rest in operators of its own, which cannot be inside a join of ours. */
  private static void requirePlain(Expression condition, LogicalPlan queries, LogicalPlan targets) {
    Predicate<Expression> isPythonOfBoth =
        part ->
            part instanceof PythonUDF
                && !part.references().subsetOf(queries.outputSet())
                && !part.references().subsetOf(targets.outputSet());
    if (!condition.deterministic()
        || SubqueryExpression.hasSubquery(condition)
        || condition.exists(Functions.of(isPythonOfBoth::test))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the condition "
              + condition.sql()
              + " of a k-NN join depends on the query; expected such a one without a subquery,"
              + " chance, or a Python function of both sides");
    }
  }

  /**
   * Some columns of this join, with the distance as the hidden column {@code _distance}. That is an
   * alias, for Spark knows how to renew one when a result is joined with itself.
   */
  public LogicalPlan showing(List<? extends NamedExpression> columns) {
    Attribute hidden = distanceBeside(Seqs.toList(output())).withNullability(parts.spec().outer());
    Project all =
        new Project(
            Seqs.concat(Seqs.toList(output()), List.of(Aliases.as(distance(), hidden))), this);
    Project shown = new Project(Seqs.of(columns), all);
    shown.setTagValue(Project.hiddenOutputTag(), Seqs.of(hidden));
    return shown;
  }

  /** The column {@code _distance}, with more underscores in front while its name is taken. */
  static Attribute distanceBeside(List<Attribute> columns) {
    Attribute distance = DistanceColumn.attribute();
    while (columns.stream().map(Attribute::name).anyMatch(distance.name()::equalsIgnoreCase)) {
      distance = distance.withName("_" + distance.name());
    }
    return distance;
  }

  LogicalPlan queries() {
    return queries;
  }

  Seq<Attribute> queryColumns() {
    return Seqs.copyOf(queries.output());
  }

  LogicalPlan targets() {
    return targets;
  }

  JoinParts parts() {
    return parts;
  }

  Optional<JoinStrategy> hint() {
    return Conversions.toJava(hint);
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
    return parts.output(queryColumns());
  }

  /** None of the targets': {@link #showing} has the distance. */
  @Override
  public Seq<Attribute> metadataOutput() {
    return Seqs.of();
  }

  @Override
  public AttributeSet producedAttributes() {
    return AttributeSet.apply(parts.distance());
  }

  /** That of the queries, as while the query runs: see {@link JoinResult}. */
  @Override
  public Statistics stats() {
    return JoinResult.sized(queries.stats().sizeInBytes());
  }

  @Override
  public Seq<LogicalPlan> children() {
    return Seqs.of(queries, targets);
  }

  @Override
  protected LogicalPlan withChildren(List<LogicalPlan> children) {
    return with(children.get(0), children.get(1), parts);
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
  protected List<Object> elements() {
    return List.of(queries, targets, parts.operands(), parts.neighbor(), parts.spec(), hint);
  }
}
