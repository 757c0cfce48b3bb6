package io.vicinal.spark.join;

import io.vicinal.spark.interop.Conjunctions;
import java.util.List;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * A condition in two.
 *
 * @param own the parts that one side of a join can evaluate by itself
 * @param others the rest
 */
record Division(List<Expression> own, List<Expression> others) {
  static Division of(Expression condition, Predicate<Expression> isOwn) {
    List<Expression> parts = Conjunctions.split(condition);
    return new Division(
        parts.stream().filter(isOwn).toList(), parts.stream().filter(isOwn.negate()).toList());
  }

  boolean isEmpty() {
    return own.isEmpty();
  }

  /** The rows of that side that pass its parts. */
  LogicalPlan filter(LogicalPlan side) {
    return new Filter(Conjunctions.join(own), side);
  }
}
