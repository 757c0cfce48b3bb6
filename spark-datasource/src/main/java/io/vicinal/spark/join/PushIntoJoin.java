package io.vicinal.spark.join;

import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.neighbors.NearestSpec.QueryVector;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Moves work below k-NN joins: conditions on the queries alone, and the choice of columns. A
 * condition of the result on the targets stays above: it is about the k neighbours.
 */
public final class PushIntoJoin extends Rule<LogicalPlan> {
  /** The rule; it has no state. */
  public PushIntoJoin() {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        Functions.<LogicalPlan, LogicalPlan>partial(LogicalPlan.class, PushIntoJoin::pushed));
  }

  private static LogicalPlan pushed(LogicalPlan plan) {
    if (plan instanceof Filter filter && filter.child() instanceof NearestJoin join) {
      return filterQueries(filter, join);
    }
    return plan instanceof Project project
        ? project.mapChildren(Functions.of(child -> prune(child, project.references())))
        : plan;
  }

  private static LogicalPlan filterQueries(Filter filter, NearestJoin join) {
    Division division =
        Division.of(
            filter.condition(),
            part ->
                !SubqueryExpression.hasSubquery(part)
                    && part.references().subsetOf(join.queries().outputSet()));
    if (division.isEmpty() || !filter.condition().deterministic()) {
      return filter;
    }
    NearestJoin fewer = join.with(division.filter(join.queries()), join.targets(), join.parts());
    return division.others().isEmpty()
        ? fewer
        : new Filter(Conjunctions.join(division.others()), fewer);
  }

  private static LogicalPlan prune(LogicalPlan plan, AttributeSet used) {
    if (plan instanceof Filter filter) {
      return filter.mapChildren(
          Functions.of(child -> prune(child, used.$plus$plus(filter.references()))));
    }
    if (plan instanceof NearestJoin join) {
      List<Attribute> fewer = join.parts().brought().stream().filter(used::contains).toList();
      boolean isUnused =
          !join.parts().spec().hasTexts()
              && join.parts().query() instanceof Attribute vector
              && !used.contains(vector);
      QueryVector column = isUnused ? QueryVector.PRUNED : QueryVector.KEPT;
      return join.with(join.queries(), join.targets(), join.parts().bringing(fewer).with(column));
    }
    return plan;
  }
}
