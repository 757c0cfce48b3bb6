package io.vicinal.spark.table;

import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** A rule that sees only resolved writes to a table. */
abstract class ResolvedWriteRule extends Rule<LogicalPlan> {
  @Override
  public final LogicalPlan apply(LogicalPlan plan) {
    return plan instanceof V2WriteCommand write
            && plan.resolved()
            && write.table() instanceof DataSourceV2Relation relation
        ? rewrite(write, relation)
        : plan;
  }

  /** The write itself if the rule is not for its table. */
  abstract LogicalPlan rewrite(V2WriteCommand write, DataSourceV2Relation relation);
}
