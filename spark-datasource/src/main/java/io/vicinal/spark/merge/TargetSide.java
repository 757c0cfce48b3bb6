package io.vicinal.spark.merge;

import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Substitution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MonotonicallyIncreasingID;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.PythonUDF;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeRows;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;

/**
 * The side of a join that only reads, filters and projects a collection, in terms of the columns
 * that a {@link KeyLookup} finds.
 *
 * @param found for each column of the relation, a nullable one of the lookup
 * @param values of the columns that the side has
 * @param conditions what a record must pass
 */
record TargetSide(
    DataSourceV2Relation relation,
    Attribute number,
    List<Attribute> found,
    Map<ExprId, Expression> values,
    List<Expression> conditions) {
  /** The side that a plan is, if it is one. */
  static Optional<TargetSide> of(LogicalPlan plan) {
    if (plan instanceof DataSourceV2Relation relation) {
      return Optional.of(ofRelation(relation));
    } else if (plan instanceof Filter filter && isPlain(filter.condition())) {
      return of(filter.child()).map(below -> below.filtered(filter.condition()));
    } else if (plan instanceof Project project) {
      return of(project.child())
          .flatMap(below -> below.projected(Seqs.toList(project.projectList())));
    }
    return Optional.empty();
  }

  private static TargetSide ofRelation(DataSourceV2Relation relation) {
    List<Attribute> found = new ArrayList<>();
    Map<ExprId, Expression> values = new HashMap<>();
    for (Attribute column : Seqs.toList(relation.output())) {
      Attribute nullable = column.newInstance().withNullability(true);
      found.add(nullable);
      values.put(column.exprId(), nullable);
    }
    Attribute number = Aliases.of(new Literal(null, DataTypes.LongType), "number").toAttribute();
    return new TargetSide(relation, number, found, values, List.of());
  }

  /**
   * Whether it may be evaluated elsewhere, and more than once. Spark calls a Python function for
   * every row, so that would also get the nulls of a key without a record.
   */
  static boolean isPlain(Expression expression) {
    return expression.deterministic()
        && !SubqueryExpression.hasSubquery(expression)
        && !expression.exists(Functions.of(PythonUDF.class::isInstance));
  }

  /** The same side, whose records must also pass a condition over its columns. */
  TargetSide filtered(Expression condition) {
    List<Expression> all = new ArrayList<>(conditions);
    all.addAll(Conjunctions.split(Substitution.of(condition, values)));
    return new TargetSide(relation, number, found, values, all);
  }

  /** MERGE numbers the records to find those that it would change twice. */
  private Optional<TargetSide> projected(List<NamedExpression> columns) {
    Map<ExprId, Expression> next = new HashMap<>();
    for (NamedExpression column : columns) {
      Expression value = Aliases.strip(column);
      if (value instanceof MonotonicallyIncreasingID && column.name().equals(MergeRows.ROW_ID())) {
        next.put(column.exprId(), number);
      } else if (isPlain(value)) {
        next.put(column.exprId(), Substitution.of(value, values));
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(new TargetSide(relation, number, found, next, conditions));
  }

  Expression valueOf(Attribute column) {
    return Objects.requireNonNull(values.get(column.exprId()));
  }

  /** The columns of the lookup that the side and its conditions need. */
  List<Attribute> needed() {
    AttributeSet used =
        AttributeSet.apply(Seqs.<Expression>concat(conditions, List.copyOf(values.values())));
    return found.stream().filter(used::contains).toList();
  }
}
