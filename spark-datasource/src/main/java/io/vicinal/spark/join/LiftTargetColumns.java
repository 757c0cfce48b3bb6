package io.vicinal.spark.join;

import io.vicinal.spark.functions.VectorConversions;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Substitution;
import io.vicinal.spark.neighbors.JoinParts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Moves what is computed from the columns of one of our tables from the target side of a k-NN join
 * to above it. What is left below is a read that an index can stand in for, and the table's {@code
 * _distance} becomes that of the join.
 */
public final class LiftTargetColumns extends Rule<LogicalPlan> {
  /** The rule; it has no state. */
  public LiftTargetColumns() {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        Functions.<LogicalPlan, NearestJoin>partial(
            NearestJoin.class,
            join ->
                StoredTables.below(join.targets())
                    .map(table -> new Lift(join, table).plan())
                    .orElse(join)));
  }

  private static final class Lift {
    private final NearestJoin join;
    private final LogicalPlan below;
    private final Map<ExprId, Expression> computed = new HashMap<>();
    private final Map<ExprId, Expression> distances = new HashMap<>();

    Lift(NearestJoin join, DataSourceV2Relation table) {
      this.join = join;
      if (join.targets() instanceof Project project
          && Seqs.toList(project.expressions()).stream().allMatch(Lift::canBeMoved)) {
        for (NamedExpression column : Seqs.toList(project.projectList())) {
          if (column instanceof Alias alias) {
            computed.put(alias.exprId(), alias.child());
          }
        }
      }
      // A vector that is computed has no index, and would be computed for each block of queries.
      if (!(target() instanceof Attribute)) {
        computed.clear();
      }
      this.below = computed.isEmpty() ? join.targets() : join.targets().children().head();
      String distance = StoredTables.distanceColumn(table).orElseThrow();
      Seqs.toList(table.output()).stream()
          .filter(column -> column.name().equals(distance))
          .forEach(column -> distances.put(column.exprId(), join.distance()));
    }

    private Expression target() {
      return VectorConversions.strip(Substitution.of(join.parts().target(), computed));
    }

    private static boolean canBeMoved(Expression column) {
      return column.deterministic() && !SubqueryExpression.hasSubquery(column);
    }

    LogicalPlan plan() {
      JoinParts parts = join.parts();
      if (computed.isEmpty()
          && parts.brought().stream().noneMatch(column -> distances.containsKey(column.exprId()))) {
        return join;
      }
      List<Expression> values =
          parts.brought().stream()
              .map(column -> Substitution.of(Substitution.of(column, computed), distances))
              .toList();
      AttributeSet needed = AttributeSet.apply(Seqs.of(values));
      JoinParts lower =
          parts
              .bringing(Seqs.toList(below.output()).stream().filter(needed::contains).toList())
              .comparing(operand -> Substitution.of(operand, computed));
      List<NamedExpression> columns = new ArrayList<>(parts.kept(join.queryColumns()));
      columns.add(join.distance());
      for (int i = 0; i < values.size(); i++) {
        columns.add(above(parts.brought().get(i), Substitution.by(values.get(i), lower.shown())));
      }
      return new Project(Seqs.of(columns), join.with(join.queries(), below, lower));
    }

    /** A column of the target side under the name and identity that it has there. */
    private NamedExpression above(Attribute column, Expression value) {
      if (value instanceof Attribute same && same.exprId().equals(column.exprId())) {
        return same;
      }
      // A query without neighbour has nulls, whatever an expression makes of nulls.
      Expression guarded =
          join.parts().spec().outer() && !(value instanceof Attribute)
              ? new If(
                  new IsNotNull(join.distance()), value, Literal.create(null, value.dataType()))
              : value;
      return Aliases.as(guarded, column);
    }
  }
}
