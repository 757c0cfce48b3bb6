package io.vicinal.spark.join;

import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.neighbors.NearestSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.AnalysisContext;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubExprUtils;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LateralJoin;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.rules.Rule;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Turns calls of a {@link SearchFunction} into k-NN joins. A {@code LATERAL} one becomes a single
 * join with all rows to its left, with what its subquery does to the neighbours on top.
 */
public final class VectorSearchRule extends Rule<LogicalPlan> {
  private final SparkSession session;

  /** The rule of a session. */
  public VectorSearchRule(SparkSession session) {
    this.session = session;
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Functions.<LogicalPlan, LogicalPlan>partial(LogicalPlan.class, this::replaced));
  }

  private LogicalPlan replaced(LogicalPlan plan) {
    if (plan instanceof VectorSearch search && search.resolved()) {
      // Spark analyses a subquery by itself first: the join that it is in comes here later.
      return search.needsRows() && AnalysisContext.get().outerPlan().isDefined()
          ? search
          : joined(new OneRowRelation(), search, search.request().spec());
    }
    if (plan instanceof LateralJoin lateral && lateral.resolved()) {
      Option<LogicalPlan> call =
          lateral.right().plan().find(Functions.of(VectorSearch.class::isInstance));
      return call.isDefined() ? new Unnesting(lateral, (VectorSearch) call.get()).plan() : plan;
    }
    return plan;
  }

  /** The columns of the queries, then those of the call. */
  private LogicalPlan joined(LogicalPlan queries, VectorSearch search, NearestSpec spec) {
    VectorSearch.Request request = search.request();
    Seq<Attribute> both =
        Seqs.concat(Seqs.toList(queries.output()), Seqs.toList(request.table().output()));
    LogicalPlan filtered =
        new Filter(request.filter(), LocalRelation.fromExternalRows(both, Seqs.of()));
    Filter resolved = (Filter) Spark40.rows(session, filtered).queryExecution().analyzed();
    NearestJoin join =
        NearestJoin.of(queries, request.table(), search.compared(), resolved.condition(), spec);
    List<Attribute> values = new ArrayList<>(join.parts().shown());
    Collections.rotate(values, -1);
    List<NamedExpression> columns = new ArrayList<>(Seqs.toList(queries.output()));
    for (int i = 0; i < values.size(); i++) {
      columns.add(Aliases.as(values.get(i), search.output().apply(i)));
    }
    return new Project(Seqs.of(columns), join);
  }

  /** Rebuilds the subquery of a lateral join on top of the k-NN join. */
  private final class Unnesting {
    private final LateralJoin lateral;
    private final VectorSearch search;
    private final boolean outer;

    Unnesting(LateralJoin lateral, VectorSearch search) {
      this.lateral = lateral;
      this.search = search;
      this.outer = lateral.joinType().equals(LeftOuter$.MODULE$);
    }

    LogicalPlan plan() {
      LogicalPlan rows = rebuilt(lateral.right().plan());
      Expression condition = Conversions.toJava(lateral.condition()).orElse(Literal.TrueLiteral());
      return new Project(Seqs.of(Seqs.toList(lateral.output())), filtered(rows, condition));
    }

    private LogicalPlan rebuilt(LogicalPlan inner) {
      if (inner instanceof VectorSearch) {
        NearestSpec spec = search.request().spec();
        return joined(lateral.left(), search, outer ? spec.leftOuter() : spec);
      }
      if (inner instanceof SubqueryAlias alias) {
        return rebuilt(alias.child());
      }
      if (inner instanceof Filter filter) {
        return filtered(rebuilt(filter.child()), filter.condition());
      }
      if (inner instanceof Project project) {
        List<NamedExpression> columns =
            Seqs.toList(project.projectList()).stream().map(this::unnested).toList();
        return new Project(
            Seqs.concat(Seqs.toList(lateral.left().output()), columns), rebuilt(project.child()));
      }
      throw search.misplaced();
    }

    /** In an outer join anything but a plain column might have a value without a neighbour. */
    private NamedExpression unnested(NamedExpression column) {
      if (outer && !(Aliases.strip(column) instanceof Attribute)) {
        throw search.misplaced();
      }
      return (NamedExpression) SubExprUtils.stripOuterReference((Expression) column);
    }

    private LogicalPlan filtered(LogicalPlan rows, Expression condition) {
      if (Conjunctions.split(condition).isEmpty()) {
        return rows;
      }
      if (outer) {
        throw search.misplaced();
      }
      return new Filter(SubExprUtils.stripOuterReference(condition), rows);
    }
  }
}
